import { expect, test } from "vitest";
import { formatTime } from "./format.ts";

test("moments: minutes, seconds and hundredths since the start", () => {
  expect([0, 7_254.9, 59_999.9, 60_000, 754_320].map(formatTime)).toEqual([
    "0:00.00",
    "0:07.25",
    "0:59.99",
    "1:00.00",
    "12:34.32",
  ]);
});
