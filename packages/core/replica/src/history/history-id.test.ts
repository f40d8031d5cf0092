import type { ClusterState } from "@kvorum/kv";
import { expect, test } from "vitest";
import { historyOf } from "./history-id.ts";

test.for([
  ["a new cluster", "00000000000a", [1], "00000000000a"],
  ["a restore", "0000000000ff", [1, 255], "0000000000ff"],
  ["a restore by an earlier release, which kept its backup's origin", "00000000000a", [1, 255], "1000-255"],
  ["data without an origin", null, [1], "1000-0"],
] as const)("history id: of %s", ([, originId, startIndexes, expected]) => {
  const origin = originId && { id: originId, ancestors: [] };
  const lineage = startIndexes.map((startIndex) => ({ epoch: 0, startIndex }));
  expect(historyOf({ origin, startedAtMs: 1000, lineage } as unknown as ClusterState).id).toBe(expected);
});
