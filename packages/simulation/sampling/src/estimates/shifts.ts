// Events whose timing differs between runs: the reaction to a fault, and some catch-ups. A sampled run has one outcome of each. There is
// one rule for all of them: whatever is in flight during the event may end earlier or later, by the event's shift.

import { mustExist } from "@kvorum/base";
import type { FaultRow } from "@kvorum/report";
import { intersectionOf, MACHINE_SATURATION, OPERATION_TIMEOUT_MS, unionOf } from "@kvorum/scenario/internals";
import type { Activity } from "../load/demand.ts";
import { dependsOnCompaction } from "../load/fluid-model.ts";
import { DISCONNECTED_MS, FAILOVER_REACTION_MS, FAULT_SETTLE_MS, REACTION_MS } from "../load/limits.ts";
import { MACHINE_RESOURCES } from "../load/request-demand.ts";
import { type Block, type Interval, lengthMsOf, overlapping } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import { type BacklogCurves, stateOf } from "./backlog-curves.ts";
import { around, countMarginOf, type Estimate, widened } from "./estimate.ts";
import { hasResends, type RequestQueue } from "./request-queues.ts";

export interface Shift extends Interval {
  readonly cause: "reaction" | keyof typeof CATCH_UP_REASONS;
  readonly earlierMs: number;
  /** Infinity if nothing bounds it. */
  readonly laterMs: number;
  /** Set if the end of the event shifts by less than what is in flight during it. */
  readonly ofEnd?: Pick<Shift, "earlierMs" | "laterMs">;
}

/** What this needs of a sampled run. */
interface ShiftedRun {
  readonly load: SampledLoad;
  readonly curves: BacklogCurves;
  readonly requestQueues: readonly RequestQueue[];
  readonly faults: readonly FaultRow[];
  readonly lossyTimes: readonly Interval[];
  readonly endMs: number;
  replicasIn(region: string): readonly number[];
}

/** It affects the traffic that passes all of its regions. */
interface Reaction extends Shift {
  readonly regions: readonly string[];
}

const CATCH_UP_REASONS = {
  compaction: "cover both a snapshot and the log: which a replica needs depends on when the log was last compacted",
  slowReplica: "are only bounded: a replica that is behind waits for its own disk or CPU",
  busyDisk: "include the wait at a busy disk, which is taken to be at most twice the leader's",
  fullDisk: "are only bounded: resent writes may keep the disks full",
  sibling: "cover both sources of a replica that returns: another in its region, or a busy link",
  loss: "are only bounded: a busy link loses packets",
  lostWrites: "cover both outcomes of a forced failover that may lose a few writes or none",
} as const;

export class Shifts {
  readonly reactions: readonly Reaction[];
  /** From the loss of the primary region to each forced failover that may lose no write. */
  readonly uncertainLosses: readonly Shift[];
  readonly #ofQueues: readonly Shift[];
  readonly #ofDisks: readonly Shift[];
  readonly #run: ShiftedRun;
  /** By the positions of the replicas. */
  readonly #regions: readonly string[];
  readonly #ofLags: ReadonlyMap<string, readonly Shift[]>;

