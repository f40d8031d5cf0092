// The limits of sampling, and the kinds of time in which a run meets them.
import { PROGRESS_TIMEOUT_MS_MAX } from "@kvorum/replica";
import type { FaultRow } from "@kvorum/report";
import { OPERATION_TIMEOUT_MS, unionOf } from "@kvorum/scenario/internals";
import { FAULT_SETTLE_MS } from "../load/limits.ts";
import { type Block, type Interval, overlapping } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import type { BacklogCurves } from "./backlog-curves.ts";
import type { MatchedPart } from "./match-windows.ts";
import type { QueuedOperations } from "./queued-operations.ts";
import { hasResends, type RequestQueue, type RequestStep } from "./request-queues.ts";

/** docs/guides/what-if.md groups these limits into families. A request that may wait in a queue for any time may also time out: `failed`. */
export const LIMITS = {
  pileUp: { effects: ["slower", "failed"], reason: "operations were piling up when time was skipped" },
  sharedLink: {
    effects: ["slower", "failed"],
    reason: "client traffic overloaded a link that ships the log, and may keep it full",
  },
  resends: {
    effects: ["slower", "failed"],
    reason: "requests may time out at a full disk or link, and resends may keep it full",
  },
  chanceResends: {
    effects: ["better"],
    reason: "chance decides whether resends keep a disk or link full, or avoid that link",
  },
  rejections: { effects: ["slower", "failed"], reason: "a busy replica also reached its limit of open operations" },
  reaction: { effects: ["slower", "failed"], reason: "the end of an outage differs between runs" },
  forwarding: { effects: ["slower", "failed"], reason: "no simulated bounded read was forwarded to the leader" },
  forwardingBehindLog: {
    effects: ["slower", "failed", "better"],
    reason: "forwarded reads wait behind another part of the log than the simulated ones",
  },
  newSource: {
    effects: ["slower", "failed"],
    reason: "a replica that is behind may change its source after a forced failover",
  },
  twoSources: {
    effects: ["slower", "better"],
    reason: "a replica that returns may fetch its backlog within its region or over a busy link",
  },
  slowReplica: { effects: ["slower", "better"], reason: "a replica waits for its own disk or CPU" },
  busyDisk: { effects: ["slower", "better"], reason: "entries wait at a busy disk" },
  longFlushes: {
    effects: ["slower"],
    reason: "each write takes so long on a disk that the windows may miss its queues",
  },
  batchedEntries: { effects: ["slower"], reason: "entries wait both for a slow flush and for a busy link" },
  fewLostWrites: { effects: ["slower", "better"], reason: "a forced failover may lose a few writes or none" },
  strandedEntries: {
    effects: ["slower", "better"],
    reason: "chance decides whether a busy link still holds entries when commits stop",
  },
  refetch: {
    effects: ["slower", "better"],
    reason: "one lost write decides whether a former voter fetches all data again",
  },
  busyLossyLink: { effects: ["slower", "better"], reason: "a busy link loses packets" },
  waitingClients: {
    effects: ["slower", "failed", "better"],
    reason: "operations that waited through a fault were still queued when time was skipped, or moved to another queue",
  },
  stalledReplica: {
    effects: ["slower", "failed", "better"],
    reason: "a replica had not reconnected after a fault when time was skipped",
  },
  busyPeriod: {
    effects: ["slower", "better"],
    reason: "a fault ended on a busy link, and chance decides when its queue next empties",
  },
  idleClients: {
    effects: ["slower", "outliers"],
    reason: "a client may be idle for so long in skipped time that it reconnects",
  },
  fullClients: {
    effects: ["slower", "failed"],
    reason: "at the full rate, a workload's clients may reach their limit of operations in flight; set more `clients`",
  },
  fewSamples: { effects: ["outliers"], reason: "the windows have too few of them, and a lower scale gives more" },
  emptiedRegion: {
    effects: ["slower", "better"],
    reason: "chance decides whether all replicas of a region are empty at once",
  },
  outageRetries: { effects: ["slower", "failed"], reason: "the retries of an outage keep a CPU busy" },
  heldWrites: {
    effects: ["slower", "failed"],
    reason: "a paused leader commits the writes of the skipped time at once",
  },
  heldEntries: { effects: ["outliers"], reason: "an entry may wait for its commit through skipped time" },
  packetLoss: { effects: ["outliers"], reason: "packets are lost, and a retransmission can take any time" },
  missedConflicts: { effects: ["outliers"], reason: "the sample may have missed a conflict" },
  distantReads: {
    effects: ["slower", "failed", "better"],
    reason: "clients read from another region until their own has caught up",
  },
  hiddenDelay: {
    effects: ["slower", "failed"],
    reason: "the wait at a busy disk or link cannot be told from the delay of a fault",
  },
  transactionLoad: {
    effects: ["slower", "failed", "better"],
    reason: "the load of a nearly full queue depends on how many transactions are retried or give up",
  },
  conflicts: { effects: ["slower"], reason: "transactions that conflict behind a busy queue are retried" },
  deliveries: { effects: ["slower"], reason: "messages may wait through skipped time" },
  rerouting: { effects: ["slower"], reason: "after a fault, chance decides which datacenters carry it" },
} as const;

export type Limit = keyof typeof LIMITS;

/** An entry waits at two disks, and at each for under half an operation's timeout. A longer wait is the limit `slowReplica`. */
const DISK_DELAY = { slower: OPERATION_TIMEOUT_MS, better: OPERATION_TIMEOUT_MS } as const;

