// A list of a known length, for codecs: Array.from({ length }) takes many times as long for a short one.

/** Calls `make` `count` times and returns the results. */
export function times<Item>(count: number, make: () => Item): Item[] {
  const items = new Array<Item>(count);
  for (let i = 0; i < count; i++) {
    items[i] = make();
  }
  return items;
}
