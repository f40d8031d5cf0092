// The median of a few measurements.

/** Always one of the values: the lower median for an even count, and null if empty. */
export function medianOf(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? null;
}
