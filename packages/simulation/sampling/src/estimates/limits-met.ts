// Where a run meets a limit of sampling: which results it affects, and when. There is one rule for all limits. The operations or entries
// of that time may take any longer than estimated, so a result that depends on them has no upper bound.
import { mustExist, sumOf } from "@kvorum/base";
import type { FaultRow } from "@kvorum/report";
import { MACHINE_SATURATION } from "@kvorum/scenario";
import { intersectionOf, unionOf } from "@kvorum/scenario/internals";
import type { Activity } from "../load/demand.ts";
import { DISCONNECTED_MS, FAILOVER_REACTION_MS, FAULT_SETTLE_MS, LEAD_IN_MS, SPIKE_MS } from "../load/limits.ts";
import { MACHINE_RESOURCES } from "../load/request-demand.ts";
import {
  type Block,
  countIn,
  type Interval,
  lengthMsOf,
  overlapping,
  partsOutside,
  type SampledOperation,
  type Stream,
} from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import { entryOf } from "./assign-traffic.ts";
import { type BacklogCurves, stateOf } from "./backlog-curves.ts";
import type { Effect, Estimate } from "./estimate.ts";
import type { MatchedPart } from "./match-windows.ts";
import type { QueuedOperations } from "./queued-operations.ts";
import { hasResends, jobMsOf, type RequestQueue } from "./request-queues.ts";

/**
 * Of a region: its lag with all that follows from it, the lag of entries until they arrive, only the size of its data at risk, or the
 * traffic of each link and machine.
 */
const REGION_RESULTS = ["lag", "shipLagMs", "rpoExposure", "traffic"] as const;

/** The operations of one kind from a region, another of its results, or a result of the whole log. */
export type Subject = Stream | `${string} ${(typeof REGION_RESULTS)[number]}` | "quorumMs" | "entries";

/** docs/reference/sampled-runs.md lists the same limits. */
const LIMITS = {
  pileUp: { effects: ["slower", "failed"], reason: "operations were piling up when time was skipped" },
  sharedLink: {
    effects: ["slower", "failed"],
    reason: "client traffic overloaded a link that ships the log, and may keep it full",
  },
  resends: {
    effects: ["slower", "failed"],
    reason: "requests may time out at a full disk or link, and resends may keep it full",
  },
  chanceResends: { effects: ["better"], reason: "chance decides whether resends keep a disk or link full" },
  rejections: { effects: ["slower", "failed"], reason: "a busy replica also reached its limit of open operations" },
  reaction: { effects: ["slower", "failed"], reason: "the end of an outage differs between runs" },
  forwarding: { effects: ["slower", "failed"], reason: "no simulated bounded read was forwarded to the leader" },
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
  fewLostWrites: { effects: ["slower", "better"], reason: "a forced failover may lose a few writes or none" },
  packetLoss: { effects: ["outliers"], reason: "packets are lost, and a retransmission can take any time" },
  missedConflicts: { effects: ["outliers"], reason: "the sample may have missed a conflict" },
  distantReads: {
    effects: ["slower", "better"],
    reason: "clients read from another region until their own has caught up",
  },
  hiddenDelay: {
    effects: ["slower"],
    reason: "the wait at a busy disk or link cannot be told from the delay of a fault",
  },
  conflicts: { effects: ["slower"], reason: "transactions that conflict behind a busy queue are retried" },
  deliveries: { effects: ["slower"], reason: "messages may wait through skipped time" },
  rerouting: { effects: ["slower"], reason: "after a fault, chance decides which links and machines carry it" },
} as const;

type Limit = keyof typeof LIMITS;
type Times = Partial<Record<Limit, readonly Interval[]>>;

/** What this needs of a sampled run. */
interface LimitedRun {
  readonly load: SampledLoad;
  readonly curves: BacklogCurves;
  readonly queued: QueuedOperations;
  readonly skipped: readonly MatchedPart[];
  readonly faults: readonly FaultRow[];
  readonly requestQueues: readonly RequestQueue[];
  readonly hasLossyLinks: boolean;
  readonly endMs: number;
  scenarioMsOf(clockMs: number): number;
  replicasIn(region: string): readonly number[];
  regionsOf(fault: FaultRow): readonly string[];
  logPathTo(region: string | null): readonly string[];
}

export class LimitsMet {
  readonly #times = new Map<string, readonly Interval[]>();
  readonly #met: { readonly limit: Limit; readonly subject: Subject; readonly intervals: readonly Interval[] }[] = [];

