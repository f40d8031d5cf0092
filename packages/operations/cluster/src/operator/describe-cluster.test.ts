import { parseDatacenterId } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import { mustFindPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { describeCluster } from "./describe-cluster.ts";

function leaderAmong(given: Readonly<Record<string, object>>): string | null {
  const answers = Object.entries(given).map(([name, fields]) => {
    const node: NodeStatus = nodeStatus({ datacenter: parseDatacenterId(name), ...fields });
    return { datacenter: node.datacenter, region: node.region, pid: null, process: "running", node } as const;
  });
  const configuration = { voters: [], outgoing: [], learners: [] };
  return describeCluster(answers, { topology: mustFindPreset("deploy"), configuration }).leader;
}

test("describeCluster: the leader of an ended epoch is none, even while the new epoch has no leader", () => {
  const old = { role: "leader", history: { id: "a".repeat(16) } };
  expect(leaderAmong({ old, other: {} })).toBe("old");
  expect(leaderAmong({ old, other: { epoch: 1 } })).toBeNull();
  expect(leaderAmong({ old, other: { epoch: 1, role: "leader" } })).toBe("other");
  expect(leaderAmong({ old, other: { epoch: 1, history: { id: "b".repeat(16) } } })).toBe("old");
});
