// Outages and lost writes at full size. Faults are simulated at the full write rate, so these are as observed, unless time was skipped during
// an outage, or a forced failover abandoned a backlog from skipped time.

import { sumOf } from "@kvorum/base";
import { REGION_LEASE_RENEWAL_SHARE } from "@kvorum/replica";
import type { FailoverRow, Outage, Report } from "@kvorum/report";
import {
  type AvailabilitySample,
  findPosition,
  intersectionOf,
  type OutageContext,
  outagesFrom,
} from "@kvorum/scenario/internals";
import { LEAD_IN_MS, MISSED_EVENTS_MAX, OVERHEAD_BYTES, REACTION_MS } from "../load/limits.ts";
import { type Gap, intervalOf, overlapping } from "../load/sample.ts";
import {
  around,
  countMarginOf,
  countMaxOf,
  type Estimate,
  mapEstimate,
  RowUncertainty,
  spreadOf,
  sumOfEstimates,
  widened,
} from "./estimate.ts";
import type { SampledRun } from "./sampled-run.ts";
import { causeMsOf } from "./sampling-limits.ts";
import { shifted, shiftsIn } from "./shifts.ts";

type LostField = "entries" | "writes" | "bytes" | "ageMs" | "spanMs";

/** 95% of the pauses between random writes are shorter than this many mean ones. */
const PAUSES_MAX = 3;

/**
 * The times of `samples` and of the context's events are those of the simulated clock, which leaves out skipped time. The result has
 * scenario times.
 */
export function estimateOutages(
  run: SampledRun,
  samples: readonly AvailabilitySample[],
  context: OutageContext,
  ofRun: RowUncertainty,
): readonly Outage[] {
  const { originAtMs } = run.record;
  const convert = (atMs: number): number => run.scenarioMsOf(originAtMs + atMs);
  const outages = outagesFrom(
    samples.map((it) => ({
      ...it,
      issuedAtMs: convert(it.issuedAtMs),
      endedAtMs: convert(it.issuedAtMs) + it.endedAtMs - it.issuedAtMs,
    })),
    {
      ...context,
      events: context.events.map((event) => ({ ...event, atMs: convert(event.atMs) })),
      // They keep their length: the windows on either side stand for the skipped time.
      unobserved: context.unobserved.map(({ fromMs, toMs }) =>
        toMs === Infinity
          ? { fromMs: convert(fromMs), toMs }
          : { fromMs: convert(toMs) - (toMs - fromMs), toMs: convert(toMs) },
      ),
    },
  );
  const inBlock = run.byBlock(samples, ({ issuedAtMs }) => originAtMs + issuedAtMs);
  // If only some probes next to a gap failed, the gap may hold any number of outages.
  const outcomesOf = ({ windows }: Gap): ReadonlySet<boolean> =>
    new Set(windows.flat().flatMap((block) => inBlock(block).map(({ code }) => code === null)));
  const intermittent = run.load.gaps.filter((gap) => outcomesOf(gap).size > 1);
  const limited = run.limits.timesOf(`${context.region} write`, "failed");
  const mayHaveMore =
    intermittent.length > 0 ||
    run.load.gaps.some(
      (gap) =>
        outcomesOf(gap).has(true) &&
        (run.limits.hasOutliersIn(`${context.region} lag`, gap) ||
          run.limits.hasOutliersIn(`${context.region} write`, gap) ||
          intersectionOf([gap], limited).length > 0),
    );
  const byChance = outages.filter(
    ({ atMs }) => findPosition(run.limits.timesOf(`${context.region} write`, "better"), atMs) >= 0,
  );
  ofRun.count("outages.count", widened(around(outages.length), byChance.length, mayHaveMore ? Infinity : 0));
  return outages.map((outage) => {
    // An outage whose start and end were both simulated is known, whatever happened at other times.
    const isIntermittent = intermittent.some(({ windows, toMs }) => {
      const observed = intervalOf(windows.flat());
      return outage.atMs < Math.max(toMs, observed.toMs) && observed.fromMs < outage.atMs + (outage.rtoMs ?? Infinity);
    });
    const uncertainty = new RowUncertainty();
    const time = { fromMs: outage.atMs, toMs: outage.atMs + (outage.rtoMs ?? Infinity) };
    const shifts = shiftsIn([...run.shifts.reactions, ...run.shifts.ofQueues], time);
    const isUnknown = isIntermittent || byChance.includes(outage) || shifts.length === 0;
    if (isUnknown) {
      // Also if it had not ended when the load did.
      uncertainty.ranges.rtoMs = [0, null];
    }
    for (const name of ["rtoMs", "detectMs", "electMs", "firstCommitMs"] as const) {
      if (outage[name] !== null) {
        uncertainty.number(name, isUnknown ? around(outage[name], Infinity) : shifted(around(outage[name]), shifts));
      }
    }
    return { ...outage, uncertainty: uncertainty.ranges };
  });
}