  constructor(run: LimitedRun) {
    const { demand, backlogs, runner, blocks } = run.load;
    const byStream = Map.groupBy(runner.operations, ({ region, kind }) => `${region} ${kind}`);
    const regions = new Set<string>(backlogs.replicas.map(({ record }) => record.region));
    const remoteReaders = demand.activities.flatMap(({ kind, workload: { clientRegion } }) =>
      (kind === "eventualRead" || kind === "list") && !regions.has(clientRegion) ? clientRegion : [],
    );
    for (const activity of demand.activities) {
      this.#add(activity.stream, {
        ...limitsOfWindows(run, byStream.get(activity.stream) ?? []),
        ...limitsOfQueues(run, activity),
        distantReads: activity.isWrite ? [] : distantReadTimesOf(run, activity.workload.clientRegion),
        ...(activity.kind !== "eventualRead" && limitsOfLog(run, activity.workload.clientRegion)),
      });
    }
    const resent = this.#met.flatMap(({ limit, subject, intervals }) =>
      limit === "resends" && demand.writes.some(({ stream }) => stream === subject) ? intervals : [],
    );
    const { busy, full, slow } = diskTimesOf(run);
    // A resent write may be logged several times.
    this.#add("entries", { resends: resent });
    this.#add("quorumMs", {
      pileUp: blocks.filter((it) => it.isOverloaded),
      slowReplica: full,
      busyDisk: busy,
      longFlushes: slow,
      packetLoss: lossyTimesOf(run, run.logPathTo(null)),
    });
    for (const region of regions) {
      const ofShipping = { ...limitsOfLog(run, region), ...limitsOfReplicas(run, region, full) };
      this.#add(`${region} shipLagMs`, ofShipping);
      // The clients of a region without replicas may read from any other.
      for (const reader of [region, ...remoteReaders]) {
        this.#add(`${reader} lag`, { ...ofShipping, busyDisk: busy, longFlushes: slow });
      }
      // Resent writes reach the log in bursts.
      this.#add(`${region} rpoExposure`, {
        resends: backlogs.replicas.some((it) => it.record.region === region && it.hasLed) ? [] : resent,
      });
      // A client may resend through another region.
      this.#add(`${region} traffic`, { rerouting: reroutedTimesOf(run, region), resends: resent });
    }
    for (const { stream, mayPileUp } of demand.deliveries) {
      const local = [...regions].filter((region) => stream.startsWith(`${region} `));
      const behind = (local.length > 0 ? local : [...regions]).flatMap((region) => backlogTimesOf(run, region));
      const queued = run.queued.modelledFor(demand.writes);
      this.#add(stream, {
        packetLoss: lossyTimesOf(run, [...regions, ...demand.workloads.map((it) => it.clientRegion)]),
        deliveries: mayPileUp ? [{ fromMs: 0, toMs: run.endMs }] : [...faultTimesOf(run), ...behind, ...queued],
      });
    }
  }

  /** One line for each limit that was met. */
  get lines(): readonly string[] {
    return [...Map.groupBy(this.#met, ({ limit }) => limit)].map(([limit, met]) => {
      const names = new Set(
        met.map(({ subject }) =>
          subject.replace(
            /(.*) (.*)/,
            (_, region, kind) => `${REGION_RESULTS.includes(kind) ? kind : `${kind}Ms`} in ${region}`,
          ),
        ),
      );
      return `Some results of ${[...names].join(", ")} are ${hasEffect(limit, "better") ? "unknown" : "lower bounds"}: ${LIMITS[limit].reason}.`;
    });
  }

  /** The time in which a limit has this effect on the subject; ascending and disjoint. */
  timesOf(subject: Subject, effect: Effect): readonly Interval[] {
    return entryOf(this.#times, `${subject} ${effect}`, () =>
      unionOf(this.#met.flatMap((it) => (it.subject === subject && hasEffect(it.limit, effect) ? it.intervals : []))),
    );
  }

  /** Whether single operations or entries of the interval may take any time. */
  hasOutliersIn(subject: Subject, interval: Interval): boolean {
    return overlapping(this.timesOf(subject, "outliers"), interval).length > 0;
  }

  /** Removes the ends of the range that a limit leaves unknown, for a peak or a duration in the interval. */
  bound(estimate: Estimate, subject: Subject, interval: Interval): Estimate {
    const has = (effect: Effect): boolean => overlapping(this.timesOf(subject, effect), interval).length > 0;
    return {
      value: estimate.value,
      low: has("better") ? 0 : estimate.low,
      high: has("slower") || has("outliers") ? Infinity : estimate.high,
    };
  }

  #add(subject: Subject, times: Times): void {
    for (const [limit, intervals] of Object.entries(times) as [Limit, readonly Interval[]][]) {
      if (sumOf(intervals, lengthMsOf) > 0) {
        this.#met.push({ limit, subject, intervals: unionOf(intervals) });
      }
    }
  }
}

