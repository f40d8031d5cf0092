import { once } from "node:events";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { CLUSTER_RECORD_FILE } from "@kvorum/storage";
import { expect, onTestFinished, test } from "vitest";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { LOCAL_A, startLocalNode, writeLocalCluster } from "../testing/local-cluster.ts";
import { markStopping, writePid } from "./cluster-processes.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { removeCluster } from "./stop-cluster.ts";
import { watchCluster } from "./watch-cluster.ts";

function createCluster() {
  return writeLocalCluster({ id: "watched", directory: join(createTestDirectory(), "cluster") });
}

function watch(cluster: ClusterRecord) {
  return watchCluster(cluster, new AbortController().signal, { onChange: () => {} });
}

test("watchCluster: the cluster has died if its nodes ended without a command", async () => {
  const cluster = await createCluster();
  const node = await startLocalNode(cluster);
  node.kill("SIGKILL");
  await once(node, "exit");
  expect(await watch(cluster)).toBe("died");
});

test("watchCluster: continues while a node runs, even if the record was deleted", async () => {
  const cluster = await createCluster();
  const node = await startLocalNode(cluster);
  onTestFinished(() => void node.kill("SIGKILL"));
  rmSync(join(cluster.directory, CLUSTER_RECORD_FILE));
  const interruption = new AbortController();
  const end = watchCluster(cluster, interruption.signal, { onChange: () => {} });
  interruption.abort();
  expect(await end).toBe("interrupted");
});

test("watchCluster: the cluster is stopped at every moment of its removal", async () => {
  const cluster = await createCluster();
  const { data } = pathsOf(cluster, LOCAL_A);
  mkdirSync(join(data, "log"), { recursive: true });
  writeFileSync(join(data, "log", "segment"), "");
  await markStopping(cluster);
  const removal = removeCluster(cluster, { keep: false });
  const ends = new Set();
  for (; existsSync(cluster.directory); await nextIteration()) {
    ends.add(await watch(cluster));
  }
  await removal;
  expect([...ends]).toEqual(["stopped"]);
});

test("watchCluster: the cluster is stopped if a whole removal falls within one poll", async () => {
  const cluster = await createCluster();
  await writePid(cluster, LOCAL_A, 0);
  const removedWhenPolled = {
    ...cluster,
    get datacenters() {
      rmSync(cluster.directory, { recursive: true, force: true });
      return cluster.datacenters;
    },
  };
  expect(await watch(removedWhenPolled)).toBe("stopped");
});
