// The log and the replicas' positions at full size, as functions of time. Lag and age are horizontal distances between two of them.
import { countBefore, mustExist } from "@kvorum/base";
import { BLOCK } from "../sampling/limits.ts";
import { type AbandonedLog, clamp, type Interval, type LogPoint, type ReplicaBacklog } from "../sampling/sample.ts";
import { around, type Estimate, largerOf } from "./estimate.ts";

type Total = "bytes" | "entries" | "writes";

export type Backlog = Readonly<Record<Total | "ageMs", Estimate>>;

/** Positions are known at the ends of blocks, and interpolated between them. */
const RESOLUTION_MS = BLOCK.durationMsMax / 2;

/** Replicas are named by their position among the cluster's nodes. */
export class BacklogCurves {
  readonly points: readonly LogPoint[];
  readonly #abandoned: readonly AbandonedLog[];
  /** Per replica and point: the furthest position so far, and how many points so far were calculated. */
  readonly #progress: readonly (readonly { readonly bytes: number; readonly calculated: number }[])[];

  constructor(points: readonly LogPoint[], abandoned: readonly AbandonedLog[]) {
    this.points = points;
    this.#abandoned = abandoned;
    this.#progress = (points[0]?.replicas ?? []).map((_, replica) => {
      let last = { bytes: 0, calculated: 0 };
      return points.map((point) => {
        const { bytes, isCalculated } = stateOf(point, replica);
        last = { bytes: Math.max(last.bytes, point.bytes - bytes), calculated: last.calculated + Number(isCalculated) };
        return last;
      });
    });
  }

  totalIn(total: Total, { fromMs, toMs }: Interval): number {
    return this.#convert("atMs", toMs, (it) => it[total]) - this.#convert("atMs", fromMs, (it) => it[total]);
  }

  /** Whether skipped time affected the replica at any moment of the interval. */
  isCalculatedIn(replica: number, { fromMs, toMs }: Interval): boolean {
    const [first, last] = [this.#indexAfter("atMs", fromMs) - 2, this.#indexAfter("atMs", toMs)];
    return (this.#progress[replica]?.[last]?.calculated ?? 0) > (this.#progress[replica]?.[first]?.calculated ?? 0);
  }

  /** The lag of an entry that is committed at this time; null if a forced failover abandons it first. */
  lagAt(replica: number, atMs: number): Estimate | null {
    const progress = this.#progress[replica] ?? [];
    const bytes = this.#convert("atMs", atMs, (it) => it.bytes);
    const next = clamp(
      countBefore(progress, (it) => it.bytes < bytes),
      1,
      progress.length - 1,
    );
    const [from, to] = [this.#point(next - 1), this.#point(next)];
    const [fromBytes = 0, toBytes = 0] = [progress[next - 1]?.bytes, progress[next]?.bytes];
    if (this.#abandoned.some((it) => it.fromBytes < bytes && bytes <= it.toBytes && to.atMs > it.atMs)) {
      return null;
    }
    const arrivesAtMs =
      from.atMs + (to.atMs - from.atMs) * clamp((bytes - fromBytes) / (toBytes - fromBytes) || 0, 0, 1);
    const [before, after] = [stateOf(from, replica), stateOf(to, replica)];
    const errorMs =
      Math.max(before.errorBytes, after.errorBytes) / (Math.max(before.bytesPerMs, after.bytesPerMs) || Infinity);
    return around(
      Math.max(0, arrivesAtMs - atMs),
      errorMs + Math.max(RESOLUTION_MS, before.needsSnapshot ? to.atMs - from.atMs : 0),
    );
  }

  /** The highest age of the oldest entry that the replica has never had. Entries that it lost with its log do not count. */
  peakLagIn(replica: number, { fromMs, toMs }: Interval): Estimate {
    const ages = this.points.flatMap((point, i) => {
      const { atMs } = point;
      const furthestBytes = this.#progress[replica]?.[i]?.bytes ?? 0;
      if (atMs < fromMs || atMs > toMs) {
        return [];
      }
      const { bytes, errorBytes } = stateOf(point, replica);
      return furthestBytes > point.bytes - bytes + 1
        ? this.between(furthestBytes, point.bytes, { atMs, errorBytes }).ageMs
        : this.backlogAt(replica, atMs).ageMs;
    });
    return ages.reduce(largerOf, around(0));
  }

  backlogAt(replica: number, atMs: number): Backlog {
    const at = (of: (point: LogPoint) => number): number => this.#convert("atMs", atMs, of);
    const toBytes = at(({ bytes }) => bytes);
    const errorBytes = at((point) => stateOf(point, replica).errorBytes);
    const backlog = this.between(toBytes - at((point) => stateOf(point, replica).bytes), toBytes, { atMs, errorBytes });
    const { bytesPerMs, needsSnapshot } = stateOf(this.#point(this.#indexAfter("atMs", atMs)), replica);
    // The position of a replica that receives no entries is certain, however much was written since.
    const errorMs = needsSnapshot || bytesPerMs === 0 ? errorBytes / (bytesPerMs || Infinity) : null;
    return errorMs === null ? backlog : { ...backlog, ageMs: around(backlog.ageMs.value, errorMs + RESOLUTION_MS) };
  }

  /** The size of a part of the log whose start is uncertain, and the age of that start at a given time. */
  between(fromBytes: number, toBytes: number, { atMs, errorBytes }: Record<"atMs" | "errorBytes", number>): Backlog {
    const estimate = (field: Total | "atMs"): Estimate => {
      const end = field === "atMs" ? atMs : this.#convert("bytes", toBytes, (it) => it[field]);
      const from = (bytes: number): number =>
        bytes >= toBytes ? 0 : end - (field === "bytes" ? bytes : this.#convert("bytes", bytes, (it) => it[field]));
      return { value: from(fromBytes), low: from(fromBytes + errorBytes), high: from(fromBytes - errorBytes) };
    };
    return {
      bytes: estimate("bytes"),
      entries: estimate("entries"),
      writes: estimate("writes"),
      ageMs: estimate("atMs"),
    };
  }

  /** Interpolates between the points around a time or a position. */
  #convert(field: "atMs" | "bytes", given: number, of: (point: LogPoint) => number): number {
    const next = this.#indexAfter(field, given);
    const [from, to] = [this.#point(next - 1), this.#point(next)];
    return of(from) + (of(to) - of(from)) * clamp((given - from[field]) / (to[field] - from[field]) || 0, 0, 1);
  }

  #indexAfter(field: "atMs" | "bytes", given: number): number {
    // Sums of bytes have rounding errors, which must not move a position to before an idle period.
    const limit = field === "bytes" ? given + 0.5 : given;
    return Math.min(
      countBefore(this.points, (point) => point[field] <= limit),
      this.points.length - 1,
    );
  }

  #point(index: number): LogPoint {
    return mustExist(this.points[Math.max(0, index)], "a point of the log");
  }
}

export function stateOf({ replicas }: LogPoint, replica: number): ReplicaBacklog {
  return mustExist(replicas[replica], "a replica's backlog");
}
