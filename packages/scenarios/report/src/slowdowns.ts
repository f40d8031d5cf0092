// Finds in the series the periods in which a region's operations were much slower than usual, from a fault on.
import { medianOf } from "@kvorum/measurements";
import { EPISODE_DELAY_MS_MAX } from "./limits.ts";
import type { Report } from "./report.ts";
import type { ClientPoint } from "./series-schema.ts";

/**
 * Operations are slow if the median of a bucket is this many times the usual one and exceeds it by this many ms, in buckets that add up
 * to this duration. Jitter, a lost packet or a garbage collection causes less.
 */
const SLOWDOWN = { factorMin: 2, addedMsMin: 20, durationMsMin: 600 } as const;

export interface Slowdown {
  readonly region: string;
  readonly operations: (typeof KINDS)[number]["operations"];
  readonly fromMs: number;
  /** Infinite if the last of these operations were still slow. */
  readonly toMs: number;
  /** The median of the buckets' medians: in this period, and without a fault. */
  readonly slowMs: number;
  readonly usualMs: number;
}

const KINDS = [
  { operations: "writes", field: "writeMsP50" },
  { operations: "strong reads", field: "strongReadMsP50" },
  { operations: "eventual reads", field: "eventualReadMsP50" },
] as const;

type Sample = ClientPoint & { readonly medianMs: number };

/** A failover changes the usual latency, so the times before and after it are searched separately. */
export function slowdownsOf(report: Report): readonly Slowdown[] {
  return report.series.clients.flatMap(({ region, points }) =>
    KINDS.flatMap(({ operations, field }) => {
      const samples = points.flatMap((point) => (point[field] === null ? [] : { ...point, medianMs: point[field] }));
      const byEpoch = Map.groupBy(samples, ({ atMs }) => report.failovers.filter((it) => it.atMs <= atMs).length);
      return [...byEpoch.values()]
        .flatMap((own) => slowPeriodsOf(own, samples.at(-1), report))
        .map((period) => ({ region, operations, ...period }));
    }),
  );
}

function slowPeriodsOf(
  samples: readonly Sample[],
  last: Sample | undefined,
  { faults, outages, series: { bucketMs }, scheduling }: Report,
): readonly Omit<Slowdown, "region" | "operations">[] {
  const injected = faults.filter(({ failure }) => failure === null);
  const isInFault = ({ atMs }: Sample): boolean =>
    injected.some((it) => it.atMs < atMs + bucketMs && atMs < (it.endedAtMs ?? Infinity) + EPISODE_DELAY_MS_MAX);
  // An outage or failures say more than the latency that they cause.
  const isExplained = ({ atMs, failed, failedCalls = 0 }: Sample): boolean =>
    failed + failedCalls > 0 ||
    outages.some((it) => it.atMs < atMs + bucketMs && atMs < it.atMs + (it.rtoMs ?? Infinity));
  const before = samples.slice(0, Math.max(0, samples.findIndex(isInFault)));
  const calm = before.length > 0 ? before : samples.filter((it) => !isInFault(it));
  const usualMs = medianOf(calm.map(({ medianMs }) => medianMs)) ?? Infinity;
  const noiseMs = SLOWDOWN.factorMin * (scheduling?.addedMs.replicated.p99 ?? 0);
  const slowFromMs = Math.max(SLOWDOWN.factorMin * usualMs, usualMs + Math.max(SLOWDOWN.addedMsMin, noiseMs));
  const runs: Sample[][] = [];
  for (const [i, sample] of samples.entries()) {
    if (sample.medianMs >= slowFromMs) {
      const previous = runs.at(-1)?.at(-1);
      const isContinued =
        previous !== undefined && (previous === samples[i - 1] || sample.atMs - previous.atMs <= EPISODE_DELAY_MS_MAX);
      if (isContinued) {
        runs.at(-1)?.push(sample);
      } else {
        runs.push([sample]);
      }
    }
  }
  return runs.flatMap((run) => {
    const [first] = run;
    const own = run.filter((it) => !isExplained(it));
    const startsInFault = first !== undefined && isInFault(first);
    const isMostlyUnexplained = 2 * own.length > run.length;
    const isTooShort = own.length * bucketMs < SLOWDOWN.durationMsMin;
    if (!startsInFault || !isMostlyUnexplained || isTooShort) {
      return [];
    }
    const toMs = run.at(-1) === last ? Infinity : (run.at(-1) ?? first).atMs + bucketMs;
    return { fromMs: first.atMs, toMs, usualMs, slowMs: medianOf(own.map(({ medianMs }) => medianMs)) ?? 0 };
  });
}
