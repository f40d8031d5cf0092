import { expect, test } from "vitest";
import { delayMsFromLag, lagFromDelayMs, parseInjectedLag } from "./injected-lag.ts";

test.for([
  ["pause", "pause"],
  ["2s", 2_000],
  [250, 250],
] as const)("parseInjectedLag: reads %j", ([delay, lag]) => {
  expect(parseInjectedLag(delay)).toBe(lag);
});

test("parseInjectedLag: a refusal names the value, and offers a pause", () => {
  expect(() => parseInjectedLag("stop")).toThrow(/pause.*"stop"/);
});

test.for([
  ["pause", Infinity],
  [2_000, 2_000],
  [0, 0],
  [null, null],
] as const)("a lag of %j is a delay of %s", ([lag, delayMs]) => {
  expect([delayMsFromLag(lag), lagFromDelayMs(delayMs)]).toEqual([delayMs, lag]);
});

test("an absent lag or delay is no fault", () => {
  expect([delayMsFromLag(undefined), lagFromDelayMs(undefined)]).toEqual([null, null]);
});
