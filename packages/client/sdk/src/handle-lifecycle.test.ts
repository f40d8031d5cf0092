// kv.closeGracefully(): what it waits for, what it refuses, and its deadline.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { BadResource } from "./deno-errors.ts";
import type { Kv } from "./kv.ts";
import { pause } from "./remote/polling.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";
import { openMemoryKv } from "./testing/open-memory-kv.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A client whose operations take `delayMs` to arrive, and a second one of the same store. */
function openSlowKv(delayMs = 100) {
  const { kv, submitter } = openMemoryKv();
  const submit = submitter.submit.bind(submitter);
  vi.spyOn(submitter, "submit").mockImplementation(async (operation, signal) => {
    await pause(delayMs, new AbortController().signal);
    return await submit(operation, signal);
  });
  const close = vi.spyOn(submitter, "close");
  return { kv, close, other: openMemoryKv({ submitter: new MemorySubmitter(submitter.store) }).kv };
}

async function messagesLeftFor(kv: Kv): Promise<unknown[]> {
  const seen: unknown[] = [];
  void kv.listenQueue((message) => void seen.push(message));
  await vi.advanceTimersByTimeAsync(60_000);
  kv.close();
  return seen;
}

test("closeGracefully: waits for every step of the calls of its sessions and databases, and refuses new ones", async () => {
  const { kv, close } = openSlowKv();
  const session = kv.session();
  const calls = [
    kv.set(["a"], 1),
    kv.set(["blob"], new Blob(["read before it is sent"])),
    session.get(["a"]),
    session.session().set(["b"], 1),
    kv.onDatabase("other").set(["c"], 1),
  ];
  let settled = 0;
  for (const call of calls) {
    void call.then(() => settled++);
  }
  const closed = kv.closeGracefully().then(() => settled);
  await expect(kv.get(["a"])).rejects.toThrow(BadResource);
  await expect(session.get(["a"])).rejects.toThrow(BadResource);
  expect(close).not.toHaveBeenCalled();
  await vi.waitFor(() => expect(close).toHaveBeenCalledOnce());
  expect(await closed).toBe(calls.length);
});

test("closeGracefully: an idle client is released before it returns, and a session leaves its client open", async () => {
  const { kv, close } = openSlowKv();
  await kv.session().closeGracefully();
  expect(close).not.toHaveBeenCalled();
  const closed = kv.closeGracefully();
  expect(close).toHaveBeenCalledOnce();
  expect(kv.closeGracefully()).toBe(closed);
  expect(() => kv.close()).toThrow(BadResource);
});

test.each(["client", "session"])(
  "closeGracefully: a job of the %s keeps its lease, finishes its calls and is acknowledged, and no other is taken",
  async (owner) => {
    const { kv, other } = openSlowKv();
    const seen: unknown[] = [];
    await other.enqueue("running");
    const listening = (owner === "client" ? kv : kv.session()).listenQueue(async (message) => {
      seen.push(message);
      await pause(20_000, new AbortController().signal);
      await kv.session().set(["done"], true);
    });
    const emissions = Array.fromAsync(kv.watch([["other"]]));
    await vi.advanceTimersByTimeAsync(1_000);
    const closed = kv.closeGracefully({ timeoutMs: 30_000 });
    await other.enqueue("later");
    await vi.advanceTimersByTimeAsync(21_000);
    await Promise.all([closed, listening, emissions]);
    expect(seen).toEqual(["running"]);
    expect((await other.get(["done"])).value).toBe(true);
    expect(await messagesLeftFor(other)).toEqual(["later"]);
  },
);

test("closeGracefully: by default a stuck job is abandoned after the client's timeout, but a slow call is not", async () => {
  const { kv, other } = openSlowKv(8_000);
  await other.enqueue("stuck");
  void kv.listenQueue(() => new Promise(() => undefined));
  await vi.advanceTimersByTimeAsync(9_000);
  const write = kv.set(["a"], 1, { timeoutMs: 10_000 });
  const closed = kv.closeGracefully();
  await vi.advanceTimersByTimeAsync(9_000);
  await expect(closed).rejects.toMatchObject({
    code: "deadline_exceeded",
    message: expect.stringContaining("within 5000 ms, with 1 queue message not yet acknowledged and 1 call in flight"),
  });
  expect((await write).ok).toBe(true);
  expect(await messagesLeftFor(other)).toEqual(["stuck"]);
});

