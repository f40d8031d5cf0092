// Where a run meets a limit of sampling: which results it affects, and when. There is one rule for all limits. The operations or entries
// of that time may take any longer than estimated, so a result that depends on them has no upper bound.
import { sumOf } from "@kvorum/base";
import type { FaultRow } from "@kvorum/report";
import { intersectionOf, unionOf } from "@kvorum/scenario/internals";
import type { Activity } from "../load/demand.ts";
import { FAULT_SETTLE_MS, LEAD_IN_MS, SPIKE_MS } from "../load/limits.ts";
import {
  countIn,
  type Interval,
  lengthMsOf,
  overlapping,
  partsOutside,
  type SampledOperation,
  type Stream,
} from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import type { BacklogCurves } from "./backlog-curves.ts";
import type { Effect } from "./estimate.ts";
import type { MatchedPart } from "./match-windows.ts";
import type { QueuedOperations } from "./queued-operations.ts";
import { hasResends } from "./request-queues.ts";

/** Of a region: its lag with all that follows from it, only the size of its data at risk, or the traffic of each link and machine. */
const REGION_RESULTS = ["lag", "rpoExposure", "traffic"] as const;

/** The operations of one kind from a region, or another of its results. */
export type Subject = Stream | `${string} ${(typeof REGION_RESULTS)[number]}`;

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
  readonly lossyTimes: readonly Interval[];
  readonly endMs: number;
  scenarioMsOf(clockMs: number): number;
  replicasIn(region: string): readonly number[];
}

export class LimitsMet {
  /** The time in which writes may be resent, and so be logged several times. */
  readonly resentTimes: readonly Interval[];
  readonly #met: { readonly limit: Limit; readonly subject: Subject; readonly intervals: readonly Interval[] }[] = [];

  constructor(run: LimitedRun) {
    const { demand, backlogs, runner } = run.load;
    const byStream = Map.groupBy(runner.operations, ({ region, kind }) => `${region} ${kind}`);
    const regions = new Set(backlogs.replicas.map(({ record }) => record.region));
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
    this.resentTimes = unionOf(resent);
    for (const region of regions) {
      this.#add(`${region} lag`, limitsOfLog(run, region));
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
    return unionOf(
      this.#met.flatMap((it) => (it.subject === subject && hasEffect(it.limit, effect) ? it.intervals : [])),
    );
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
  return {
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
      ...intersectionOf(timesAt("link"), run.lossyTimes),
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
    newSource: afterFailovers,
  };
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
