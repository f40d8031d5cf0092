import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { lagEntriesOf } from "./lag-entries.ts";

const at = (index: number, given = {}) =>
  nodeStatus({ lastIndex: index, commitIndex: index, appliedIndex: index, ...given });
const historyOf = (id: string) => ({ history: { id } });
const AFTER_FAILOVER = {
  role: "leader",
  epoch: 1,
  lineage: [
    { epoch: 0, startIndex: 1 },
    { epoch: 1, startIndex: 31 },
  ],
};

test.for([
  ["a node that is cut off lacks the leader's commits", at(36), [at(42, { role: "leader" })], 6],
  ["without a leader, it lacks those of the most advanced node", at(36), [at(40), at(42)], 6],
  ["its own count stands if the leader's response is older", at(30, { commitIndex: 36, lagEntries: 6 }), [at(29)], 6],
  ["a node of an ended epoch lacks all entries after the fork", at(50), [at(33, AFTER_FAILOVER)], 3],
  ["the lost entries of an ended epoch are not lacked", at(33, AFTER_FAILOVER), [at(50, { role: "leader" })], 0],
  ["another history does not count", at(5, historyOf("a".repeat(16))), [at(42, historyOf("b".repeat(16)))], 0],
  ["an empty node lacks everything", at(0), [at(42, historyOf("b".repeat(16)))], 42],
] as const)("lagEntriesOf: %s", ([, node, others, expected]) => {
  expect(lagEntriesOf(node, [node, ...others])).toBe(expected);
});