  constructor(run: ShiftedRun) {
    this.#run = run;
    this.#regions = run.load.backlogs.replicas.map(({ record }) => record.region);
    this.reactions = reactionsOf(run);
    this.#ofQueues = this.reactions.flatMap((it) => queueDuring(run, it));
    this.#ofDisks = busyDisksOf(run);
    this.uncertainLosses = uncertainLossesOf(run);
    this.#ofLags = new Map(
      [...new Set(this.#regions)].map((region) => [
        region,
        [
          // Resent writes reach the log at once, and a busy link takes about as long for them as they have waited.
          ...this.#reactionsOn(this.#logPathTo(region)).map((it) =>
            run.replicasIn(region).some((replica) => run.curves.isCalculatedIn(replica, it)) ? withResends(it) : it,
          ),
          ...this.#ofDisks,
          ...this.uncertainLosses,
          ...run
            .replicasIn(region)
            .flatMap((replica) => [
              ...compactionsOf(run, replica),
              ...slowCatchUpsOf(run, replica),
              ...lossesOf(run, replica),
              ...choicesOfSource(run, replica, region),
              ...this.uncertainLosses.flatMap((it) => rejoinsOf(run, replica, it)),
            ]),
        ],
      ]),
    );
  }

  /** One line for each cause of an uncertain catch-up. */
  get lines(): readonly string[] {
    return Object.entries(CATCH_UP_REASONS).flatMap(([cause, reason]) => {
      const regions = [...this.#ofLags].flatMap(([region, all]) =>
        all.some((it) => it.cause === cause) ? region : [],
      );
      return regions.length === 0 ? [] : `The lag and the time to catch up in ${regions.join(", ")} ${reason}.`;
    });
  }

  get ofCommits(): readonly Shift[] {
    return [...this.#reactionsOn(this.#logPathTo(null)), ...this.#ofDisks];
  }

  /** The clients of a region without replicas may read from any other. */
  ofLag(region: string): readonly Shift[] {
    return this.#ofLags.get(region) ?? [...new Set([...this.#ofLags.values()].flat())];
  }

  ofOperations(region: string, kind: Activity["kind"] | null): readonly Shift[] {
    const path = kind === "eventualRead" ? [] : this.#logPathTo(region);
    const interrupted = this.#reactionsOn([region, ...(this.#regions.includes(region) ? path : this.#regions)]);
    return [...interrupted.map(withResends), ...this.#ofQueues];
  }

  #reactionsOn(path: readonly string[]): readonly Shift[] {
    return this.reactions.filter(({ regions }) => regions.every((region) => path.includes(region)));
  }

  /** The region, and those that had the leader or one of its sources at any time. */
  #logPathTo(region: string | null): readonly string[] {
    const { replicas } = this.#run.load.backlogs;
    return replicas
      .flatMap((it) => (it.record.region === region ? [it, ...it.sources] : it.hasLed ? it : []))
      .map(({ record }) => record.region);
  }
}

/** Those that overlap or touch the interval. */
export function shiftsIn(shifts: readonly Shift[], { fromMs, toMs }: Interval): readonly Shift[] {
  return shifts.filter((it) => it.fromMs <= toMs && fromMs <= it.toMs);
}

/** @param perMs by how much the result changes with each ms; 1 for a duration */
export function shifted(estimate: Estimate, shifts: readonly Shift[], perMs = 1): Estimate {
  const largest = (field: "earlierMs" | "laterMs"): number =>
    perMs && perMs * Math.max(0, ...shifts.map((it) => it[field]));
  return widened(estimate, largest("earlierMs"), largest("laterMs"));
}

/** For a duration that lasts until the end of the events. */
export function shiftedEnd(durationMs: Estimate, shifts: readonly Shift[]): Estimate {
  return shifted(
    durationMs,
    shifts.map((it) => ({ ...it, ...it.ofEnd })),
  );
}

/** Whether the lag of that time is so uncertain that nothing follows for stale reads. */
export function isUnbounded({ cause, laterMs }: Shift): boolean {
  return cause === "lostWrites" || cause === "sibling" || laterMs === Infinity;
}

/** An attempt that a fault interrupts may be resent only after half of the operation's timeout. */
function withResends(reaction: Shift): Shift {
  return { ...reaction, laterMs: Math.max(reaction.laterMs, OPERATION_TIMEOUT_MS / 2) };
}

/** A reaction is taken as simulated, with the one backlog of requests that this run had then. */
function queueDuring({ requestQueues }: ShiftedRun, { fromMs }: Interval): readonly Shift[] {
  const time = { fromMs, toMs: fromMs + FAULT_SETTLE_MS };
  const shiftMs = 2 * peakOf(requestQueues.flatMap(({ steps }) => overlapping(steps, time)));
  return shiftMs === 0 ? [] : [{ ...time, cause: "reaction", earlierMs: shiftMs, laterMs: shiftMs }];
}

function peakOf(steps: RequestQueue["steps"]): number {
  return steps.reduce((most, it) => Math.max(most, ...it.peaks), 0);
}

