// Where a run meets a limit of sampling: which results it affects, and when. There is one rule for all limits. The operations or entries
// of that time may take any longer than estimated, so a result that depends on them has no upper bound,
// unless the limit only holds up the log for a known time.
import { sumOf } from "@kvorum/base";
import { intersectionOf, unionOf } from "@kvorum/scenario/internals";
import { isBounded } from "../load/demand.ts";
import { FAULT_SETTLE_MS } from "../load/limits.ts";
import { type Interval, lengthMsOf, overlapping, type Stream } from "../load/sample.ts";
import type { Effect, Estimate } from "./estimate.ts";
import {
  distantReadTimesOf,
  fullClientTimesOf,
  idleTimesOf,
  limitsOfQueues,
  limitsOfWindows,
  waitingTimesOf,
} from "./operation-limits.ts";
import {
  busyPeriodTimesOf,
  diskTimesOf,
  emptiedTimesOf,
  limitsOfLog,
  limitsOfReplicas,
  refetchesOf,
  reroutedTimesOf,
  stalledTimesOf,
} from "./replication-limits.ts";
import {
  backlogTimesOf,
  DELAYS_OF_LOG,
  faultsOn,
  faultTimesOf,
  gapsWithoutCommitsOf,
  LIMITS,
  type Limit,
  type LimitedRun,
  lossyTimesOf,
  type Times,
} from "./sampling-limits.ts";

/**
 * The results of a region that a limit can affect. `lag` includes all that follows from it, `shipLagMs` is the lag of entries until they arrive,
 * `rpoExposure` is only the size of the data at risk, and `traffic` is that of each link and machine.
 */
const REGION_RESULTS = ["lag", "shipLagMs", "rpoExposure", "catchUpMs", "staleReads", "traffic"] as const;

/** The operations of one kind from a region, another of its results, or a result of the whole log. */
export type Subject = Stream | `${string} ${(typeof REGION_RESULTS)[number]}` | "quorumMs" | "entries";

export class LimitsMet {
  readonly #times = new Map<string, readonly Interval[]>();
  readonly #met: { readonly limit: Limit; readonly subject: Subject; readonly intervals: readonly Interval[] }[] = [];
  readonly #run: LimitedRun;

