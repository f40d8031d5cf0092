import { outcomeOf } from "@kvorum/report";
import { expect, test } from "vitest";
import { linksCheck } from "./measure-links.ts";

const BUSY = "this machine was busy";

test.each([
  ["a median delayed by noise", 2.078, 1.3, "live", null, "inconclusive"],
  ["heavy noise", 14, 4, "live", BUSY, "inconclusive"],
  ["a constant extra delay", 3.3, 3.1, "live", null, "failed"],
  ["a wrong delay on a busy machine", 26, 21, "live", BUSY, "failed"],
  ["a link that does not answer", null, undefined, "live", BUSY, "failed"],
  ["a late median on virtual time", 2.078, 1.3, "sim", null, "failed"],
  ["a median within the tolerance", 1.6, undefined, "live", null, "passed"],
] as const)("linksCheck: %s", (_, measuredRttMs, fastestRttMs, mode, busy, outcome) => {
  const link = { from: "a", to: "b", configuredRttMs: 1, measuredRttMs, fastestRttMs };
  expect(outcomeOf(linksCheck([link], { mode, busy }))).toBe(outcome);
});

test("linksCheck: a link that is too fast fails, and is named before a noisy one", () => {
  const noisy = { from: "a", to: "b", configuredRttMs: 1, measuredRttMs: 30, fastestRttMs: 1.2 };
  const fast = { from: "a", to: "c", configuredRttMs: 10, measuredRttMs: 5, fastestRttMs: 1 };
  expect(linksCheck([noisy, fast], { mode: "live", busy: BUSY })).toMatchObject({
    ok: false,
    detail: expect.stringContaining("a to c"),
  });
});

test("linksCheck: jitter widens the tolerance, and the check's name says so", () => {
  const link = { from: "a", to: "b", configuredRttMs: 100, jitterMs: 10 };
  const check = (measuredRttMs: number) => linksCheck([{ ...link, measuredRttMs }], { mode: "sim", busy: null });
  expect(check(140)).toMatchObject({ ok: true, name: expect.stringContaining("+ 5 × jitter") });
  expect(check(160).ok).toBe(false);
});
