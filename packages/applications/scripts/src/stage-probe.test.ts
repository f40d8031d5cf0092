import { KvorumError } from "@kvorum/base";
import { lastVersionstampOf, PROBE_POLL_MS, PROBE_RETRY_MS } from "@kvorum/scenario/internals";
import { expect, test } from "vitest";
import { createStageProbe } from "./stage-probe.ts";

const stampAt = (index: number, epoch = 0) => lastVersionstampOf({ epoch, index });
const absentAt = (state: string) => ({ versionstamp: null, provenance: { versionstamp: state } });
const WRITTEN = { ...absentAt(stampAt(5)), versionstamp: stampAt(5) };
const BEFORE_FAILOVER = { epoch: 0, lineage: [{ epoch: 0, startIndex: 1 }] };
const failoverAt = (startIndex: number) => ({
  epoch: 1,
  lineage: [...BEFORE_FAILOVER.lineage, { epoch: 1, startIndex }],
});

/** The last result is also that of every later read. */
function timeToVisible(results: readonly object[], statuses: readonly object[], commit = stampAt(5), delayMs = 0) {
  let [nowMs, reads] = [0, 0];
  const getMany = () => {
    const result = results[reads++] ?? results.at(-1);
    return result instanceof Error ? Promise.reject(result) : Promise.resolve([null, result]);
  };
  const sleepUntil = async (atMs: number) => {
    nowMs = atMs;
  };
  return createStageProbe({
    client: { getMany },
    clock: { nowMs: () => nowMs, sleepUntil },
    recorder: { probed: () => {}, delayMsAt: () => delayMs },
    signal: new AbortController().signal,
    statuses: async () => statuses,
  } as never).timeToVisible(["key"], commit);
}

test.for([
  ["a write that the second read sees", [absentAt(stampAt(4)), WRITTEN], [], PROBE_POLL_MS.dense],
  ["a write after a failed read", [new KvorumError("unreachable", "no node"), WRITTEN], [], PROBE_RETRY_MS],
  ["a write that is read after a failover", [{ ...absentAt(stampAt(9, 1)), versionstamp: stampAt(5) }], [], 0],
  ["a delete", [absentAt(stampAt(5))], [], 0],
  ["a delete that a failover kept", [absentAt(stampAt(9, 1))], [BEFORE_FAILOVER, failoverAt(6)], 0],
  ["a write that a failover lost", [absentAt(stampAt(9, 1))], [BEFORE_FAILOVER, failoverAt(5)], null],
  ["a failover that no responding node knows", [absentAt(stampAt(9, 1))], [BEFORE_FAILOVER], null],
] as const)("timeToVisible: %s", async ([, results, statuses, expectedMs]) => {
  expect(await timeToVisible(results, statuses)).toBe(expectedMs);
});

test("timeToVisible: a mistake of the script is thrown, and is not an unseen write", async () => {
  await expect(timeToVisible([new TypeError("not a key")], [])).rejects.toThrow("not a key");
});

test("timeToVisible: a replica that is still in the earlier epoch has not seen a commit of the new one", async () => {
  expect(await timeToVisible([absentAt(stampAt(9))], [failoverAt(5)], stampAt(5, 1))).toBeNull();
});

test("timeToVisible: waits for a deliberate delay", async () => {
  const misses = Array.from({ length: 1_000 }, () => absentAt(stampAt(4)));
  expect(await timeToVisible([...misses, WRITTEN], [], stampAt(5), 600_000)).toBe(600_000);
});