/**
 * The limits that only hold up the log, and the most by which they can change a lag in each direction, in ms.
 * `duration`: at worst, no entry arrives until the limit ends. `remainder`: it only keeps the delay that another limit has caused.
 */
export const DELAYS_OF_LOG: Readonly<
  Partial<Record<Limit, "duration" | "remainder" | Readonly<Record<"slower" | "better", number>>>>
> = {
  packetLoss: "duration",
  busyLossyLink: "remainder",
  batchedEntries: "duration",
  fewLostWrites: "duration",
  busyDisk: DISK_DELAY,
  longFlushes: DISK_DELAY,
  // The simulated replica may have waited through any amount of skipped time.
  stalledReplica: { slower: PROGRESS_TIMEOUT_MS_MAX + FAULT_SETTLE_MS, better: Infinity },
};

export type Times = Partial<Record<Limit, readonly Interval[]>>;

/** What this needs of a sampled run. */
export interface LimitedRun {
  readonly load: SampledLoad;
  readonly curves: BacklogCurves;
  readonly queued: QueuedOperations;
  readonly skipped: readonly MatchedPart[];
  readonly faults: readonly FaultRow[];
  readonly requestQueues: readonly RequestQueue[];
  readonly hasLossyLinks: boolean;
  readonly hasSlowFlushes: boolean;
  readonly endMs: number;
  scenarioMsOf(clockMs: number): number;
  byBlock<T>(items: readonly T[], clockMsOf: (item: T) => number): (block: Block) => readonly T[];
  replicasIn(region: string): readonly number[];
  regionsOf(fault: FaultRow): readonly string[];
  logPathTo(region: string | null): readonly string[];
}

/** When packets are lost between these regions. */
export function lossyTimesOf(run: LimitedRun, path: readonly string[]): readonly Interval[] {
  const faults = faultsOn(run, path).filter(({ kind }) => kind === "loss" || kind === "drop-messages");
  return run.hasLossyLinks
    ? [{ fromMs: 0, toMs: Infinity }]
    : unionOf(faults.map(({ atMs, endedAtMs }) => ({ fromMs: atMs, toMs: endedAtMs ?? Infinity })));
}

/** When a fault slows a disk of these regions. */
export function slowDiskTimesOf(run: LimitedRun, path: readonly string[]): readonly Interval[] {
  return faultTimesOf({ faults: faultsOn(run, path).filter(({ kind }) => kind === "slow-disk"), endMs: run.endMs });
}

/** Those that affect traffic between these regions. */
export function faultsOn(run: LimitedRun, path: readonly string[]): readonly FaultRow[] {
  return run.faults.filter((it) => run.regionsOf(it).every((region) => path.includes(region)));
}

/**
 * The steps in which attempts may time out, so that clients resend them. The model lacks the delay of a `slow-disk` fault, and so cannot
 * rule that out at a busy disk.
 */
export function mayResendIn(run: LimitedRun, steps: readonly RequestStep[]): readonly RequestStep[] {
  const slowed = slowDiskTimesOf(run, run.logPathTo(null));
  return steps.filter(
    (step) => hasResends(step, "any") || (step.load.resource.kind === "disk" && overlapping(slowed, step).length > 0),
  );
}

/**
 * A paused leader finds the requests of its pause in its sockets. Without other voters it still leads, and executes them all.
 * @param busyTimes those of a queue that these requests fill, and which then drains only slowly
 */
export function heldWriteTimesOf(run: LimitedRun, busyTimes: readonly Interval[]): readonly Interval[] {
  return run.faults.flatMap(({ kind, atMs, endedAtMs }) => {
    const gaps = kind === "pause" ? overlapping(run.load.gaps, { fromMs: atMs, toMs: endedAtMs ?? atMs }) : [];
    if (endedAtMs === null || gaps.every((gap) => run.curves.totalIn("entries", gap) > 0)) {
      return [];
    }
    const settledMs = endedAtMs + FAULT_SETTLE_MS;
    return { fromMs: endedAtMs, toMs: busyTimes.some(({ toMs }) => toMs > settledMs) ? run.endMs : settledMs };
  });
}

/** Although writes were due. */
export function gapsWithoutCommitsOf({ load: { gaps, demand }, curves }: LimitedRun): readonly Interval[] {
  return gaps.filter((gap) => demand.writesIn(gap) > 0 && curves.totalIn("entries", gap) === 0);
}

/** When the first of the faults that last until a failover began. */
export function causeMsOf({ faults }: Pick<LimitedRun, "faults">, failoverMs: number): number {
  const causes = faults.filter(({ atMs, endedAtMs }) => atMs <= failoverMs && failoverMs <= (endedAtMs ?? Infinity));
  return Math.min(failoverMs, ...causes.map(({ atMs }) => atMs));
}

/** The faults during which commits stop. */
export function outagesOf(run: LimitedRun): readonly Interval[] {
  return faultTimesOf(run).filter((fault) => overlapping(gapsWithoutCommitsOf(run), fault).length > 0);
}

export function untilEnd({ endMs }: LimitedRun, intervals: readonly Interval[]): readonly Interval[] {
  return unionOf(intervals.map(({ fromMs }) => ({ fromMs, toMs: endMs })));
}

export function backlogTimesOf(run: LimitedRun, region: string): readonly Interval[] {
  return unionOf(run.replicasIn(region).flatMap((replica) => run.curves.modelledFor([replica])));
}

export function faultTimesOf({ faults, endMs }: Pick<LimitedRun, "faults" | "endMs">): readonly Interval[] {
  return unionOf(faults.map(({ atMs, endedAtMs }) => ({ fromMs: atMs, toMs: endedAtMs ?? endMs })));
}
