// The results of a full-size scenario, from following each of its writes through FIFO queues (Lindley's recursion). This shares no
// code with the simulator or with sampling.
import { createPrng } from "@kvorum/base";
import { type GeneratedScenario, OBJECTIVE, WRITE_OVERHEAD_BYTES } from "./generate-scenario.ts";

export type Period = Record<"fromMs" | "toMs", number>;

export interface Calculated {
  /** Each subject is that of an expectation. */
  readonly values: readonly { readonly subject: Readonly<Record<string, string>>; readonly value: number }[];
  /** By the `of` of the objective. */
  readonly periodsAbove: Readonly<Record<string, readonly Period[]>>;
  /** When the first write times out. Its resends are not calculated, so nothing after that is known. Null if none does. */
  readonly timeoutAtMs: number | null;
}

type Write = Readonly<Record<"dueMs" | "committedMs" | "writeMs" | "replicationLagMs", number>>;

const TIMEOUT_MS = 5_000;
const PERCENTILES = { p50: 0.5, p90: 0.9, p99: 0.99, p999: 0.999 };

export function calculateQueues(scenario: GeneratedScenario): Calculated {
  const { faultTime, writerRegion, resource } = scenario;
  const writes = followWrites(scenario);
  const phases = Map.groupBy(writes, ({ dueMs }) =>
    dueMs < faultTime.fromMs ? "before" : dueMs < faultTime.toMs ? "during" : "after",
  );
  const [metric, region] =
    resource === "log" ? (["replicationLagMs", "east"] as const) : (["writeMs", writerRegion] as const);
  const timedOut = writes.find((it) => it.writeMs > TIMEOUT_MS);
  const known = [...phases].filter(([, own]) => own.every(({ dueMs }) => dueMs < (timedOut?.dueMs ?? Infinity)));
  const values = known.flatMap(([phase, own]) => {
    const sorted = Float64Array.from(own, (write) => write[metric]).sort();
    return [
      { subject: { metric: "operations.succeeded", region: writerRegion, phase }, value: own.length },
      ...Object.entries(PERCENTILES).map(([percentile, share]) => ({
        subject: { metric, percentile, region, phase },
        value: Number(sorted[Math.floor(share * sorted.length)]),
      })),
    ];
  });
  const { intervalMs, writeMs, lagMs } = OBJECTIVE;
  const slow = [...Map.groupBy(writes, ({ dueMs }) => Math.floor(dueMs / intervalMs))]
    .filter(([, own]) => own.filter((it) => it.writeMs > writeMs).length > own.length / 10)
    .map(([i]) => ({ fromMs: i * intervalMs, toMs: (i + 1) * intervalMs }));
  const late = writes.map((it) => ({
    fromMs: it.committedMs + lagMs,
    toMs: Math.min(scenario.durationMs, it.committedMs + it.replicationLagMs),
  }));
  return {
    values,
    timeoutAtMs: timedOut?.dueMs ?? null,
    periodsAbove: { "writeMs.p90": joined(slow), replicationLagMs: joined(late) },
  };
}

function followWrites(scenario: GeneratedScenario): readonly Write[] {
  const { resource, serviceMs, rttMs, writerRegion, fault, faultTime, valueBytes } = scenario;
  const faultAt = (atMs: number) => (faultTime.fromMs <= atMs && atMs < faultTime.toMs ? fault : null);
  let [servedMs, flushStartMs, committedMs, shippedMs] = [0, 0, 0, 0];
  return arrivalsOf(scenario).map((dueMs) => {
    servedMs = Math.max(servedMs, dueMs) + (resource === "log" ? 0 : serviceMs);
    // The writes that arrive during one flush share the next.
    if (servedMs > flushStartMs) {
      flushStartMs = Math.max(servedMs, committedMs);
      committedMs = flushStartMs + 1 + (faultAt(flushStartMs)?.flushMs ?? 0);
    }
    const startMs = Math.max(shippedMs, committedMs);
    const { kind, bytesPerSecond } = faultAt(startMs) ?? {};
    const sendingMs = bytesPerSecond ? (1e3 * (valueBytes + WRITE_OVERHEAD_BYTES)) / bytesPerSecond : serviceMs;
    shippedMs = (kind === "partition" ? faultTime.toMs : startMs) + (resource === "log" ? sendingMs : 0);
    const roundTripMs = writerRegion === "west" ? 1 : (faultAt(dueMs)?.rttMs ?? rttMs.south);
    return {
      dueMs,
      committedMs,
      writeMs: committedMs - dueMs + roundTripMs,
      replicationLagMs: shippedMs - committedMs + rttMs.east / 2,
    };
  });
}

/** A Poisson process at the peak rate, thinned to the curve. */
function arrivalsOf({ rates, durationMs }: GeneratedScenario): readonly number[] {
  const random = createPrng(1, "calculated arrivals");
  const peak = Math.max(...rates);
  const arrivals = [];
  for (let atMs = 0; atMs < durationMs; atMs += (-1e3 * Math.log(1 - random.float())) / peak) {
    const position = (atMs / durationMs) * (rates.length - 1);
    const [before, after] = [Number(rates[Math.floor(position)]), Number(rates[Math.ceil(position)])];
    if (random.float() * peak < before + (after - before) * (position % 1)) {
      arrivals.push(atMs);
    }
  }
  return arrivals;
}

function joined(ascending: readonly Period[]): readonly Period[] {
  const periods: Period[] = [];
  for (const { fromMs, toMs } of ascending.filter((it) => it.fromMs < it.toMs)) {
    const last = periods.at(-1);
    if (last !== undefined && fromMs <= last.toMs) {
      last.toMs = toMs;
    } else {
      periods.push({ fromMs, toMs });
    }
  }
  return periods;
}
