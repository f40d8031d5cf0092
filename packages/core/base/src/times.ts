// Builds a fixed-length list, for codecs: Array.from({ length }) is many times slower for short lists.

/** Calls `make` `count` times and returns the results. */
export function times<Item>(count: number, make: () => Item): Item[] {
  const items = new Array<Item>(count);
  for (let i = 0; i < count; i++) {
    items[i] = make();
  }
  return items;
}
