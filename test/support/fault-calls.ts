// The fault calls that a test may make on a simulated cluster and on containers alike.
import type { StartedKvorumCluster } from "@kvorum/testcontainers";
import type { EmulatedCluster } from "kvorum/testing";
import { expect } from "vitest";

const [US, EUROPE] = ["us-east4", "europe-west3"];

export async function expectFaultCalls(cluster: EmulatedCluster | StartedKvorumCluster): Promise<void> {
  const links = () => ("links" in cluster ? cluster.links : cluster.linkChanges);
  const calls: readonly (readonly [() => unknown, object])[] = [
    [() => cluster.partition(EUROPE), { to: null, partitioned: true }],
    [() => cluster.isolate(EUROPE), { to: null, partitioned: true }],
    [() => cluster.partition(US, EUROPE, { oneWay: true }), { bothWays: false }],
    [() => cluster.slow(US, EUROPE, 400), { rttMs: 400 }],
    [() => cluster.slow(EUROPE, null, { rttMs: 300 }), { rttMs: 300 }],
    [() => cluster.loss(US, EUROPE, { percent: 5 }), { lossPercent: 5 }],
    [() => cluster.bandwidth(US, EUROPE, 1e6), { bandwidthBytesPerSecond: 1e6 }],
  ];
  for (const [inject, change] of calls) {
    await inject();
    expect(links()).toMatchObject([change]);
    await cluster.heal();
  }
  await expect(async () => cluster.slow(US, EUROPE, {} as never)).rejects.toThrow("{ rttMs }");

  using kv = await cluster.client(US, { timeoutMs: 30_000 });
  const nowMs = () => ("nowMs" in cluster ? cluster.nowMs : performance.now());
  await cluster.slowDisk(US, 100);
  const startedAtMs = nowMs();
  await kv.set(["a"], 1);
  expect(nowMs() - startedAtMs).toBeGreaterThan(95);
  await cluster.heal(US);
  await cluster.adversary(60_000);
  await kv.set(["a"], 2);
  expect((await kv.get(["a"], { consistency: "eventual" })).value).not.toBe(2);
  await cluster.adversary(null);

  for (const [inject, undo] of [
    ["disconnect", "reconnect"],
    ["stop", "restart"],
  ] as const) {
    using far = await cluster.client(EUROPE, { consistency: "eventual", timeoutMs: 30_000 });
    await cluster[inject](EUROPE);
    await kv.set(["b"], inject);
    // A disconnected replica serves what it has. In place of a stopped one, the primary region answers.
    expect((await far.get(["b"])).provenance.region).toBe(inject === "stop" ? US : EUROPE);
    expect((await far.get(["b"])).value).not.toBe(inject === "stop" ? null : inject);
    await cluster[undo](EUROPE);
  }
}
