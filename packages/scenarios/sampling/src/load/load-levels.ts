// The levels of load in one phase. A window stands for all skipped time with about its load, so a run needs one window per level,
// however often its ramps return to that level.

import { mustExist, type Prng } from "@kvorum/base";
import { type ArrivalRate, expectedArrivals, type LoadPhase, RateCurve } from "@kvorum/scenario/internals";
import { LOAD_PARTS, WINDOWS_AT_CONSTANT_RATE } from "./limits.ts";
import { type Interval, type Load, type LoadPart, lengthMsOf, overlapping } from "./sample.ts";

/** Loads are rounded to this many steps, so that rounding errors do not make equal rates differ. */
const LOAD_STEPS = 10_000;

export class LoadLevels {
  /** The times that need a window because a ramp is at its first peak. */
  readonly peaksMs: readonly number[];
  /** Of the workloads whose rate changes during the phase. */
  readonly #ramps: readonly { readonly curve: RateCurve; readonly peakPerMs: number }[];
  readonly #parts: readonly LoadPart[];

  /** @param partsMax about the most parts that the phase is divided into */
  constructor(
    workloads: readonly ArrivalRate[],
    phase: LoadPhase,
    { partsMax, random }: { readonly partsMax: number; readonly random: Prng },
  ) {
    const whole = { fromMs: phase.fromMs, toMs: phase.fromMs + phase.durationMs };
    this.#ramps = workloads
      .map((it) => ({
        curve: new RateCurve(it, [phase]),
        peakPerMs: expectedArrivals(it, [phase]).perSecondMax / 1e3,
      }))
      .filter(({ curve }) => curve.variation > 0);
    const exact = this.#divide(whole, () => 0, partsMax);
    // Longer parts contain several bends. Their random lengths keep them from falling into step with a repeated ramp.
    const randomMs = (): number => ((0.5 + random.float()) * phase.durationMs) / partsMax;
    this.#parts = exact.at(-1)?.toMs === whole.toMs ? exact : this.#divide(whole, randomMs, Infinity);
    // A peak is a part with a constant rate, or else the bend between two parts.
    const bends = this.#parts.map(({ fromMs }) => ({ fromMs, toMs: fromMs, load: this.#loadAt(fromMs) }));
    this.peaksMs = this.#ramps.flatMap(({ curve }, i) => {
      const peak = [...this.#parts, ...bends].reduce((a, b) => (shareAt(b.load, i) > shareAt(a.load, i) ? b : a));
      // A spike can have much of the traffic in little of the time, so its windows are in proportion to its traffic.
      const count = Math.max(1, Math.round((WINDOWS_AT_CONSTANT_RATE * curve.countIn(peak)) / curve.countIn(whole)));
      return Array.from({ length: count }, (_, n) => peak.fromMs + ((n + 0.5) / count) * lengthMsOf(peak));
    });
  }

  /** The mean load. */
  loadIn(interval: Interval): Load {
    return this.#ramps.map(
      ({ curve, peakPerMs }) =>
        Math.round((LOAD_STEPS * curve.countIn(interval)) / lengthMsOf(interval) / peakPerMs) / LOAD_STEPS,
    );
  }

  /** Divides an interval of the phase into consecutive parts, each with a nearly constant load. */
  partsIn({ fromMs, toMs }: Interval): readonly LoadPart[] {
    return overlapping(this.#parts, { fromMs, toMs }).map((part) => ({
      fromMs: Math.max(fromMs, part.fromMs),
      toMs: Math.min(toMs, part.toMs),
      load: part.load,
    }));
  }

  #loadAt(atMs: number): Load {
    return this.loadIn({ fromMs: atMs, toMs: atMs + 1 });
  }

  /** Ends a part at each bend and each step of a ramp. Stops early after `countMax` parts. */
  #divide(whole: Interval, nextLengthMsMin: () => number, countMax: number): readonly LoadPart[] {
    const parts: LoadPart[] = [];
    for (let { fromMs } = whole; fromMs < whole.toMs && parts.length < countMax;) {
      const changesMs = this.#ramps.map(({ curve }) => curve.nextChangeMs(fromMs, LOAD_PARTS.changeMax));
      const toMs = Math.min(whole.toMs, Math.max(Math.min(...changesMs), fromMs + Math.max(1, nextLengthMsMin())));
      parts.push({ fromMs, toMs, load: this.#loadAt((fromMs + toMs) / 2) });
      fromMs = toMs;
    }
    return parts;
  }
}

/** The largest difference in the rate of any workload, as a share of its peak. */
export function distanceBetween(a: Load, b: Load): number {
  return a.reduce((max, share, i) => Math.max(max, Math.abs(share - shareAt(b, i))), 0);
}

/** The candidate with the least distance from the load; of several, the last. */
export function findNearest<T extends { readonly load: Load }>(candidates: readonly T[], load: Load): T | undefined {
  let nearest: T | undefined;
  let least = Infinity;
  for (const candidate of candidates) {
    const distance = distanceBetween(candidate.load, load);
    if (distance <= least) {
      nearest = candidate;
      least = distance;
    }
  }
  return nearest;
}

export function shareAt(load: Load, ramp: number): number {
  return mustExist(load[ramp], "a ramp's share");
}
