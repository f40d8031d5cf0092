import { expect, test } from "vitest";
import type { Event } from "../../protocol/update.ts";
import { annotationsOf } from "./annotations.ts";

const broken = (id: string, atMs: number): Event => ({
  kind: "broken",
  id,
  atMs,
  says: `${id} is broken`,
  places: [],
});
const healed = (id: string, atMs: number): Event => ({ kind: "healed", id, atMs });

test("annotations: a fault that occurs twice has two, each with its own end", () => {
  const events = [broken("a", 0), broken("b", 10), healed("a", 20), broken("a", 30), healed("b", 40)];
  expect(annotationsOf(events).map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
    [0, 20],
    [10, 40],
    [30, null],
  ]);
});

test("annotations: elections and new primary regions, in words", () => {
  const marks = annotationsOf([
    { kind: "elected", atMs: 5, leader: "us-east4-b", term: 2 },
    { kind: "new_primary", atMs: 9, region: "europe-west3", epoch: 2 },
  ]);
  expect(marks.map(({ description }) => description)).toEqual([
    "us-east4-b was elected leader",
    "europe-west3 became the primary region",
  ]);
});
