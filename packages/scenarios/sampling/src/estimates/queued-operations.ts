// The client operations whose outcome the queue model gives instead of the windows: those that pass a busy CPU, disk or link, and
// bounded reads at a replica that is behind. A request takes as long as a simulated one under the same faults, with that one's time in
// the modelled queues replaced by the model's.

import { mustExist, type Prng, sumOf } from "@kvorum/base";
import { SHIP_HEARTBEAT_INTERVAL_MS } from "@kvorum/replica";
import { findPosition, intersectionOf, OPERATION_TIMEOUT_MS, pick, unionOf } from "@kvorum/scenario/internals";
import { type Activity, isBounded } from "../load/demand.ts";
import { REPETITIONS, stepMsFor } from "../load/queue-model.ts";
import type { Resource, Route } from "../load/request-demand.ts";
import { divide, type Interval, numberAt, type SampledOperation } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import type { BacklogCurves, LinkStep } from "./backlog-curves.ts";
import type { Modelled, Sample } from "./population.ts";
import { RepetitionSamples } from "./repetition-samples.ts";
import { type Passage, passThrough, type RequestQueue, type RequestStep } from "./request-queues.ts";

export interface OperationSample extends Sample {
  /** Null if it succeeded. */
  readonly code: string | null;
}

/** What this needs of a sampled run. */
interface QueuedRun {
  readonly load: SampledLoad;
  readonly curves: BacklogCurves;
  readonly requestQueues: readonly RequestQueue[];
  readonly endMs: number;
  scenarioMsOf(clockMs: number): number;
}

type Outcome = Pick<SampledOperation, "durationMs" | "code">;

/** Draws what happens to an operation of one activity at one time. */
type DrawOperation = (repetition: number, random: Prng, isAtPeak?: boolean) => Passage;

/** A route at one time, with its busy queues. */
interface Path {
  readonly successes: number;
  readonly steps: readonly RequestStep[];
  readonly drawUnqueuedMs: (random: Prng) => number;
}

/** The simulated operations of an activity, by the conditions that they met. */
interface Observed {
  readonly modelled: readonly Interval[];
  readonly leastMs: number;
  /** Bounded reads that a replica served itself, without a busy queue. */
  readonly usual: readonly Outcome[];
  /** Bounded reads at a replica that was too old, and had or lacked a connection to its source. */
  readonly forwarded: readonly Outcome[];
  readonly cutOff: readonly Outcome[];
}

/** The errors that the model can give an operation, although no simulated one had them. */
export const QUEUE_ERROR_CODES: readonly string[] = ["deadline_exceeded", "outcome_unknown", "resource_exhausted"];

export class QueuedOperations {
  readonly #run: QueuedRun;
  readonly #random: Prng;
  readonly #observed = new Map<Activity, Observed>();

  constructor(run: QueuedRun, random: Prng) {
    this.#run = run;
    this.#random = random;
  }

