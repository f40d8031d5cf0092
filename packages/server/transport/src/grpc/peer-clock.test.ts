import { Metadata } from "@grpc/grpc-js";
import { createInstantMs } from "@kvorum/base";
import type { PeerMessage } from "@kvorum/replica";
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
    kind: "ship_entries",
    commitAtMs: [Number.NaN, 10].map(createInstantMs),
    asOfMs: createInstantMs(90),
  } as unknown as PeerMessage;
  expect(byOwnClock(told, 1_000, createInstantMs(1_050))).toMatchObject({
    commitAtMs: [Number.NaN, 1_010],
    asOfMs: 1_050,
  });
});