/** One for each injection, healing and change of a replica's role. */
function reactionsOf({ load, curves: { points }, faults }: ShiftedRun): readonly Reaction[] {
  const { replicas, abandoned } = load.backlogs;
  const regionOf = new Map<string, string>([
    ...load.demand.workloads.map(({ clientRegion }) => [clientRegion, clientRegion] as const),
    ...replicas.flatMap(({ record: { region, datacenter } }) => [
      [region, region] as const,
      [datacenter, region] as const,
    ]),
  ]);
  const ofFaults = faults.flatMap(({ target, atMs, endedAtMs }) => {
    const regions = target.split(" ").flatMap((place) => regionOf.get(place) ?? []);
    return [...new Set([atMs, endedAtMs ?? atMs])].map((edgeMs) => ({ atMs: Math.round(edgeMs), regions }));
  });
  const ofRoles = replicas.flatMap(({ record }, replica) =>
    points
      .filter((point, i) => stateOf(point, replica).role !== stateOf(points[i - 1] ?? point, replica).role)
      .map(({ atMs }) => ({ atMs, regions: [record.region] })),
  );
  return [...ofFaults, ...ofRoles].map(({ atMs, regions }) => {
    const isFailover = abandoned.some((it) => it.atMs - FAILOVER_REACTION_MS < atMs);
    const shiftMs = isFailover ? FAILOVER_REACTION_MS : REACTION_MS;
    const toMs = atMs + REACTION_MS + shiftMs;
    // Every region takes part in a forced failover.
    return {
      cause: "reaction",
      fromMs: atMs,
      toMs,
      earlierMs: shiftMs,
      laterMs: shiftMs,
      regions: isFailover ? [] : regions,
    };
  });
}

/** A replica that reconnects fetches either a snapshot or its backlog, in a time that is proportional to the size. */
function compactionsOf({ load, curves }: ShiftedRun, replica: number): readonly Shift[] {
  return curves.points.flatMap((point, i) => {
    const { isConnected, bytes: backlogBytes, needsSnapshot } = stateOf(point, replica);
    if (!isConnected || stateOf(curves.points[i - 1] ?? point, replica).isConnected) {
      return [];
    }
    const stateBytes = load.keys.stateBytesAt(point.atMs);
    const { logKeptBytesMax } = load.controls.settings;
    if (!dependsOnCompaction({ bytes: point.bytes, logKeptBytesMax }, { backlogBytes, stateBytes })) {
      return [];
    }
    const catchUp = catchUpFrom(curves, replica, point.atMs);
    const otherMs = lengthMsOf(catchUp) * (needsSnapshot ? backlogBytes / stateBytes : stateBytes / backlogBytes);
    const extraMs = otherMs - lengthMsOf(catchUp);
    // Lag falls as soon as the log arrives, but grows until a snapshot is complete.
    const ofLag = needsSnapshot
      ? { earlierMs: lengthMsOf(catchUp), laterMs: Math.max(0, extraMs) }
      : { earlierMs: Math.max(0, -extraMs), laterMs: otherMs };
    const ofEnd = { earlierMs: Math.max(0, -extraMs), laterMs: Math.max(0, extraMs) };
    return { ...catchUp, cause: "compaction", ...ofLag, ofEnd } as const;
  });
}

/**
 * A replica's machine takes a backlog in large batches. The windows cannot measure its rate if one lasts longer than a block, or if the new
 * writes alone keep a disk busy. It is then unknown from the start of that backlog on.
 */
function slowCatchUpsOf({ load, curves, requestQueues }: ShiftedRun, replica: number): readonly Shift[] {
  const { datacenter, ageMsAfter } = mustExist(load.backlogs.replicas[replica], "a replica");
  const isDiskBusy = requestQueues.some(({ resource }) => resource.kind === "disk");
  const ageMsOf = (block: Block): number => mustExist(ageMsAfter.get(block), "an age");
  const first = load.blocks.find(
    (block) =>
      ageMsOf(block) > DISCONNECTED_MS &&
      (isDiskBusy ||
        (block.counters.get(`flushedBytes ${datacenter}`) === 0 &&
          MACHINE_RESOURCES.some(
            (it) => block.counters.get(`${it} ${datacenter}`) > MACHINE_SATURATION.busyShare * lengthMsOf(block),
          ))),
  );
  if (first === undefined) {
    return [];
  }
  const toMs = mustExist(curves.points.at(-1), "a point").atMs;
  const fromMs = Math.max(0, first.toMs - ageMsOf(first));
  return [{ cause: "slowReplica", fromMs, toMs, earlierMs: toMs - first.fromMs, laterMs: Infinity }];
}

