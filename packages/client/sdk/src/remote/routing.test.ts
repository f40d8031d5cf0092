// Routing of the remote client, against a fake cluster, on virtual time.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { FakeCluster } from "../testing/fake-cluster.ts";
import { openFakeKv } from "../testing/open-fake-kv.ts";
import { createThreeRegions, errorOf, open, passing } from "../testing/virtual-client.ts";

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

/** A client in Hong Kong of a cluster that America leads. */
function createLedFrom(leader: string): FakeCluster {
  const cluster = createThreeRegions("us-east4");
  cluster.leader = cluster.at(leader).datacenter;
  return cluster;
}

/** Operations that each of America's two datacenters has received from the client itself. */
function receivedInAmerica(cluster: FakeCluster): readonly number[] {
  return ["us-east4-a", "us-east4-b"].map((datacenter) => cluster.at(datacenter).operationsReceived.length);
}

test("open: on an emulated WAN, a client without a region stays with its seed, and then with that region", async () => {
  const cluster = createLedFrom("us-east4-b");
  cluster.emulatesWan = true;
  // Only the machine's load makes these differ.
  for (const datacenter of cluster.datacenters) {
    datacenter.rttMs = datacenter.region === "us-east4" ? 90 : 1;
  }
  const kv = await open(cluster, { seeds: ["us-east4-a:1"] });
  expect(kv.connectedDatacenter).toBe("us-east4-a");
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.kill("us-east4-a");
  const { result } = await passing(kv.get(["a"], { consistency: "eventual" }));
  expect(result).toMatchObject({ provenance: { datacenter: "us-east4-b" } });
  const located = await open(cluster, { seeds: ["us-east4-b:1"], region: "asia-east2" });
  expect(located.connectedDatacenter).not.toBe("us-east4-b");
  kv.close();
  located.close();
});

test("open: the nearest datacenter is chosen from any seed", async () => {
  const cluster = createThreeRegions();
  const kv = await open(cluster, { seeds: ["us-east4-a:1"] });
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  kv.close();
});

test("open: a client that measured before the links had their latency returns to its region within seconds", async () => {
  const cluster = createThreeRegions();
  const [near, far] = [cluster.at("asia-southeast1-a"), cluster.at("us-east4-a")];
  [near.rttMs, far.rttMs] = [8, 2];
  const kv = await open(cluster, { region: "asia-southeast1" });
  expect(kv.connectedDatacenter).toBe("us-east4-a");
  [near.rttMs, far.rttMs] = [1, 220];
  await vi.advanceTimersByTimeAsync(3_000);
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  kv.close();
});

test("open: a dead seed does not matter beside a live one", async () => {
  const cluster = createThreeRegions();
  cluster.kill("us-east4-a");
  const kv = await open(cluster, { seeds: ["us-east4-a:1", "nowhere:1", "europe-west3-a:1"] });
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  kv.close();
});

test("open: a named address is used before the one that the cluster has for the datacenter", async () => {
  const cluster = createThreeRegions();
  for (const place of cluster.datacenters) {
    place.addressAnnounced = "inside:1";
  }
  const kv = await open(cluster, { seeds: ["us-east4-a=us-east4-a:1", "europe-west3-a:1"] });
  expect(kv.connectedDatacenter).toBe("europe-west3-a");
  cluster.kill("europe-west3-a");
  await passing(kv.get(["a"]));
  expect(kv.connectedDatacenter).toBe("us-east4-a");
  kv.close();
});

test("open: without a live seed the error names each one and its reason", async () => {
  const cluster = createThreeRegions();
  const error = await errorOf(openFakeKv(cluster, { seeds: ["nowhere:1", "elsewhere:1"] }));
  expect(error.code).toBe("unreachable");
  expect(error.message).toContain("nowhere:1 (connection refused)");
  expect(error.message).toContain("elsewhere:1 (connection refused)");
});

test("open: a datacenter that is not ready is skipped", async () => {
  const cluster = createThreeRegions();
  cluster.at("asia-southeast1-a").health = "not_ready";
  const kv = await open(cluster);
  expect(kv.connectedDatacenter).toBe("europe-west3-a");
  kv.close();
});

test("open: the timeout covers finding the cluster and the first datacenter that answers", async () => {
  const cluster = createThreeRegions();
  for (const place of cluster.datacenters) {
    place.health = "paused";
  }
  const opening = await passing(openFakeKv(cluster, { timeoutMs: 500 }));
  expect(opening.result).toMatchObject({ code: "unreachable", message: expect.stringContaining("no answer") });
  expect(opening.tookMs).toBeLessThan(510);
  for (const place of cluster.datacenters) {
    place.health = "not_ready";
  }
  const measuring = await passing(openFakeKv(cluster, { timeoutMs: 700 }));
  expect(measuring.result).toMatchObject({
    code: "unreachable",
    message: expect.stringContaining("is not ready"),
  });
  expect(measuring.tookMs).toBeLessThan(710);
});

