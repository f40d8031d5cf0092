// What a report says when journals are lost, as with a process that is killed or runs an earlier release.
import { KvorumError } from "@kvorum/base";
import type { ClusterNode } from "@kvorum/cluster";
import { formatReportTable, type Report, reportSchema } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "./run-scenario.ts";

const TOPOLOGY = createTopology(
  {
    name: "pair",
    primaryRegion: "west",
    regions: ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] })),
    links: [{ a: "west", b: "east", rttMs: 200 }],
  },
  { source: "test" },
);

const SCENARIO = loadScenario(`
name: gaps
duration: 6s
workloads:
  - { clientRegion: west, ratePerSecond: 30, mix: { write: 100 }, keys: { count: 5 } }
  - { clientRegion: east, ratePerSecond: 30, mix: { eventualRead: 100 }, keys: { count: 5 } }
expectations:
  - { metric: replicationLagMs, region: east, percentile: max, below: 200 }
  - { metric: replicationLagMs, region: east, percentile: max, above: 200 }`);

/** @param isLost whether the datacenter's journal cannot be read at this time; what it held is lost too */
async function run(isLost: (datacenter: string, atMs: number) => boolean): Promise<Report> {
  await using cluster = await createSimCluster({ topology: TOPOLOGY, seed: 1, regionLeaseMs: null });
  const startMs = cluster.clock.nowMs();
  for (const node of cluster.nodes) {
    const { readJournal, datacenter } = node;
    const lossy: ClusterNode["readJournal"] = async (cursor) => {
      if (isLost(datacenter, cluster.clock.nowMs() - startMs)) {
        await readJournal(null);
        throw new KvorumError("unreachable", `${datacenter} is down`);
      }
      return await readJournal(cursor);
    };
    Object.assign(node, { readJournal: lossy });
  }
  return reportSchema.parse(await runScenario({ scenario: SCENARIO, cluster, command: "", version: "0.0.0" }));
}

const eastOf = ({ regions }: Report) => regions.find(({ region }) => region === "east");
const isInGap = (atMs: number) => atMs > 5_000 && atMs < 7_000;

test.for([
  ["a learner's for two seconds", (datacenter: string, atMs: number) => datacenter === "east-a" && isInGap(atMs)],
  ["all for two seconds", (_: string, atMs: number) => isInGap(atMs)],
  ["a learner's until the end", (datacenter: string, atMs: number) => datacenter === "east-a" && atMs > 5_000],
  ["all from the start", () => true],
] as const)(
  "missing journals: with %s, the bounds contain the truth, and no bound on lag passes",
  async ([, isLost]) => {
    const [whole, partial] = [await run(() => false), await run(isLost)];
    const [truth, row] = [eastOf(whole), eastOf(partial)];
    expect([truth?.unmeasured, whole.checks[0]?.ok]).toEqual([undefined, true]);
    expect(row?.unmeasured?.entries).toBeGreaterThan(30);
    expect(row?.staleReads.reads).toBe(truth?.staleReads.reads);
    expect(row?.staleReads.stale).toBeGreaterThanOrEqual(truth?.staleReads.stale ?? 0);
    const values = {
      "replicationLagMs.max": truth?.replicationLagMs?.max,
      "staleReads.stale": truth?.staleReads.stale,
    };
    for (const [name, value = Number.NaN] of Object.entries(values)) {
      const [low = value, high = value] = row?.unmeasured?.bounds[name] ?? [];
      expect(low, name).toBeLessThanOrEqual(value);
      expect(value, name).toBeLessThanOrEqual(high ?? Infinity);
    }
    expect(partial.checks.slice(0, 2).map(({ ok }) => ok)).toEqual([false, false]);
    expect(formatReportTable(partial, { color: false, width: 200, details: false })).toContain(
      "east: not measured: the lag of",
    );
  },
);

test("missing journals: a lag that was not measured at all fails the run, and the reads are not called stale", async () => {
  const report = await run(() => true);
  expect(report.checks.find(({ name }) => name.startsWith("lag:"))).toMatchObject({ verdict: "failed" });
  expect(formatReportTable(report, { color: false, width: 200, details: true })).not.toMatch(/(?<!to )100(\.0)?%/);
});
