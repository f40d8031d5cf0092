// The queues in front of busy CPUs, disks and links, over the whole run, and what they do to a request.
//
// The backlog is all the work that clients wait for, in ms. Its first part waits at the node. Beyond a CPU's bound, requests are rejected
// and retried. Beyond a client's limit of requests in flight, they wait in the client, where their timeout does not run yet. Beyond a
// workload's limit, operations are refused at once.

import { mustExist, type Prng, sumOf } from "@kvorum/base";
import { findPosition, IN_FLIGHT_MAX, OPERATION_TIMEOUT_MS } from "@kvorum/scenario/internals";
import { COMMITS_IN_FLIGHT_BYTES_MIN, COMMITS_QUEUED_BYTES_MAX, OPERATIONS_IN_FLIGHT_MAX } from "@kvorum/sdk/remote";
import type { Activity } from "../load/demand.ts";
import {
  errorShareOf,
  isBusy,
  type QueueBound,
  type QueueLoad,
  type QueueStep,
  repeatQueue,
} from "../load/queue-model.ts";
import type { Resource, ResourceLoad } from "../load/request-demand.ts";
import { abandonedShareOf, drawRetriesMs, rejectedShareOf } from "../load/retry-model.ts";
import { clamp, intervalOf, numberAt } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";

/** The assumed error of the work that requests give a CPU, a disk or a link, and of the mean time that retries take. */
const REQUEST_ERROR = { work: 0.005, retries: 0.1 } as const;

interface BoundedLoad extends ResourceLoad, QueueLoad {
  readonly resource: Resource;
  readonly bound: QueueBound;
  /** The backlog beyond which the node rejects requests, and those beyond which clients stop sending commits, and reads too. */
  readonly acceptedMsMax: number;
  readonly sentMsMax: number;
  readonly readsSentMsMax: number;
  /** The activities whose workloads are the first to refuse operations. */
  readonly refusing: readonly Activity[];
}

export type RequestStep = QueueStep<BoundedLoad>;

export interface RequestQueue {
  readonly resource: Resource;
  readonly steps: readonly RequestStep[];
}

/** An operation on its way through the queues. */
export interface Passage {
  readonly activity: Activity;
  readonly repetition: number;
  /** Whether it finds the largest backlog of a step, rather than the one at its start. */
  readonly isAtPeak: boolean;
  /** Of its current request. */
  isCommit: boolean;
  /** Its duration so far, and the part of that which counts for its timeout. */
  durationMs: number;
  timedMs: number;
  code: string | null;
}

/** A backlog within this share of its limit is at the limit: a served request makes space for only a moment. */
const FULL_SHARE = 0.98;

/** Only those that were busy at some time. */
export function modelRequestQueues(
  { requests, controls, backlogs, blocks }: SampledLoad,
  random: Prng,
): readonly RequestQueue[] {
  const endMs = intervalOf(blocks).toMs;
  const intervals = backlogs.points.flatMap(({ atMs: toMs }, i) => {
    const fromMs = backlogs.points[i - 1]?.atMs ?? toMs;
    return fromMs < toMs && toMs <= endMs ? { fromMs, toMs } : [];
  });
  return requests.resources.flatMap((resource) => {
    const { kind, place } = resource;
    const demands = intervals.map((interval) => requests.loadOf(resource, interval));
    let isRequired = false;
    const loads = (demands.some(isBusy) ? demands : []).map((load) => {
      // A gap does not drain the simulated queue, so the blocks in which that happens say nothing about their time.
      const block = blocks[findPosition(blocks, load.fromMs)];
      isRequired = isBusy(load) || (isRequired && block?.counters.get(`${kind}Full ${place}`) === 1);
      return boundedLoadOf(load, { resource, isRequired, cpuBacklogMsMax: controls.cpuBacklogMsMax });
    });
    const steps = repeatQueue(loads, random.stream(`${kind} ${place}`));
    return steps.length === 0 ? [] : { resource, steps };
  });
}

/** Adds what one request experiences in the queue. */
export function passThrough({ load, backlogs, peaks }: RequestStep, passage: Passage, random: Prng): void {
  const { activity, repetition, isAtPeak } = passage;
  const backlogMs = numberAt(isAtPeak ? peaks : backlogs, repetition);
  const sentMs = Math.min(backlogMs, load.sentMsMax);
  // The requests that are on the network count towards a client's limit, but do not wait for a retry.
  const presentMs = Math.min(backlogMs, load.sentMsMax - passage.timedMs * utilizationOf(load));
  const meanRetriesMs = meanRetriesMsOf(load, presentMs) * (1 + REQUEST_ERROR.retries * errorShareOf(repetition));
  const retriesMs = drawRetriesMs(rejectedShareOf(meanRetriesMs), random);

  // A request that competes for a place gets it within one job's time below the bound.
  const acceptedMs = sentMs <= load.acceptedMsMax ? sentMs : load.acceptedMsMax - jobMsOf(load) / 2;
  const waitMs = acceptedMs + retriesMs + groupCommitMsOf(load, backlogMs);
  passage.timedMs += waitMs;
  passage.durationMs += waitMs + Math.max(0, backlogMs - (passage.isCommit ? load.sentMsMax : load.readsSentMsMax));

  if (retriesMs === Infinity || random.float() < refusedShareOf(load, activity, backlogMs)) {
    passage.code ??= "resource_exhausted";
  }
}