export function estimateFailovers(run: SampledRun, simulated: readonly FailoverRow[]): readonly FailoverRow[] {
  return simulated.map((failover) => {
    const { certificate } = failover;
    if (certificate === null) {
      return failover;
    }
    const uncertainty = new RowUncertainty();
    const take = (name: string, value: number, field: LostField): number =>
      uncertainty.count(`certificate.${name}`, lostIn(run, failover, field, value));
    const { entries, commits, bytes, oldestAgeMs, spanMs = null } = certificate;
    return {
      ...failover,
      certificate: {
        ...certificate,
        entries: take("entries", entries, "entries"),
        commits: commits === null ? null : take("commits", commits, "writes"),
        bytes: bytes === null ? null : take("bytes", bytes, "bytes"),
        oldestAgeMs: oldestAgeMs === null ? null : take("oldestAgeMs", oldestAgeMs, "ageMs"),
        spanMs: spanMs === null ? null : take("spanMs", spanMs, "spanMs"),
      },
      uncertainty: uncertainty.ranges,
    };
  });
}

export function estimateDurability(
  run: SampledRun,
  { durability, failovers }: Pick<Report, "durability" | "failovers">,
  uncertainty: RowUncertainty,
): Report["durability"] {
  const { demand, gaps } = run.load;
  // A write that times out behind a full CPU is committed all the same.
  const unacknowledged = spreadOf(
    run.queued
      .of(demand.writes)
      .repetitionsIn(gaps)
      .map((samples) => sumOf(samples, ({ code, weight }) => (code === "outcome_unknown" ? weight : 0))),
  );
  const acknowledged =
    durability.acknowledged + sumOf(gaps, (gap) => run.curves.totalIn("writes", gap)) - unacknowledged.value;
  const committed = sumOfEstimates(
    demand.writes.map((it) => run.committed.countIn(it, { fromMs: 0, toMs: run.endMs })),
  );
  const limited = sumOf(demand.writes, ({ stream, countIn }) => sumOf(run.limits.timesOf(stream, "failed"), countIn));
  const failedMargin = limited + committed.high - committed.low + (unacknowledged.high - unacknowledged.low) / 2;
  const lost = failovers.reduce((sum, failover) => {
    if (failover.certificate === null) {
      return sum;
    }
    const commits = failover.certificate.commits ?? failover.certificate.entries;
    const { value, low, high } = lostIn(run, failover, "writes", commits);
    return { value: sum.value + value - commits, low: sum.low + low - commits, high: sum.high + high - commits };
  }, around(durability.lost));
  return {
    ...durability,
    acknowledged: uncertainty.count(
      "durability.acknowledged",
      around(acknowledged, countMarginOf(acknowledged) + failedMargin),
    ),
    lost: uncertainty.count(
      "durability.lost",
      mapEstimate(lost, (count) => Math.max(0, count)),
    ),
  };
}

/**
 * Estimates a field of a simulated certificate at full size. The loss includes the backlog from before the fault, so it is only a
 * bound if that backlog is.
 */
function lostIn(run: SampledRun, failover: FailoverRow, field: LostField, simulated: number): Estimate {
  const toMs = causeMsOf(run, failover.atMs);
  const [subject, before] = [`${failover.toRegion} shipLagMs`, { fromMs: toMs - LEAD_IN_MS, toMs }] as const;
  const lost = calculatedLossOf(run, failover)[field](simulated);
  return overlapping(run.limits.timesOf(subject, "slower"), before).length > 0
    ? run.limits.bound(lost, subject, before)
    : lost;
}

