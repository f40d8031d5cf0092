import { expect, test } from "vitest";
import { readBranchCommands } from "./branch-commands.ts";
import { BRANCH, BRANCHES } from "./testing/branch.ts";

test("readBranchCommands: returns commands in log order with their original versionstamps, and skips no-ops", () => {
  const commands = [...readBranchCommands(BRANCHES, BRANCH.id)].flat();
  expect(commands.map(({ versionstamp, leaderTimeMs }) => [versionstamp[7], versionstamp[9], leaderTimeMs])).toEqual([
    [6, 0, 1_001],
    [6, 1, 1_001],
    [7, 0, 1_002],
  ]);
});

test("readBranchCommands: the error for an unknown branch lists the existing ones", () => {
  expect(() => [...readBranchCommands(BRANCHES, "epoch-9-after-1")]).toThrow(/it keeps epoch-0-after-4/);
});
