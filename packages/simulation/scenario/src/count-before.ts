// Binary search.

/** How many elements precede the first for which `isBefore` is false. Precondition: it is false for all later ones. */
export function countBefore<T>(
  sorted: readonly T[],
  isBefore: (element: T) => boolean,
  from = 0,
  to = sorted.length,
): number {
  let [low, high] = [from, to];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(sorted[middle] as T)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
