import { expect, test } from "vitest";
import { formatValue } from "./format-value.ts";

test("formatValue: output is cut off at the depth limit", () => {
  let value: object = {};
  for (let i = 0; i < 10_000; i++) {
    value = { a: value };
  }
  expect(formatValue(value)).toMatch(/^\{\s+a: \{.*a: \[Object\]/s);
});
