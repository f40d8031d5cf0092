import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { ClusterStatus } from "@kvorum/cluster";
import { nodeStatus } from "@kvorum/cluster/testing/node-status";
import type { NodeStatus } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { statusNotes } from "./status-notes.ts";

const [A, B] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];
const REGION = parseRegion("here");

function clusterOf(nodes: readonly NodeStatus[], given: Partial<ClusterStatus> = {}): ClusterStatus {
  return {
    leader: A,
    term: 1,
    epoch: 0,
    primaryRegion: REGION,
    configuration: { voters: [A], outgoing: [], learners: [] },
    rpoExposure: [],
    datacenters: nodes.map((node) => ({
      datacenter: node.datacenter,
      region: REGION,
      pid: 1,
      process: "running",
      node,
      lagEntries: 0,
      learner: false,
    })),
    ...given,
  };
}

test("statusNotes: a healthy cluster has none", () => {
  expect(statusNotes(clusterOf([nodeStatus()]))).toEqual([]);
});

test("statusNotes: names a replica's catch-up source, and a snapshot's progress, capped at completion", () => {
  const snapshot = (rows: number): NodeStatus =>
    nodeStatus({ datacenter: B, catchUp: { kind: "snapshot", rows, rowsTotal: 100 } });
  expect(statusNotes(clusterOf([snapshot(43)]))).toEqual(["dc-b: catching up: snapshot 43 %"]);
  expect(statusNotes(clusterOf([snapshot(104)]))).toEqual(["dc-b: catching up: snapshot 100 %"]);
  const log = nodeStatus({ catchUp: { kind: "log", behindEntries: 7 } });
  expect(statusNotes(clusterOf([log]))).toEqual(["dc-a: catching up: 7 entries behind"]);
});

test("statusNotes: an adversary is named once, or where it is if it is not everywhere", () => {
  const [on, off] = [nodeStatus({ adversaryBoundMs: 2_000 }), nodeStatus({ datacenter: B })];
  const note = "the adversary is on: eventual reads miss what was committed in the last 2000 ms";
  expect(statusNotes(clusterOf([on, nodeStatus({ datacenter: B, adversaryBoundMs: 2_000 })]))).toEqual([note]);
  expect(statusNotes(clusterOf([on, off]))).toEqual([`dc-a: ${note}`]);
});

test("statusNotes: divergence names the index, recovery what it means, an old epoch the epoch", () => {
  const notes = statusNotes(
    clusterOf([nodeStatus({ diverged: { index: 9, own: "aa", others: "bb" }, isRecovering: true })], { epoch: 1 }),
  );
  expect(notes).toEqual([
    "dc-a: diverged at index 9 (state digest aa, the others have bb); it has stopped serving; keep the data of dc-a: no other copy is known to be healthy",
    "dc-a: lost its disk; it does not vote until it has caught up",
    "dc-a: still in epoch 0",
  ]);
});

test("statusNotes: a pending configuration change names both sets of voters", () => {
  const configuration = { voters: [B], outgoing: [A], learners: [] };
  expect(statusNotes(clusterOf([], { configuration }))).toEqual([
    "membership change in progress: voters dc-a become dc-b",
  ]);
});