  constructor(run: LimitedRun) {
    this.#run = run;
    const { demand, backlogs, runner, blocks } = run.load;
    const byStream = Map.groupBy(runner.operations, ({ region, kind }) => `${region} ${kind}`);
    const regions = new Set<string>(backlogs.replicas.map(({ record }) => record.region));
    const remoteReaders = demand.activities.flatMap(({ kind, workload: { clientRegion } }) =>
      (kind === "eventualRead" || kind === "list") && !regions.has(clientRegion) ? clientRegion : [],
    );
    const { busy, full, slow } = diskTimesOf(run);
    for (const activity of demand.activities) {
      // Writes that pile up use up the limits of their clients and of the leader, which other operations share.
      if (activity.kind !== "eventualRead" || demand.writes.some(({ workload }) => workload === activity.workload)) {
        this.#add(activity.stream, { resends: full });
      }
      this.#add(activity.stream, {
        ...limitsOfWindows(run, byStream.get(activity.stream) ?? []),
        ...limitsOfQueues(run, activity),
        waitingClients: waitingTimesOf(run, activity, byStream.get(activity.stream) ?? []),
        fullClients: fullClientTimesOf(run, activity.workload, byStream),
        idleClients: idleTimesOf(run, activity),
        distantReads: activity.isWrite ? [] : distantReadTimesOf(run, activity.workload.clientRegion),
        ...(activity.kind !== "eventualRead" && limitsOfLog(run, activity.workload.clientRegion)),
      });
    }
    const ofWrites = (wanted: Limit): readonly Interval[] =>
      this.#met.flatMap(({ limit, subject, intervals }) =>
        limit === wanted && demand.writes.some(({ stream }) => stream === subject) ? intervals : [],
      );
    const resent = ofWrites("resends");
    // A resent write may be logged several times, and one that has timed out may be logged all the same.
    const ofResends = { resends: resent, pileUp: ofWrites("pileUp") };
    this.#add("entries", ofResends);
    this.#add("quorumMs", {
      pileUp: blocks.filter((it) => it.isOverloaded),
      heldEntries: gapsWithoutCommitsOf(run),
      slowReplica: full,
      busyDisk: busy,
      longFlushes: slow,
      packetLoss: lossyTimesOf(run, run.logPathTo(null)),
    });
    for (const region of regions) {
      const ofShipping = { ...limitsOfLog(run, region), ...limitsOfReplicas(run, region, full) };
      this.#add(`${region} shipLagMs`, ofShipping);
      // The lag decides whether a replica serves these reads itself.
      for (const { stream } of demand.activities.filter((it) => it.workload.clientRegion === region && isBounded(it))) {
        this.#add(stream, ofShipping);
      }
      // The clients of a region without replicas may read from any other.
      for (const reader of [region, ...remoteReaders]) {
        this.#add(`${reader} lag`, { ...ofShipping, busyDisk: busy, longFlushes: slow });
      }
      this.#add(`${region} rpoExposure`, {
        refetch: refetchesOf(run, region),
        emptiedRegion: emptiedTimesOf(run, region),
        // Resent writes reach the log in bursts.
        resends: backlogs.replicas.some((it) => it.record.region === region && it.hasLed) ? [] : resent,
      });
      this.#add(`${region} catchUpMs`, { busyPeriod: busyPeriodTimesOf(run, region) });
      // A client may resend through another region.
      this.#add(`${region} traffic`, {
        rerouting: reroutedTimesOf(run, region),
        stalledReplica: stalledTimesOf(run, region),
        ...ofResends,
      });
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

  /** Only a population knows that it has too few samples. It bounds its own results, so this only adds the subject to `lines`. */
  noteFewSamples(subject: Subject): void {
    this.#met.push({ limit: "fewSamples", subject, intervals: [] });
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
    return this.#times.getOrInsertComputed(`${subject} ${effect}`, () =>
      unionOf(this.#met.flatMap((it) => (it.subject === subject && hasEffect(it.limit, effect) ? it.intervals : []))),
    );
  }

  /** When the subject first met one of the chosen limits; Infinity if it never did. */
  firstMetAtMs(subject: Subject, isChosen: (limit: Limit) => boolean): number {
    const met = this.#met.filter((it) => it.subject === subject && isChosen(it.limit));
    return Math.min(...met.map(({ intervals }) => intervals[0]?.fromMs ?? Infinity));
  }

  /** Whether single operations or entries of the interval may take any time. */
  hasOutliersIn(subject: Subject, interval: Interval): boolean {
    return overlapping(this.timesOf(subject, "outliers"), interval).length > 0;
  }

  /** The most by which limits can make a region's lag in the intervals slower or better; 0 if none was met. */
  delayMsMaxIn(region: string, intervals: readonly Interval[], direction: "slower" | "better" = "slower"): number {
    const all = this.#met.filter(({ subject }) => subject === `${region} lag`);
    const ofLag = all.filter(({ limit }) => direction === "slower" || hasEffect(limit, direction));
    const metOf = (times: readonly Interval[]): readonly Interval[] =>
      intervals.flatMap((it) => overlapping(times, it));
    const delays = new Set(
      ofLag.flatMap((it) => (metOf(it.intervals).length > 0 ? (DELAYS_OF_LOG[it.limit] ?? "any") : [])),
    );
    if (delays.has("any")) {
      return Infinity;
    }
    // After a limit, a transfer may resume only after a timeout, or meet the next limit.
    const timesOf = (limits: typeof all, ...kinds: readonly string[]): readonly Interval[] =>
      this.#times.getOrInsertComputed(`${region} ${direction} ${kinds}`, () =>
        unionOf(
          limits
            .flatMap(({ limit, intervals }) => (kinds.some((it) => it === DELAYS_OF_LOG[limit]) ? intervals : []))
            .map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + FAULT_SETTLE_MS })),
        ),
      );
    const lengthMsIfEnded = (time: Interval): number => (time.toMs < this.#run.endMs ? lengthMsOf(time) : Infinity);
    const heldMsIn = (time: Interval): number =>
      sumOf(intersectionOf([time], timesOf(all, "duration")), lengthMsIfEnded);
    const delayMs =
      Math.max(0, ...metOf(timesOf(ofLag, "duration", "remainder")).map(heldMsIn)) +
      sumOf([...delays], (it) => (typeof it === "string" ? 0 : it[direction]));
    // An entry that is held up may meet a fault that it would have missed. Packet loss is a limit itself, and counted above.
    const faults = faultsOn(this.#run, this.#run.logPathTo(region)).filter(
      ({ kind, atMs }) =>
        kind !== "loss" && intervals.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs + delayMs),
    );
    return delayMs && delayMs + sumOf(faultTimesOf({ faults, endMs: this.#run.endMs }), lengthMsIfEnded);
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
