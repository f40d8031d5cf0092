import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { createCluster } from "./create-cluster.ts";
import type { EmulatedCluster } from "./emulated-cluster.ts";

/** How much virtual time passes while the application awaits something outside of the cluster. */
async function driftMs(cluster: EmulatedCluster): Promise<number> {
  const beforeMs = cluster.nowMs;
  await setImmediate();
  await setImmediate();
  return cluster.nowMs - beforeMs;
}

test("virtual time: an idle listener and an idle watch do not advance it", async () => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client("us-east4");
  void kv.listenQueue(() => undefined);
  await kv
    .watch([["watched"]])
    .getReader()
    .read();
  await kv.enqueue("much later", { delay: 60_000 });
  await kv.set(["lease"], "mine", { expireIn: 2_000 });
  expect(await driftMs(cluster)).toBe(0);
});

test("virtual time: advances until a delayed message reaches a distant listener, and stops while it is handled", async () => {
  await using cluster = await createCluster("deploy");
  await cluster.client("us-east4").enqueue("soon", { delay: 3_000 });
  const { promise, resolve } = Promise.withResolvers<number>();
  void cluster.client("asia-southeast1").listenQueue(async () => resolve(await driftMs(cluster)));
  expect(await promise).toBe(0);
});

test("virtual time: advances until a watched key expires", async () => {
  await using cluster = await createCluster("local");
  const kv = cluster.client("local");
  await kv.set(["lease"], "mine", { expireIn: 2_000 });
  await cluster.caughtUp();
  const reader = kv.watch([["lease"]]).getReader();
  expect((await reader.read()).value).toMatchObject([{ value: "mine" }]);
  expect((await reader.read()).value).toMatchObject([{ value: null }]);
});

test("virtual time: a handler that awaits its own close gets the error when the clock reaches the deadline", async () => {
  await using cluster = await createCluster("local");
  const kv = cluster.client("local");
  await kv.enqueue("stop");
  const started = Promise.withResolvers<void>();
  const errors: unknown[] = [];
  void kv.listenQueue(async () => {
    started.resolve();
    await kv.closeGracefully().catch(({ code }) => errors.push(code));
  });
  await started.promise;
  await cluster.advance(4_900);
  expect(errors).toEqual([]);
  await cluster.advance(200);
  expect(errors).toEqual(["deadline_exceeded"]);
});

test("virtual time: stands still during the I/O of a handler that reacts to a close without awaiting it", async () => {
  await using cluster = await createCluster("local");
  const kv = cluster.client("local");
  await kv.enqueue("stop");
  const events: unknown[] = [];
  const closed = Promise.withResolvers<unknown>();
  void kv.listenQueue(async () => {
    closed.resolve(kv.closeGracefully().then(() => events.push("closed")));
    events.push(await driftMs(cluster));
  });
  await closed.promise;
  expect(events).toEqual([0, "closed"]);
});
