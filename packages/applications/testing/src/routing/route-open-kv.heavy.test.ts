import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { promisify } from "node:util";
import type { DenoKv } from "@kvorum/host/open-kv";
import { KvU64, openKvUnredirected, openKv as openSdkKv } from "@kvorum/sdk";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { createCluster } from "../emulated/create-cluster.ts";
import { installRoutedOpenKv, routeOpenKv } from "./route-open-kv.ts";

// Other files share this worker.
const finished = new AbortController();
afterAll(() => finished.abort());
installRoutedOpenKv(finished.signal);
const openKv: (path?: string) => Promise<DenoKv> = Reflect.get(globalThis, "Deno").openKv;
const kv = await openKv();
afterAll(() => void Reflect.deleteProperty(globalThis, "Deno"));

const readPrice = async (): Promise<unknown> => (await kv.get(["price"], { consistency: "eventual" })).value;

test("routeOpenKv: one handle serves several regions at once, and fails after the cluster has closed", async () => {
  await using cluster = await createCluster("deploy");
  const routing = routeOpenKv(cluster, { region: "asia-southeast1" });
  cluster.pauseShipping("asia-southeast1");
  await kv.set(["price"], 12);
  await cluster.advance(500);
  expect(await Promise.all([routing.inRegion("europe-west3", () => readPrice().then(readPrice)), readPrice()])).toEqual(
    [12, null],
  );
  await cluster.close();
  await expect(readPrice()).rejects.toThrow("no routeOpenKv() is in effect");
});

test("routeOpenKv: listeners and watches from module level follow each test's cluster", async () => {
  using handle = await openKv();
  const listening = handle.listenQueue(async (message) => void (await handle.set(["last"], message)));
  const watch = handle.watch([["last"]]).getReader();
  for (const message of ["first", "second"]) {
    await using cluster = await createCluster("local");
    routeOpenKv(cluster);
    expect((await watch.read()).value).toStrictEqual([{ key: ["last"], value: null, versionstamp: null }]);
    await handle.enqueue(message);
    expect((await watch.read()).value?.[0]?.value).toBe(message);
  }
  handle.close();
  await listening;
  expect((await watch.read()).done).toBe(true);
});

test("routeOpenKv: each path and each :memory: handle has its own database", async () => {
  await using cluster = await createCluster("local");
  routeOpenKv(cluster);
  const handles = await Promise.all(
    [undefined, "a.db", "./a.db", "b.db", ":memory:", ":memory:"].map((path) => openKv(path)),
  );
  await Promise.all(handles.map((handle) => handle.atomic().sum(["n"], 1n).commit()));
  expect(await Promise.all(handles.map(async (handle) => Number((await handle.get(["n"])).value)))).toEqual([
    1, 2, 2, 1, 1, 1,
  ]);
});

test("virtual time: Date, timers and expiry share one clock, and the globals are restored", async () => {
  const globals = (): unknown[] => [Date, setTimeout, clearInterval, performance.now, AbortSignal.timeout];
  const before = globals();
  await using cluster = await createCluster("local");
  routeOpenKv(cluster, { virtualTime: true });
  await kv.set(["price"], 12, { expireIn: 30_000 });
  const start = new Date();
  const ticks: number[] = [];
  const signal = AbortSignal.timeout(45_000);
  setInterval(() => ticks.push(Date.now() - start.getTime()), 25_000);
  clearTimeout(setTimeout(() => ticks.push(-1), 10));
  await promisify(setTimeout)(60_000);
  expect([Date.now() - start.getTime(), ticks, signal.aborted, await readPrice()]).toEqual([
    60_000,
    [25_000, 50_000],
    true,
    null,
  ]);
  await cluster.close();
  expect(globals()).toEqual(before);
});

test("virtual time: a timeout fires during a slow read, in the region that set it", async () => {
  await using cluster = await createCluster("deploy");
  const routing = routeOpenKv(cluster, { virtualTime: true });
  cluster.pauseShipping("asia-southeast1");
  await kv.set(["price"], 12);
  const strongOrFallback = (): Promise<unknown> =>
    Promise.race([
      kv.get(["price"]).then(({ value }) => value),
      new Promise((resolve) => AbortSignal.timeout(100).addEventListener("abort", () => resolve(readPrice()))),
    ]);
  expect(await routing.inRegion("asia-southeast1", strongOrFallback)).toBeNull();
  expect(await strongOrFallback()).toBe(12);
});

