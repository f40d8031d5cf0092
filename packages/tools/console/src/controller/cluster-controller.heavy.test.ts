import { parseDatacenterId } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, onTestFinished, test } from "vitest";
import type { Scene } from "../protocol/scene.ts";
import type { ActionOutcome, Event, Sample, Update } from "../protocol/update.ts";
import type { UserAction } from "../protocol/user-action.ts";
import { ClusterController } from "./cluster-controller.ts";
import { ownClusterRunner } from "./own-cluster-runner.ts";

const VIRGINIA = "us-east4";
const SINGAPORE = "asia-southeast1";
const IN_SINGAPORE = [`${SINGAPORE}-a`, `${SINGAPORE}-b`].map(parseDatacenterId);

/** A cluster on virtual time, with a controller and a subscriber. */
async function onStage() {
  const topology = findPreset("deploy");
  if (topology === undefined) {
    throw new Error("there is no preset deploy");
  }
  const cluster = await createSimCluster({ topology, seed: 7, regionLeaseMs: null });
  const updates: Update[] = [];
  const waiting = new Set<() => void>();
  const controller = new ClusterController({
    cluster,
    scenarios: ownClusterRunner(cluster),
    onUpdates: (published) => {
      updates.push(...published);
      for (const check of waiting) {
        check();
      }
    },
  });
  const over = new AbortController();
  const running = controller.run(over.signal);
  onTestFinished(async () => {
    over.abort();
    await running;
    await cluster.close();
  });
  const until = <T>(find: () => T | undefined): Promise<T> =>
    new Promise((resolve) => {
      const check = (): void => {
        const found = find();
        if (found !== undefined) {
          waiting.delete(check);
          resolve(found);
        }
      };
      waiting.add(check);
      check();
    });
  const events = (): readonly Event[] => updates.flatMap((one) => (one.kind === "event" ? [one.event] : []));
  const scene = (): Scene | undefined => updates.flatMap((one) => (one.kind === "scene" ? [one.scene] : [])).at(-1);
  const samples = (): readonly Sample[] => updates.flatMap((one) => (one.kind === "sample" ? [one.sample] : []));
  const outcomeOf = async (act: UserAction): Promise<ActionOutcome> => {
    const { id } = controller.act(act);
    const ended = await until(() => events().find((event) => event.kind === "ended" && event.id === id));
    return ended.kind === "ended" ? ended.outcome : { kind: "done" };
  };
  const inflict = (action: FaultAction): Promise<ActionOutcome> => outcomeOf({ kind: "fault", action });
  return { controller, cluster, until, events, scene, samples, outcomeOf, inflict };
}

const set = (value: string): Extract<UserAction, { kind: "set" }> => ({
  kind: "set",
  client: "a",
  region: VIRGINIA,
  key: "cart",
  value,
});
const get = (region: string, consistency: "strong" | "eventual"): UserAction => ({
  kind: "get",
  client: "b",
  region,
  key: "cart",
  consistency,
});

test("eventual read: the leader's version follows it, with its commit time", async () => {
  const { outcomeOf, until, events } = await onStage();
  await outcomeOf(set("one"));
  const written = await outcomeOf(set("two"));
  expect(await outcomeOf(get(SINGAPORE, "eventual"))).toMatchObject({ region: SINGAPORE, isStrong: false });
  const verified = await until(() => events().find((event) => event.kind === "verified"));
  expect(written).toMatchObject({ version: { value: "two", versionstamp: verified.latest.versionstamp } });
  expect(verified.latest.committedAtMs).toBeLessThan(events().findLast(({ kind }) => kind === "ended")?.atMs ?? 0);
});

test("write with a reader: the read follows the acknowledgement at once, although its client had to be opened", async () => {
  const { controller, until, events } = await onStage();
  const reader = { client: "b", region: SINGAPORE, consistency: "eventual" } as const;
  controller.act({ kind: "set", client: "a", region: VIRGINIA, key: "cart", value: "one", reader });
  const ends = () => events().filter((event) => event.kind === "ended");
  const read = await until(() => ends()[1]);
  expect(read.outcome).toMatchObject({ kind: "read", value: null });
  // Far less than the 110 ms that the write takes to Singapore.
  expect(read.atMs - (ends()[0]?.atMs ?? 0)).toBeLessThan(20);
});

test("write: a number that would be rounded is refused, and its neighbour is saved", async () => {
  const { outcomeOf } = await onStage();
  expect(await outcomeOf(set("12345678901234567890"))).toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining("cannot be represented exactly"),
  });
  expect(await outcomeOf(set("1234567890123456"))).toMatchObject({ version: { value: "1234567890123456" } });
  const remedy = await outcomeOf({ ...set('{"$bigint":"12345678901234567890"}'), key: "12345678901234567890" });
  expect(remedy).toMatchObject({ version: { value: '"12345678901234567890n"' } });
});

