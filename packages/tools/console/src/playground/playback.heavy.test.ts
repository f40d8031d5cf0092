import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Command, Moment } from "../protocol/channel.ts";
import type { TimeState, Update } from "../protocol/update.ts";
import type { UserAction } from "../protocol/user-action.ts";
import { IN_TRANSIT_MS } from "./limits.ts";
import { parseMoment } from "./parse-moment.ts";
import { Playback } from "./playback.ts";

const VIRGINIA = "us-east4";
const FRANKFURT = "europe-west3";
const SINGAPORE = "asia-southeast1";
const SCREEN_MS = 1_000 / 60;

const inflict = (action: FaultAction): UserAction => ({ kind: "fault", action });
const at = (name: string) => [parseDatacenterId(name)];
const set = (key: string, value: string): UserAction => ({ kind: "set", client: "a", region: VIRGINIA, key, value });
const get = (consistency: "eventual" | "strong"): UserAction => ({
  kind: "get",
  client: "b",
  region: SINGAPORE,
  key: "cart",
  consistency,
});
const SCENARIO = `
name: busy
duration: 2s
workloads:
  - { name: readers, clientRegion: ${SINGAPORE}, keys: { count: 5 }, ratePerSecond: 40, mix: { write: 20, strongRead: 20, eventualRead: 60 } }
timeline:
  - { at: 1s, fault: { kind: loss, a: ${VIRGINIA}, b: ${FRANKFURT}, percent: 10 } }
`;

/** Timed actions: a scenario, client operations, every kind of fault, and a region loss. */
const RECORDING: readonly (readonly [number, UserAction])[] = [
  [10, { kind: "run", scenario: SCENARIO }],
  [5_100, { kind: "watch", key: "cart" }],
  [5_250, set("cart", "one")],
  [5_250, get("eventual")],
  [5_400.7, { kind: "listen", client: "b", region: SINGAPORE }],
  [5_500, { kind: "enqueue", client: "a", region: VIRGINIA, value: "parcel" }],
  [6_000, inflict({ kind: "kill", datacenters: at("us-east4-b") })],
  [6_300, inflict({ kind: "slow-disk", datacenters: at("us-east4-c"), flushMs: 7 })],
  [7_000, inflict({ kind: "partition", a: SINGAPORE, b: null, oneWay: true })],
  [7_500, inflict({ kind: "restart", datacenters: at("us-east4-b"), stopFirst: false })],
  [7_600, inflict({ kind: "pause", datacenters: at("europe-west3-a") })],
  [8_000, inflict({ kind: "heal", a: null, b: null })],
  [8_200, inflict({ kind: "resume", datacenters: at("europe-west3-a") })],
  [8_500, inflict({ kind: "wipe", datacenters: at("europe-west3-b") })],
  [9_500, get("strong")],
  [15_000, inflict({ kind: "kill", datacenters: at("us-east4-c") })],
  [15_500, inflict({ kind: "restart", datacenters: at("us-east4-c"), stopFirst: false })],
  [16_000, inflict({ kind: "failover", to: parseRegion(FRANKFURT), force: false })],
  [18_000, { kind: "new_sessions" }],
  [19_000, set("cart", "two")],
];
const END_MS = 30_000;
const STEPS = 1_000;

async function createMachine(moment: Partial<Moment> = {}) {
  const published: Update[] = [];
  let onTime = (_time: TimeState): void => {};
  const machine = new Playback({
    onUpdates: (updates) => {
      published.push(...updates);
      for (const one of updates) {
        if (one.kind === "time") {
          onTime(one.time);
        }
      }
    },
    nextFrame: async () => SCREEN_MS,
  });
  const running = machine.run();
  onTestFinished(async () => {
    machine.close();
    await running;
  });
  /** Resolves with the next time update that matches. */
  const until = (isIt: (time: TimeState) => boolean): Promise<TimeState> =>
    new Promise((resolve) => {
      onTime = (time) => {
        if (isIt(time)) {
          onTime = () => {};
          resolve(time);
        }
      };
    });
  const send = async (sent: Command): Promise<TimeState> => {
    const time = until(({ way }) => way === undefined);
    machine.send(sent);
    return await time;
  };
  await send({ kind: "open", moment: { topology: "deploy", seed: 7, acts: [], atMs: 0, ...moment } });
  return { machine, published, until, send };
}

test("playback: a recording yields identical messages when played by frames, in one seek, or by steps", {
  tags: ["full"],
}, async () => {
  const { send, until, machine, published } = await createMachine();
  machine.send({ kind: "speed", speed: 1 });
  for (const [atMs, act] of RECORDING) {
    await until((time) => time.atMs >= atMs);
    machine.send({ kind: "act", act });
  }
  await until(({ atMs }) => atMs >= END_MS);
  const lived = await send({ kind: "speed", speed: 0 });
  const eventsLived = eventsOf(published);
  expect(failuresIn(published)).toEqual([]);
  expect(eventsLived.filter(({ kind }) => kind === "ended")).toHaveLength(RECORDING.length); // new sessions end the listen action

  await send({ kind: "go", atMs: 0 });
  published.length = 0;
  await send({ kind: "go", atMs: 0 });
  expect(await send({ kind: "go", atMs: lived.atMs })).toEqual(lived);
  expect(eventsOf(resent(published))).toEqual(eventsLived);

  await send({ kind: "go", atMs: 0 });
  for (let steps = 0; steps < STEPS; steps++) {
    await send({ kind: "step" });
  }
  expect(await send({ kind: "go", atMs: lived.atMs })).toEqual(lived);
});

