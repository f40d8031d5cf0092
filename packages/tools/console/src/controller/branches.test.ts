import type { Cluster, ClusterStatus } from "@kvorum/cluster";
import { expect, test } from "vitest";
import { Branches } from "./branches.ts";

function statusOf(epoch: number, startIndexes: readonly number[]): ClusterStatus {
  const lineage = startIndexes.map((startIndex, step) => ({ epoch: step, startIndex }));
  return { datacenters: [{ node: { epoch, lineage } }] } as unknown as ClusterStatus;
}

test("Branches: a node whose epoch is ahead of its lineage hides no loss", () => {
  const branches = new Branches({} as Cluster, () => {});
  expect(branches.updateLost(statusOf(1, [1, 5]))).toHaveLength(1);
  expect(branches.updateLost(statusOf(2, [1]))).toHaveLength(1);
  expect(branches.updateLost(statusOf(2, [1, 5, 7]))).toHaveLength(2);
});