test("strong read: crosses the WAN, and its legs add up to the client's latency", async () => {
  const { outcomeOf, events } = await onStage();
  await outcomeOf(set("one"));
  const read = await outcomeOf(get(SINGAPORE, "strong"));
  expect(read).toMatchObject({ kind: "read", value: "one", region: VIRGINIA, isStrong: true });
  const legs = events().findLast((event) => event.kind === "path")?.legs ?? [];
  expect(legs.map(({ from, to }) => [from, to])).toEqual([
    [SINGAPORE, expect.stringContaining(VIRGINIA)],
    [expect.stringContaining(VIRGINIA), SINGAPORE],
  ]);
  expect((legs.at(-1)?.arrivedAtMs ?? 0) - (legs[0]?.sentAtMs ?? 0)).toBeGreaterThan(200);
});

test("write: its legs include a second datacenter, and its trace continues until all replicas have it", async () => {
  const { outcomeOf, until, events } = await onStage();
  await outcomeOf(set("one"));
  const { legs } = await until(() => events().find((event) => event.kind === "path"));
  expect(legs.map(({ what }) => what)).toEqual([
    "to the leader",
    "to a second disk",
    "it is durable there",
    "acknowledged",
  ]);
  const trace = await until(() => events().find((event) => event.kind === "trace"));
  const places = trace.kind === "trace" ? trace.spaceTime.places : [];
  expect(places).toHaveLength(8); // its client and seven datacenters
});

test("watched key: every region shows its own value, first the old one and then the new one", async () => {
  const { outcomeOf, until, scene } = await onStage();
  await outcomeOf({ kind: "watch", key: "cart" });
  await outcomeOf(set("one"));
  const valueIn = (region: string) => {
    const version = scene()?.watched?.values.find((one) => one.region === region)?.version;
    return typeof version === "object" ? version.value : version;
  };
  await until(() => (valueIn(SINGAPORE) === "one" ? true : undefined));
  await outcomeOf(set("two"));
  await until(() => (valueIn(VIRGINIA) === "two" ? true : undefined));
  expect(valueIn(SINGAPORE)).toBe("one");
  await until(() => (valueIn(SINGAPORE) === "two" ? true : undefined));
});

test("partition: is reported however it was injected, the region lags, and healing ends it", async () => {
  const { cluster, until, events, scene, samples, inflict } = await onStage();
  // Until a new replica has had a round trip to the leader, its age is unknown.
  await until(() => samples()[4]);
  await cluster.inflict({ kind: "partition", a: SINGAPORE, b: null, oneWay: false });
  const broken = await until(() => events().find((event) => event.kind === "broken"));
  expect(broken).toMatchObject({
    places: [SINGAPORE],
    says: expect.stringContaining("do not reach each other"),
  });
  const ageMs = () => scene()?.regions.find(({ region }) => region === SINGAPORE)?.ageMs ?? 0;
  await until(() => (ageMs() > 1_000 ? true : undefined));
  await inflict({ kind: "heal", a: null, b: null });
  const healed = await until(() => events().find((event) => event.kind === "healed"));
  expect(healed).toMatchObject({ id: broken.kind === "broken" && broken.id });
});

test("forced failover: the page receives the new leader, the lost writes and their branch", async () => {
  const { cluster, until, events, outcomeOf, inflict } = await onStage();
  await outcomeOf(set("kept"));
  await until(() => events().find((event) => event.kind === "trace"));
  await inflict({ kind: "partition", a: VIRGINIA, b: null, oneWay: false });
  await outcomeOf(set("lost"));
  const voters = cluster.nodes.filter(({ region }) => region === VIRGINIA).map(({ datacenter }) => datacenter);
  await inflict({ kind: "kill", datacenters: voters });
  const moved = await inflict({ kind: "failover", to: "europe-west3" as never, force: true });
  expect(moved).toMatchObject({ kind: "failed_over", lost: { commits: 1 } });
  const primary = await until(() => events().find((event) => event.kind === "new_primary"));
  expect(primary).toMatchObject({ region: "europe-west3", epoch: 1 });
  await inflict({ kind: "heal", a: null, b: null });
  await inflict({ kind: "restart", datacenters: voters, stopFirst: false });
  const kept = await until(() => events().find((event) => event.kind === "branch_kept"));
  expect(kept).toMatchObject({ datacenter: expect.stringContaining(VIRGINIA) });
  // The entry that took the lost write's index is not traced in its name.
  const lostWrite = events().findLast((event) => event.kind === "acted" && event.act.kind === "set");
  const traces = events()
    .filter((event) => event.kind === "trace")
    .filter(({ id }) => lostWrite?.kind === "acted" && id === lostWrite.id);
  expect(traces.flatMap(({ spaceTime }) => spaceTime.steps).filter(({ place }) => !place.includes(VIRGINIA))).toEqual(
    [],
  );
});

test("queue: a listening client receives another client's message", async () => {
  const { controller, until, events, outcomeOf } = await onStage();
  controller.act({ kind: "listen", client: "b", region: SINGAPORE });
  await outcomeOf({ kind: "enqueue", client: "a", region: VIRGINIA, value: "parcel" });
  const delivered = await until(() => events().find((event) => event.kind === "delivered"));
  expect(delivered).toMatchObject({ value: "parcel" });
});