  /** The time in which a queue decides the outcome of any of the activities. */
  modelledFor(activities: readonly Activity[]): readonly Interval[] {
    return unionOf(activities.flatMap((activity) => this.#observedOf(activity).modelled));
  }

  of(activities: readonly Activity[]): Modelled<OperationSample> {
    const intervals = this.modelledFor(activities);
    const stepMs = stepMsFor(intervals);
    const stepsIn = (scope: readonly Interval[]): readonly Interval[] =>
      intersectionOf(scope, intervals).flatMap((it) => divide({ ...it, load: [] }, stepMs));
    return { intervals, repetitionsIn: (scope) => this.#repeat(activities, stepsIn(scope)) };
  }

  /** The steps of each busy queue that the activity's requests pass. */
  queuesOf(activity: Activity): readonly RequestQueue[] {
    const {
      requestQueues,
      load: { requests },
    } = this.#run;
    return requestQueues.map(({ resource, steps }) => ({
      resource,
      steps: steps.filter(({ fromMs }) =>
        requests
          .routesOf(activity, fromMs)
          .flat()
          .some((route) => this.#resourcesOf(route, activity.isWrite).includes(resource)),
      ),
    }));
  }

  /** The time in which bounded reads may be forwarded, although no simulated one shows how long that takes. */
  unseenForwardingOf(activity: Activity): readonly Interval[] {
    const { forwarded, cutOff } = this.#observedOf(activity);
    return this.#agedStepsOf(activity).filter(
      (step) =>
        (step.load.capacity === 0 ? cutOff : forwarded).length === 0 &&
        REPETITIONS.some((i) => isTooOld(step, activity, i)),
    );
  }

  /** The time in which forwarded reads wait behind the log, of which the simulated link holds another amount. */
  forwardingBehindLogOf(activity: Activity): readonly Interval[] {
    return this.#agedStepsOf(activity).filter(
      (step) => step.load.state.limitedBy !== null && REPETITIONS.some((i) => isTooOld(step, activity, i)),
    );
  }

  drawerAt(activity: Activity, atMs: number): DrawOperation {
    const observed = this.#observedOf(activity);
    const requests = this.#run.load.requests
      .routesOf(activity, atMs)
      .map((routes, i, { length }) =>
        routes.map((route) => this.#pathOf(route, atMs, activity.isWrite && i === length - 1)),
      );
    const link = this.#findLinkStep(activity, atMs);
    return (repetition, random, isAtPeak = false) => {
      const byAge = link && drawBoundedRead(link, { activity, repetition, observed }, random);
      const passage: Passage = {
        activity,
        repetition,
        isAtPeak,
        isCommit: false,
        durationMs: 0,
        timedMs: 0,
        code: byAge?.code ?? null,
      };
      for (const paths of requests) {
        passage.isCommit = activity.isWrite && paths === requests.at(-1);
        const path = drawPath(paths, random);
        passage.timedMs = byAge?.durationMs ?? path?.drawUnqueuedMs(random) ?? observed.leastMs / requests.length;
        passage.durationMs += passage.timedMs;
        for (const step of path?.steps ?? []) {
          passThrough(step, passage, random);
        }
        if (passage.timedMs > OPERATION_TIMEOUT_MS) {
          passage.code ??= activity.isWrite ? "outcome_unknown" : "deadline_exceeded";
        }
      }
      return passage;
    };
  }

  /** One operation per step and repetition stands for those of the step. */
  #repeat(activities: readonly Activity[], steps: readonly Interval[]): readonly (readonly OperationSample[])[] {
    const random = this.#random.stream(`${activities[0]?.stream} ${steps[0]?.fromMs}`);
    const draws = activities.flatMap((activity) =>
      steps.map((step) => ({ count: activity.countIn(step), draw: this.drawerAt(activity, step.fromMs + 1e-3) })),
    );
    return REPETITIONS.map((repetition) => {
      const groups = new Map<string | null, RepetitionSamples>();
      const add = ({ durationMs, code }: Outcome, weight: number): void => {
        groups
          .getOrInsertComputed(code, () => new RepetitionSamples())
          .add(code === null ? durationMs : OPERATION_TIMEOUT_MS, weight);
      };
      let slowestMs = 0;
      for (const { count, draw } of draws) {
        add(draw(repetition, random), count);
        const atPeak = count > 1 ? draw(repetition, random, true) : null;
        if (atPeak?.code === null && atPeak.durationMs > slowestMs) {
          slowestMs = atPeak.durationMs;
        }
      }
      add({ durationMs: slowestMs, code: null }, Number(slowestMs > 0));
      return samplesOf(groups, random);
    });
  }

  #resourcesOf({ stages, datacenter }: Route, usesDisk: boolean): readonly Resource[] {
    const disk = usesDisk ? this.#run.load.requests.findResource("disk", datacenter) : undefined;
    return [...stages.map(({ resource }) => resource), ...(disk ? [disk] : [])];
  }

  #pathOf(route: Route, atMs: number, usesDisk: boolean): Path {
    const { requestQueues, load } = this.#run;
    const resources = this.#resourcesOf(route, usesDisk);
    const queues = requestQueues.filter(({ resource }) => resources.includes(resource));
    const stages = route.stages.filter((it) => queues.some(({ resource }) => resource === it.resource));
    const steps = queues.flatMap((queue) => queue.steps[findPosition(queue.steps, atMs)] ?? []);
    const isDiskBusy = steps.some((step) => step.load.resource.kind === "disk");
    const drawUnqueuedMs = (random: Prng): number => {
      const { durationMs, waitMs, replicaMs, client } = pick(random, route.successes);
      return (
        durationMs -
        sumOf(stages, ({ stage }) => waitMs[stage]) -
        (isDiskBusy ? replicaMs - mustExist(load.requests.commitMsMin.get(client), "a commit time") : 0)
      );
    };
    return { successes: route.outcomes.succeeded, steps, drawUnqueuedMs };
  }

  /** The steps in which the model gives the age of the replica that serves the activity's bounded reads. */
  #agedStepsOf(activity: Activity): readonly LinkStep[] {
    const { load, curves, endMs } = this.#run;
    return (isBounded(activity) ? load.backlogs.replicas : []).flatMap((_, replica) =>
      curves
        .stepsIn(replica, { fromMs: 0, toMs: endMs })
        .filter((step) => this.#findLinkStep(activity, step.fromMs) === step && load.requests.isSettledAt(step.fromMs)),
    );
  }

