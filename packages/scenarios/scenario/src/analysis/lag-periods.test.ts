import type { Region } from "@kvorum/base";
import type { FaultRow, Recovery } from "@kvorum/report";
import { expect, test } from "vitest";
import { OperationTimes } from "../recording/operation-times.ts";
import type { RunRecorder } from "../recording/run-recorder.ts";
import { LagPeriods } from "./lag-periods.ts";
import type { CheckedRead } from "./region-tallies.ts";
import type { RunRecord } from "./run-record.ts";

/** Reads and operations are at 150 ms by default. */
interface Case {
  readonly faults?: FaultRow[];
  readonly recoveries?: Recovery[];
  readonly reads?: { region: string; datacenter: string; atMs?: number; isStale?: boolean; mayBeStale?: boolean }[];
  readonly operations?: { region: string; atMs?: number; hasFailed?: boolean }[];
}

const ORIGIN_AT_MS = 1_000;
/** The load lasts 900 ms. */
const RECORD = {
  replicas: ["us-a", "eu-a", "eu-b", "asia-a"].map((datacenter) => ({ datacenter, region: datacenter.slice(0, -2) })),
  originAtMs: ORIGIN_AT_MS,
  loadEndMs: ORIGIN_AT_MS + 900,
} as unknown as RunRecord;

const lag = (target: string, atMs: number, endedAtMs: number | null, given = {}) =>
  ({ kind: "lag", failure: null, target, atMs, endedAtMs, ...given }) as FaultRow;
const recovery = (region: string, catchUpMs: number | null, fault = 0) => ({ fault, region, catchUpMs }) as Recovery;

function rowsOf({ faults = [lag("eu", 100, 200)], recoveries = [], reads = [], operations = [] }: Case) {
  const periods = new LagPeriods(RECORD, faults, recoveries);
  for (const { region, datacenter, atMs = 150, isStale = false, mayBeStale = isStale } of reads) {
    periods.countRead({ read: { region, datacenter }, atMs: ORIGIN_AT_MS + atMs, isStale, mayBeStale } as CheckedRead);
  }
  const operationTimes = new OperationTimes();
  for (const { region, atMs = 150, hasFailed = false } of operations) {
    operationTimes.add(region as Region, { atMs, hasFailed }, 1);
  }
  return periods.rows({
    regions: ["us", "eu", "asia"].map((region) => ({ region })),
    operationTimes,
  } as unknown as RunRecorder);
}

test.for<[string, FaultRow[], Recovery[], string[]]>([
  ["lasts until its region has caught up", [lag("eu", 100, 200)], [recovery("eu", 30)], ["100-230 eu"]],
  [
    "of several regions lasts until the last has caught up",
    [lag("eu-b, asia-a", 100, 200)],
    [recovery("eu", 30), recovery("asia", 50)],
    ["100-250 eu,asia"],
  ],
  [
    "ignores the recoveries of other regions and faults",
    [lag("eu", 100, 200)],
    [recovery("asia", 30), recovery("eu", 50, 1)],
    ["100-200 eu"],
  ],
  ["ends with the load if the fault lasts", [lag("eu", 100, null)], [], ["100-900 eu"]],
  ["ends with the load if the region never catches up", [lag("eu", 100, 200)], [recovery("eu", null)], ["100-900 eu"]],
  ["includes one that begins at its end", [lag("eu", 100, 200), lag("asia", 200, 300)], [], ["100-300 eu,asia"]],
  ["includes a shorter one", [lag("eu", 100, 400), lag("asia", 200, 300)], [], ["100-400 eu,asia"]],
  ["excludes a later one", [lag("eu", 100, 200), lag("asia", 201, 300)], [], ["100-200 eu", "201-300 asia"]],
  ["does not begin with another fault", [lag("eu", 100, 200, { kind: "pause" })], [], []],
  ["does not begin with a lag that was refused", [lag("us", 100, 200, { failure: "refused" })], [], []],
])("LagPeriods: a period %s", ([, faults, recoveries, expected]) => {
  const rows = rowsOf({ faults, recoveries });
  expect(rows.map(({ fromMs, toMs, regions }) => `${fromMs}-${toMs} ${regions}`)).toEqual(expected);
});

test.for<[string, Case, string[]]>([
  ["the lagging region, if it had an operation", { operations: [{ region: "eu" }, { region: "us" }] }, ["eu"]],
  ["a region that had a failure", { operations: [{ region: "us", hasFailed: true }] }, ["us"]],
  ["a region that read from the lagging one", { reads: [{ region: "asia", datacenter: "eu-b" }] }, ["asia"]],
  ["no region that read elsewhere", { reads: [{ region: "asia", datacenter: "asia-a" }] }, []],
])("LagPeriods: the clients include %s", ([, given, expected]) => {
  expect(rowsOf(given)[0]?.clients.map(({ region }) => region)).toEqual(expected);
});

test("LagPeriods: counts the operations and reads from the start of the period, and before its end", () => {
  const reads = [
    ...[99, 100, 200].map((atMs) => ({ atMs, isStale: true })),
    ...[{ mayBeStale: true }, {}].map((verdict) => ({ atMs: 199, ...verdict })),
  ].map((read) => ({ region: "eu", datacenter: "eu-a", ...read }));
  const operations = [99, 100, 199, 200].map((atMs) => ({ region: "eu", atMs }));
  expect(rowsOf({ reads, operations: [...operations, { region: "us", hasFailed: true }] })[0]?.clients).toEqual([
    { region: "us", succeeded: 0, failed: 1, eventualReads: 0, staleMin: 0, staleMax: 0 },
    { region: "eu", succeeded: 2, failed: 0, eventualReads: 3, staleMin: 1, staleMax: 2 },
  ]);
});
