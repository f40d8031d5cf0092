// What the clients of a region saw over time, bucket by bucket.
import { type OperationKind, quantileOf } from "@kvorum/measurements";
import type { ClientPoint } from "@kvorum/report";

/** The kinds that have lines of their own in the report. */
type DrawnKind = Extract<OperationKind, "write" | "strongRead" | "eventualRead">;

interface Bucket {
  succeeded: number;
  failed: number;
  failedCalls: number;
  /** The latencies that were added, and those of them that `point` covers. */
  samples: number;
  samplesInPoint: number;
  readonly durationsMs: Record<DrawnKind, number[]>;
  /** As last calculated. Progress reports ask for all points many times. */
  point: ClientPoint | undefined;
}

/** Sorting a large bucket for each progress report would take time that grows with the square of its size. */
const LIVE_OMITTED_SHARE_MAX = 0.1;

export class ClientSeries {
  readonly #bucketMs: number;
  readonly #buckets = new Map<number, Bucket>();

  constructor(bucketMs: number) {
    this.#bucketMs = bucketMs;
  }

  /** @param atMs since the start of the load */
  count(what: "succeeded" | "failed" | "failedCalls", atMs: number, by: number): void {
    this.#bucketAt(atMs)[what] += by;
  }

  addLatency(kind: OperationKind, at: { readonly atMs: number; readonly durationMs: number }): void {
    if (kind === "write" || kind === "strongRead" || kind === "eventualRead") {
      const bucket = this.#bucketAt(at.atMs);
      bucket.samples += 1;
      bucket.durationsMs[kind].push(at.durationMs);
    }
  }

  /** In the order of time; empty buckets are left out. */
  get points(): readonly ClientPoint[] {
    return this.#pointsWithin(0);
  }

  /** With the first and the last of the empty buckets between two points, so that no line is drawn across them. */
  get pointsWithGaps(): readonly ClientPoint[] {
    return this.points.flatMap((point, i, all) => {
      const first = (all[i - 1]?.atMs ?? Infinity) / this.#bucketMs + 1;
      const last = point.atMs / this.#bucketMs - 1;
      const empty = first > last ? [] : [...new Set([first, last])];
      return [...empty.map((number) => this.#pointOf(number, createBucket())), point];
    });
  }

  /** For progress reports. The counts are exact, but the percentiles may leave out the latest few operations. */
  get livePoints(): readonly ClientPoint[] {
    return this.#pointsWithin(LIVE_OMITTED_SHARE_MAX);
  }

  #pointsWithin(omittedShareMax: number): readonly ClientPoint[] {
    return [...this.#buckets]
      .sort(([a], [b]) => a - b)
      .map(([number, bucket]) => {
        const { succeeded, failed, failedCalls, samples } = bucket;
        if (bucket.point === undefined || bucket.samplesInPoint < (1 - omittedShareMax) * samples) {
          bucket.point = this.#pointOf(number, bucket);
          bucket.samplesInPoint = samples;
        }
        return { ...bucket.point, succeeded, failed, ...(failedCalls > 0 && { failedCalls }) };
      });
  }

  #pointOf(number: number, { succeeded, failed, durationsMs }: Bucket): ClientPoint {
    const { write, strongRead, eventualRead } = durationsMs;
    for (const values of [write, strongRead, eventualRead]) {
      values.sort((a, b) => a - b);
    }
    return {
      atMs: number * this.#bucketMs,
      succeeded,
      failed,
      writeMsP50: roundedQuantileOf(write, 0.5),
      writeMsP99: roundedQuantileOf(write, 0.99),
      strongReadMsP50: roundedQuantileOf(strongRead, 0.5),
      strongReadMsP99: roundedQuantileOf(strongRead, 0.99),
      eventualReadMsP50: roundedQuantileOf(eventualRead, 0.5),
      eventualReadMsP99: roundedQuantileOf(eventualRead, 0.99),
    };
  }

  #bucketAt(atMs: number): Bucket {
    const number = Math.max(0, Math.floor(atMs / this.#bucketMs));
    return this.#buckets.getOrInsertComputed(number, createBucket);
  }
}

function createBucket(): Bucket {
  return {
    succeeded: 0,
    failed: 0,
    failedCalls: 0,
    samples: 0,
    samplesInPoint: 0,
    point: undefined,
    durationsMs: { write: [], strongRead: [], eventualRead: [] },
  };
}

/** The quantile of the sorted values, rounded to a microsecond; null if there are none. */
function roundedQuantileOf(sorted: readonly number[], fraction: number): number | null {
  const found = quantileOf(sorted, fraction);
  return found === null ? null : Math.round(found * 1_000) / 1_000;
}
