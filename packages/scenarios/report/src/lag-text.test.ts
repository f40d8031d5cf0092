import { expect, test } from "vitest";
import { Citations } from "./citations.ts";
import { lagClauses } from "./lag-text.ts";
import type { Report } from "./report.ts";
import type { FaultRow, LagPeriod } from "./trace-schema.ts";

const [FRANKFURT, SINGAPORE] = ["europe-west3", "asia-southeast1"];
const NO_COUNTS = { succeeded: 0, failed: 0, eventualReads: 0, staleMin: 0, staleMax: 0 };

const period = (fromMs: number, toMs: number, ...clients: object[]): LagPeriod => ({
  fromMs,
  toMs,
  regions: [SINGAPORE],
  clients: clients.map((counts) => ({ region: SINGAPORE, ...NO_COUNTS, ...counts })),
});
const lagAt = (atMs: number) => ({ kind: "lag", atMs }) as FaultRow;
const KILL = { kind: "kill", atMs: 150 } as FaultRow;

function describeLag(lagPeriods: LagPeriod[] | undefined, faults = [lagAt(100)]) {
  const cite = new Citations();
  return { clauses: lagClauses(faults, { lagPeriods } as Report, cite), results: cite.results };
}

test.for<[string, FaultRow[], number]>([
  ["a lag at its start", [lagAt(100)], 1],
  ["a lag at its end, beside another fault", [KILL, lagAt(200)], 1],
  ["no earlier or later lag", [lagAt(99), lagAt(201)], 0],
  ["no other fault", [KILL], 0],
])("lagClauses: a period belongs to %s", ([, faults, count]) => {
  expect(describeLag([period(100, 200, {})], faults).clauses).toHaveLength(count);
});

test("lagClauses: a report without lag periods has none", () => {
  expect(describeLag(undefined).clauses).toEqual([]);
});

test("lagClauses: states and cites a region's sums over the periods", () => {
  const counts = { succeeded: 40, failed: 3, eventualReads: 25, staleMin: 4, staleMax: 7 };
  const { clauses, results } = describeLag([period(100, 200, counts), period(300, 400, counts)], [100, 300].map(lagAt));
  expect(clauses).toEqual([expect.stringMatching(/\b6\D+86 operations.*Singapore\D+8\D+14\D+50 eventual reads/)]);
  expect(results).toEqual([
    { name: "lagPeriod.failed", region: SINGAPORE, value: 6 },
    { name: "lagPeriod.operations", region: SINGAPORE, value: 86 },
    { name: "lagPeriod.stale", region: SINGAPORE, value: 14, range: [8, 14] },
    { name: "lagPeriod.eventualReads", region: SINGAPORE, value: 50 },
  ]);
});

test("lagClauses: a region without eventual reads has no count of stale ones", () => {
  const { clauses, results } = describeLag([period(100, 200, { succeeded: 5 })]);
  expect(clauses).toEqual([expect.stringContaining("Singapore")]);
  expect(results.map(({ name }) => name)).toEqual(["lagPeriod.failed", "lagPeriod.operations"]);
});

test("lagClauses: the region with the most failed operations and stale reads is first, and its clause names the lag", () => {
  const clients = [{ failed: 3 }, { region: FRANKFURT, failed: 2, eventualReads: 2, staleMax: 2 }];
  expect(describeLag([period(100, 200, ...clients)]).clauses).toEqual([
    expect.stringMatching(/lag.*Frankfurt/),
    expect.stringMatching(/^3 .*Singapore/),
  ]);
});