function hasEffect(limit: Limit, effect: Effect): boolean {
  return LIMITS[limit].effects.some((it) => it === effect);
}

function limitsOfWindows(run: LimitedRun, operations: readonly SampledOperation[]): Times {
  const { blocks, requests } = run.load;
  const dueMsOf = ({ dueAtClockMs }: SampledOperation): number => run.scenarioMsOf(dueAtClockMs);
  const overloaded = blocks.filter((block) => block.isOverloaded);
  const during = operations.filter(
    (it) => overlapping(overloaded, { fromMs: dueMsOf(it), toMs: dueMsOf(it) + 1 }).length > 0,
  );
  const leastMs = operations.reduce((least, it) => Math.min(least, it.durationMs), Infinity);
  // Operations that stayed as fast as ever do not pass the queue.
  const isAffected = during.length === 0 || during.some((it) => it.durationMs > leastMs + SPIKE_MS);
  const skipped = run.skipped.filter(({ near, far, farShare }) =>
    [near, farShare > 0 ? far : []].some((window) => window.some((it) => it.isOverloaded)),
  );
  const failuresMs = operations.flatMap((it) =>
    it.code === null || requests.isSettledAt(dueMsOf(it)) ? [] : dueMsOf(it),
  );
  return {
    pileUp: isAffected ? [...overloaded, ...skipped] : [],
    reaction: failuresMs.map((dueMs) => {
      // The operations that were in flight when the fault began may fail as well.
      const fault = run.faults.find(({ atMs }) => atMs <= dueMs && dueMs < atMs + FAULT_SETTLE_MS);
      return { fromMs: fault === undefined ? dueMs : fault.atMs - LEAD_IN_MS, toMs: dueMs + FAULT_SETTLE_MS };
    }),
  };
}

function limitsOfQueues(run: LimitedRun, activity: Activity): Times {
  const { requests, blocks, demand } = run.load;
  const steps = run.queued.queuesOf(activity).flatMap((queue) => queue.steps);
  const timesAt = (kind: string): readonly Interval[] =>
    unionOf(steps.filter(({ load }) => load.resource.kind === kind));
  const hasConflicts = countIn(blocks, `workload ${demand.workloads.indexOf(activity.workload)} retries`) > 0;
  const resends = untilEnd(
    run,
    steps.filter((it) => hasResends(it, "any")),
  );
  // The model's results are lower bounds. Those of the windows are so only while every repetition has resends too.
  const known = unionOf([...run.queued.modelledFor([activity]), ...steps.filter((it) => hasResends(it, "all"))]);
  const packetLoss = lossyTimesOf(run, pathOf(run, activity));
  return {
    packetLoss,
    missedConflicts: activity.kind === "transaction" ? [{ fromMs: 0, toMs: run.endMs }] : [],
    resends,
    chanceResends: resends.flatMap((it) => partsOutside(it, known)),
    rejections: steps.filter(({ fromMs }) =>
      requests
        .routesOf(activity, fromMs)
        .flat()
        .some(({ outcomes }) => outcomes.rejected > 0),
    ),
    hiddenDelay: [
      ...intersectionOf(timesAt("disk"), faultTimesOf(run)),
      ...intersectionOf(timesAt("link"), packetLoss),
    ],
    conflicts: activity.kind === "transaction" && hasConflicts ? steps : [],
    forwarding: run.queued.unseenForwardingOf(activity),
  };
}

/** The limits of the link that ships the log to a region. */
function limitsOfLog(run: LimitedRun, region: string): Times {
  const { gaps, backlogs } = run.load;
  const afterFailovers = backlogs.abandoned.flatMap(({ atMs }) =>
    backlogTimesOf(run, region).flatMap(({ fromMs, toMs }) =>
      fromMs <= atMs && atMs < toMs ? { fromMs: atMs, toMs } : [],
    ),
  );
  return {
    sharedLink: untilEnd(
      run,
      gaps.flatMap(({ parts }) => parts.filter(({ window }) => window.overloadedRegions.includes(region))),
    ),
    // A replica that does not return during the load chooses no source.
    newSource: afterFailovers.filter((time) =>
      run
        .replicasIn(region)
        .some((replica) =>
          run.curves.stepsIn(replica, time).some(({ load, toMs }) => load.state.isConnected && toMs <= run.endMs),
        ),
    ),
  };
}