test("playback: a visited moment is shown immediately, and the cluster catches up", async () => {
  const { machine, until, send, published } = await createMachine();
  await send({ kind: "act", act: set("cart", "one") });
  const { endMs } = await send({ kind: "go", atMs: 20_000 });
  const eventsThere = eventsOf(published.splice(0)).filter(({ atMs }) => atMs <= 4_000);
  const seen = until(() => true);
  const there = seen.then(() => until(({ way }) => way === undefined));
  machine.send({ kind: "go", atMs: 4_000 });
  expect(await seen).toMatchObject({ atMs: 4_000, endMs, way: { atMs: 0, toMs: 4_000 } });
  expect(eventsOf(published.splice(0))).toEqual(eventsThere);
  expect(await there).toMatchObject({ atMs: 4_000, traceHash: expect.any(String) });
  expect(eventsOf(published)).toEqual(eventsThere);
});

test("playback: a long seek reports its progress", async () => {
  const { machine, until } = await createMachine();
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const inTransit = until(({ way }) => way !== undefined);
  const there = inTransit.then(() => until(({ way }) => way === undefined));
  machine.send({ kind: "go", atMs: 60_000 });
  await new Promise((resolve) => setImmediate(resolve));
  vi.advanceTimersByTime(IN_TRANSIT_MS);
  expect((await inTransit).atMs).toBeLessThan(60_000);
  expect((await there).atMs).toBe(60_000);
});

test("playback: a step ends when the next message arrives, and shows it", async () => {
  const { send, published } = await createMachine();
  const hashes = new Set<string | null>();
  for (let steps = 0; steps < 20; steps++) {
    published.length = 0;
    const { atMs, traceHash } = await send({ kind: "step" });
    expect(atMs).toBeGreaterThan(0);
    hashes.add(traceHash);
  }
  expect(hashes.size).toBe(20);
});

test("playback: a new action after a rewind starts a new timeline", async () => {
  const { send, published } = await createMachine();
  await send({ kind: "go", atMs: 1_000 });
  await send({ kind: "act", act: set("cart", "one") });
  await send({ kind: "go", atMs: 2_000 });
  await send({ kind: "act", act: set("cart", "two") });
  const first = await send({ kind: "go", atMs: 5_000 });
  // Rewinding alone changes nothing: the recorded actions are replayed.
  expect(await send({ kind: "go", atMs: 1_500 })).toMatchObject({ atMs: 1_500, endMs: 5_000 });
  expect(await send({ kind: "go", atMs: 5_000 })).toEqual(first);
  await send({ kind: "go", atMs: 1_500 });
  published.length = 0;
  expect(await send({ kind: "act", act: set("cart", "another") })).toMatchObject({ endMs: 1_500 });
  const second = await send({ kind: "go", atMs: 5_000 });
  expect(second.traceHash).not.toBe(first.traceHash);
  const values = eventsOf(published).flatMap((event) =>
    event.kind === "acted" && event.act.kind === "set" ? [event.act.value] : [],
  );
  expect(values).toEqual(["another"]);
});

test("playback: a write while a replay plays discards the recorded actions that are still ahead", async () => {
  const acts = [
    { id: 1, atMs: 500, act: set("cart", "one") },
    { id: 2, atMs: 4_000, act: set("cart", "two") },
  ];
  const { machine, send, until, published } = await createMachine({ acts, atMs: 5_000 });
  published.length = 0;
  await send({ kind: "go", atMs: 0 });
  machine.send({ kind: "speed", speed: 1 });
  await until(({ atMs }) => atMs > 1_000);
  machine.send({ kind: "act", act: set("cart", "another") });
  expect(await until(({ atMs }) => atMs > 5_000)).toMatchObject({ speed: 1 });
  const values = eventsOf(published).flatMap((event) =>
    event.kind === "ended" && event.outcome.kind === "written" ? [event.outcome.version.value] : [],
  );
  expect(values).toEqual(["one", "another"]);
});

test("playback: a rewind starts with a new world update, and includes in-flight messages", async () => {
  const { send, published } = await createMachine();
  await send({ kind: "go", atMs: 3_000 });
  published.length = 0;
  await send({ kind: "go", atMs: 2_000 });
  const kinds = resent(published).map(({ kind }) => kind);
  expect(kinds[0]).toBe("world");
  expect(kinds.filter((kind) => kind === "scene")).toHaveLength(1);
  expect(kinds.at(-1)).toBe("time");
  const flows = published.flatMap((updates) => (updates.kind === "flows" ? updates.flows : []));
  expect(flows.length).toBeGreaterThan(0);
  expect(flows.every(({ arrivesAtMs }) => arrivesAtMs !== null && arrivesAtMs > 2_000)).toBe(true);
});

