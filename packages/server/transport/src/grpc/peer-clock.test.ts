import { Metadata } from "@grpc/grpc-js";
import { createInstantMs, createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { byOwnClock, clockOriginMs, clockShiftMs, setClockOrigin } from "./peer-clock.ts";

test("peer clock: no shift on one machine or without metadata, and an hour for a machine that booted an hour later", () => {
  const reported = new Metadata();
  expect(clockShiftMs(reported)).toBe(0);
  setClockOrigin(reported);
  expect(clockShiftMs(reported)).toBe(0);
  setClockOrigin(reported, clockOriginMs() + 3_600_000);
  expect(clockShiftMs(reported)).toBeCloseTo(3_600_000, -1);
});

test("peer clock: unknown timestamps stay unknown, and none is in the future", () => {
  const told = {
    kind: "commit_times",
    firstIndex: createLogIndex(1),
    commitIndex: createLogIndex(2),
    commitAtMs: [Number.NaN, 10].map(createInstantMs),
    asOfMs: createInstantMs(90),
  } as const;
  expect(byOwnClock(told, 1_000, createInstantMs(1_050))).toMatchObject({
    commitAtMs: [Number.NaN, 1_010],
    asOfMs: 1_050,
  });
});
