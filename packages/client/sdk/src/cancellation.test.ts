// The `signal` of reads, writes, lists, watches and listeners.
import { getEventListeners } from "node:events";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { pause } from "./remote/polling.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";
import { openMemoryKv } from "./testing/open-memory-kv.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const REASON = new Error("the visitor has left");

test("signal: if it is already aborted, nothing is sent", async () => {
  const { kv, submitter } = openMemoryKv();
  const options = { signal: AbortSignal.abort(REASON) };
  const calls = [
    kv.get(["a"], options),
    kv.session().getMany([["a"]], options),
    kv.list({ prefix: [] }, options).next(),
    kv.set(["a"], 1, options),
    kv.delete(["a"], options),
    kv.enqueue("a", options),
    kv.atomic().commit(options),
    kv.listDatabases(options),
    kv.dropDatabase("a", options),
  ];
  expect(await Promise.allSettled(calls)).toEqual(calls.map(() => ({ status: "rejected", reason: REASON })));
  expect(await Array.fromAsync(kv.watch([["a"]], options))).toEqual([]);
  await kv.listenQueue(() => undefined, options);
  expect(submitter.operations).toEqual([]);
});

test("signal: a read in flight throws the reason, and a commit outcome_unknown, whatever the backend calls it", async () => {
  const { kv, submitter } = openMemoryKv();
  vi.spyOn(submitter.store, "submit").mockReturnValue();
  const request = new AbortController();
  const calls = Promise.allSettled([kv.get(["a"], request), kv.set(["a"], 1, request)]);
  request.abort(REASON);
  expect(await calls).toMatchObject([{ reason: REASON }, { reason: { code: "outcome_unknown" } }]);
});

test("signal: a list stops in the middle of a batch", async () => {
  const { kv } = openMemoryKv();
  await kv.atomic().set([1], 1).set([2], 2).commit();
  const request = new AbortController();
  const entries = kv.list({ prefix: [] }, request);
  await entries.next();
  request.abort(REASON);
  await expect(entries.next()).rejects.toBe(REASON);
});

test("signal: a watch ends, and calls that share a signal use one listener and leave none", async () => {
  const { kv } = openMemoryKv();
  const request = new AbortController();
  const reads = Promise.all(Array.from({ length: 20 }, () => kv.get(["a"], request)));
  expect(getEventListeners(request.signal, "abort")).toHaveLength(1);
  await reads;
  expect(getEventListeners(request.signal, "abort")).toEqual([]);
  const emissions = Array.fromAsync(kv.watch([["a"]], request));
  await vi.advanceTimersByTimeAsync(100);
  request.abort();
  expect(await emissions).toHaveLength(1);
  expect(getEventListeners(request.signal, "abort")).toEqual([]);
});

test("signal: a listener takes no more messages, and resolves when its running job is acknowledged", async () => {
  const { kv, submitter } = openMemoryKv();
  const events: unknown[] = [];
  const worker = new AbortController();
  const handle = async (message: unknown): Promise<void> => {
    await pause(10_000, new AbortController().signal);
    events.push(message);
  };
  await kv.enqueue("running");
  void kv.listenQueue(handle, worker).then(() => events.push("resolved"));
  await vi.advanceTimersByTimeAsync(100);
  worker.abort();
  await kv.enqueue("later");
  const other = openMemoryKv({ submitter: new MemorySubmitter(submitter.store) }).kv;
  void other.listenQueue((message) => void events.push(`other: ${message}`));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(events).toEqual(["other: later", "running", "resolved"]);
  other.close();
});

test("signal: anything else is a TypeError", async () => {
  const { kv } = openMemoryKv();
  const options = { signal: new AbortController() as unknown as AbortSignal };
  await expect(kv.get(["a"], options)).rejects.toThrow(/^signal must be an AbortSignal/);
  expect(() => kv.watch([["a"]], options)).toThrow(TypeError);
});
