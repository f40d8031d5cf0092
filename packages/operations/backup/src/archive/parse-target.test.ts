import { expect, test } from "vitest";
import { parseTarget } from "./parse-target.ts";

test.for(
  Object.entries({
    "10 minutes ago": 600,
    "1 hour 30 min ago": 5_400,
    "1h30m ago": 5_400,
    "90s ago": 90,
    "2 Days ago": 172_800,
    "an hour ago": 3_600,
    "half an hour ago": 1_800,
    "1 week ago": 604_800,
    "two hours and a minute ago": 7_260,
  }),
)("parseTarget: %s is %i s before now", ([text, seconds]) => {
  expect(parseTarget(text, 1e9)).toEqual({ kind: "time", atMs: 1e9 - seconds * 1_000 });
});

test.for([
  "2026-01-31T14:05:00Z",
  "2026-01-31 15:05+01:00",
  "2026-01-31 14:05 UTC",
  "2026-01-31 14:05:00.000123+00",
  " 2026-01-31  9:05 -0500\r\n",
  "2026-01-31 14:05:00 +0000 UTC",
  "Sat, 31 Jan 2026 14:05:00 GMT",
  "Sat Jan 31 14:05:00 UTC 2026",
])("parseTarget: %j is a time", (text) => {
  expect(parseTarget(text, 0)).toEqual({ kind: "time", atMs: 1769868300000 });
});

test.for(
  Object.entries({
    "": "not a valid time",
    yesterday: "depends on the time zone",
    "10 ago": "no unit",
    "-1h ago": "not a valid time",
    "2 months ago": "differ in length",
    "2026-01-31": "needs a time of day",
    "2026-01-31T14:05": "has no zone",
    "2026-01-31 14:05 CST": "several offsets",
    "2026-01-31 14:05 UTC+1": "POSIX",
    "01/02/2026 14:05 UTC": "order of day and month",
    "2026-02-30T00:00Z": "not a valid time",
    "2026-01-31 25:00 UTC": "not a valid time",
    "123": "could be seconds",
  }),
)("parseTarget: %j is refused: %s", ([text, reason]) => {
  expect(() => parseTarget(text, 0)).toThrow(reason);
});
