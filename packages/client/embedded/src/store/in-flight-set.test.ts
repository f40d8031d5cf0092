import { expect, test } from "vitest";
import { InFlightSet } from "./in-flight-set.ts";

test("InFlightSet: items and their order survive any number of deletions", () => {
  const set = new InFlightSet<number>();
  set.add(-1);
  set.add(0);
  for (let item = 1; item <= 1000; item++) {
    set.add(item);
    expect([set.delete(item - 1), set.delete(item - 1), set.has(item - 1)]).toEqual([true, false, false]);
  }
  expect([set.size, set.toArray()]).toEqual([2, [-1, 1000]]);
});
