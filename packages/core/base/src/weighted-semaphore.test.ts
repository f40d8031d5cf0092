import { expect, test } from "vitest";
import { WeightedSemaphore } from "./weighted-semaphore.ts";

/** A queue of capacity 10, and the names of the started items, in order. */
function openLine(): {
  readonly line: WeightedSemaphore;
  readonly begun: string[];
  enter(name: string, size: number): void;
} {
  const line = new WeightedSemaphore(10);
  const begun: string[] = [];
  return { line, begun, enter: (name, size) => line.enter(size, () => begun.push(name)) };
}

test("waiting line: an item that fits starts at once, and none overtakes a waiting item", () => {
  const { line, begun, enter } = openLine();
  enter("a", 6);
  enter("b", 5);
  enter("c", 1);
  expect([begun, line.length]).toEqual([["a"], 2]);
  line.leave(6);
  expect([begun, line.length]).toEqual([["a", "b", "c"], 0]);
});

test("waiting line: an item larger than the capacity waits until it can run alone", () => {
  const { line, begun, enter } = openLine();
  enter("a", 1);
  enter("large", 30);
  enter("b", 1);
  line.leave(1);
  expect(begun).toEqual(["a", "large"]);
  line.leave(30);
  expect(begun).toEqual(["a", "large", "b"]);
});

test("waiting line: a hundred thousand items that finish synchronously run in order", () => {
  const line = new WeightedSemaphore(10);
  const begun: number[] = [];
  line.enter(10, () => {});
  for (let i = 0; i < 100_000; i++) {
    line.enter(10, () => {
      begun.push(i);
      line.leave(10);
    });
  }
  line.leave(10);
  expect(begun).toEqual(Array.from({ length: 100_000 }, (_, i) => i));
});