/** The limits of the lag of a region's replicas. */
function limitsOfReplicas(run: LimitedRun, region: string, fullDiskTimes: readonly Interval[]): Times {
  const replicas = run.replicasIn(region);
  const packetLoss = lossyTimesOf(run, run.logPathTo(region));
  return {
    packetLoss,
    // The model takes the rate that packet loss allows for the link's rate, and knows nothing of retransmissions.
    hiddenDelay: intersectionOf(backlogTimesOf(run, region), packetLoss).map((it) => ({
      fromMs: it.fromMs - LEAD_IN_MS,
      toMs: it.toMs + FAULT_SETTLE_MS,
    })),
    slowReplica: [...fullDiskTimes, ...replicas.flatMap((it) => slowCatchUpOf(run, it))],
    twoSources: replicas.flatMap((it) => choicesOfSource(run, it, replicas)),
    fewLostWrites: replicas.flatMap((it) => uncertainLossesOf(run, it)),
  };
}

/**
 * All replicas have the same kind of disk and the same writes, but the queue model has only the leader's. `slow`: one write takes longer
 * than the latency spike that the ranges allow for.
 */
function diskTimesOf(run: LimitedRun): Record<"busy" | "full" | "slow", readonly Interval[]> {
  const { requests, blocks, gaps } = run.load;
  const steps = run.requestQueues.flatMap((it) => (it.resource.kind === "disk" ? it.steps : []));
  const disks = requests.resources.filter(({ kind }) => kind === "disk");
  return {
    busy: unionOf(steps),
    full: untilEnd(
      run,
      steps.filter((it) => hasResends(it, "any")),
    ),
    slow: [...blocks, ...gaps].filter((time) => disks.some((disk) => jobMsOf(requests.loadOf(disk, time)) > SPIKE_MS)),
  };
}

/**
 * A replica's machine takes a backlog in large batches. The windows cannot measure its rate if one lasts longer than a block, or if the new
 * writes alone keep a disk busy. It is then unknown from the start of that backlog on.
 */
function slowCatchUpOf({ load, requestQueues }: LimitedRun, replica: number): readonly Interval[] {
  const { datacenter, ageMsAfter } = mustExist(load.backlogs.replicas[replica], "a replica");
  const isDiskBusy = requestQueues.some(({ resource }) => resource.kind === "disk");
  const ageMsOf = (block: Block): number => mustExist(ageMsAfter.get(block), "an age");
  const isInOneBatch = (block: Block): boolean =>
    block.counters.get(`flushedBytes ${datacenter}`) === 0 &&
    MACHINE_RESOURCES.some(
      (it) => block.counters.get(`${it} ${datacenter}`) > MACHINE_SATURATION.busyShare * lengthMsOf(block),
    );
  const first = load.blocks.find((block) => ageMsOf(block) > DISCONNECTED_MS && (isDiskBusy || isInOneBatch(block)));
  return first === undefined ? [] : [{ fromMs: Math.max(0, first.toMs - ageMsOf(first)), toMs: Infinity }];
}

/** Over a busy link, a backlog delays all later entries. From another replica of the region, it takes no time. */
function choicesOfSource(
  { curves, endMs }: LimitedRun,
  replica: number,
  ofRegion: readonly number[],
): readonly Interval[] {
  return curves.points.flatMap((point, i) => {
    const before = curves.points[i - 1] ?? point;
    const isOtherSource = (sibling: number): boolean =>
      2 * stateOf(before, sibling).bytes < stateOf(before, replica).bytes &&
      curves.stepsIn(sibling, { fromMs: point.atMs, toMs: endMs }).some(({ load }) => load.state.limitedBy !== null);
    const hasReturned = stateOf(point, replica).isConnected && !stateOf(before, replica).isConnected;
    return hasReturned && ofRegion.some(isOtherSource)
      ? { fromMs: before.atMs - curves.backlogAt(replica, before.atMs).ageMs.high, toMs: Infinity }
      : [];
  });
}

