import {
  CLOUD_REGIONS,
  createLatencyMatrix,
  createTopology,
  findCloud,
  findPreset,
  placeOf,
  topologyFrom,
} from "@kvorum/wan";
import { expect, test } from "vitest";
import { findResult } from "../../../packages/scenarios/report/src/results.ts";
import { loadScenario } from "../../../packages/scenarios/scenario/src/loading/parse-scenario.ts";
import { applySettings, PLACEMENT_PATH } from "../../../packages/scenarios/scenario/src/settings/apply-settings.ts";
import { runText } from "../../../packages/scenarios/scenario/src/testing/run-text.ts";
import { defaultCandidates, rankPlacements } from "../../../packages/scenarios/sweep/src/rank-placements.ts";

const RATES = { "southamerica-east1": 40, "australia-southeast1": 20, "asia-south1": 30 };
const INPUT = {
  name: "users",
  duration: "4s",
  workloads: Object.entries(RATES).map(([clientRegion, ratePerSecond]) => ({
    clientRegion,
    ratePerSecond,
    arrivals: "fixed",
    mix: { write: 20, eventualRead: 80 },
    keys: { count: 10 },
  })),
};
const topology = findPreset("deploy") ?? expect.unreachable();
const candidates = [...topology.regions.map(({ region }) => region), ...topology.clientRegions];
const rank = (replicas: number) =>
  rankPlacements(loadScenario(JSON.stringify(INPUT)), topology, { candidates, replicas });

test("placement: the best set is that of a search through all", () => {
  const { settings } = createLatencyMatrix(topology);
  const latencyMs = (regions: string[]) =>
    Object.entries(RATES).reduce((sum, [client, rate]) => {
      const rtts = regions.map((region) => settings(client, region).rttMs);
      return sum + (rate / 90) * (0.2 * Number(rtts[0]) + 0.8 * Math.min(...rtts));
    }, 0);
  const all = candidates.flatMap((a) =>
    candidates.flatMap((b) => candidates.filter((c) => b < c && a !== b && a !== c).map((c) => [a, b, c])),
  );
  const { ranked, bestBySize, isExhaustive } = rank(2);
  expect([ranked.length, isExhaustive]).toEqual([all.length, true]);
  expect(ranked[0]?.latencyMs).toBeCloseTo(Math.min(...all.map(latencyMs)), 2);
  expect(bestBySize.map(({ regions }) => regions.length)).toEqual([1, 2, 3, 4]);
});

test("placement: the simulated latency of the best set is the calculated one", async () => {
  const [best] = rank(1).ranked;
  const settings = { [PLACEMENT_PATH]: best?.regions.join("+") ?? "" };
  const placed = applySettings({ input: INPUT, topology, isPlayed: false }, settings, () => topology).topology;
  expect(placed.regions.map(({ datacenters }) => datacenters.length)).toEqual([3, 2]);
  const report = await runText(JSON.stringify(INPUT), JSON.parse(JSON.stringify(placed)));
  const simulatedMs = findResult(report, "weightedLatencyMs.p50")?.value;
  expect(Math.abs(Number(simulatedMs) / Number(best?.latencyMs) - 1)).toBeLessThan(0.1);
});

test("placement: the default candidates are those of the user's table, or else of the user's cloud", () => {
  const scenario = loadScenario(
    JSON.stringify({ ...INPUT, workloads: [{ ...INPUT.workloads[0], clientRegion: "eu-west-1" }] }),
  );
  const aws = { name: "t", primaryRegion: "eu-west-1", regions: [{ region: "eu-west-1", datacenters: ["a"] }] };
  const ofCloud = defaultCandidates(scenario, createTopology(aws, { source: "test" }));
  expect([ofCloud.length, new Set(ofCloud.map(findCloud))]).toEqual([
    CLOUD_REGIONS.filter((it) => /-\d$/.test(it)).length,
    new Set(["aws"]),
  ]);
  // Paris is in the table, but its time to the clients is not.
  const clientRegions = ["sa-east-1", "eu-west-3", "europe-west2"];
  const links = ["eu-west-1", "eu-west-3"].map((a) => ({ a, b: "sa-east-1", rttMs: 180 }));
  const latencies = { file: "rtt.csv", labels: { Ireland: "eu-west-1", Brazil: "sa-east-1", Paris: "eu-west-3" } };
  const measured = createTopology({ ...aws, clientRegions, links, latencies }, { source: "test" });
  expect(defaultCandidates(scenario, measured)).toEqual(["eu-west-1", "sa-east-1"]);
  expect(defaultCandidates(scenario, topology)).toEqual(expect.arrayContaining([...candidates, "africa-south1"]));
});

test("placement: a candidate has a time to every custom region, and a place has those of one cloud", () => {
  const scenario = loadScenario(JSON.stringify(INPUT));
  const mixed = defaultCandidates(scenario, topologyFrom("us-east-1,westeurope"));
  expect(mixed.filter((it) => ["Virginia", "Tokyo", "Chicago"].includes(placeOf(it)))).toEqual([
    "us-east-1",
    "ap-northeast-1",
    "northcentralus",
  ]);
  const links = topology.regions.map(({ region }) => ({ a: region, b: "office", rttMs: 50 }));
  const withOffice = topologyFrom({ extends: "deploy", clientRegions: ["office"], links });
  expect(defaultCandidates(scenario, withOffice)).toEqual([...links.map(({ a }) => a), "office"]);
});

test("placement: among all regions of a cloud, the pruned search finds the set that a full one does", () => {
  const clients = ["eu-north-1", "ap-south-1", "us-west-2", "sa-east-1", "ap-southeast-2", "af-south-1", "us-east-2"];
  const workloads = clients.map((clientRegion, i) => ({ ...INPUT.workloads[0], clientRegion, ratePerSecond: 10 + i }));
  const scenario = loadScenario(JSON.stringify({ ...INPUT, workloads }));
  const aws = topologyFrom("us-east-1");
  const all = defaultCandidates(scenario, aws);
  const { settings } = createLatencyMatrix(aws);
  const rtts = all.map((region) => clients.map((client) => settings(client, region).rttMs));
  let leastMs = Infinity;
  const grow = (primary: number[], nearest: number[], from: number, left: number) => {
    if (left === 0) {
      const sumMs = nearest.reduce((sum, ms, i) => sum + (10 + i) * (0.2 * Number(primary[i]) + 0.8 * ms), 0);
      leastMs = Math.min(leastMs, sumMs / 91);
      return;
    }
    for (const [at, added] of rtts.slice(from).entries()) {
      grow(
        primary,
        nearest.map((ms, i) => Math.min(ms, Number(added[i]))),
        from + at + 1,
        left - 1,
      );
    }
  };
  for (const primary of rtts) {
    grow(primary, primary, 0, 3);
  }
  const { ranked, isExhaustive } = rankPlacements(scenario, aws, { candidates: all, replicas: 3 });
  expect([ranked[0]?.latencyMs, isExhaustive]).toEqual([expect.closeTo(leastMs, 2), false]);
});
