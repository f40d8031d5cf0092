// What a program that has a Kv open may be asked to measure.

/** Coprime to every key count in use, so that n operations touch each of n keys once. */
const KEY_STRIDE = 7_919;

/** 0 to keys - 1. */
export function spreadOver(keys: number, number: number): number {
  return (number * KEY_STRIDE) % keys;
}

/** `fill`: sequential atomic writes of FILL_KEYS keys each, to populate a large store. */
export type StoreOperation = "set" | "get" | "get_eventual" | "fill";

/** Keys that one operation of `fill` sets. */
export const FILL_KEYS = 500;

export interface StoreTask {
  readonly operation: StoreOperation;
  readonly inFlight: number;
  readonly durationMs: number;
  /** The minimum number to start, even if that exceeds the duration. One per key sets every key. */
  readonly operationsMin: number;
  /** Distinct keys that are set and got. */
  readonly keys: number;
  readonly valueBytes: number;
}
