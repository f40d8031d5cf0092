import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, renameSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { loadTopology } from "@kvorum/cluster";
import { hasProcessTable } from "@kvorum/runtime/platform";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { mustFindCluster } from "./find-cluster.ts";
import { type ClusterRecord, grpcAddressOf, httpUrlOf } from "./live/cluster-record.ts";
import { writePid } from "./processes/cluster-processes.ts";
import { pathsOf } from "./processes/datacenter-paths.ts";
import { readClusterRecord } from "./processes/process-site.ts";
import { clustersDirectoryOf, findClusters, removePointers, writePointer } from "./processes/started-clusters.ts";
import { stopCluster } from "./processes/stop-cluster.ts";
import { LOCAL_A, startLocalNode, writeLocalCluster } from "./testing/local-cluster.ts";

let directory = "";
const children: ChildProcess[] = [];

beforeEach(() => {
  directory = createTestDirectory();
});

afterEach(() => {
  for (const child of children.splice(0)) {
    child.kill("SIGKILL");
  }
});

function record(
  id: string,
  startedAtMs: number,
  where = join(clustersDirectoryOf(directory), id),
): Promise<ClusterRecord> {
  return writeLocalCluster({ id, startedAtMs, directory: where });
}

async function start(cluster: ClusterRecord): Promise<ChildProcess> {
  const child = await startLocalNode(cluster);
  children.push(child);
  return child;
}

test("cluster record: round-trips", async () => {
  const written = await record("local-1", 5);
  expect(readClusterRecord(written.directory)).toEqual(written);
});

test("mustFindCluster: finds the newest running cluster, also from a subdirectory", async () => {
  await start(await record("old", 1));
  await start(await record("new", 2));
  await record("newest-but-dead", 3);
  const below = join(directory, "a", "b");
  mkdirSync(below, { recursive: true });
  expect(mustFindCluster(below, undefined).id).toBe("new");
  expect(findClusters(below).map(({ id }) => id)).toEqual(["newest-but-dead", "new", "old"]);
});

test("mustFindCluster: a named directory takes precedence, running or not", async () => {
  await start(await record("running", 2));
  const dead = await record("dead", 1);
  expect(mustFindCluster(directory, dead.directory).id).toBe("dead");
});

test("mustFindCluster: none runs", async () => {
  await record("dead", 1);
  expect(() => mustFindCluster(directory, undefined)).toThrow(expect.objectContaining({ code: "cluster_not_found" }));
  expect(() => mustFindCluster(directory, ".")).toThrow(expect.objectContaining({ code: "cluster_not_found" }));
});

test("mustFindCluster: says how to restart a detached cluster whose datacenters have all ended", async () => {
  const topology = loadTopology(directory, "us-east-1,eu-west-1,ap-south-1");
  const dead = await writeLocalCluster({
    id: "dead",
    directory: join(clustersDirectoryOf(directory), "dead"),
    topology,
  });
  const child = await start(dead);
  child.kill("SIGKILL");
  await once(child, "exit");
  const remedy = expect.stringMatching(
    /kvorum fault restart us-east-1 --cluster .*, then the same for eu-west-1, ap-south-1\n/,
  );
  expect(() => mustFindCluster(directory, undefined)).toThrow(expect.objectContaining({ remedy }));
});

test("mustFindCluster: follows the pointer to an external data directory", async () => {
  const elsewhere = await record("elsewhere", 1, join(directory, "my-data"));
  await start(elsewhere);
  await writePointer(directory, elsewhere);
  expect(mustFindCluster(directory, undefined).directory).toBe(elsewhere.directory);
  await removePointers(directory, "elsewhere");
  expect(findClusters(directory)).toEqual([]);
});

test("mustFindCluster: a process that merely has the same pid does not count", async () => {
  const cluster = await record("reused", 1);
  await writePid(cluster, LOCAL_A, process.pid);
  // Without /proc, any process with a recent pid file counts as a node that is starting.
  utimesSync(pathsOf(cluster, LOCAL_A).pid, 0, 0);
  expect(() => mustFindCluster(directory, undefined)).toThrow(expect.objectContaining({ code: "cluster_not_found" }));
});

test("stopCluster: ends a paused process, and does nothing the second time", async ({ skip }) => {
  skip(
    !hasProcessTable(),
    "without /proc, nodes are paused and stopped through control files: see test/operations/processes/platforms.test.ts",
  );
  const cluster = await record("paused", 1);
  const child = await start(cluster);
  child.kill("SIGSTOP");
  expect((await stopCluster(cluster)).stopped).toEqual(["local-a"]);
  expect(child.signalCode ?? (await once(child, "exit"))[1]).toBe("SIGTERM");
  expect(await stopCluster(cluster)).toEqual({ stopped: [], killed: [] });
});

test.each(["::1", "[::1]"])("mustFindCluster: the IPv6 host %s of a cluster file has brackets in addresses", (host) => {
  const datacenters = [{ datacenter: "a", region: "local", host, grpcPort: 7400, httpPort: 8400 }];
  writeFileSync(join(directory, "ours.json"), JSON.stringify({ id: "ours", topology: "local", datacenters }));
  const nodes = mustFindCluster(directory, "ours.json").datacenters;
  expect(nodes.flatMap((node) => [grpcAddressOf(node), httpUrlOf(node)])).toEqual(["[::1]:7400", "http://[::1]:8400"]);
});

test.for(["shop/.kvorum/clusters/one", "shop/db", "outside"])(
  "mustFindCluster: a cluster with its data in %s stays with a renamed project, and a copy does not reach it",
  async (data, { skip }) => {
    skip(!hasProcessTable(), "without /proc, a node is recognized by its lock, which this stand-in does not take");
    const pathOf = (name: string): string => join(directory, name);
    mkdirSync(pathOf("shop"));
    const cluster = await record("one", 1, pathOf(data));
    await start(cluster);
    if (!data.includes(".kvorum")) {
      await writePointer(pathOf("shop"), cluster);
    }
    cpSync(pathOf("shop"), pathOf("copy"), { recursive: true });
    expect(() => mustFindCluster(pathOf("copy"), undefined)).toThrow("no running cluster");
    renameSync(pathOf("shop"), pathOf("store"));
    expect(() => mustFindCluster(pathOf("copy"), undefined)).toThrow("no running cluster");
    expect((await stopCluster(mustFindCluster(pathOf("store"), undefined))).stopped).toEqual(["local-a"]);
  },
);

test("mustFindCluster: finds the cluster of a project in which no pointer can be written", async () => {
  vi.stubEnv("XDG_STATE_HOME", join(directory, "state"));
  onTestFinished(() => void vi.unstubAllEnvs());
  // Permissions would not stop root.
  writeFileSync(join(directory, ".kvorum"), "");
  const cluster = await record("one", 1, join(directory, "db"));
  await start(cluster);
  await writePointer(directory, cluster);
  expect(mustFindCluster(directory, undefined).id).toBe("one");
  await removePointers(directory, "one");
  expect(findClusters(directory)).toEqual([]);
});
