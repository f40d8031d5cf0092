// Polyfills for the JavaScript features that kvorum uses and Node 20 lacks. The build substitutes them for the
// built-ins (tsdown.config.ts), so an application's globals are unchanged.

export function withResolvers<T>(): PromiseWithResolvers<T> {
  let resolvers: Omit<PromiseWithResolvers<T>, "promise"> | undefined;
  const promise = new Promise<T>((resolve, reject) => {
    resolvers = { resolve, reject };
  });
  return { promise, ...(resolvers as Omit<PromiseWithResolvers<T>, "promise">) };
}

export function groupBy<Key, Item>(items: Iterable<Item>, keyOf: (item: Item, index: number) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    const group = groups.get(key) ?? [];
    group.push(item);
    groups.set(key, group);
  }
  return groups;
}

export function groupByIntoObject<Key extends PropertyKey, Item>(
  items: Iterable<Item>,
  keyOf: (item: Item, index: number) => Key,
): Partial<Record<Key, Item[]>> {
  const groups: Partial<Record<Key, Item[]>> = Object.create(null);
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    const group = groups[key] ?? [];
    group.push(item);
    groups[key] = group;
  }
  return groups;
}

export async function fromAsync<Item>(
  items: AsyncIterable<Item> | Iterable<Item>,
  map?: (item: Item, index: number) => unknown,
): Promise<unknown[]> {
  const all: unknown[] = [];
  for await (const item of items) {
    all.push(map === undefined ? item : await map(item, all.length));
  }
  return all;
}
