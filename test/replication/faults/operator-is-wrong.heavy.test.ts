// The forced failover of the command line, with an operator or a cluster that is not as it assumes.
import { parseRegion } from "@kvorum/base";
import { forceFailover } from "@kvorum/cluster";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, onTestFinished, test } from "vitest";
import { setOperation } from "../../support/replica-cluster.ts";

const REGIONS = { "us-east4": ["us"], "europe-west3": ["eu-a", "eu-b", "eu-c"], "asia-southeast1": ["asia"] };
const RUN = { signal: new AbortController().signal, onProgress: () => {} };

async function start(regionLeaseMs: number) {
  const regions = Object.entries(REGIONS).map(([region, datacenters]) => ({ region, datacenters }));
  const topology = createTopology({ name: "ours", primaryRegion: "us-east4", regions }, { source: "test" });
  const cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs });
  onTestFinished(() => cluster.close());
  const write = async (id: string, key: string) => await cluster.datacenter(id).submit(setOperation(key, key));
  await write("us", "before");
  await cluster.until(() => cluster.isCaughtUp);
  return { cluster, write };
}

const force = (cluster: SimCluster, region: string, isPrimaryDown = true) =>
  forceFailover(cluster.operator, { toRegion: parseRegion(region), isPrimaryDown }, RUN);
const cut = (cluster: SimCluster, from: string) =>
  cluster.network.change({ changes: [{ from, to: null, bothWays: true, partitioned: true }] });
const kill = (cluster: SimCluster, ...ids: string[]) => Promise.all(ids.map((id) => cluster.datacenter(id).kill()));
const leadersOf = ({ statuses }: SimCluster) => statuses.filter(({ role }) => role === "leader");

test("--primary-down: a leader that the command can reach is fenced first", async () => {
  const { cluster, write } = await start(0);
  cut(cluster, "us-east4");
  await write("us", "lost");
  const { lost } = await force(cluster, "europe-west3");
  expect([lost?.commits, lost?.exact]).toEqual([1, true]);
  expect([(await write("us", "x")).kind, (await write("eu-a", "x")).kind]).toEqual(["failed", "committed"]);
});

test("--primary-down: two failovers that cannot see each other leave one leader and a branch", async () => {
  const { cluster, write } = await start(0);
  await kill(cluster, "us", "asia");
  const first = await force(cluster, "europe-west3");
  await write("eu-a", "europe");
  await kill(cluster, "eu-a", "eu-b", "eu-c");
  await cluster.datacenter("asia").start();
  const second = await force(cluster, "asia-southeast1");
  await write("asia", "asia");
  await cluster.start();
  await cluster.until(
    () => new Set(cluster.statuses.map(({ epoch, stateDigest }) => `${epoch} ${stateDigest}`)).size === 1,
  );
  await cluster.until(() => cluster.isCaughtUp);
  expect(first.epoch).not.toBe(second.epoch);
  expect(leadersOf(cluster)).toHaveLength(1);
  const loser = first.epoch < second.epoch ? "eu-a" : "asia";
  expect(cluster.datacenter(loser).branches).toMatchObject([{ epoch: Math.min(first.epoch, second.epoch) }]);
});

test("--primary-down: a failover that is cut off from the regions for its lease fails, and discards nothing", async () => {
  const { cluster, write } = await start(10_000);
  cut(cluster, "europe-west3");
  await write("us", "kept");
  await kill(cluster, "us");
  await expect(force(cluster, "europe-west3")).rejects.toMatchObject({ code: "epoch_refused" });
  cluster.network.change({ healAll: true });
  await cluster.start();
  await cluster.until(() => cluster.isCaughtUp);
  expect(cluster.datacenters.flatMap(({ branches }) => branches)).toEqual([]);
  expect(cluster.statuses.map(({ epoch }) => epoch)).toEqual([0, 0, 0, 0, 0]);
});

test("forced failover: a datacenter that was absent votes when it returns", async () => {
  const { cluster, write } = await start(10_000);
  await kill(cluster, "us", "eu-c");
  await force(cluster, "europe-west3");
  await cluster.start();
  await cluster.until(() => cluster.isCaughtUp);
  await kill(cluster, "eu-a");
  await cluster.until(() => leadersOf(cluster).length === 1);
  expect((await write("eu-b", "x")).kind).toBe("committed");
});

test("certificate: it follows a change of voters after the fork", async () => {
  const { cluster, write } = await start(0);
  cut(cluster, "asia-southeast1");
  await cluster.failOver({ to: parseRegion("europe-west3") });
  await write("eu-a", "order");
  await kill(cluster, "us", "eu-a", "eu-b", "eu-c");
  const { lost, ended } = await force(cluster, "asia-southeast1");
  expect(ended.voters).toEqual(expect.arrayContaining(["us", "eu-a"]));
  expect(lost?.keys.map(({ key }) => new TextDecoder().decode(key))).toContainEqual(expect.stringContaining("order"));
});
