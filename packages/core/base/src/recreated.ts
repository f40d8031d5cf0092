// Works around GC pauses in a high-churn Set or Map. V8 allocates a new table whenever the current one fills with
// deleted items, and each table points to the next. Once a table is in the old generation, it keeps all later tables
// and their contents alive, so every minor GC copies thousands of finished operations: 10 ms pauses instead of 1 ms. A
// copy breaks the chain.

/** Returns a replacement with the same items in the same order. Called a few times per second. */
export function recreated<Item>(passage: Set<Item>): Set<Item>;
export function recreated<Key, Item>(passage: Map<Key, Item>): Map<Key, Item>;
export function recreated<Key, Item>(passage: Set<Item> | Map<Key, Item>): Set<Item> | Map<Key, Item> {
  return passage instanceof Set ? new Set(passage) : new Map(passage);
}
