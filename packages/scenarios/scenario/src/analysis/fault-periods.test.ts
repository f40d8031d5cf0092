import type { FaultRow, Recovery } from "@kvorum/report";
import { expect, test } from "vitest";
import { FaultPeriods } from "./fault-periods.ts";

const ORIGIN_AT_MS = 1_000_000;

interface Case {
  readonly fault?: Partial<FaultRow>;
  readonly catchUpsMs?: readonly (number | null)[];
  readonly hasEarlierFaults?: boolean;
}

test.for<[string, number, boolean, Case]>([
  ["ends before the fault", 9_800, false, {}],
  ["is in flight when the fault begins", 9_950, true, {}],
  ["begins while clients reconnect", 24_900, true, {}],
  ["begins after that", 25_100, false, {}],
  ["begins while the slowest region catches up", 40_000, true, { catchUpsMs: [0, 30_000] }],
  ["begins long after it has caught up", 60_000, false, { catchUpsMs: [0, 30_000] }],
  ["begins when a region has not caught up", 60_000, true, { catchUpsMs: [0, null] }],
  ["begins in a fault without an end", 60_000, true, { fault: { endedAtMs: null } }],
  ["begins after a failed injection", 15_000, false, { fault: { failure: "no leader" } }],
  ["begins at a heal", 10_000, false, { fault: { kind: "heal" } }],
  ["is made on a cluster that had a fault before the run", 0, true, { hasEarlierFaults: true }],
])("FaultPeriods: a call that %s, at %i ms, is explained: %s", ([, atMs, expected, given]) => {
  const { fault, catchUpsMs = [], hasEarlierFaults = false } = given;
  const faults = [{ kind: "kill", atMs: 10_000, endedAtMs: 20_000, failure: null, ...fault } as FaultRow];
  const recoveries = catchUpsMs.map((catchUpMs) => ({ fault: 0, catchUpMs }) as Recovery);
  const periods = new FaultPeriods({ faults, recoveries }, { originAtMs: ORIGIN_AT_MS, hasEarlierFaults });
  const sentAtMs = ORIGIN_AT_MS + atMs;
  expect(periods.explainAny([{ sentAtMs, endedAtMs: sentAtMs + 100 }])).toBe(expected);
});
