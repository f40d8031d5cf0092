import { expect, test } from "vitest";
import type { Event } from "../../protocol/update.ts";
import { bandsOf, marksOf } from "./annotations.ts";

const broken = (id: string, atMs: number): Event => ({
  kind: "broken",
  id,
  atMs,
  says: `${id} is broken`,
  places: [],
});
const healed = (id: string, atMs: number): Event => ({ kind: "healed", id, atMs });

test("bands: concurrent faults get separate lanes, and a free lane is reused", () => {
  const bands = bandsOf([broken("a", 0), broken("b", 10), healed("a", 20), broken("c", 30), healed("b", 40)], {
    fromMs: 0,
    toMs: 50,
  });
  expect(bands.map(({ fromMs, toMs, lane }) => ({ fromMs, toMs, lane }))).toEqual([
    { fromMs: 0, toMs: 20, lane: 0 },
    { fromMs: 10, toMs: 40, lane: 1 },
    { fromMs: 30, toMs: null, lane: 0 },
  ]);
});

test("bands: consecutive short faults leave space for each other's labels", () => {
  const short = [broken("a", 0), healed("a", 10), broken("b", 20), healed("b", 30), broken("c", 980)];
  const bands = bandsOf(short, { fromMs: 0, toMs: 1_000 });
  expect(bands.map(({ lane }) => lane)).toEqual([0, 1, 0]);
});

test("bands: a fault that occurs twice has two", () => {
  const bands = bandsOf([broken("a", 0), healed("a", 20), broken("a", 30)], { fromMs: 0, toMs: 50 });
  expect(bands.map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
    [0, 20],
    [30, null],
  ]);
});

test("marks: elections and new primary regions, in words", () => {
  const marks = marksOf([
    { kind: "elected", atMs: 5, leader: "us-east4-b", term: 2 },
    { kind: "new_primary", atMs: 9, region: "europe-west3", epoch: 2 },
  ]);
  expect(marks.map(({ description }) => description)).toEqual([
    "us-east4-b was elected leader",
    "Frankfurt became the primary region",
  ]);
});
