// Messages in flight as dots. Crossing an ocean takes about 50 ms, too short to see, so the dots' speed is capped. At a low
// enough playback speed their positions are exact.
import type { Flow, FlowKind } from "../../protocol/update.ts";

export interface Dot {
  readonly kind: FlowKind;
  readonly from: string;
  readonly to: string;
  readonly messages: number;
  readonly isLost: boolean;
  /** Fraction of its path, 0..1. */
  readonly travelled: number;
}

/** The cluster's clock. While paused, it is stepped message by message. */
export interface FieldClock {
  readonly atMs: number;
  readonly isRunning: boolean;
}

interface OperationPath extends Dot {
  readonly sentAtMs: number;
  readonly departsAtMs: number;
  readonly flightMs: number;
  travelled: number;
}

/** Maximum ratio of cluster time to page time: 100 ms over an ocean take 0.8 s. */
const SPEED_MAX = 0.12;
/** Minimum flight time, so that a message within a region is visible. */
const FLIGHT_MS_MIN = 25;
/** Flight time of a lost message, which has no arrival time. */
const FLIGHT_MS_LOST = 90;
/** The fraction of its path that a lost message travels. */
const LOST_AT = 0.5;
/** More than this many cannot be told apart anyway. */
const DOTS_MAX = 1_500;
/** Updates arrive late and in batches. Dots are delayed by up to this much, so that they depart evenly. */
const DELAY_MS_MAX = 1_000;
/** Decay of that delay per batch, when updates arrive sooner again. */
const DELAY_KEPT = 0.98;

export class FlowField {
  #travellingDots: OperationPath[] = [];
  #delayMs = 0;
  #clockMs = 0;

  /** While paused, dots are placed at their exact positions. */
  take(flows: readonly Flow[], { atMs, isRunning }: FieldClock): void {
    const latestMs = isRunning ? Math.max(0, ...flows.map(({ sentAtMs }) => atMs - sentAtMs)) : 0;
    this.#delayMs = isRunning ? Math.min(DELAY_MS_MAX, Math.max(latestMs, this.#delayMs * DELAY_KEPT)) : 0;
    const seen = isRunning ? flows : flows.filter(({ arrivesAtMs }) => arrivesAtMs === null || arrivesAtMs > atMs);
    for (const flow of seen.slice(0, Math.max(0, DOTS_MAX - this.#travellingDots.length))) {
      const { kind, from, to, messages, sentAtMs, arrivesAtMs } = flow;
      const isLost = arrivesAtMs === null;
      const flightMs = isLost ? FLIGHT_MS_LOST : Math.max(FLIGHT_MS_MIN, arrivesAtMs - sentAtMs);
      const departsAtMs = sentAtMs + this.#delayMs;
      const travelled = isRunning ? 0 : (atMs - sentAtMs) / flightMs;
      this.#travellingDots.push({ kind, from, to, messages, isLost, sentAtMs, departsAtMs, flightMs, travelled });
    }
  }

  /** @param elapsedMs page time since the last call */
  advance(clock: FieldClock, elapsedMs: number): void {
    const passedMs = Math.max(0, clock.atMs - this.#clockMs);
    this.#clockMs = clock.atMs;
    const stepMs = Math.min(passedMs, elapsedMs * SPEED_MAX);
    for (const dot of this.#travellingDots) {
      if (!clock.isRunning) {
        // Also a dot whose departure was delayed: it would stay invisible during the pause.
        dot.travelled = Math.max(0, clock.atMs - dot.sentAtMs) / dot.flightMs;
      } else if (dot.departsAtMs <= clock.atMs) {
        dot.travelled += stepMs / dot.flightMs;
      }
    }
    this.#travellingDots = this.#travellingDots.filter(({ travelled, isLost }) => travelled < (isLost ? LOST_AT : 1));
  }

  /** Removes all dots, for a new timeline. */
  clear(): void {
    this.#travellingDots = [];
    this.#delayMs = 0;
  }

  /** Dots that have not departed are still at 0. */
  get dots(): readonly Dot[] {
    return this.#travellingDots;
  }
}