/** All replicas have the same kind of disk and the same writes, but the queue model has only the leader's. */
function busyDisksOf({ requestQueues, endMs }: ShiftedRun): readonly Shift[] {
  const steps = requestQueues
    .flatMap((it) => (it.resource.kind === "disk" ? it.steps : []))
    .sort((a, b) => a.fromMs - b.fromMs);
  const full = steps.find((it) => hasResends(it, "any"));
  const busy = unionOf(steps).map((time): Shift => {
    const shiftMs = 2 * peakOf(overlapping(steps, time));
    return { ...time, cause: "busyDisk", earlierMs: shiftMs, laterMs: shiftMs };
  });
  return full === undefined ? busy : [...busy, unknownIn({ fromMs: full.fromMs, toMs: endMs }, "fullDisk")];
}

/** The model takes the rate that packet loss allows for the link's rate, and knows nothing of retransmissions. */
function lossesOf({ curves, lossyTimes }: ShiftedRun, replica: number): readonly Shift[] {
  return intersectionOf(curves.modelledFor([replica]), lossyTimes).map(({ fromMs, toMs }) => ({
    cause: "loss",
    fromMs,
    toMs: toMs + FAULT_SETTLE_MS,
    earlierMs: REACTION_MS,
    laterMs: Infinity,
  }));
}

/** Over a busy link, the backlog delays all later entries by up to its own age. Within the region it takes no time. */
function choicesOfSource(
  { curves, endMs, load: { backlogs } }: ShiftedRun,
  replica: number,
  region: string,
): readonly Shift[] {
  const siblings = backlogs.replicas.flatMap(({ record }, i) => (record.region === region && i !== replica ? i : []));
  return curves.points.flatMap((point, i) => {
    const before = curves.points[i - 1] ?? point;
    const rest = { fromMs: point.atMs, toMs: endMs };
    const isOtherSource = (sibling: number): boolean =>
      2 * stateOf(before, sibling).bytes < stateOf(before, replica).bytes &&
      curves.stepsIn(sibling, rest).some(({ load }) => load.state.limitedBy !== null);
    if (!stateOf(point, replica).isConnected || stateOf(before, replica).isConnected || !siblings.some(isOtherSource)) {
      return [];
    }
    const shiftMs = curves.backlogAt(replica, before.atMs).ageMs.high;
    const ofEnd = { earlierMs: Infinity, laterMs: Infinity };
    return { ...rest, cause: "sibling", earlierMs: shiftMs, laterMs: shiftMs, ofEnd } as const;
  });
}

/** One write that is lost makes every region lag until the failover. */
function uncertainLossesOf({ load, curves, faults }: ShiftedRun): readonly Shift[] {
  return load.backlogs.abandoned.flatMap(({ atMs, fromBytes, toBytes }) => {
    const writes = curves.endingAt(toBytes, around(toBytes - fromBytes), atMs).writes.value;
    const causes = faults.filter((it) => it.atMs <= atMs && atMs <= (it.endedAtMs ?? Infinity));
    const fromMs = Math.min(atMs, ...causes.map((it) => it.atMs));
    const shiftMs = atMs - fromMs + FAILOVER_REACTION_MS;
    return writes > countMarginOf(writes)
      ? []
      : ({ cause: "lostWrites", fromMs, toMs: fromMs + shiftMs, earlierMs: shiftMs, laterMs: shiftMs } as const);
  });
}

/** A former voter that has applied a lost write must fetch all data again. */
function rejoinsOf({ curves }: ShiftedRun, replica: number, loss: Interval): readonly Shift[] {
  const before = curves.points.findLast(({ atMs }) => atMs < loss.fromMs);
  return before === undefined || stateOf(before, replica).role === "learner"
    ? []
    : [
        unknownIn(
          { fromMs: loss.fromMs, toMs: catchUpFrom(curves, replica, loss.toMs).toMs + FAULT_SETTLE_MS },
          "lostWrites",
        ),
      ];
}

function unknownIn(time: Interval, cause: Shift["cause"]): Shift {
  return { ...time, cause, earlierMs: Infinity, laterMs: Infinity };
}

/** Until the replica is no longer behind, or the run ends. */
function catchUpFrom({ points }: BacklogCurves, replica: number, fromMs: number): Interval {
  const end = points.find((point) => {
    const { isLate, isCalculated } = stateOf(point, replica);
    return point.atMs > fromMs && !isLate && !isCalculated;
  });
  return { fromMs, toMs: mustExist(end ?? points.at(-1), "a point").atMs };
}
