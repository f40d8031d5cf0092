// Maps sequence numbers to keys, spread over the whole key range.

/** Coprime to every key count in use, so that n operations touch each of n keys once. */
const KEY_STRIDE = 7_919;

/** 0 to keys - 1. */
export function spreadOver(keys: number, number: number): number {
  return (number * KEY_STRIDE) % keys;
}
