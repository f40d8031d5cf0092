import type { ClusterStatus } from "@kvorum/cluster";
import { nodeStatus } from "@kvorum/cluster/testing/node-status";
import type { SentMessages } from "@kvorum/protocol";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset, type Topology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { flowsBetween, linkDelaysOf, type Poll } from "./live-flows.ts";

const HERE = nodeStatus().datacenter;
const QUIET: SentMessages = {
  to: "dc-far" as never,
  append: 0,
  ship: 0,
  request: 0,
  answer: 0,
  heartbeat: 0,
  other: 0,
};

function poll(atMs: number, sent: Partial<SentMessages> | null): Poll {
  const node = sent === null ? null : nodeStatus({ sentMessages: [{ ...QUIET, ...sent }] });
  return { atMs, status: { datacenters: [{ datacenter: HERE, node }] } as unknown as ClusterStatus };
}

test("live flows: messages sent between two polls are spread over the interval", () => {
  const flows = flowsBetween(poll(1_000, { ship: 10 }), poll(1_300, { ship: 17 }), () => 80);
  expect(flows).toEqual([
    { kind: "ship", from: HERE, to: "dc-far", messages: 2, sentAtMs: 1_050, arrivesAtMs: 1_130 },
    { kind: "ship", from: HERE, to: "dc-far", messages: 2, sentAtMs: 1_150, arrivesAtMs: 1_230 },
    { kind: "ship", from: HERE, to: "dc-far", messages: 3, sentAtMs: 1_250, arrivesAtMs: 1_330 },
  ]);
});

test("live flows: messages on a cut link never arrive", () => {
  const flows = flowsBetween(poll(0, {}), poll(200, { append: 1 }), () => null);
  expect(flows).toMatchObject([{ kind: "append", messages: 1, sentAtMs: 100, arrivesAtMs: null }]);
});

test("live flows: a restarted process counts from zero, and an unresponsive one reports nothing", () => {
  expect(flowsBetween(poll(0, { other: 50 }), poll(200, { other: 1 }), () => 1)).toMatchObject([{ messages: 1 }]);
  expect(flowsBetween(poll(0, null), poll(200, { other: 50 }), () => 1)).toEqual([]);
});

test("live flows: messages and faults of a datacenter that is not a member are left out", () => {
  const removed = { to: "removed" as never };
  const active = ["removed", "europe-west3"].map((from) => ({ from, to: null, bothWays: true, partitioned: true }));
  const delays = linkDelaysOf(findPreset("deploy") as Topology, { enabled: true, active });
  expect(flowsBetween(poll(0, removed), poll(200, { ...removed, ship: 1 }), delays)).toEqual([]);
  expect(delays("us-east4-a", "europe-west3-a")).toBeNull();
});

test("live flows: a write crosses the WAN once, to a region's relay, with the link's latency", async () => {
  const topology = findPreset("deploy") as Topology;
  await using cluster = await createSimCluster({ topology, seed: 7, regionLeaseMs: null });
  const lookNow = async (): Promise<Poll> => ({ atMs: cluster.clock.nowMs(), status: await cluster.status() });
  const before = await lookNow();
  const region = topology.primaryRegion;
  using kv = await cluster.openClient({ region, name: "writer", timeoutMs: 5_000 });
  await kv.set(["key"], "value");
  await cluster.clock.sleepUntil(cluster.clock.nowMs() + 500, new AbortController().signal);
  const flows = flowsBetween(before, await lookNow(), linkDelaysOf(topology, await cluster.links()));
  const toSingapore = flows.filter(
    ({ kind, from, to }) => kind === "ship" && from.startsWith("us-") && to.startsWith("asia-"),
  );
  expect(new Set(toSingapore.map(({ to }) => to)).size).toBe(1);
  const [{ sentAtMs, arrivesAtMs } = { sentAtMs: 0, arrivesAtMs: 0 }] = toSingapore;
  expect((arrivesAtMs ?? 0) - sentAtMs).toBeCloseTo(110, -1);
});