  /** The backlog of the replica that serves the activity's bounded reads, if the model gives it. */
  #findLinkStep(activity: Activity, atMs: number): LinkStep | undefined {
    const replica = isBounded(activity) ? this.#servingReplicaAt(activity, atMs) : -1;
    const step = replica < 0 ? undefined : this.#run.curves.findStep(replica, atMs);
    return step?.load.state.role === null ? undefined : step;
  }

  /** The position of the replica that gets most of the activity's requests; -1 if there is none. */
  #servingReplicaAt(activity: Activity, atMs: number): number {
    const { requests, backlogs } = this.#run.load;
    const [route] = (requests.routesOf(activity, atMs)[0] ?? []).toSorted((a, b) => b.requests - a.requests);
    return backlogs.replicas.findIndex(({ record: it }) =>
      route === undefined ? it.region === activity.workload.clientRegion : it.datacenter === route.datacenter,
    );
  }

  #observedOf(activity: Activity): Observed {
    return this.#observed.getOrInsertComputed(activity, () => this.#observe(activity));
  }

  #observe(activity: Activity): Observed {
    const run = this.#run;
    const { requests, runner } = run.load;
    const queued = unionOf(
      this.queuesOf(activity)
        .flatMap(({ steps }) => steps)
        .filter(({ fromMs }) => requests.isSettledAt(fromMs) && requests.isServedAt(activity, fromMs)),
    );
    const aged = this.#agedStepsOf(activity);
    const own = runner.operations.filter(({ region, kind }) => `${region} ${kind}` === activity.stream);
    const leastMs = own.reduce((least, it) => (it.code === null ? Math.min(least, it.durationMs) : least), Infinity);
    const agedReplicas = new Set(aged.map(({ fromMs }) => this.#servingReplicaAt(activity, fromMs)));
    const groups = Object.groupBy(isBounded(activity) ? own : [], ({ dueAtClockMs, durationMs, code }) => {
      const atMs = run.scenarioMsOf(dueAtClockMs);
      const link = this.#findLinkStep(activity, atMs);
      const isElsewhere = !agedReplicas.has(this.#servingReplicaAt(activity, atMs));
      if (isElsewhere || !requests.isSettledAt(atMs) || findPosition(queued, atMs) >= 0) {
        return "other";
      }
      if (link?.load.capacity === 0 && Math.min(...link.agesMs) + link.idleMs > activity.workload.maxStalenessMs) {
        // A read that waits across a gap may meet a healing that it would not have met.
        const timeoutAtMs = run.scenarioMsOf(dueAtClockMs + OPERATION_TIMEOUT_MS);
        return this.#findLinkStep(activity, timeoutAtMs)?.load.capacity === 0 ? "cutOff" : "other";
      }
      const isForwarded = link !== undefined && durationMs > leastMs + link.load.state.delayMs;
      return code !== null ? "other" : !isForwarded ? "usual" : link.load.capacity > 0 ? "forwarded" : "other";
    });
    const { usual = [], forwarded = [], cutOff = [] } = groups;
    // Without one simulated success, the duration on an idle cluster is unknown.
    return { modelled: leastMs === Infinity ? [] : unionOf([...queued, ...aged]), leastMs, usual, forwarded, cutOff };
  }
}

/** A replica proves its age with the echo of its own last message. */
function isTooOld(step: LinkStep, { workload }: Activity, repetition: number): boolean {
  const { fromMs, agesMs, idleMs, load, disconnected } = step;
  const currentAtMs = fromMs - numberAt(agesMs, repetition) - idleMs;
  const provenAtMs =
    disconnected !== null && currentAtMs < disconnected.toMs ? Math.min(currentAtMs, disconnected.fromMs) : currentAtMs;
  return fromMs - provenAtMs + load.state.delayMs + SHIP_HEARTBEAT_INTERVAL_MS > workload.maxStalenessMs;
}

/** A replica that is too old forwards the read to the leader. Without a simulated read of the same case, this is a lower bound. */
function drawBoundedRead(
  step: LinkStep,
  { activity, repetition, observed }: Pick<Passage, "activity" | "repetition"> & { readonly observed: Observed },
  random: Prng,
): Outcome {
  const { usual, cutOff, forwarded, leastMs } = observed;
  const drawFrom = (seen: readonly Outcome[], least: Outcome): Outcome =>
    seen.length > 0 ? pick(random, seen) : least;
  if (!isTooOld(step, activity, repetition)) {
    return drawFrom(usual, { durationMs: leastMs, code: null });
  }
  const durationMs = leastMs + 2 * step.load.state.delayMs;
  return step.load.capacity === 0
    ? drawFrom(cutOff, { durationMs, code: "deadline_exceeded" })
    : drawFrom(forwarded, { durationMs, code: null });
}

/** One of the paths, by their shares of the successful requests; undefined if none succeeded. */
function drawPath(paths: readonly Path[], random: Prng): Path | undefined {
  let left = paths.length > 1 ? random.float() * sumOf(paths, ({ successes }) => successes) : 0;
  return paths.find(({ successes }) => {
    left -= successes;
    return left < 0;
  });
}

/** @param groups by error code */
function samplesOf(groups: ReadonlyMap<string | null, RepetitionSamples>, random: Prng): readonly OperationSample[] {
  const samples = [...groups].flatMap(([code, group]) =>
    group.toSamples(random).map((sample) => ({ ...sample, code })),
  );
  // As in any run, a failed operation ranks above every successful one.
  const failedMs = samples.reduce((max, it) => Math.max(max, it.code === null ? it.value : 0), OPERATION_TIMEOUT_MS);
  return samples.map((it) => (it.code === null ? it : { ...it, value: failedMs, low: failedMs, high: Infinity }));
}
