import type { Cluster, ClusterKv } from "@kvorum/cluster";
import { readScopedProcessIdentity } from "@kvorum/runtime/platform";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { runScenario } from "../run/run-scenario.ts";
import { TemporaryDatabases } from "./temporary-databases.ts";

const regions = [
  { region: "us-east4", datacenters: ["virginia"] },
  { region: "europe-west3", datacenters: ["frankfurt"] },
];
const topology = createTopology({ name: "two", primaryRegion: "us-east4", regions }, { source: "test" });
/** No process here has this pid. */
const IN_CONTAINER = { ...readScopedProcessIdentity(), pidScope: "container", pid: 2 ** 30 };

function open(cluster: Cluster, options: { database?: string } = {}): Promise<ClusterKv> {
  return cluster.openClient({ region: topology.primaryRegion, name: "test", timeoutMs: 5_000, ...options });
}

async function acquire(cluster: Cluster, onWarning: (text: string) => void = expect.fail): Promise<TemporaryDatabases> {
  const databases = new TemporaryDatabases(cluster, "run", onWarning);
  await databases.acquire();
  return databases;
}

async function namesAfterAnotherRun(cluster: Cluster): Promise<readonly string[]> {
  await (await acquire(cluster))[Symbol.asyncDispose]();
  using kv = await open(cluster);
  return (await kv.listDatabases()).map(({ name }) => name).filter((name) => name !== "");
}

function advance({ clock }: Cluster, durationMs: number): Promise<void> {
  return clock.sleepUntil(clock.nowMs() + durationMs, new AbortController().signal);
}

test.each([
  ["elsewhere, with a lease", IN_CONTAINER, true, true],
  ["elsewhere, without a lease", IN_CONTAINER, false, false],
  ["here, suspended past its lease", readScopedProcessIdentity(), false, true],
  ["here, killed during its lease", { ...readScopedProcessIdentity(), pid: IN_CONTAINER.pid }, true, false],
])("temporary databases: of an owner %s", async (_, owner, hasLease, areKept) => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const names = ["kvorum-run.0123456789ab", "kvorum-run.0123456789ab.0", "kvorum-run.mine"];
  for (const database of names) {
    using kv = await open(cluster, { database });
    await kv.set(["owner"], owner);
    if (hasLease) {
      await kv.set(["lease"], true);
    }
  }
  expect(await namesAfterAnotherRun(cluster)).toEqual(areKept ? names : ["kvorum-run.mine"]);
});

test.each([
  ["no owner", ["name"]],
  ["an owner of its own", ["owner"]],
])("temporary databases: a user's database with such a name and %s is kept", async (_, key) => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const names = ["kvorum-console.202701021030.1", "kvorum-run.202701021030", "kvorum-run.202701021030.0"];
  for (const database of names) {
    using kv = await open(cluster, { database });
    await kv.set(key, { name: "Ada" });
  }
  expect(await namesAfterAnotherRun(cluster)).toEqual(names);
});

test("temporary databases: those of another machine's run survive an outage of ten minutes", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  await using databases = await acquire(cluster);
  const [database = ""] = await namesAfterAnotherRun(cluster);
  using kv = await open(cluster, { database });
  await kv.set(["owner"], IN_CONTAINER);
  const faults = cluster.faultControls();
  await faults.kill?.(faults.datacenters);
  await advance(cluster, 600_000);
  await faults.restart?.(faults.datacenters, { stopFirst: false });
  expect(await namesAfterAnotherRun(cluster)).toEqual([database]);
  expect(await databases.wasDropped()).toBe(false);
});

test("temporary databases: a warning names those that a stopped cluster keeps", async () => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const warnings: string[] = [];
  const databases = await acquire(cluster, (text) => warnings.push(text));
  const faults = cluster.faultControls();
  await faults.kill?.(faults.datacenters);
  await databases[Symbol.asyncDispose]();
  expect(warnings).toEqual([expect.stringMatching(/kvorum-run\.\w+\* could not be dropped/)]);
});

test.each([
  ["passes through a forced failover", false, []],
  ["fails if they were dropped", true, ["run: kept its temporary databases"]],
])("temporary databases: a run %s", async (_, isDropped, failed) => {
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const scenario = loadScenario(`
name: failover
duration: 20s
workloads: [{ clientRegion: europe-west3, ratePerSecond: 5, keys: { count: 5 }, mix: { write: 50, strongRead: 50 } }]
timeline:
  - { at: 2s, fault: { kind: kill, target: virginia }, for: 15s }
  - { at: 3s, fault: { kind: failover, to: europe-west3, force: true } }`);
  {
    await using isolation = await acquire(cluster);
    using kv = await open(cluster);
    if (isDropped) {
      await kv.dropDatabase((await namesAfterAnotherRun(cluster)).join());
    }
    const { checks } = await runScenario({ scenario, cluster, isolation, command: "", version: "" });
    expect(checks.filter(({ ok }) => !ok).map(({ name }) => name)).toEqual(failed);
  }
  expect(await namesAfterAnotherRun(cluster)).toEqual([]);
});
