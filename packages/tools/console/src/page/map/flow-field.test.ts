import { expect, test } from "vitest";
import type { Flow } from "../../protocol/update.ts";
import { FlowField } from "./flow-field.ts";

const FRAME_MS = 16;
const RUNS = { atMs: 0, isRunning: true };
const STANDS = { atMs: 0, isRunning: false };

const SHIPPED: Flow = {
  kind: "ship",
  from: "us-east4-a",
  to: "asia-southeast1-a",
  messages: 1,
  sentAtMs: 0,
  arrivesAtMs: 100,
};

/** Draws frames with the cluster's clock at `speed`. @returns the page time until the last dot disappeared */
function drawUntilEmpty(field: FlowField, speed: number): number {
  let pageMs = 0;
  while (field.dots.length > 0) {
    pageMs += FRAME_MS;
    field.advance({ atMs: pageMs * speed, isRunning: true }, FRAME_MS);
  }
  return pageMs;
}

test("FlowField: in slow motion a dot arrives when its message does", () => {
  const field = new FlowField();
  field.take([SHIPPED], RUNS);
  expect(drawUntilEmpty(field, 0.1)).toBeCloseTo(1_000, -2);
});

test("FlowField: a dot's speed is capped at any playback speed", () => {
  const field = new FlowField();
  field.take([SHIPPED], RUNS);
  expect(drawUntilEmpty(field, 50)).toBeGreaterThan(700);
});

test("FlowField: opening a moment shows in-flight messages at their exact positions", () => {
  const field = new FlowField();
  field.take([SHIPPED, { ...SHIPPED, arrivesAtMs: 60 }], { atMs: 70, isRunning: false });
  expect(field.dots.map(({ travelled }) => travelled)).toEqual([0.7]);
});

test("FlowField: while paused, a step moves each dot to its message's position", () => {
  const field = new FlowField();
  field.take([SHIPPED], STANDS);
  field.advance({ atMs: 40, isRunning: false }, FRAME_MS);
  expect(field.dots.map(({ travelled }) => travelled)).toEqual([0.4]);
  field.advance({ atMs: 40, isRunning: false }, FRAME_MS);
  expect(field.dots.map(({ travelled }) => travelled)).toEqual([0.4]);
});

test("FlowField: a lost message travels at most halfway", () => {
  const field = new FlowField();
  field.take([{ ...SHIPPED, arrivesAtMs: null }], STANDS);
  field.advance({ atMs: 40, isRunning: false }, FRAME_MS);
  expect(field.dots).toHaveLength(1);
  field.advance({ atMs: 50, isRunning: false }, FRAME_MS);
  expect(field.dots).toEqual([]);
});

test("FlowField: in-flight dots remain when the clock is slightly late", () => {
  const field = new FlowField();
  field.take([SHIPPED], STANDS);
  field.advance({ atMs: 40, isRunning: false }, FRAME_MS);
  field.advance({ atMs: 39, isRunning: true }, FRAME_MS);
  expect(field.dots).toHaveLength(1);
});

test("FlowField: the number of dots is bounded", () => {
  const field = new FlowField();
  field.take(
    Array.from({ length: 10_000 }, () => SHIPPED),
    RUNS,
  );
  expect(field.dots).toHaveLength(1_500);
});