test("playback: of several queued seeks only the last is executed", async () => {
  const { machine, until } = await createMachine();
  for (const atMs of [60_000, 30_000, 50_000, 700]) {
    machine.send({ kind: "go", atMs });
  }
  expect(await until(({ atMs }) => atMs === 700)).toMatchObject({ atMs: 700 });
});

test("playback: an action between two seeks runs at the first one's target", async () => {
  const { machine, until, published } = await createMachine();
  machine.send({ kind: "go", atMs: 4_000 });
  machine.send({ kind: "act", act: set("cart", "one") });
  machine.send({ kind: "go", atMs: 5_000 });
  await until(({ atMs }) => atMs === 5_000);
  expect(eventsOf(published)).toContainEqual(expect.objectContaining({ kind: "acted", atMs: 4_000 }));
});

test("playback: an invalid moment is rejected with a message, and the current run continues", async () => {
  const { machine, send, published } = await createMachine();
  const atOnce = await send({ kind: "go", atMs: 400 });
  machine.send({ kind: "open", moment: { topology: "moon", seed: 1, acts: [], atMs: 0 } });
  expect(await send({ kind: "speed", speed: 0 })).toEqual(atOnce);
  expect(published).toContainEqual({ kind: "notice", message: expect.stringContaining("there is no topology moon") });
});

test("flows: messages of clients and datacenters, and null for those that are lost", async () => {
  const { send, published } = await createMachine();
  await send({ kind: "act", act: inflict({ kind: "partition", a: SINGAPORE, b: null, oneWay: false }) });
  await send({ kind: "act", act: set("cart", "one") });
  for (let steps = 0; steps < 200; steps++) {
    await send({ kind: "step" });
  }
  const flows = published.flatMap((updates) => (updates.kind === "flows" ? updates.flows : []));
  expect(flows).toContainEqual(expect.objectContaining({ kind: "request", from: VIRGINIA }));
  expect(flows).toContainEqual(expect.objectContaining({ kind: "answer", to: VIRGINIA }));
  expect(flows).toContainEqual(expect.objectContaining({ kind: "append" }));
  expect(flows).toContainEqual(expect.objectContaining({ kind: "ship", to: expect.stringContaining(FRANKFURT) }));
  const cutOff = flows.filter(({ from, to }) => to.startsWith(SINGAPORE) !== from.startsWith(SINGAPORE));
  expect(cutOff.length).toBeGreaterThan(0);
  expect(cutOff.filter(({ sentAtMs }) => sentAtMs > 0).every(({ arrivesAtMs }) => arrivesAtMs === null)).toBe(true);
});

/** The updates of the replay, without the cached ones that precede them. */
function resent(published: readonly Update[]): readonly Update[] {
  return published.slice(published.findLastIndex(({ kind }) => kind === "world"));
}

function eventsOf(published: readonly Update[]) {
  return published.flatMap((updates) => (updates.kind === "event" ? [updates.event] : []));
}

function failuresIn(published: readonly Update[]) {
  return eventsOf(published).filter((event) => event.kind === "ended" && event.outcome.kind === "failed");
}

test("playback: a scenario starts the cluster that it specifies", async () => {
  const { send, published } = await createMachine();
  const workload =
    "{ name: readers, clientRegion: local, keys: { count: 5 }, ratePerSecond: 5, mix: { eventualRead: 100 } }";
  const scenario = `name: small\ntopology: local\noperationsOpenMax: 9\nduration: 1s\nworkloads:\n  - ${workload}\n`;
  await send({ kind: "act", act: { kind: "run", scenario } });
  const worlds = published.flatMap((one) => (one.kind === "world" ? [one.world] : []));
  expect(worlds.at(-1)).toMatchObject({ preset: "local", settings: { operationsOpenMax: 9, regionLeaseMs: null } });
  await send({ kind: "go", atMs: 60_000 });
  expect(failuresIn(published)).toEqual([]);
  expect(eventsOf(published)).toContainEqual(expect.objectContaining({ kind: "ended", outcome: { kind: "done" } }));
});

test("playback: a scenario's start date is part of its cluster, and of a link", async () => {
  const { send, published } = await createMachine();
  const workload = "{ clientRegion: local, keys: { count: 5 }, ratePerSecond: 5, mix: { write: 100 } }";
  const scenario = `name: leap\ntopology: local\nstartDate: 2028-02-29\nduration: 1s\nworkloads:\n  - ${workload}\n`;
  await send({ kind: "act", act: { kind: "run", scenario } });
  await send({ kind: "go", atMs: 60_000 });
  expect(eventsOf(published)).toContainEqual(expect.objectContaining({ kind: "ended", outcome: { kind: "done" } }));
  expect(failuresIn(published)).toEqual([]);
  const settings = published.findLast((one) => one.kind === "world")?.world.settings;
  const link = { topology: "local", seed: 1, settings, acts: [], atMs: 0 };
  expect(parseMoment(link).settings?.startAtMs).toBe(Date.UTC(2028, 1, 29));
});
