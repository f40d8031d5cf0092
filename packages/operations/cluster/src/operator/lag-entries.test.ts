import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { lagEntriesOf } from "./find-newest.ts";

test("lagEntriesOf: a partitioned node's lag is measured against the leader's commit index, not its own", () => {
  const leader = nodeStatus({ role: "leader", commitIndex: 42, appliedIndex: 42 });
  const cutOff = nodeStatus({ commitIndex: 36, appliedIndex: 36, lagEntries: 0 });
  expect(lagEntriesOf(cutOff, leader)).toBe(6);
});

test("lagEntriesOf: uses the node's own commit index if there is no leader, or the leader's response is older", () => {
  const node = nodeStatus({ commitIndex: 36, appliedIndex: 30, lagEntries: 6 });
  expect(lagEntriesOf(node, undefined)).toBe(6);
  expect(lagEntriesOf(node, nodeStatus({ role: "leader", commitIndex: 29, appliedIndex: 29 }))).toBe(6);
});
