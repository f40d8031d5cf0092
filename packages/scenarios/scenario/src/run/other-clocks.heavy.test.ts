// A run whose journals were converted from another clock with an error. The oracle is the same run on one clock.
import type { ClusterNode } from "@kvorum/cluster";
import { type Report, reportSchema } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "./run-scenario.ts";

const regions = ["west", "east"].map((region) => ({ region, datacenters: [`${region}-a`] }));
const TOPOLOGY = createTopology(
  { name: "pair", primaryRegion: "west", regions, links: [{ a: "west", b: "east", rttMs: 200 }] },
  { source: "test" },
);
const SCENARIO = loadScenario(`
name: clocks
duration: 6s
workloads:
  - { clientRegion: west, ratePerSecond: 30, mix: { write: 100 }, keys: { count: 5 } }
  - { clientRegion: east, ratePerSecond: 30, mix: { eventualRead: 100 }, keys: { count: 5 } }
expectations: [{ metric: replicationLagMs, region: east, percentile: p50, below: 110 }]`);

async function run({ offMs = 0, isShared = true, jumpMs = 0 }): Promise<Report> {
  await using cluster = await createSimCluster({ topology: TOPOLOGY, seed: 1, regionLeaseMs: null });
  const jumpAtMs = cluster.clock.nowMs() + 5_000;
  const shift = <T extends { atMs: number }>(it: T): T => ({ ...it, atMs: it.atMs + offMs });
  for (const node of cluster.nodes) {
    const { readJournal } = node;
    Object.assign(node, {
      findClock: () => ({
        monotonicMs: cluster.clock.nowMs() < jumpAtMs ? 0 : jumpMs,
        wallMs: 0,
        errorMs: Math.abs(offMs),
        isShared,
      }),
      readJournal: async (cursor) => {
        const page = await readJournal(cursor);
        const entries = page.entries.map((it) => ({ ...it, commitAtMs: it.commitAtMs + offMs }));
        return {
          ...page,
          entries,
          asOfMs: page.asOfMs + offMs,
          steps: page.steps.map(shift),
          reads: page.reads.map(shift),
        };
      },
    } satisfies Partial<ClusterNode>);
  }
  return reportSchema.parse(await runScenario({ scenario: SCENARIO, cluster, command: "", version: "0.0.0" }));
}

test.for([-16, 16])(
  "other clocks: a shared offset that is %i ms off changes neither lag nor stale reads",
  async (offMs) => {
    const reports = [await run({}), await run({ offMs })];
    const [truth, row] = reports.map((it) => it.regions.find(({ region }) => region === "east"));
    expect(row?.replicationLagMs?.p50).toBeCloseTo(truth?.replicationLagMs?.p50 ?? 0, 0);
    // A read at either end of the load may fall outside it.
    expect(Math.abs((row?.staleReads.stale ?? 0) - (truth?.staleReads.stale ?? Number.NaN))).toBeLessThanOrEqual(1);
    expect([row?.unmeasured, reports[1]?.verdict]).toEqual([undefined, "passed"]);
    expect(reports[1]?.warnings).toEqual([expect.stringContaining("steps in a diagram can be off by up to 16.0 ms")]);
  },
);

test("other clocks: between separate clocks, a bound within the error does not pass", async () => {
  const { checks, warnings } = await run({ offMs: 16, isShared: false });
  expect(checks[0]).toMatchObject({ verdict: "inconclusive", notJudged: expect.stringContaining("within 32.0 ms") });
  expect(warnings?.at(-1)).toContain("lag and staleness can be off by up to 32.0 ms");
});

test("other clocks: a jump of the nodes' clock leaves the run without results", async () => {
  await expect(run({ jumpMs: -7_200_000 })).rejects.toThrow(/no results: the clock of west-a jumped by 2.0 h/);
});
