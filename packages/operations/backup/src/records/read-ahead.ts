// Overlaps the production of an item with the consumption of the one before.

/**
 * The same items, and the same error after them, with one item requested in advance. If the consumer stops early, that
 * item is discarded and not awaited: a pipe may never deliver it.
 */
export async function* readAhead<Item>(source: AsyncGenerator<Item, void>): AsyncGenerator<Item, void> {
  try {
    for (let next = await source.next(); !next.done;) {
      const following = source.next();
      following.catch(() => undefined); // thrown below, once the consumer gets there
      yield next.value;
      next = await following;
    }
  } finally {
    source.return().catch(() => undefined);
  }
}