/** One write that is lost makes every region lag until the failover. A former voter that has applied it must then fetch all data again. */
function uncertainLossesOf({ load, curves, faults }: LimitedRun, replica: number): readonly Interval[] {
  return load.backlogs.abandoned
    .filter((it) => curves.mayLoseNothing(it))
    .map(({ atMs }) => {
      const causes = faults.filter((it) => it.atMs <= atMs && atMs <= (it.endedAtMs ?? Infinity));
      const [fromMs, toMs] = [Math.min(atMs, ...causes.map((it) => it.atMs)), atMs + FAILOVER_REACTION_MS];
      const before = curves.points.findLast((point) => point.atMs < fromMs);
      const wasVoter = before !== undefined && stateOf(before, replica).role !== "learner";
      return {
        fromMs,
        toMs: wasVoter ? curves.catchUpFrom(replica, toMs).toMs + FAULT_SETTLE_MS : toMs,
      };
    });
}

/** The regions that an activity's requests pass, and those of the log that they wait for. */
function pathOf(run: LimitedRun, activity: Activity): readonly string[] {
  const { requests, blocks, backlogs } = run.load;
  const serving = new Set(
    blocks.flatMap(({ fromMs }) =>
      requests
        .routesOf(activity, fromMs)
        .flat()
        .map((it) => it.datacenter),
    ),
  );
  const regions = backlogs.replicas.flatMap((it) => (serving.has(it.datacenter) ? it.record.region : []));
  return [
    activity.workload.clientRegion,
    ...regions.flatMap((it) => (activity.kind === "eventualRead" ? it : run.logPathTo(it))),
  ];
}

/** When packets are lost between these regions.  */
function lossyTimesOf(run: LimitedRun, path: readonly string[]): readonly Interval[] {
  const faults = run.faults.filter(
    (it) =>
      (it.kind === "loss" || it.kind === "drop-messages") && run.regionsOf(it).every((region) => path.includes(region)),
  );
  return run.hasLossyLinks
    ? [{ fromMs: 0, toMs: Infinity }]
    : unionOf(faults.map(({ atMs, endedAtMs }) => ({ fromMs: atMs, toMs: endedAtMs ?? Infinity })));
}

/** The rest of each backlog in which a running replica did not serve its region's eventual reads. The simulated one returns too early. */
function distantReadTimesOf(run: LimitedRun, region: string): readonly Interval[] {
  const { requests, demand, backlogs } = run.load;
  const readers = demand.activities.filter(({ stream }) => stream === `${region} eventualRead`);
  const local = backlogs.replicas.flatMap((it): string | never[] => (it.record.region === region ? it.datacenter : []));
  const isDistantAt = (atMs: number): boolean =>
    requests.isSettledAt(atMs) &&
    readers.some((it) =>
      requests
        .routesOf(it, atMs)
        .flat()
        .some(({ datacenter }) => !local.includes(datacenter)),
    );
  return run.replicasIn(region).flatMap((replica) =>
    run.curves.modelledFor([replica]).flatMap((time) => {
      const first = run.curves
        .stepsIn(replica, time)
        .find(({ load, fromMs }) => load.state.isConnected && isDistantAt(fromMs));
      return first === undefined ? [] : { ...time, fromMs: first.fromMs };
    }),
  );
}

/** From when the region had an election, or one of its replicas lost its source. Of two datacenters, neither has a choice. */
function reroutedTimesOf({ load, faults, endMs }: LimitedRun, region: string): readonly Interval[] {
  const { replicas } = load.backlogs;
  const fromMs = Math.min(...replicas.map((it) => (it.record.region === region ? it.reroutedAtMs : Infinity)));
  return faults.length > 0 && replicas.length > 2 && fromMs < endMs ? [{ fromMs, toMs: endMs }] : [];
}

function untilEnd({ endMs }: LimitedRun, intervals: readonly Interval[]): readonly Interval[] {
  return unionOf(intervals.map(({ fromMs }) => ({ fromMs, toMs: endMs })));
}

function backlogTimesOf(run: LimitedRun, region: string): readonly Interval[] {
  return unionOf(run.replicasIn(region).flatMap((replica) => run.curves.modelledFor([replica])));
}

function faultTimesOf({ faults, endMs }: LimitedRun): readonly Interval[] {
  return unionOf(faults.map(({ atMs, endedAtMs }) => ({ fromMs: atMs, toMs: endedAtMs ?? endMs })));
}
