import { expect, test } from "vitest";
import { durationMsBetween, wholeMsBetween } from "./duration-argument.ts";

const parse = durationMsBetween(1, 60_000);

test.each([
  ["2s", 2_000],
  ["0.5s", 500],
  ["500ms", 500],
  ["1500", 1_500],
  ["2 s", 2_000],
  ["1m", 60_000],
])("durationMsBetween: %s is %d ms", (text, durationMs) => {
  expect(parse(text)).toBe(durationMs);
});

test.each(["", "0s", "61s", "-1", "2m", "1e3", "s"])("durationMsBetween: %j is rejected with an example", (text) => {
  expect(() => parse(text)).toThrow("expected 1ms to 1m, such as 2s or 500ms; a plain number is in milliseconds.");
});

test("wholeMsBetween: a fractional millisecond is rejected", () => {
  const parseWhole = wholeMsBetween(1, Number.MAX_SAFE_INTEGER);
  expect([parseWhole("1.5s"), parseWhole("1h")]).toEqual([1_500, 3_600_000]);
  expect(() => parseWhole("0.5ms")).toThrow("expected 1ms or more");
  expect(() => parseWhole("1.5")).toThrow("expected whole milliseconds.");
});