test("open: a cluster that becomes ready in time is waited for", async () => {
  const cluster = createThreeRegions();
  for (const place of cluster.datacenters) {
    place.health = "not_ready";
  }
  const opening = open(cluster, { timeoutMs: 5_000 });
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.at("us-east4-b").health = "up";
  const kv = await opening;
  expect(kv.connectedDatacenter).toBe("us-east4-b");
  kv.close();
});

test("routing: eventual reads go to the nearest datacenter, leader requests directly to the primary region", async () => {
  const cluster = createThreeRegions("us-east4");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  expect((await passing(kv.get(["a"], { consistency: "eventual" }))).result).toMatchObject({
    provenance: { datacenter: "asia-southeast1-a" },
  });
  const { result, tookMs } = await passing(kv.get(["a"]));
  expect(result).toMatchObject({ provenance: { region: "us-east4" } });
  expect(tookMs).toBeLessThan(225);
  await passing(kv.set(["a"], 1));
  expect(cluster.at("asia-southeast1-a").operationsReceived).toHaveLength(1);
  expect(kv.connectedDatacenter).toBe("asia-southeast1-a");
  kv.close();
});

test("routing: without a live datacenter in the primary region the nearest one is asked all the same", async () => {
  const cluster = createThreeRegions("us-east4");
  const kv = await open(cluster);
  cluster.kill("us-east4-a");
  cluster.kill("us-east4-b");
  await vi.advanceTimersByTimeAsync(1_000);
  expect((await passing(kv.get(["a"]))).result).toMatchObject({ provenance: { datacenter: "asia-southeast1-a" } });
  kv.close();
});

test("leader: its requests go directly to it from the first operation", async () => {
  for (const [leader, expected] of [
    ["us-east4-a", [2, 0]],
    ["us-east4-b", [0, 2]],
  ] as const) {
    const cluster = createLedFrom(leader);
    const kv = await open(cluster);
    await vi.advanceTimersByTimeAsync(1_000);
    await passing(kv.set(["a"], 1));
    await passing(kv.get(["a"]));
    expect(receivedInAmerica(cluster)).toEqual(expected);
    kv.close();
  }
});

test("leader: eventual reads go to the nearest datacenter all the same", async () => {
  const cluster = createLedFrom("us-east4-b");
  const kv = await open(cluster);
  const { result } = await passing(kv.get(["a"], { consistency: "eventual" }));
  expect(result).toMatchObject({ provenance: { datacenter: "asia-southeast1-a", strong: false } });
  kv.close();
});

test("leader: the response to a forwarded strong read redirects later requests", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.leader = cluster.at("us-east4-b").datacenter;
  expect((await passing(kv.get(["a"]))).result).toMatchObject({ provenance: { datacenter: "us-east4-b" } });
  await passing(kv.get(["a"]));
  expect(receivedInAmerica(cluster)).toEqual([1, 1]);
  kv.close();
});

test("leader: a write-only client follows a new leader within a second and a ping", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.leader = cluster.at("us-east4-b").datacenter;
  await passing(kv.set(["a"], 1));
  await vi.advanceTimersByTimeAsync(1_300);
  const before = receivedInAmerica(cluster);
  await passing(kv.set(["a"], 2));
  expect(before).toEqual([1, 0]);
  expect(receivedInAmerica(cluster)).toEqual([1, 1]);
  kv.close();
});

test("leader: a client without leader requests does not look it up", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  const { pingsReceived } = cluster.at("us-east4-a");
  await passing(kv.get(["a"], { consistency: "eventual" }));
  await vi.advanceTimersByTimeAsync(5_000);
  expect(cluster.at("us-east4-a").pingsReceived).toBe(pingsReceived);
  await passing(kv.set(["a"], 1));
  await vi.advanceTimersByTimeAsync(5_000);
  // The first write after a pause causes one lookup at once, and one at the next recheck.
  expect(cluster.at("us-east4-a").pingsReceived).toBe(pingsReceived + 2);
  kv.close();
});

test("leader: when it dies its work goes to the next datacenter of its region at once, and to the new leader later", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  const writing = kv.set(["a"], 1);
  await vi.advanceTimersByTimeAsync(5);
  cluster.leader = cluster.at("us-east4-b").datacenter;
  cluster.kill("us-east4-a");
  const { result, tookMs } = await passing(writing);
  expect(result).toMatchObject({ ok: true });
  expect(tookMs).toBeLessThan(250);
  expect(cluster.versionstamps.size).toBe(1);
  cluster.at("us-east4-a").health = "up";
  await vi.advanceTimersByTimeAsync(3_000);
  const [fromOld] = receivedInAmerica(cluster);
  await passing(kv.set(["a"], 2));
  expect(receivedInAmerica(cluster)[0]).toBe(fromOld);
  kv.close();
});

