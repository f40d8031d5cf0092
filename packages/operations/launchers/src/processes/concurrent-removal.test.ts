// `kvorum down` may delete a cluster's files while `up`, `dev` or the console polls them.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { mkdir, unlink } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as nextIteration } from "node:timers/promises";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { CLUSTER_RECORD_FILE } from "@kvorum/storage";
import { expect, test } from "vitest";
import { findSavedFaults } from "../live/active-faults.ts";
import { faultsFileOf, readSavedFaults, saveFaults } from "../live/saved-faults.ts";
import { LOCAL_A, writeLocalCluster } from "../testing/local-cluster.ts";
import { findProcess } from "./cluster-processes.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { removeCluster } from "./stop-cluster.ts";

function createCluster() {
  return writeLocalCluster({ id: "removed", directory: createTestDirectory() });
}

/** The distinct results of `read`, which runs while another thread deletes the file. */
async function readDuringDeletions(file: string, text: string, read: () => unknown) {
  const results = new Set();
  for (let round = 0; round < 500; round++) {
    writeFileSync(file, text);
    const deletion = unlink(file);
    do {
      results.add(read());
    } while (existsSync(file));
    await deletion;
  }
  return [...results];
}

test("findProcess: a node is gone while its pid file is being deleted", async () => {
  const cluster = await createCluster();
  const { directory, pid } = pathsOf(cluster, LOCAL_A);
  await mkdir(directory);
  expect(await readDuringDeletions(pid, "0\n", () => findProcess(cluster, LOCAL_A).state)).toEqual(["gone"]);
});

test("reread: gives the last known record while its file is being deleted", async () => {
  const cluster = await createCluster();
  const file = join(cluster.directory, CLUSTER_RECORD_FILE);
  const ids = await readDuringDeletions(file, readFileSync(file, "utf8"), () => cluster.site.reread(cluster).id);
  expect(ids).toEqual(["removed"]);
});

test("readSavedFaults: gives no faults while their file is being deleted", async () => {
  const cluster = await createCluster();
  const faults = await readDuringDeletions(faultsFileOf(cluster), "{}", () => JSON.stringify(readSavedFaults(cluster)));
  expect(faults).toEqual(["{}"]);
});

test("findSavedFaults: writes nothing during or after the removal of its cluster", async () => {
  const cluster = await createCluster();
  await saveFaults(cluster, () => ({ instance: cluster.id }));
  let isRemoved = false;
  const removal = removeCluster(cluster, { keep: false }).finally(() => {
    isRemoved = true;
  });
  while (!isRemoved) {
    await nextIteration();
    await findSavedFaults(cluster);
  }
  await removal;
  expect(existsSync(cluster.directory)).toBe(false);
});
