// Where a run meets a limit of sampling: which results it affects, and when. There is one rule for all limits. The operations or entries
// of that time may take any longer than estimated, so a result that depends on them has no upper bound.
import { sumOf } from "@kvorum/base";
import type { FaultRow } from "@kvorum/report";
import { intersectionOf, unionOf } from "@kvorum/scenario/internals";
import type { Activity } from "../load/demand.ts";
import { FAULT_SETTLE_MS, SPIKE_MS } from "../load/limits.ts";
import { countIn, type Interval, lengthMsOf, overlapping, type SampledOperation, type Stream } from "../load/sample.ts";
import type { SampledLoad } from "../load/sampled-load.ts";
import type { BacklogCurves } from "./backlog-curves.ts";
import type { MatchedPart } from "./match-windows.ts";
import type { QueuedOperations } from "./queued-operations.ts";
import { hasResends } from "./request-queues.ts";

/** Of a region: its lag with all that follows from it, only the size of its data at risk, or the traffic of each link and machine. */
const REGION_RESULTS = ["lag", "rpoExposure", "traffic"] as const;

/** The operations of one kind from a region, or another of its results. */
export type Subject = Stream | `${string} ${(typeof REGION_RESULTS)[number]}`;

/** `mayFail`: the affected operations may also fail. docs/reference/sampled-runs.md lists the same limits. */
const LIMITS = {
  pileUp: { mayFail: true, reason: "operations were piling up when time was skipped" },
  sharedLink: { mayFail: true, reason: "client traffic overloaded a link that ships the log, and may keep it full" },
  resends: { mayFail: true, reason: "requests may time out at a full disk or link, and resends may keep it full" },
  rejections: { mayFail: true, reason: "a busy replica also reached its limit of open operations" },
  reaction: { mayFail: true, reason: "the end of an outage differs between runs" },
  forwarding: { mayFail: true, reason: "no simulated bounded read was forwarded to the leader" },
  newSource: { mayFail: true, reason: "a replica that is behind may change its source after a forced failover" },
  hiddenDelay: { mayFail: false, reason: "the wait at a busy disk or link cannot be told from the delay of a fault" },
  conflicts: { mayFail: false, reason: "transactions that conflict behind a busy queue are retried" },
  deliveries: { mayFail: false, reason: "messages may wait through skipped time" },
  rerouting: { mayFail: false, reason: "after a fault, chance decides which links and machines carry it" },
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
  readonly #met: { readonly limit: Limit; readonly subject: Subject; readonly intervals: readonly Interval[] }[] = [];

  constructor(run: LimitedRun) {
    const { demand, backlogs, runner } = run.load;
    const byStream = Map.groupBy(runner.operations, ({ region, kind }) => `${region} ${kind}`);
    const regions = new Set(backlogs.replicas.map(({ record }) => record.region));
    for (const activity of demand.activities) {
      this.#add(activity.stream, {
        ...limitsOfWindows(run, byStream.get(activity.stream) ?? []),
        ...limitsOfQueues(run, activity),
        ...(activity.kind !== "eventualRead" && limitsOfLog(run, activity.workload.clientRegion)),
      });
    }
    const resent = this.#met.flatMap(({ limit, subject, intervals }) =>
      limit === "resends" && demand.writes.some(({ stream }) => stream === subject) ? intervals : [],
    );
    for (const region of regions) {
      this.#add(`${region} lag`, {
        ...limitsOfLog(run, region),
        hiddenDelay: intersectionOf(backlogTimesOf(run, region), run.lossyTimes),
      });
      // Resent writes reach the log in bursts.
      this.#add(`${region} rpoExposure`, {
        resends: backlogs.replicas.some((it) => it.record.region === region && it.hasLed) ? [] : resent,
      });
      this.#add(`${region} traffic`, { rerouting: reroutedTimesOf(run, region) });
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
      return `Some results of ${[...names].join(", ")} are lower bounds: ${LIMITS[limit].reason}.`;
    });
  }

  /** The time in which the subject may be slower than estimated, or in which it may fail; ascending and disjoint. */
  timesOf(subject: Subject, effect: "slower" | "failed"): readonly Interval[] {
    return unionOf(
      this.#met.flatMap((it) =>
        it.subject === subject && (effect === "slower" || LIMITS[it.limit].mayFail) ? it.intervals : [],
      ),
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
    reaction: failuresMs.map((fromMs) => ({ fromMs, toMs: fromMs + FAULT_SETTLE_MS })),
  };
}

function limitsOfQueues(run: LimitedRun, activity: Activity): Times {
  const { requests, blocks, demand } = run.load;
  const steps = run.queued.queuesOf(activity).flatMap((queue) => queue.steps);
  const timesAt = (kind: string): readonly Interval[] =>
    unionOf(steps.filter(({ load }) => load.resource.kind === kind));
  const hasConflicts = countIn(blocks, `workload ${demand.workloads.indexOf(activity.workload)} retries`) > 0;
  return {
    resends: untilEnd(run, steps.filter(hasResends)),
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

/** From when the region had an election, or one of its replicas lost its source. Of two datacenters, neither has a choice. */
function reroutedTimesOf({ load, faults, endMs }: LimitedRun, region: string): readonly Interval[] {
  const { replicas } = load.backlogs;
  const fromMs = Math.min(...replicas.map((it) => (it.record.region === region ? it.reroutedAtMs : Infinity)));
  return faults.length > 0 && replicas.length > 2 && fromMs < endMs ? [{ fromMs, toMs: endMs }] : [];
}

function untilEnd({ endMs }: LimitedRun, intervals: readonly Interval[]): readonly Interval[] {
  return intervals.map(({ fromMs }) => ({ fromMs, toMs: endMs }));
}

function backlogTimesOf(run: LimitedRun, region: string): readonly Interval[] {
  return unionOf(run.replicasIn(region).flatMap((replica) => run.curves.modelledFor([replica])));
}

function faultTimesOf({ faults, endMs }: LimitedRun): readonly Interval[] {
  return unionOf(faults.map(({ atMs, endedAtMs }) => ({ fromMs: atMs, toMs: endedAtMs ?? endMs })));
}
