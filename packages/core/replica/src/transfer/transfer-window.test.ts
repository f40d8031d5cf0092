import { createInstantMs } from "@kvorum/base";
import { expect, test } from "vitest";
import { TransferWindow } from "./transfer-window.ts";

test.for([
  ["with a backlog takes a long round trip for another transfer's queue", false, 20_000],
  ["that keeps up takes a long round trip for the link's own", true, 105_000],
] as const)("transfer window: a sender %s", ([, isDrained, sizeBytes]) => {
  const window = new TransferWindow();
  // A congested start, so that draining grants no burst.
  window.sent(1, 10_000, createInstantMs(0));
  window.sent(2, 10_000, createInstantMs(0));
  window.acknowledged(1, createInstantMs(300));
  window.acknowledged(2, createInstantMs(600));
  if (isDrained) {
    window.drained(createInstantMs(600), () => false);
  }
  window.sent(3, 50_000, createInstantMs(10_000));
  window.acknowledged(3, createInstantMs(12_000));
  expect(window.sizeBytes).toBe(sizeBytes);
});

test.for([
  ["at once on a link of its own", false, [4_194_304, 4_194_304, 4_194_304]],
  ["after three seconds on a link that it may share", true, [16_384, 16_384, 4_194_304]],
] as const)("transfer window: a new sender that keeps up gets the burst window %s", ([, mayShareLink, expected]) => {
  const window = new TransferWindow();
  const sizes = [5_000, 7_900, 8_000].map((atMs) => {
    window.drained(createInstantMs(atMs), () => mayShareLink);
    return window.sizeBytes;
  });
  expect(sizes).toEqual(expected);
});

test.for([
  ["grows at once on a usual round trip", [200, 200], [48_000, 48_000]],
  ["stays small until another transfer's queue has emptied", [2_000, 2_000, 200], [16_384, 16_384, 48_000]],
  ["believes the third long round trip", [2_000, 2_000, 2_000], [16_384, 16_384, 33_600]],
] as const)("transfer window: a new window %s", ([, roundTripsMs, expected]) => {
  const window = new TransferWindow();
  let nowMs = 0;
  const sizes = roundTripsMs.map((rttMs, position) => {
    window.sent(position, 16_000, createInstantMs(nowMs));
    nowMs += rttMs;
    window.acknowledged(position, createInstantMs(nowMs));
    return window.sizeBytes;
  });
  expect(sizes).toEqual(expected);
});
