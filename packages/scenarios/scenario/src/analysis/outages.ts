// Finds write outages and their causes, from the availability probe's samples or the workloads' writes, the replicas' events and
// the faults.
//
// An outage begins when the first failed write was issued. It ends at the acknowledgement of the first later write that
// succeeded and was followed by no failure for OUTAGE_CALM_MS, so that isolated successes do not split it. Its duration
// is rtoMs, and the three parts add up to it. While no write is in flight, it is unknown whether one would succeed, so an outage
// that includes or follows such a period has bounds.
import { countBefore } from "@kvorum/base";
import type { NodeMeasurements } from "@kvorum/protocol";
import type { FaultRow, Outage, Uncertainty } from "@kvorum/report";
import { unionOf } from "../intervals.ts";
import { OUTAGE_CAUSE_MS_MAX } from "../limits.ts";
import { lengthOf, type Period } from "../recording/time-above-query.ts";
import type { AvailabilitySample } from "../workload/probes/availability-probe.ts";

/** An outage ends once writes succeed for this long, in ms: single writes can succeed between two failures. */
const OUTAGE_CALM_MS = 500;
/** An outage is exact unless its region had no write in flight for longer than this, in ms. A probe writes more often by default. */
const OUTAGE_RESOLUTION_MS = 250;
/** Without a probe, an election or a crash, a shorter pause between acknowledgements is no outage, in ms: a slow disk causes such pauses. */
const OUTAGE_UNEXPLAINED_MS_MIN = 2_000;

/** The events of the run. Times are ms since the start of the load. */
export interface OutageContext {
  /** Where the probe's client is. */
  readonly region: string;
  readonly events: readonly TimedEvent[];
  readonly faults: readonly FaultRow[];
  /** As `unobservedPeriodsOf` returns them. */
  readonly unobserved: readonly Period[];
}

export interface TimedEvent {
  readonly atMs: number;
  readonly name: string;
}

/** Returns the outages in the order of time. Precondition: the samples are in the order in which they were issued. */
export function outagesFrom(
  samples: readonly AvailabilitySample[],
  { region, events, faults, unobserved }: OutageContext,
): readonly Outage[] {
  const outages: Outage[] = [];
  for (let from = 0; from < samples.length;) {
    const first = samples.findIndex(({ code }, i) => i >= from && code !== null);
    const firstFailed = samples[first];
    if (firstFailed === undefined) {
      break;
    }
    const last = samples.findIndex(({ code }, i) => i > first && code === null && isCalmAfter(samples, i));
    const endedAtMs = samples[last]?.endedAtMs ?? null;
    const lastSoundAtMs = samples[first - 1]?.issuedAtMs ?? 0;
    const outage = {
      region,
      atMs: firstFailed.issuedAtMs,
      ...partsOf(firstFailed.issuedAtMs, endedAtMs, events),
      fault: causeOf({ firstFailed, lastSoundAtMs }, faults),
    };
    const near = unobserved.filter(({ fromMs, toMs }) => toMs > lastSoundAtMs && fromMs < (endedAtMs ?? Infinity));
    outages.push({ ...outage, ...boundsOf(outage, near) });
    from = last === -1 ? samples.length : last + 1;
  }
  return outages;
}

/** The periods of the load in which none of these writes was in flight, except short ones. One that lasts to the end is endless. */
export function unobservedPeriodsOf(writes: readonly AvailabilitySample[], loadEndMs: number): readonly Period[] {
  const observed = unionOf(writes.map(({ issuedAtMs, endedAtMs }) => ({ fromMs: issuedAtMs, toMs: endedAtMs })));
  return [0, ...observed.map(({ toMs }) => toMs)]
    .map((fromMs, i) => ({ fromMs, toMs: observed[i]?.fromMs ?? Infinity }))
    .filter(({ fromMs, toMs }) => (toMs === Infinity ? loadEndMs : toMs) - fromMs > OUTAGE_RESOLUTION_MS);
}

/**
 * Stands in for a probe, from the writes of one region: a success at each acknowledgement, and a failure wherever a write waited for longer
 * than a probe would while none was acknowledged. A slow disk or link also makes a lone write wait, so an election, a crash, or a failed
 * write in a long pause must confirm it.
 */
export function samplesFromWrites(
  writes: readonly AvailabilitySample[],
  { events, faults }: Pick<OutageContext, "events" | "faults">,
  timeoutMs: number,
): readonly AvailabilitySample[] {
  const acksMs = writes.flatMap(({ code, endedAtMs }) => (code === null ? endedAtMs : [])).sort((a, b) => a - b);
  const causesMs = [
    ...events.filter(({ name }) => name === ELECTED),
    ...faults.filter(({ kind, failure }) => failure === null && CRASHES.has(kind)),
  ].map(({ atMs }) => atMs);
  const pauses = [0, ...acksMs]
    .map((fromMs, i) => ({ fromMs, toMs: acksMs[i] ?? Infinity }))
    .filter(({ fromMs, toMs }) => toMs - fromMs > timeoutMs);
  const failures = writes.flatMap(({ issuedAtMs, endedAtMs, code }) => {
    const first = countBefore(pauses, ({ toMs }) => toMs <= issuedAtMs);
    return pauses
      .slice(
        first,
        countBefore(pauses, ({ fromMs }) => fromMs < endedAtMs),
      )
      .flatMap((pause) => {
        const fromMs = Math.max(issuedAtMs, pause.fromMs);
        const isConfirmed =
          (code !== null && pause.toMs - fromMs >= OUTAGE_UNEXPLAINED_MS_MIN) ||
          causesMs.some((atMs) => fromMs - timeoutMs <= atMs && atMs <= pause.toMs);
        return pause.toMs - fromMs > timeoutMs && isConfirmed
          ? { issuedAtMs: fromMs, endedAtMs: fromMs + timeoutMs, code: code ?? ("deadline_exceeded" as const) }
          : [];
      });
  });
  const successes = acksMs.map((atMs) => ({ issuedAtMs: atMs, endedAtMs: atMs, code: null }));
  return [...successes, ...failures].sort((a, b) => a.issuedAtMs - b.issuedAtMs);
}

