import { createEpoch, parseDatacenterId } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { mergeProblems, nodeProblems } from "./node-problems.ts";

const B = parseDatacenterId("dc-b");
const history = { id: "00000000000a", lastIndex: 10, lastCommitAtMs: 1, sizeBytes: 1, unconfirmed: [], others: [] };

function problemsOf(...nodes: readonly NodeStatus[]): readonly string[] {
  return mergeProblems(nodeProblems(nodes, "")).map(({ where, what }) => `${where}: ${what}`);
}

test("nodeProblems: a healthy cluster has none", () => {
  expect(problemsOf(nodeStatus())).toEqual([]);
});

test("nodeProblems: names a replica's catch-up source, and a snapshot's progress, capped at completion", () => {
  const snapshot = (rows: number): NodeStatus =>
    nodeStatus({ datacenter: B, catchUp: { kind: "snapshot", rows, rowsTotal: 100 } });
  expect(problemsOf(snapshot(43))).toEqual(["dc-b: catching up: snapshot 43 %"]);
  expect(problemsOf(snapshot(104))).toEqual(["dc-b: catching up: snapshot 100 %"]);
  const log = nodeStatus({ catchUp: { kind: "log", behindEntries: 7 } });
  expect(problemsOf(log)).toEqual(["dc-a: catching up: 7 entries behind"]);
});

test("nodeProblems: an adversary is named once, with the datacenters where it is on", () => {
  const [on, off] = [nodeStatus({ adversaryBoundMs: 2_000 }), nodeStatus({ datacenter: B })];
  const what = "the adversary is on: eventual reads miss what was committed in the last 2000 ms";
  expect(problemsOf(on, { ...off, adversaryBoundMs: 2_000 })).toEqual([`dc-a, dc-b: ${what}`]);
  expect(problemsOf(on, off)).toEqual([`dc-a: ${what}`]);
});

test("nodeProblems: divergence names the index, and keeps the data unless another copy is healthy", () => {
  expect(nodeProblems([nodeStatus({ diverged: { index: 9, own: "aa", others: "bb" } })], "")).toMatchObject([
    {
      what: "diverged at index 9 (state digest aa, the others have bb); it has stopped serving",
      remedy: "keep the data of dc-a: no other copy is known to be healthy",
    },
  ]);
});

test("nodeProblems: recovery says what it means, and an old epoch names the epoch", () => {
  expect(problemsOf(nodeStatus({ isRecovering: true }), nodeStatus({ datacenter: B, epoch: createEpoch(1) }))).toEqual([
    "dc-a: may have lost data, and does not vote while it is catching up",
    "dc-a: still in epoch 0",
  ]);
});

test.for([
  [[B], /^dc-a leads with a healthy copy, so stop dc-b, move its data aside/],
  [[B, parseDatacenterId("dc-c")], /^first bring back dc-c\b.*lost: .*stop dc-b, move its data aside/],
] as const)("nodeProblems: a learner of %j that waits for a lost epoch gets a remedy", ([learners, remedy]) => {
  const configuration = { ...nodeStatus().configuration, learners };
  const waiting = nodeStatus({ datacenter: B, role: "learner", epoch: createEpoch(1), configuration });
  const problems = nodeProblems([nodeStatus({ role: "leader", configuration, history }), waiting], "");
  expect(problems.filter(({ where }) => where === B)).toMatchObject([{ remedy: expect.stringMatching(remedy) }]);
});

test("nodeProblems: a replica that refuses reads is reported, however small its lag", () => {
  expect(nodeProblems([nodeStatus({ whyUnreadable: "it is empty" })], "")).toMatchObject([
    { verdict: "bad", what: "refuses reads: it is empty" },
  ]);
});

test("nodeProblems: the operator is not told to wait for a node that is no member", () => {
  const leader = nodeStatus({
    datacenter: B,
    role: "leader",
    configuration: { voters: [B], outgoing: [], learners: [] },
  });
  expect(problemsOf(nodeStatus({ role: "learner", whyUnreadable: "it is empty" }), leader)).toEqual([
    "dc-a: waits for data, but is not a member",
  ]);
});

test("nodeProblems: a node without its directory may be stopped only while a healthy majority has the data", () => {
  const voters = ["a", "b", "c"].map((name) => parseDatacenterId(name));
  const remedyFor = (...nodes: readonly Partial<NodeStatus>[]): string | undefined => {
    const configuration = { voters, outgoing: [], learners: [] };
    return nodeProblems(
      voters.map((datacenter, i) => nodeStatus({ datacenter, configuration, history, ...nodes[i] })),
      "",
    )[0]?.remedy;
  };
  const lost = { isDirectoryLost: true };
  expect(remedyFor(lost, { role: "leader" })).toMatch(/^b leads with a healthy copy, so stop a/);
  expect(remedyFor(lost, lost, { role: "leader" })).toMatch(/^keep a, b running/);
  expect(remedyFor(lost, { ...lost, appliedIndex: 11 }, lost)).toMatch(/entry 11.* --datacenter b.*kvorum restore/);
});
