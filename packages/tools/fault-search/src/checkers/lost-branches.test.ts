import {
  createEpoch,
  createLogIndex,
  createPrng,
  createTerm,
  createWallMs,
  mustExist,
  parseClientId,
  parseDatacenterId,
} from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { encodeCommand, encodePayload } from "@kvorum/kv";
import { createEntry, type Entry } from "@kvorum/raft";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { expect, test } from "vitest";
import { lostBranch, type VoterStores } from "./lost-branches.ts";

const CLIENT = parseClientId("0123456789abcdef0123456789abcdef");
/** The only entry before the fork. */
const SHARED = deletionAt(1, { sequence: 1 });
const [SECOND, THIRD] = ["00000000000000020000", "00000000000000030000"];
/** It reports epoch 0, as any empty disk does. */
const EMPTY_LOG = openMemoryStores(createMemoryDisk({ random: createPrng(0) })).log;
const NO_BRANCHES: VoterStores["branches"] = { list: () => [], entries: () => [] };

test("lost branch: the exported branch of a wiped voter counts, though an empty disk reports epoch 0", () => {
  const { branch, certified } = lostBranchOf({ log: EMPTY_LOG, branches: branchOf([deletionAt(2)]) });
  expect(certified).toEqual([SECOND]);
  expect(branch.commits.map(({ versionstamp }) => versionstamp)).toEqual(certified);
});

test("lost branch: a fenced voter's log continues in the branch that it has quarantined", () => {
  const log = {
    lineage: { epoch: 0, promised: { epoch: 1 } },
    hardState: { commitIndex: 1 },
    firstIndex: 1,
    lastIndex: 1,
    termAt: () => SHARED.term,
    slice: () => [SHARED],
  };
  expect(lostBranchOf({ log: log as never, branches: branchOf([deletionAt(2)]) }).certified).toEqual([SECOND]);
});

test.for([
  ["may have committed if the other two of three voters were wiped", true, [SECOND]],
  ["has not committed if the other two of three voters lack it", false, []],
] as const)("lost branch: a write with one copy %s", ([, wasWiped, certified]) => {
  const holder = { log: EMPTY_LOG, branches: branchOf([deletionAt(2)], { commitIndex: 1 }) };
  const other = { log: EMPTY_LOG, branches: NO_BRANCHES, wasWiped };
  expect(lostBranchOf(holder, other, other).certified).toEqual(certified);
});

test("lost branch: lost writes are found in the branch of a later epoch that was begun and discarded", () => {
  const branches = branchOf([deletionAt(2), deletionAt(3, { epoch: 1 })]);
  expect(lostBranchOf({ log: EMPTY_LOG, branches }).certified).toEqual([SECOND]);
});

test("lost branch: the retry of a commit from before the fork is no lost write", () => {
  const branches = branchOf([deletionAt(2, { sequence: 1 }), deletionAt(3, { sequence: 2 })]);
  expect(lostBranchOf({ log: EMPTY_LOG, branches }).certified).toEqual([THIRD]);
});

/** What epoch 0 has lost, given the disk of each of its voters. */
function lostBranchOf(...disks: readonly VoterStores[]) {
  const oldVoters = disks.map((_, i) => parseDatacenterId(`us-${i}`));
  return lostBranch(
    { oldEpoch: createEpoch(0), epoch: createEpoch(2), forkIndex: SHARED.index, oldVoters },
    {
      prefix: [SHARED],
      compacted: () => [],
      onViolation: ({ message }) => expect.unreachable(message),
      history: { mutationsOf: () => [] },
      storesOf: (voter) => disks[oldVoters.indexOf(voter)],
    },
  );
}

/** A store with one branch, which starts at the fork. */
function branchOf(entries: readonly Entry[], { commitIndex = entries.length + 1 } = {}): VoterStores["branches"] {
  const { epoch, index: lastIndex } = mustExist(entries.at(-1), "the last entry of a branch");
  const range = { firstIndex: createLogIndex(2), lastIndex, commitIndex: createLogIndex(commitIndex) };
  const branch = { id: "branch", epoch, forkIndex: SHARED.index, ...range, bytes: 1, quarantinedAtMs: createWallMs(0) };
  return { list: () => [branch], entries: (_, from) => entries.filter(({ index }) => index >= from) };
}

function deletionAt(index: number, { epoch = 0, sequence = 0 } = {}): Entry {
  const commitId = sequence === 0 ? null : { clientId: CLIENT, sequence, finishedBelow: 1 };
  const write = { commitId, checks: [], mutations: [{ kind: "delete", key: encodeKey(["key"]) }] } as const;
  return createEntry({
    epoch: createEpoch(epoch),
    term: createTerm(1),
    index: createLogIndex(index),
    kind: "commands",
    leaderTimeMs: createWallMs(index),
    payload: encodePayload([encodeCommand({ kind: "write", write })]),
  });
}