/** Whether attempts time out at a disk or a link. Clients then resend them, which adds work that the model leaves out. */
export function hasResends({ load, peaks }: RequestStep, repetitions: "any" | "all"): boolean {
  const backlogMs = repetitions === "any" ? Math.max(...peaks) : Math.min(...peaks);
  return (
    load.resource.kind !== "cpu" &&
    Math.min(backlogMs, load.sentMsMax) + groupCommitMsOf(load, backlogMs) > OPERATION_TIMEOUT_MS / 2
  );
}

/** A write waits for the flush in progress, and then for all of its own flush, which includes later writes. */
function groupCommitMsOf(load: BoundedLoad, backlogMs: number): number {
  return load.resource.kind === "disk" ? Math.min(backlogMs, load.sentMsMax / 2) * Math.min(1, utilizationOf(load)) : 0;
}

function boundedLoadOf(
  load: ResourceLoad,
  { resource, isRequired, cpuBacklogMsMax }: Pick<BoundedLoad, "resource" | "isRequired"> & { cpuBacklogMsMax: number },
): BoundedLoad {
  // By Little's law, a workload's limit is a time for which it can wait. The backlog is the work of that time.
  const limits = [...Map.groupBy(load.byActivity.keys(), ({ workload }) => workload)].map(
    ([{ clients }, activities]) => {
      const count = sumOf(activities, ({ countIn }) => countIn(load));
      const bytes = sumOf(activities, ({ countIn, valueBytes }) => countIn(load) * valueBytes);
      const backlogMsAt = (operations: number, bytesPerClient: number): number =>
        load.work * Math.min(operations / count, (clients * bytesPerClient) / bytes) || Infinity;
      return {
        activities,
        sentMs: backlogMsAt(clients * OPERATIONS_IN_FLIGHT_MAX, COMMITS_IN_FLIGHT_BYTES_MIN),
        readsSentMs: backlogMsAt(clients * OPERATIONS_IN_FLIGHT_MAX, Infinity),
        heldMs: backlogMsAt(IN_FLIGHT_MAX, COMMITS_QUEUED_BYTES_MAX),
      };
    },
  );
  const backlogMax = Math.min(...limits.map(({ heldMs }) => heldMs));
  const bounded: BoundedLoad = {
    ...load,
    resource,
    isRequired,
    error: REQUEST_ERROR.work * load.work,
    acceptedMsMax: resource.kind === "cpu" ? cpuBacklogMsMax : Infinity,
    sentMsMax: Math.min(...limits.map(({ sentMs }) => sentMs)),
    readsSentMsMax: Math.min(...limits.map(({ readsSentMs }) => readsSentMs)),
    refusing: limits.flatMap(({ heldMs, activities }) => (heldMs <= 2 * backlogMax ? activities : [])),
    bound: { backlogMax, droppedShareAt: (backlogMs) => abandonedShareOf(meanRetriesMsOf(bounded, backlogMs)) },
  };
  return bounded;
}

function utilizationOf({ work, capacity }: ResourceLoad): number {
  return work / capacity;
}

export function jobMsOf({ work, variance }: ResourceLoad): number {
  return work && variance / work;
}

/** Negative while the node accepts every request. The last request that it accepts takes it beyond its bound. */
function meanRetriesMsOf(load: BoundedLoad, backlogMs: number): number {
  return (
    (Math.min(backlogMs, load.sentMsMax) - load.acceptedMsMax - jobMsOf(load) / 2) / Math.max(1, utilizationOf(load))
  );
}

/** At the limit, the work that is neither served nor abandoned is refused. */
function refusedShareOf(load: BoundedLoad, activity: Activity, backlogMs: number): number {
  if (backlogMs < FULL_SHARE * load.bound.backlogMax || !load.refusing.includes(activity)) {
    return 0;
  }
  const excessWork = load.work - load.capacity / (1 - load.bound.droppedShareAt(backlogMs));
  return clamp(
    excessWork / sumOf(load.refusing, (it) => mustExist(load.byActivity.get(it), "an activity's work")),
    0,
    1,
  );
}