test("leader: a node that knows no leader is skipped for its neighbour", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.at("us-east4-a").refuses = "no_leader";
  cluster.leader = cluster.at("us-east4-b").datacenter;
  await passing(kv.set(["a"], 1));
  await passing(kv.set(["a"], 2));
  expect(receivedInAmerica(cluster)).toEqual([1, 2]);
  kv.close();
});

test("leader: without a direct path, its requests take the fastest one that works", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  await vi.advanceTimersByTimeAsync(1_000);
  cluster.at("us-east4-a").refuses = "no_leader";
  await passing(kv.set(["a"], 1));
  await vi.advanceTimersByTimeAsync(3_000);
  const nearest = cluster.at("asia-southeast1-a").operationsReceived;
  const before = nearest.length;
  await passing(kv.set(["a"], 2));
  expect(nearest.length).toBe(before + 1);
  kv.close();
});

test("probes: a healthy cluster gets none, and they end once a failed path has recovered", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster);
  const probesAfterWrites = async (): Promise<number> => {
    for (let i = 0; i < 10; i++) {
      await vi.advanceTimersByTimeAsync(4_000);
      await passing(kv.set(["a"], i));
    }
    return cluster.datacenters.reduce((sum, { probesReceived }) => sum + probesReceived, 0);
  };
  expect(await probesAfterWrites()).toBe(0);
  cluster.at("us-east4-a").refuses = "no_leader";
  expect(await probesAfterWrites()).toBeGreaterThan(0);
  cluster.at("us-east4-a").refuses = null;
  expect(await probesAfterWrites()).toBe(await probesAfterWrites());
  kv.close();
});

test("remeasuring: clients that start together spread their pings over the period", async () => {
  const cluster = createThreeRegions();
  const opening = Promise.all(Array.from({ length: 60 }, (_, i) => openFakeKv(cluster, { clientDigits: `${10 + i}` })));
  await vi.advanceTimersByTimeAsync(750);
  const clients = await opening;
  const pingsBySecond: number[] = [];
  for (let second = 0; second < 33; second++) {
    cluster.at("europe-west3-a").pingsReceived = 0;
    if (second === 20) {
      // A call keeps the clients from becoming idle.
      void Promise.all(clients.map((kv) => kv.get(["a"], { consistency: "eventual" })));
    }
    await vi.advanceTimersByTimeAsync(1_000);
    pingsBySecond.push(cluster.at("europe-west3-a").pingsReceived);
  }
  // Each client sends three pings per measurement.
  expect(pingsBySecond.reduce((a, b) => a + b)).toBeGreaterThanOrEqual(180);
  expect(Math.max(...pingsBySecond)).toBeLessThan(90);
  for (const kv of clients) {
    kv.close();
  }
});

test.for([
  ["strong", "us-east4-a (sent, no answer yet)", /asia-southeast1-a[^(]* \(not the leader\)/],
  ["eventual", "asia-southeast1-a (sent, no answer yet)", /us-east4-a[^(]* \(not nearer than asia-southeast1-a\)/],
] as const)(
  "deadline: the error of a %s read says why each datacenter was passed over",
  async ([consistency, tried, reason]) => {
    const cluster = createLedFrom("us-east4-a");
    cluster.kill("europe-west3-a");
    const kv = await open(cluster, { timeoutMs: 1_000 });
    await vi.advanceTimersByTimeAsync(1_000);
    for (const place of cluster.datacenters) {
      place.streamsStuck = true;
    }
    const { message } = await errorOf(kv.get(["a"], { consistency, timeoutMs: 100 }));
    const [attempts, passedOver] = message.split("; passed over ");
    expect(attempts).toContain(tried);
    expect(passedOver).toMatch(reason);
    expect(passedOver).toContain("europe-west3-a (connection refused)");
    for (const { datacenter } of cluster.datacenters) {
      expect(message.split(new RegExp(`(?<!than )${datacenter}`)), datacenter).toHaveLength(2);
    }
    kv.close();
  },
);

test("deadline: the error names the datacenters that do not reach the leader", async () => {
  const cluster = createLedFrom("us-east4-a");
  const kv = await open(cluster, { timeoutMs: 3_000 });
  for (const place of cluster.datacenters) {
    place.refuses = "no_leader";
  }
  expect((await errorOf(kv.get(["a"]))).message).toMatch(/; passed over .*\(does not reach the leader\)$/);
  kv.close();
});