/** For each field of a certificate, a function from its simulated value to its estimate at full size. */
function calculatedLossOf(
  { load, curves }: SampledRun,
  { epoch, atMs, certificate }: FailoverRow,
): Record<LostField, (simulated: number) => Estimate> {
  const abandoned = load.backlogs.abandoned.find((it) => it.epoch === epoch);
  const { fromBytes = 0, toBytes = 0, skippedBytes = 0, keptReplica = -1 } = abandoned ?? {};
  // If only a few writes were in flight, another run may lose none, and the times of the loss have no upper bound.
  if (abandoned !== undefined && curves.mayLoseNothing(abandoned)) {
    const writesMax = countMaxOf(
      MISSED_EVENTS_MAX + curves.endingAt(toBytes, around(toBytes - fromBytes), atMs).writes.value,
    );
    const sizeBytes = OVERHEAD_BYTES.write + Math.max(0, ...load.demand.writes.map((it) => it.valueBytes));
    const upTo =
      (high: number) =>
      (value: number): Estimate => ({ value, low: 0, high: Math.max(value, high) });
    const count = upTo(writesMax);
    const timeMs = upTo(Infinity);
    return { entries: count, writes: count, bytes: upTo(writesMax * sizeBytes), ageMs: timeMs, spanMs: timeMs };
  }
  // The new epoch keeps the log of one replica, whose backlog is lost. That backlog differs between the repetitions of the queue model.
  const step =
    abandoned && skippedBytes !== 0 && keptReplica >= 0 ? curves.findStep(keptReplica, abandoned.atMs) : undefined;
  const spread = step === undefined ? around(0) : spreadOf(step.backlogs);
  const lostBytes = mapEstimate(spread, (bytes) => Math.max(0, toBytes - fromBytes + bytes - spread.value));
  const calculated = curves.endingAt(toBytes, lostBytes, atMs);
  // The time since the last write counts towards the age of the loss, but not towards its span.
  const idleMs = curves.endingAt(toBytes, around(1), atMs).ageMs.value;
  const spanMs = (skippedBytes === 0 ? certificate?.spanMs : null) ?? Math.max(0, calculated.ageMs.value - idleMs);
  const count = Math.max(1, calculated.writes.value);
  // The first and the last lost write vary by a few pauses between writes. If the primary region was cut off for long, it acknowledged
  // writes until its lease ended, which depends on when the lease was last renewed.
  const { regionLeaseMs } = load.controls.settings;
  const renewalMs = REGION_LEASE_RENEWAL_SHARE * regionLeaseMs;
  const hasLeaseEnded = spanMs > regionLeaseMs - 2 * renewalMs;
  const marginMs = (PAUSES_MAX * spanMs) / count + (hasLeaseEnded ? renewalMs : 0);
  // The relative error of the loss has two parts: the random number of writes in the period, and the period's length.
  const countError = countMarginOf(count) / count;
  const spanError = spanMs === 0 ? 0 : marginMs / spanMs;
  const share = countError + spanError;
  // Without a backlog from skipped time, the simulated certificate is already at full size.
  const size =
    (field: "entries" | "writes" | "bytes") =>
    (simulated: number): Estimate =>
      skippedBytes === 0
        ? around(simulated, share * simulated)
        : widened(calculated[field], share * calculated[field].value);
  const timeErrorMs = marginMs + (skippedBytes === 0 ? 0 : calculated.ageMs.high - calculated.ageMs.value);
  const hasGap = load.gaps.some((gap) => gap.toMs > atMs - calculated.ageMs.value && gap.fromMs < atMs);
  return {
    entries: size("entries"),
    writes: size("writes"),
    bytes: size("bytes"),
    ageMs: (simulated) => around(hasGap ? calculated.ageMs.value : simulated, timeErrorMs + (hasGap ? REACTION_MS : 0)),
    spanMs: () => around(spanMs, timeErrorMs),
  };
}