const CRASHES = new Set(["kill", "stop", "restart", "pause"]);

/** The events in the nodes' measurements, with times since the start of the load. */
export function eventsOf(measurements: readonly NodeMeasurements[], originAtMs: number): readonly TimedEvent[] {
  return measurements
    .flatMap((node) => node.events)
    .map(({ atMs, name }) => ({ atMs: atMs - originAtMs, name }))
    .sort((a, b) => a.atMs - b.atMs);
}

/** From its acknowledgement: a write may have waited for most of that time, and the next outage would then overlap this one. */
function isCalmAfter(samples: readonly AvailabilitySample[], index: number): boolean {
  const untilMs = (samples[index]?.endedAtMs ?? 0) + OUTAGE_CALM_MS;
  for (let i = index + 1; i < samples.length; i++) {
    const sample = samples[i];
    if (sample === undefined || sample.issuedAtMs > untilMs) {
      break;
    }
    if (sample.code !== null) {
      return false;
    }
  }
  return true;
}

const DETECTED = new Set(["campaign_begun", "epoch_claim"]);
const ELECTED = "leadership_won";

/** Detection time is 0 if a voter campaigned before the first write failed. */
function partsOf(
  atMs: number,
  endedAtMs: number | null,
  events: readonly TimedEvent[],
): Pick<Outage, "rtoMs" | "detectMs" | "electMs" | "firstCommitMs"> {
  const none = { detectMs: null, electMs: null, firstCommitMs: null };
  if (endedAtMs === null) {
    return { rtoMs: null, ...none };
  }
  const during = events.filter((event) => event.atMs >= atMs && event.atMs <= endedAtMs);
  const elected = during.find(({ name }) => name === ELECTED);
  if (elected === undefined) {
    return { rtoMs: endedAtMs - atMs, ...none };
  }
  const detectedAtMs = during.find((event) => DETECTED.has(event.name) && event.atMs <= elected.atMs)?.atMs ?? atMs;
  return {
    rtoMs: endedAtMs - atMs,
    detectMs: detectedAtMs - atMs,
    electMs: elected.atMs - detectedAtMs,
    firstCommitMs: endedAtMs - elected.atMs,
  };
}

/**
 * An outage that was still observed when the load ended has no length, and so no bounds.
 * @param unobserved those between the last successful write before the outage and its end
 */
function boundsOf(outage: Outage, unobserved: readonly Period[]): Pick<Outage, "unmeasured"> {
  const { atMs, rtoMs, detectMs, electMs, firstCommitMs } = outage;
  const unobservedMsIn = (fromMs: number, toMs: number): number =>
    lengthOf(unobserved.filter((it) => it.toMs > fromMs && it.toMs <= toMs));
  if (rtoMs === null) {
    const last = unobserved.find(({ toMs }) => toMs === Infinity);
    const lowMs = last && Math.max(0, last.fromMs - atMs - unobservedMsIn(atMs, last.fromMs));
    return lowMs === undefined ? {} : { unmeasured: { bounds: { rtoMs: [lowMs, null] } } };
  }
  if (unobserved.length === 0) {
    return {};
  }
  const beforeMs = unobservedMsIn(-Infinity, atMs);
  const withinMs = unobservedMsIn(atMs, Infinity);
  const bounds: Uncertainty = {
    rtoMs: [rtoMs - withinMs, rtoMs + beforeMs],
    // The nodes report the times of an election, so only the stages next to it have an unknown end.
    ...(detectMs !== null && { detectMs: [Math.max(0, detectMs - withinMs), detectMs + beforeMs] }),
    ...(electMs !== null && detectMs === 0 && { electMs: [electMs, electMs + beforeMs] }),
    ...(firstCommitMs !== null && { firstCommitMs: [Math.max(0, firstCommitMs - withinMs), firstCommitMs] }),
  };
  return { unmeasured: { bounds } };
}

/**
 * The first fault injected between the start of the last successful write and the end of the failed one: later faults
 * found the cluster already down. Otherwise the last earlier fault, if it was recent or still active.
 */
function causeOf(
  { firstFailed, lastSoundAtMs }: { readonly firstFailed: AvailabilitySample; readonly lastSoundAtMs: number },
  faults: readonly FaultRow[],
): string | null {
  const injected = faults
    .filter(({ failure, atMs }) => failure === null && atMs <= firstFailed.endedAtMs)
    .toSorted((a, b) => a.atMs - b.atMs);
  const cause =
    injected.find(({ atMs }) => atMs >= lastSoundAtMs) ??
    injected.findLast(
      ({ endedAtMs }) => (endedAtMs ?? firstFailed.endedAtMs) >= firstFailed.issuedAtMs - OUTAGE_CAUSE_MS_MAX,
    );
  return cause === undefined ? null : (cause.name ?? `${cause.kind} ${cause.target}`);
}
