// Quantiles of measurements that are kept individually. Like the histograms, they use the nearest rank.

/** The smallest value that at least this share of the values does not exceed; null if there are none. */
export function quantileOf(ascending: ArrayLike<number>, share: number): number | null {
  return ascending[Math.max(1, Math.ceil(share * ascending.length)) - 1] ?? null;
}

/** Always one of the values: the lower median for an even count, and null if empty. */
export function medianOf(values: readonly number[]): number | null {
  const ascending = values.toSorted((a, b) => a - b);
  return quantileOf(ascending, 0.5);
}
