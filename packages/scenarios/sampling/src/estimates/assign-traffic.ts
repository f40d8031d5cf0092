// Divides the skipped traffic of a part of the run among the windows that stand for it.
import { countBefore, mustExist, sumOf } from "@kvorum/base";
import { type Block, clamp, type Interval, intervalOf, overlapping, type Window } from "../load/sample.ts";
import type { MatchedPart } from "./match-windows.ts";

export interface TrafficSource {
  /** The traffic of a block, and that of skipped time in the same unit. */
  readonly trafficOf: (block: Block) => number;
  readonly trafficIn: (skipped: Interval) => number;
  readonly modelled?: { readonly intervals: readonly Interval[] };
  /** Whether the samples for this skipped time are calculated from their times. Two windows then differ by those, not by an error. */
  readonly isCalculatedIn?: (skipped: Interval) => boolean;
}

/** How the skipped traffic of a scope is divided among the windows. */
export interface Assignment {
  readonly portions: Map<Window, Portions>;
  /** By pairs of windows: the traffic to which their difference applies as an error. */
  readonly errorTraffic: Map<Window, Map<Window, number>>;
  unsampled: number;
  unsampledAtRisk: number;
}

/** Multiples of this, modulo 1, cover the unit interval evenly for any number of them. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

export function assignTraffic(
  { skipped, intervals }: { readonly skipped: readonly MatchedPart[]; readonly intervals: readonly Interval[] },
  source: TrafficSource,
): Assignment {
  const assignment: Assignment = { portions: new Map(), errorTraffic: new Map(), unsampled: 0, unsampledAtRisk: 0 };
  const { portions, errorTraffic } = assignment;
  const ownTraffic = new Map<Window, number>();
  const hasTraffic = (window: Window): boolean =>
    ownTraffic.getOrInsertComputed(window, () => sumOf(window, source.trafficOf)) > 0;
  // A window in modelled time has a busy queue, which the remaining time does not have. It is matched only if its period has no other.
  const usable = new Map<Window, boolean>();
  const isModelled = (block: Block): boolean => overlapping(source.modelled?.intervals ?? [], block).length > 0;
  const isUsable = (window: Window): boolean =>
    usable.getOrInsertComputed(window, () => hasTraffic(window) && !window.some(isModelled));
  for (const interval of intervals) {
    for (const part of overlapping(skipped, interval)) {
      const { near, far, farShare, errorShare } = part;
      const fromMs = Math.max(interval.fromMs, part.fromMs);
      const toMs = Math.min(interval.toMs, part.toMs);
      const traffic = source.trafficIn({ fromMs, toMs });
      if (traffic <= 0) {
        continue;
      }
      const assign = (window: Window, share: number): void => {
        portions.getOrInsertComputed(window, () => new Portions()).add(fromMs, toMs, share * traffic);
      };
      if (near !== far && isUsable(near) && isUsable(far)) {
        assign(near, 1 - farShare);
        assign(far, farShare);
        const [a, b] = intervalOf(near).fromMs < intervalOf(far).fromMs ? [near, far] : [far, near];
        const ofPairs = errorTraffic.getOrInsertComputed(a, () => new Map<Window, number>());
        ofPairs.set(b, (ofPairs.get(b) ?? 0) + (source.isCalculatedIn?.(part) ? 0 : errorShare * traffic));
        continue;
      }
      const candidates = [near, farShare > 0 ? far : near, part.fallback];
      const window = candidates.find(isUsable) ?? (part.isAlike ? candidates.find(hasTraffic) : undefined);
      if (window === undefined) {
        assignment.unsampled += traffic;
        assignment.unsampledAtRisk += part.isAtRisk ? traffic : 0;
      } else {
        assign(window, 1);
      }
    }
  }
  return assignment;
}

/**
 * The skipped time that one window stands for, with its traffic. A week has hundreds of populations with thousands of portions each.
 * As objects, V8 would allocate those in its old generation, where 250 MB of them piled up.
 */
class Portions {
  traffic = 0;
  readonly #startsMs: number[] = [];
  readonly #endsMs: number[] = [];
  /** The traffic up to the end of each. */
  readonly #totals: number[] = [];
  #share = 0;

  add(fromMs: number, toMs: number, traffic: number): void {
    this.traffic += traffic;
    this.#startsMs.push(fromMs);
    this.#endsMs.push(toMs);
    this.#totals.push(this.traffic);
  }

  /** Each call gives another time in the portions, distributed as their traffic is. Precondition: there is one. */
  nextMs(): number {
    this.#share = (this.#share + GOLDEN_RATIO) % 1;
    const wanted = this.#share * this.traffic;
    const position = countBefore(this.#totals, (it) => it < wanted);
    const fromMs = mustExist(this.#startsMs[position], "a portion of skipped time");
    const [before = 0, after = 0] = [this.#totals[position - 1], this.#totals[position]];
    return (
      fromMs + ((this.#endsMs[position] ?? fromMs) - fromMs) * clamp((wanted - before) / (after - before) || 0, 0, 1)
    );
  }
}
