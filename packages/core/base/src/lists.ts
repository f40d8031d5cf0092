// Builds, sums, compares and searches lists.

/** Calls `make` `count` times and returns the results. For codecs: Array.from({ length }) is many times slower for short lists. */
export function times<Item>(count: number, make: () => Item): Item[] {
  const items = new Array<Item>(count);
  for (let i = 0; i < count; i++) {
    items[i] = make();
  }
  return items;
}

export function sumOf<Item>(items: readonly Item[], numberOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + numberOf(item), 0);
}

/** Compares the items by identity, in order. */
export function isSameList<Item>(one: readonly Item[], other: readonly Item[]): boolean {
  return one.length === other.length && one.every((item, i) => item === other[i]);
}

/**
 * Binary search: the position of the first item in [from, to) for which `isBefore` is false, or `to`.
 * Precondition: it is false for all later items too.
 */
export function countBefore<Item>(
  sorted: ArrayLike<Item>,
  isBefore: (item: Item) => boolean,
  from = 0,
  to = sorted.length,
): number {
  let low = from;
  let high = to;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(sorted[middle] as Item)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
