// A gate and the rest of its report agree, and a gate that can have no result is refused. The oracles are the drawn fault, and the run itself.

import { createPrng, KvorumError } from "@kvorum/base";
import { REGION_METRICS, renderReportPage } from "@kvorum/report";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { findExpected } from "../expectation/find-expected.ts";
import { runScenario } from "../run/run-scenario.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import type { LoadedScenario } from "./load-scenario-file.ts";
import { loadScenario } from "./parse-scenario.ts";
import { requireMeasurable } from "./require-measurable.ts";

const [US, EU, ASIA, NO_DATACENTER] = ["us-east4", "europe-west3", "asia-southeast1", "us-west2"];
const regions = [US, EU, ASIA].map((region) => ({
  region,
  datacenters: (region === ASIA ? ["a", "b"] : ["a"]).map((it) => `${region}-${it}`),
}));
const topology = createTopology(
  { name: "three", primaryRegion: US, regions, clientRegions: [NO_DATACENTER] },
  { source: "test" },
);
const keys = { count: 2 };
const WRITER = { clientRegion: US, ratePerSecond: 30, mix: { write: 100 }, keys };

async function run(scenario: Scenario) {
  await using cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs: null });
  return await runScenario({ scenario, cluster, command: "", version: "" });
}

test.for([
  ["stop", "the shutdown of"],
  ["kill", "the crash of"],
  ["pause", "the pause of"],
  ["partition", "the partition of"],
] as const)(
  "gates: a missed bound on lag names the replica and its %s, and the chart shows that lag",
  async ([kind, phrase]) => {
    const random = createPrng(1, kind);
    const target = `${ASIA}-${random.float() < 0.5 ? "a" : "b"}`;
    const timeline = [
      { at: "1s", for: `${random.integer(5, 7)}s`, fault: { kind, [kind === "partition" ? "a" : "target"]: target } },
      { at: "2s", for: "4s", fault: { kind: "slow-disk", target: EU, flushMs: 20 } },
    ];
    const expectations = [
      { metric: "replicationLagMs", region: ASIA, percentile: "p99", below: 4_000 },
      { metric: "timeAboveMs", of: "replicationLagMs", region: ASIA, threshold: "4s", atMost: "100ms" },
      { metric: "recovery.peakLagMs", region: ASIA, below: 4_000 },
    ];
    const report = await run(
      loadScenario(JSON.stringify({ name: "gate", duration: "10s", workloads: [WRITER], timeline, expectations })),
    );
    for (const { detail } of report.checks.slice(0, expectations.length)) {
      expect(detail).toContain(`at ${target} during ${phrase} ${target}, but not at`);
    }
    const chart = /<strong>Lag by region.*?<\/figure>/s.exec(renderReportPage(report))?.[0] ?? "";
    const shownMs = Number(new RegExp(`>${target}</th>(?:<td>[^<]*</td>){2}<td>(\\d+) ms`).exec(chart)?.[1]);
    const gateMs = report.regions.find(({ region }) => region === ASIA)?.replicationLagMs?.max ?? 0;
    expect(shownMs / gateMs).toBeCloseTo(1, 2);
  },
);

const ACTIONS = [
  "write",
  "delete",
  "readModifyWrite",
  "strongRead",
  "sessionRead",
  "boundedRead",
  "eventualRead",
  "list",
];

// With each workload, the metrics that it lacks here, and that are not refused, since only the settings of a kv workload are examined.
test.for<[Record<string, unknown>, string[]]>([
  ...ACTIONS.map((action): [Record<string, unknown>, string[]] => [{ kind: "kv", keys, mix: { [action]: 100 } }, []]),
  [{ kind: "kv", keys, mix: { list: 100 }, listConsistency: "strong" }, []],
  [{ kind: "bank" }, ["strongReadMs", "sessionReadMs", "boundedReadMs"]],
  [{ kind: "counter" }, ["transactionMs", "staleReads.percent"]],
  [{ kind: "database" }, ["staleReads.percent"]],
  [{ kind: "expiry" }, ["staleReads.percent"]],
  [{ kind: "queue" }, ["staleReads.percent"]],
  [{ kind: "register" }, ["eventualReadMs"]],
  [{ kind: "watch" }, ["writeMs", "staleReads.percent"]],
  [
    { kind: "traveller", itinerary: [EU, ASIA] },
    ["strongReadMs", "boundedReadMs", "eventualReadMs", "staleReads.percent"],
  ],
])("gates: beside %j, an expectation is refused if it has no result, except for %j", async ([workload, tolerated]) => {
  const expectations = [
    ...REGION_METRICS.filter(({ measuredBy, name }) => measuredBy !== "probe" && !name.startsWith("stale")).flatMap(
      ({ name, measuredBy }) =>
        (measuredBy === "clients" ? [ASIA] : [US, ASIA, NO_DATACENTER]).map((region) => ({
          metric: name,
          region,
          percentile: "p50",
        })),
    ),
    ...["staleReads.percent", "catchUpMs", "rpoExposure.ageMs"].map((metric) => ({ metric, region: ASIA })),
    { metric: "rpoExposure.ageMs", region: US },
    ...[US, ASIA].map((region) => ({ metric: "timeAboveMs", of: "replicationLagMs", region, threshold: "1s" })),
    { metric: "certificate.commits" },
  ].map((it) => ({ ...it, below: 99 }));
  const workloads = [{ ...workload, clientRegion: ASIA, ratePerSecond: 10 }];
  const scenario = loadScenario(JSON.stringify({ name: "gate", duration: "3s", workloads, expectations }));
  const report = await run(scenario);
  const refused = scenario.expectations.filter((it) => isRefused({ ...scenario, expectations: [it] }));
  const withoutResult = scenario.expectations.filter((it) => findExpected(it, report) === undefined);
  expect(refused).toEqual(withoutResult.filter(({ metric }) => !tolerated.includes(metric)));
});

function isRefused(scenario: Scenario): boolean {
  try {
    requireMeasurable({ file: "gate.yaml", scenario, topology, play: null } as LoadedScenario);
    return false;
  } catch (thrown) {
    expect(KvorumError.from(thrown).code).toBe("invalid_config");
    return true;
  }
}
