import type { ArchiveStatus } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { archiveFindings } from "./archive-findings.ts";

const HEALTHY = { destination: "a", ageMs: 62_000, silenceMs: 500, problem: "" };

function findingsFor(...nodes: Partial<ArchiveStatus>[][]) {
  const statuses = nodes.map((reports) => ({
    runtime: { archives: reports.map((one) => ({ ...HEALTHY, ...one })) },
  }));
  return archiveFindings({ statuses, clusterFlag: "" });
}

test("archiveFindings: a working destination does not hide a stopped one", () => {
  expect(findingsFor([{}, { destination: "b on host", silenceMs: 61_000 }])).toMatchObject([
    { verdict: "good" },
    { verdict: "bad", remedy: expect.stringContaining("kvorum archive retire 'b on host'") },
  ]);
});

test("archiveFindings: the latest report counts, even if an earlier one was better", () => {
  expect(findingsFor([{ silenceMs: 9_000 }], [{ ageMs: Number.POSITIVE_INFINITY }])).toMatchObject([
    { verdict: "bad" },
  ]);
  expect(findingsFor([{ silenceMs: 900_000 }], [{}])).toMatchObject([{ verdict: "good" }]);
});

test("archiveFindings: a destination from before a restore fails until its archiver reports to any node", () => {
  const inherited = { ageMs: Number.POSITIVE_INFINITY, silenceMs: Number.POSITIVE_INFINITY };
  expect(findingsFor([inherited], [inherited])).toMatchObject([
    { verdict: "bad", detail: expect.stringContaining("before it was restored") },
  ]);
  expect(findingsFor([inherited], [{}], [inherited])).toMatchObject([{ verdict: "good" }]);
});

test("archiveFindings: a problem is a warning while the newest point is recent", () => {
  expect(findingsFor([{ problem: "denied" }])).toMatchObject([
    { verdict: "warning", detail: expect.stringContaining("denied") },
  ]);
});

test("archiveFindings: no archiver gives no finding", () => {
  expect(findingsFor([])).toEqual([]);
});
