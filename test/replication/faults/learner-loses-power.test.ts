// A learner whose disk was replaced after a forced failover may hold the last copy of a write when the power fails everywhere.

import { mustExist } from "@kvorum/base";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";

test("power failure: a learner that once lost its disk keeps its log, without any peer", async () => {
  await using cluster = await createSimCluster({ topology: mustExist(findPreset("deploy"), "the preset"), seed: 1 });
  await cluster.failOver({ to: cluster.regionNamed("europe-west3"), force: true, isPrimaryDown: true });
  const learner = cluster.datacenter("asia-southeast1-b");
  await learner.wipe();
  await learner.start();
  await cluster.until(() => cluster.isCaughtUp);
  const { appliedIndex } = mustExist(learner.status ?? undefined, "a status");
  expect(appliedIndex).toBeGreaterThan(0);

  await Promise.all(cluster.datacenters.map((node) => node.kill()));
  await learner.start();
  expect(learner.status?.lastIndex).toBeGreaterThanOrEqual(appliedIndex);
});
