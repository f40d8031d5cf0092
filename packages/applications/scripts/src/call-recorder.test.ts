import { parseClientId, parseRegion } from "@kvorum/base";
import { failedOutcome, type Operation, type Outcome } from "@kvorum/kv";
import type { Call } from "@kvorum/script-host";
import type { KvCall } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { CallRecorder, type CallRecorderOptions } from "./call-recorder.ts";

const COMMIT = { kind: "commit", write: {} };
const READ = { kind: "read", provenance: { region: "eu-west-1" } };
const read = (level: string, ranges = [{}]) => ({ kind: "read", ranges, consistency: { level, maxStalenessMs: 50 } });

test.for([
  [
    "counts a call that the cluster failed",
    "set",
    COMMIT,
    failedOutcome("unreachable", ""),
    [{ kind: "write", code: "unreachable", isConflict: false }],
  ],
  ["does not count a call whose client was closed", "set", COMMIT, failedOutcome("closed", ""), []],
  ["counts a conflict", "commit", COMMIT, { kind: "check_failed" }, [{ code: null, isConflict: true }]],
  ["counts a strong list as the leader's", "list", read("strong"), READ, [{ kind: "list", servedIn: null }]],
  [
    "keeps the region and the bound of a bounded read",
    "get",
    read("bounded"),
    READ,
    [{ servedIn: "eu-west-1", maxStalenessMs: 50 }],
  ],
  ["does not count the read of a watch", "watch", read("strong"), READ, []],
  ["does not count the confirmation of a bookmark", "get", read("session", []), READ, []],
] as const)("CallRecorder: %s", async ([, method, operation, given, expected]) => {
  const recorded: Call[] = [];
  const calls = new CallRecorder({
    clock: { nowMs: () => 2 },
    recorder: { findLoadMs: () => 1, record: (call: Call) => recorded.push(call) },
    host: { serve: (work: () => unknown) => work() },
  } as unknown as CallRecorderOptions);
  const owner = { ended: new AbortController().signal, fail: () => {}, calls };
  const outcome = given as Outcome;
  const observer = calls.recording(
    { region: parseRegion("us-east-1"), clientId: () => parseClientId("0".repeat(32)), needsPlaces: false, owner },
    { needsFrames: false, roundTrip: async () => outcome },
  );
  const call = { method, frames: () => [] } as unknown as KvCall;
  expect(await observer.roundTrip(operation as Operation, call, async () => outcome)).toBe(outcome);
  expect(recorded).toMatchObject(expected);
});
