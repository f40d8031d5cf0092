import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { findRegionProblems, formatExpectation, loadScenario } from "@kvorum/scenario";
import { BUILT_IN_NAMES, findScenario, LIBRARY_DIRECTORY, libraryNames } from "@kvorum/scenario/find";
import { type LoadedScenario, lagScenarioOf, loadOnTopology, onTopology, withSettings } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import { datacentersOf, type TopologyInput, topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";

const FOUR = "us-east-1,eu-west-1,ap-south-1,sa-east-1";
const directory = createSharedDirectory();

function load(name: string, topology?: string | TopologyInput): Promise<LoadedScenario> {
  return loadOnTopology(
    findScenario(LIBRARY_DIRECTORY, name),
    importScripts,
    topology === undefined ? undefined : topologyFrom(topology),
  );
}

function checksOf({ scenario }: LoadedScenario): readonly string[] {
  return scenario.expectations.map(formatExpectation);
}

test("every file of the library has a rule", () => {
  expect(BUILT_IN_NAMES).toEqual(libraryNames());
});

test.for(BUILT_IN_NAMES)("%s: its own regions change nothing, and others leave no unknown place", async (name) => {
  const written = await load(name);
  expect(onTopology(written, topologyFrom(name === "adversary" ? "local" : "deploy"))).toEqual(written);
  for (const list of /^(adversary|deploy-|southern)/.test(name) ? [] : [FOUR, "eastus,us-east-1"]) {
    const { scenario, topology } = onTopology(written, topologyFrom(list));
    expect(findRegionProblems(scenario, topology)).toEqual([]);
    expect(JSON.stringify(scenario)).not.toMatch(/us-east4|europe-west3|asia-southeast1|frankfurt|singapore/i);
  }
});

test("lagScenarioOf: for deploy it is the built-in file", async () => {
  const { scenario, topology } = await load("replication-lag");
  expect(loadScenario(JSON.stringify({ name: scenario.name, ...lagScenarioOf(topology) }))).toEqual(scenario);
});

test("onTopology: titles and phases name the real places, or the regions if two share a place", async () => {
  const { scenario, mapping } = await load("planned-failover", FOUR);
  expect(scenario.title).toBe("The primary region moves to Ireland and nothing is lost");
  expect(scenario.phases.map(({ name }) => name)).toEqual(["in-virginia", "moving", "in-ireland"]);
  expect(mapping?.notes).toEqual([
    expect.stringMatching(
      /^Roles: primary us-east-1 .*, nearest eu-west-1 .*, farthest ap-south-1 \(Mumbai\) at \d+ ms/,
    ),
  ]);
  const near = await load("planned-failover", "us-east-1,eastus");
  expect(near.scenario.phases.map(({ name }) => name)).toEqual(["in-us-east-1", "moving", "in-eastus"]);
});

test("onTopology: on a short round trip, a local write still fails the check on a remote one", async () => {
  const links = [{ a: "us-east4", b: "europe-west3", rttMs: 26 }];
  expect(checksOf(await load("planned-failover", { extends: "deploy", links }))).toContain(
    "europe-west3 in in-virginia writeMs p50 > 17 and < 59 ms",
  );
});

test("onTopology: each omitted check is stated", async () => {
  const [written, mapped] = [await load("cable-cut"), await load("cable-cut", "us-east-1,eu-west-1")];
  expect(checksOf(mapped)).toHaveLength(checksOf(written).length - 1);
  expect(mapped.mapping?.notes[1]).toBe(
    "Not checked, because there is only one replica region: second-replica in long-way replicationLagMs p50 > 40 and < 80 ms.",
  );
  const real = onTopology(written, topologyFrom(FOUR), { isWanEmulated: false });
  expect(real.mapping?.notes[1]).toMatch(/^Not checked, because the cluster does not emulate round trips: ap-south-1/);
});

test("onTopology: every datacenter is restarted, and every link into a partitioned region is thin", async () => {
  const { scenario, topology } = await load("rolling-restart", FOUR);
  expect(scenario.timeline).toMatchObject(datacentersOf(topology).map((target) => ({ fault: { target } })));
  expect((await load("long-partition", FOUR)).topology.links).toEqual(
    ["us-east-1", "eu-west-1", "sa-east-1"].map((a) => ({ a, b: "ap-south-1", bandwidthBytesPerSecond: 400_000 })),
  );
});

test("onTopology: the points of a sweep keep the mapping, without the check on the links", async () => {
  const loaded = await load("thin-link", FOUR);
  const point = withSettings(loaded, { "workloads.0.ratePerSecond": 25 });
  expect(point.topology).toEqual(loaded.topology);
  expect(checksOf(point)).toEqual(checksOf(loaded).slice(0, -1));
});

const regionsWith = (voters: readonly string[], learners: readonly string[]): TopologyInput => ({
  name: "small",
  primaryRegion: "eastus",
  regions: [
    { region: "eastus", datacenters: [...voters] },
    { region: "westus", datacenters: [...learners] },
  ],
});

test.for([
  ["deploy-latency-table", FOUR, "published for the regions of Deno Deploy"],
  ["adversary", "deploy", "on one machine"],
  ["region-partition", "local", "it needs a replica region, and local is the only region"],
  ["leader-crash", regionsWith(["a", "b"], ["c", "d"]), "it needs 3 voters"],
  ["relay-loss", regionsWith(["a", "b", "c"], ["d"]), "it needs a second datacenter in westus"],
] as const)("onTopology: %s is refused with its cause", async ([name, topology, cause]) => {
  await expect(load(name, topology)).rejects.toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining(cause),
  });
});

test("loadOnTopology: a user's file is not mapped, even a copy of a built-in one", async () => {
  const file = join(directory, "bank.yaml");
  writeFileSync(file, readFileSync(join(LIBRARY_DIRECTORY, "bank.yaml")));
  await expect(loadOnTopology(file, importScripts, topologyFrom(FOUR))).rejects.toThrow("is your own");
});
