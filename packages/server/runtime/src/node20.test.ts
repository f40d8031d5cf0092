import { expect, test } from "vitest";
import { fromAsync, groupBy, groupByIntoObject, withResolvers } from "./node20.ts";

test("Node 20: the replacements give what the built-ins give", async () => {
  const items = [1, 2, 3, 4, 5];
  const keyOf = (item: number, index: number) => (item + 2 * index) % 2;
  expect([...groupBy(items, keyOf)]).toEqual([...Map.groupBy(items, keyOf)]);
  const nameOf = (item: number) => ["__proto__", "toString", 1, "1"][item % 4] ?? "";
  expect(Object.entries(groupByIntoObject(items, nameOf))).toEqual(Object.entries(Object.groupBy(items, nameOf)));
  const map = async (item: number, index: number) => item * index;
  expect(await fromAsync(items, map)).toEqual(await Array.fromAsync(items, map));
  const { promise, resolve } = withResolvers<number>();
  resolve(7);
  expect(await promise).toBe(7);
});