test("scenario: it runs on the cluster, and its expectations are checked while a key is watched", async () => {
  const { outcomeOf, scene, until, samples } = await onStage();
  const scenario = `
name: short
duration: 2s
workloads:
  - { name: readers, clientRegion: ${SINGAPORE}, keys: { count: 5 }, ratePerSecond: 20, mix: { write: 20, strongRead: 20, eventualRead: 60 } }
expectations:
  - { metric: durability.lost, equals: 0 }
`;
  await outcomeOf({ kind: "watch", key: "greeting" });
  expect(await outcomeOf({ kind: "run", scenario })).toEqual({ kind: "done" });
  await until(() => (scene()?.run?.step === "done" ? true : undefined));
  expect(scene()?.run?.checks.length).toBeGreaterThan(0);
  expect(scene()?.run?.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(samples().flatMap(({ latencies }) => latencies)).toContainEqual(
    expect.objectContaining({ region: SINGAPORE, operation: "eventual_read" }),
  );
});

test("mistakes: an unknown region and an invalid scenario get error messages", async () => {
  const { outcomeOf } = await onStage();
  expect(await outcomeOf(get("singapore", "strong"))).toMatchObject({
    kind: "failed",
    code: "invalid_argument",
    message: expect.stringContaining(SINGAPORE),
  });
  expect(await outcomeOf({ kind: "run", scenario: "name: x\nduration: soon\n" })).toMatchObject({
    kind: "failed",
    code: "invalid_config",
    message: expect.stringContaining("scenario:2:11"),
  });
});

test("controller: an idle cluster has no lag to show, and light traffic shows half a round trip", async () => {
  const { controller, until, samples } = await onStage();
  const idle = await until(() => samples()[12]);
  expect([idle.hasWrites, ...idle.regions.map(({ lagMs }) => lagMs)]).toEqual([false, null, null, null]);
  controller.act({ kind: "traffic" });
  const busy = await until(() => samples()[24]);
  expect(busy.hasWrites).toBe(true);
  expect(busy.regions.find(({ region }) => region === SINGAPORE)?.lagMs).toBeCloseTo(221 / 2, -1);
  expect(new Set(busy.latencies.map(({ region }) => region)).size).toBe(3);
});

test("pause: the region's lag grows by the time since the first held write, and drops after the heal", async () => {
  const { controller, cluster, until, events, scene, samples, inflict } = await onStage();
  const lagMsAt = async (atMs: number) => {
    const { regions } = await until(() => samples().find((sample) => sample.atMs >= atMs));
    return regions.find(({ region }) => region === SINGAPORE)?.lagMs;
  };
  await cluster.inflict({ kind: "lag", datacenters: IN_SINGAPORE, lag: "pause" });
  // An idle pause holds nothing, so its length is no lag.
  expect(await lagMsAt(5_000)).toBeNull();
  const { atMs } = controller.act({ kind: "traffic" });
  for (const heldMs of [3_000, 20_000]) {
    expect(await lagMsAt(atMs + heldMs)).toBeCloseTo(heldMs, -3);
  }
  expect(scene()?.regions.at(-1)).toMatchObject({
    region: SINGAPORE,
    delay: "pause",
    lagEntries: expect.closeTo(0, -1),
  });
  expect(scene()?.datacenters.at(-1)).toMatchObject({ state: "up", ageMs: expect.closeTo(20_000, -3) });
  await inflict({ kind: "lag", datacenters: IN_SINGAPORE, lag: null });
  expect(await lagMsAt(controller.nowMs + 1_000)).toBeCloseTo(221 / 2, -1);
  expect(events().filter(({ kind }) => kind === "broken" || kind === "healed")).toMatchObject([
    { kind: "broken", says: "Singapore: replication paused" },
    { kind: "healed" },
  ]);
});

test("pause: a region has no delay while one of its datacenters follows, or while it is cut off", async () => {
  const { controller, until, scene, inflict } = await onStage();
  const delayAfter = async (action: FaultAction) => {
    await inflict(action);
    const atMs = controller.nowMs + 5_000;
    return (await until(() => ((scene()?.atMs ?? 0) >= atMs ? scene() : undefined))).regions.at(-1)?.delay;
  };
  expect(await delayAfter({ kind: "lag", datacenters: IN_SINGAPORE.slice(0, 1), lag: "pause" })).toBeUndefined();
  expect(await delayAfter({ kind: "lag", datacenters: IN_SINGAPORE.slice(1), lag: 2_000 })).toBe(2_000);
  expect(await delayAfter({ kind: "lag", datacenters: IN_SINGAPORE, lag: "pause" })).toBe("pause");
  expect(await delayAfter({ kind: "partition", a: SINGAPORE, b: null, oneWay: false })).toBeUndefined();
});
