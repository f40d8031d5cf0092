// For a Set or Map that operations pass through by the thousand. V8 gives it a new table whenever the last has filled up with removed
// items, and each table points to the next. Once one of them is in the old generation it keeps all later ones alive, with whatever was in
// them, and every minor collection copies thousands of finished operations: pauses of 10 ms in place of 1. A copy breaks the chain.

/** The same items in the same order, to be used in its place; called a few times a second. */
export function renewed<Item>(passage: Set<Item>): Set<Item>;
export function renewed<Key, Item>(passage: Map<Key, Item>): Map<Key, Item>;
export function renewed<Key, Item>(passage: Set<Item> | Map<Key, Item>): Set<Item> | Map<Key, Item> {
  return passage instanceof Set ? new Set(passage) : new Map(passage);
}
