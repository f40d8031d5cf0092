import { expect, test } from "vitest";
import { shortenKeys } from "./short-keys.ts";

test.each([0, 5, 30, 100, 200])("shortenKeys: keys that differ at position %i stay distinct, and fit a line", (at) => {
  const keys = ["a", "b", "c"].map((letter) => `["${"x".repeat(at)}${letter}${"y".repeat(200 - at)}"]`);
  const short = [...shortenKeys(keys).values()];
  expect(new Set(short).size).toBe(3);
  expect(Math.max(...short.map(({ length }) => length))).toBeLessThanOrEqual(44);
});
