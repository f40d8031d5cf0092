import { parseClientId, parseRegion } from "@kvorum/base";
import { failedOutcome, type Operation } from "@kvorum/kv";
import type { KvCall } from "@kvorum/sdk";
import { expect, test } from "vitest";
import type { Call } from "../host/task.ts";
import { CallRecorder, type CallRecorderOptions } from "./call-recorder.ts";

test.for([
  ["counts a call that the cluster failed", "unreachable", [{ kind: "write", code: "unreachable" }]],
  ["does not count a call whose client was closed", "closed", []],
] as const)("CallRecorder: %s", async ([, code, expected]) => {
  const recorded: Call[] = [];
  const calls = new CallRecorder({
    clock: { nowMs: () => 2 },
    recorder: { originAtMs: 1, record: (call: Call) => recorded.push(call) },
    host: { serve: (work: () => unknown) => work() },
  } as unknown as CallRecorderOptions);
  const owner = { ended: new AbortController().signal, fail: () => {}, calls };
  const outcome = failedOutcome(code, "the commit failed");
  const observer = calls.recording(
    { region: parseRegion("us-east-1"), clientId: () => parseClientId("0".repeat(32)), needsPlaces: false, owner },
    { needsFrames: false, roundTrip: async () => outcome },
  );
  const call = { method: "set", frames: () => [] } as unknown as KvCall;
  expect(await observer.roundTrip({ kind: "commit" } as Operation, call, async () => outcome)).toBe(outcome);
  expect(recorded).toMatchObject(expected);
});
