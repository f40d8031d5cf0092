// openKv() with and without `lazy`, on a backend that the test opens or fails.
import { KvorumError } from "@kvorum/base";
import { expect, test, vi } from "vitest";
import { type OpenStore, openKvWith } from "./open-kv.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";

const DOWN = new KvorumError("unreachable", "connection refused");

const createOpen = () => vi.fn<OpenStore>(async () => new MemorySubmitter());

test("lazy: opens once, at the first call, and keeps the order of the calls that waited", async () => {
  const open = createOpen();
  const kv = await openKvWith(open, ":memory:", { lazy: true });
  const session = kv.session({ bookmark: null });
  expect(kv.session({ bookmark: "" }).bookmark).toBe(session.bookmark);
  expect(open).not.toHaveBeenCalled();
  await Promise.all([kv.set(["a"], 1), session.set(["a"], 2, { timeoutMs: 1_000 }), kv.set(["a"], 3)]);
  expect((await kv.get(["a"])).value).toBe(3);
  expect(open).toHaveBeenCalledOnce();
  kv.close();
});

test("lazy: a call gets the error of opening, and the next call tries again", async () => {
  const locked = new KvorumError("data_locked", "in use", { remedy: "stop the other process" });
  const kv = await openKvWith(createOpen().mockRejectedValueOnce(locked), ":memory:", { lazy: true });
  await expect(kv.get(["a"])).rejects.toBe(locked);
  expect((await kv.get(["a"])).value).toBeNull();
  kv.close();
});

test("lazy: while the cluster is down each call waits for its own timeout or signal, and watches and listeners stay", async () => {
  const open = createOpen().mockRejectedValue(DOWN);
  const kv = await openKvWith(open, ":memory:", { lazy: true, timeoutMs: 20 });
  const received = Promise.withResolvers<unknown>();
  const listening = kv.listenQueue(received.resolve);
  const emission = kv
    .watch([["a"]])
    .getReader()
    .read();
  const patient = kv.enqueue("job", { timeoutMs: 60_000 });
  const request = new AbortController();
  const cancelled = kv.set(["a"], 1, request);
  request.abort();
  await expect(cancelled).rejects.toMatchObject({ name: "AbortError" });
  await expect(kv.get(["a"])).rejects.toMatchObject({
    code: "unreachable",
    message: "connection refused; gave up after 20 ms",
  });
  open.mockResolvedValue(new MemorySubmitter());
  await patient;
  expect(await received.promise).toBe("job");
  expect((await emission).value).toMatchObject([{ value: null }]);
  await kv.closeGracefully();
  await listening;
});

test("lazy: closeGracefully() opens it only for a waiting call, and close() releases a backend that opens too late", async () => {
  const open = createOpen();
  await (await openKvWith(open, ":memory:", { lazy: true })).closeGracefully();
  expect(open).not.toHaveBeenCalled();
  const graceful = await openKvWith(open, ":memory:", { lazy: true });
  expect((await Promise.all([graceful.set(["a"], 1), graceful.closeGracefully()]))[0].ok).toBe(true);

  const submitter = new MemorySubmitter();
  const close = vi.spyOn(submitter, "close");
  const abrupt = await openKvWith(async () => submitter, ":memory:", { lazy: true });
  const write = abrupt.set(["a"], 1);
  abrupt.close();
  await expect(write).rejects.toMatchObject({ name: "BadResource" });
  await vi.waitFor(() => expect(close).toHaveBeenCalled());
  expect(submitter.operations).toEqual([]);
});

test("openKv: retries transient failures until its timeout", async () => {
  (await openKvWith(createOpen().mockRejectedValueOnce(DOWN), ":memory:", { timeoutMs: 60_000 })).close();
  await expect(openKvWith(createOpen().mockRejectedValue(DOWN), ":memory:", { timeoutMs: 30 })).rejects.toThrow(
    "connection refused; gave up after 30 ms",
  );
});