test("closeGracefully: a given deadline abandons calls too, and so does close()", async () => {
  const [late, interrupted] = [openSlowKv(3_000), openSlowKv(3_000)];
  const writes = Promise.allSettled([late, interrupted].map(({ kv }) => kv.set(["a"], 1)));
  const closed = [late.kv.closeGracefully({ timeoutMs: 1_000 }), interrupted.kv.closeGracefully()];
  interrupted.kv.close();
  await vi.advanceTimersByTimeAsync(1_000);
  await expect(closed[0]).rejects.toMatchObject({
    code: "deadline_exceeded",
    message: expect.stringMatching(/1 call in flight$/),
  });
  await expect(closed[1]).rejects.toMatchObject({ code: "closed" });
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await writes).toMatchObject([{ status: "rejected" }, { status: "rejected" }]);
});

test.each(["close", "closeAfterCalls"] as const)("%s: abandons a running job at once, as Deno does", async (method) => {
  const { kv, other } = openSlowKv();
  await other.enqueue("running");
  const listening = kv.listenQueue(() => pause(2_000, new AbortController().signal));
  await vi.advanceTimersByTimeAsync(1_000);
  kv[method]();
  await expect(kv.get(["a"])).rejects.toThrow(BadResource);
  await listening;
  expect(await messagesLeftFor(other)).toEqual(["running"]);
});

test.each(["client", "session"])(
  "closeGracefully: a handler of the %s that awaits it gets an error at the deadline, which names that cause",
  async (owner) => {
    const { kv, other, close } = openSlowKv();
    const result = Promise.withResolvers<unknown>();
    await other.enqueue("stop");
    void (owner === "client" ? kv : kv.session()).listenQueue(async () => {
      result.resolve(await kv.closeGracefully().catch((error) => error));
    });
    await vi.advanceTimersByTimeAsync(5_000);
    expect(close).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(200);
    expect(await result.promise).toMatchObject({
      code: "deadline_exceeded",
      message: expect.stringContaining("handler that awaits closeGracefully() waits for itself"),
    });
    expect(await messagesLeftFor(other)).toEqual(["stop"]);
  },
);

test("closeGracefully: does not resolve while the handler that has called it with then() still runs", async () => {
  const { kv, other } = openSlowKv();
  const result = Promise.withResolvers<unknown>();
  await other.enqueue("long");
  void kv.listenQueue(async () => {
    kv.closeGracefully({ timeoutMs: 2_000 }).then(result.resolve, result.resolve);
    await pause(3_000, new AbortController().signal);
  });
  await vi.advanceTimersByTimeAsync(2_500);
  expect(await result.promise).toMatchObject({ code: "deadline_exceeded" });
});

test.each([
  { jobsMs: [2_000], result: "resolved after 1" },
  { jobsMs: [1_000, 2_000, 3_000], result: "resolved after 3" },
  { jobsMs: [2_000, 60_000], result: "deadline_exceeded after 1" },
  { jobsMs: [60_000, 60_000], result: "deadline_exceeded after 0" },
])("closeGracefully: a timer of a running handler waits for the jobs of $jobsMs ms", async ({ jobsMs, result }) => {
  const { kv, other } = openSlowKv();
  let [started, finished, seen] = [0, 0, ""];
  const note = (how: string) => {
    seen = `${how} after ${finished}`;
  };
  const shutDown = () =>
    kv.closeGracefully().then(
      () => note("resolved"),
      ({ code }) => note(code),
    );
  await jobsMs.reduce((write, jobMs) => write.enqueue(jobMs), other.atomic()).commit();
  void kv.listenQueue(async (jobMs: number) => {
    if (++started === 1) {
      setTimeout(shutDown, 10);
    }
    await pause(jobMs, new AbortController().signal);
    finished++;
  });
  await vi.advanceTimersByTimeAsync(6_000);
  await vi.waitFor(() => expect(seen).toBe(result));
});

test.each(["returns without awaiting it", "has left a timer to call it", "belongs to another client"])(
  "closeGracefully: waits for all work if the calling handler %s",
  async (how) => {
    const { kv, other, close } = openSlowKv(1_000);
    const closesSeen: number[] = [];
    const shutDown = () => kv.closeGracefully().then(() => void closesSeen.push(close.mock.calls.length));
    await other.enqueue("stop");
    if (how === "belongs to another client") {
      void kv.set(["a"], 1);
      void other.listenQueue(shutDown);
    } else {
      void kv.listenQueue(() => void (how === "has left a timer to call it" ? setTimeout(shutDown, 10) : shutDown()));
    }
    await vi.advanceTimersByTimeAsync(3_000);
    await vi.waitFor(() => expect(closesSeen).toEqual([1]));
    other.close();
  },
);
