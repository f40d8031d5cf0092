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
    window.drained(createInstantMs(600));
  }
  window.sent(3, 50_000, createInstantMs(1_000));
  window.acknowledged(3, createInstantMs(3_000));
  expect(window.sizeBytes).toBe(sizeBytes);
});
