import { fc, test } from "@fast-check/vitest";
import { createLogIndex } from "@kvorum/base";
import { expect } from "vitest";
import { IndexRing } from "./index-ring.ts";

const INDEX_MAX = 40;
const steps = fc.array(fc.oneof({ arbitrary: fc.nat(INDEX_MAX), weight: 20 }, fc.constant("clear" as const)), {
  size: "medium",
});

test.prop([fc.integer({ min: 1, max: 16 }), steps])(
  "IndexRing: finds the latest value of every index that was not evicted or cleared, and no other",
  (capacity, steps) => {
    const ring = new IndexRing<number>(capacity);
    let kept: { index: number; value: number }[] = [];
    for (const [value, step] of steps.entries()) {
      if (step === "clear") {
        ring.clear();
        kept = [];
      } else {
        ring.set(createLogIndex(step), value);
        kept = [...kept.filter(({ index }) => !Number.isInteger((index - step) / capacity)), { index: step, value }];
      }
    }
    const indexes = Array.from({ length: INDEX_MAX + 1 }, (_, index) => createLogIndex(index));
    expect(indexes.map((index) => ring.find(index))).toEqual(
      indexes.map((wanted) => kept.find(({ index }) => index === wanted)?.value),
    );
  },
);
