import { createWallMs } from "@kvorum/base";
import { versionstampFromBytes } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { sessionFrameCodec } from "./frame-codec.ts";
import { decodeOperations, type OperationItem, packSessionFrames } from "./operation-codec.ts";

const write = { commitId: null, checks: [], mutations: [] };
const firstSentAfter = versionstampFromBytes(Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 7, 0, 0));
const ITEMS: readonly OperationItem[] = [
  { requestId: 1, operation: { kind: "commit", write, timeoutMs: 5, timesFromMs: createWallMs(1_700_000_000_000) } },
  { requestId: 2, operation: { kind: "commit", write, timeoutMs: 5 } },
  {
    requestId: 3,
    operation: { kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs: 5, withExpiry: true },
  },
  { requestId: 4, operation: { kind: "commit", write, timeoutMs: 5, timesFromMs: createWallMs(1), firstSentAfter } },
];

test("operation options: they arrive with their operations, and a node that ignores them still reads the frame", () => {
  const [sent = { packed: new Uint8Array() }] = packSessionFrames(ITEMS, 1_000);
  const { packed, traces, options, resends } = sessionFrameCodec.decode(sessionFrameCodec.encode(sent));
  const decoded = decodeOperations(packed, traces, options, resends);
  expect(decoded).toMatchObject(ITEMS);
  expect(decoded[1]?.operation).not.toHaveProperty("timesFromMs");
  expect(decodeOperations(packed).map(({ operation }) => operation.kind)).toEqual([
    "commit",
    "commit",
    "read",
    "commit",
  ]);
});