test.each(["virtual", "real"] as const)("createCluster: on %s time it works under fake timers", async (time) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await using cluster = await createCluster("local", { time });
  routeOpenKv(cluster);
  expect(await kv.set(["a"], 1)).toMatchObject({ ok: true });
});

test("virtualTime: a daily timer fires through a month, and a sleep of an hour ends by itself", async () => {
  await using cluster = await createCluster("local");
  routeOpenKv(cluster, { virtualTime: true });
  const dayMs = 86_400_000;
  const startMs = Date.now();
  const days: number[] = [];
  setInterval(() => days.push(Math.round((Date.now() - startMs) / dayMs)), dayMs);
  await cluster.advance(30.5 * dayMs);
  expect(days).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));

  const hourLater = Promise.withResolvers();
  setTimeout(hourLater.resolve, dayMs / 24);
  await hourLater.promise;
  expect(Math.round((Date.now() - startMs) / 1000)).toBe(30.5 * 86_400 + 3_600);
});

test("routeOpenKv: a cron job follows the virtual time of each routing, with retries, until it is aborted", async () => {
  using _failures = vi.spyOn(console, "error").mockReturnValue();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const attempts: string[] = [];
  const options = { backoffSchedule: [60_000], signal: stop.signal };
  await Reflect.get(globalThis, "Deno").cron("cleanup", "0 1 * * *", options, async () => {
    attempts.push(new Date().toISOString().slice(11, 16));
    await kv.delete(["post"]);
    if (attempts.length === 1) {
      throw new Error("the first attempt fails");
    }
  });
  for (const expected of [["01:00", "01:01", "01:00"], ["01:00", "01:00"], []]) {
    await using cluster = await createCluster("local");
    routeOpenKv(cluster, { virtualTime: true });
    await kv.set(["post"], 1);
    const before = attempts.length;
    await cluster.advance(2 * 86_400_000);
    expect(attempts.slice(before)).toEqual(expected);
    expect((await kv.get(["post"])).value).toBe(expected.length === 0 ? 1 : null);
    if (before > 0) {
      stop.abort();
    }
  }
});

test.each([1n, "no number"])(
  "virtualTime: a graceful close resolves when its last job ends, after a sum on %s",
  async (value) => {
    await using cluster = await createCluster("local");
    routeOpenKv(cluster, { virtualTime: true });
    const handle = await openSdkKv();
    const started = Promise.withResolvers<number>();
    await handle.set(["count"], typeof value === "bigint" ? new KvU64(value) : value);
    await handle.enqueue("job");
    void handle.listenQueue(async () => {
      started.resolve(Date.now());
      await cluster.advance(1_000);
      await Promise.allSettled([handle.atomic().sum(["count"], 1n).commit()]);
    });
    const startMs = await started.promise;
    const closedAfterMs = handle.closeGracefully().then(() => Date.now() - startMs);
    await cluster.advance(10_000);
    expect(await closedAfterMs).toBeLessThan(1_100);
  },
);

test.for([undefined, "db.invalid:4100", "./data"])(
  "installRoutedOpenKv: kvorum's openKv(%j) before the routing opens the test's cluster",
  async (target) => {
    using early = await openSdkKv(target);
    await expect(early.set(["user"], 1)).rejects.toThrow("no routeOpenKv() is in effect");
    await using cluster = await createCluster("local");
    routeOpenKv(cluster);
    await early.set(["user"], 2);
    expect((await early.get(["user"])).provenance.region).toBe(cluster.topology.primaryRegion);
  },
);

test("installRoutedOpenKv: the client of a test container keeps its address", async () => {
  await using cluster = await createCluster("local");
  routeOpenKv(cluster);
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await expect(openKvUnredirected(`127.0.0.1:${port}`, { timeoutMs: 100 })).rejects.toMatchObject({
    code: "unreachable",
  });
});
