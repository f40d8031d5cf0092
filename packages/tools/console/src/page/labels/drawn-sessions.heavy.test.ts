// Drives the playground with drawn writes, reads, faults, lags, failovers, idle times and rewinds, and compares the text that the page
// renders, and its lag chart, with oracles.
// The oracle of values knows no versionstamps or epochs: each value is written once, and after a failover it asks the new leader
// which of them remains. KVORUM_PLAYGROUND_SEEDS=1..200 draws more.
import { join } from "node:path";
import { createPrng, type Prng, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { seedsOf } from "@kvorum/runtime/testing";
import { type InjectedLag, placeOf } from "@kvorum/wan";
import { type FunctionComponent, h } from "preact";
import { renderToString } from "preact-render-to-string";
import { runnerImport } from "vite";
import { expect, onTestFinished, test } from "vitest";
import { Playback } from "../../playground/playback.ts";
import type { Command } from "../../protocol/channel.ts";
import type { SceneDatacenter } from "../../protocol/scene.ts";
import type { Update } from "../../protocol/update.ts";
import type { ReadLevel, UserAction } from "../../protocol/user-action.ts";
import { activeFaults } from "../faults/active-faults.ts";
import { type ActionRecord, Model } from "../model.ts";
import { findChartErrors, findStateErrors, type LoggedAction } from "../testing/lag-oracle.ts";
import { headlineOf } from "./place-labels.ts";

const ClientsPanel = await importPanel("../clients/clients-panel.tsx", "ClientsPanel");
const TracePanel = await importPanel("../trace/trace-panel.tsx", "TracePanel");

/** Node loads neither JSX nor CSS. Any module can stand in for a style sheet. */
async function importPanel(path: string, name: string): Promise<FunctionComponent<{ model: Model }>> {
  const oxc = { jsx: { runtime: "automatic", importSource: "preact" } } as const;
  const resolve = { alias: [{ find: /^.*\.css$/, replacement: "preact" }] };
  const { module } = await runnerImport<object>(join(import.meta.dirname, path), { oxc, resolve });
  return Reflect.get(module, name);
}

const REGIONS = ["us-east4", "europe-west3", "asia-southeast1"];
const KEY = "cart";
const STEPS = 24;
/** Longer than the interval at which the page polls the regions. */
const POLL_MS = 100;
const NOTHING = "not found";

interface Write {
  /** The write before it, or NOTHING. */
  readonly parent: string;
  readonly sentAtMs: number;
  /** Null: no acknowledgement arrived. */
  readonly acknowledgedAtMs: number | null;
}

interface Oracle {
  readonly writes: Map<string, Write>;
  /** The last write that was sent, or that a failover kept. */
  head: string;
  /** The values that any read has returned. */
  readonly seen: Set<string>;
  /** By region. It holds back the writes that were sent after `sinceMs`. */
  readonly lags: Map<string, { readonly lag: InjectedLag; sinceMs: number }>;
  /** Infinity during a fault other than a lag, which keeps no client from the leader. */
  healthySinceMs: number;
  lastRead: { readonly value: string; readonly atMs: number } | null;
}

/** The writes after `value` in the surviving history; null if it is not part of it. */
function writesAfter({ writes, head }: Oracle, value: string): readonly string[] | null {
  const after: string[] = [];
  for (let at: string | undefined = head; at !== undefined; at = writes.get(at)?.parent) {
    if (at === value) {
      return after;
    }
    after.push(at);
  }
  return null;
}

/** The labels that are true of a value which was read at some time in that span. */
function allowedLabels(oracle: Oracle, value: string, span: Record<"fromMs" | "toMs", number>): readonly string[] {
  const newer = writesAfter(oracle, value)?.flatMap((other) => oracle.writes.get(other) ?? []);
  if (newer === undefined) {
    return ["lost"];
  }
  if (newer.some(({ acknowledgedAtMs }) => acknowledgedAtMs !== null && acknowledgedAtMs <= span.fromMs)) {
    return ["stale"];
  }
  if (newer.some(({ sentAtMs }) => sentAtMs <= span.toMs)) {
    return ["current", "stale", "unknown"];
  }
  return oracle.healthySinceMs <= span.fromMs ? ["current"] : ["current", "unknown"];
}

class Session {
  readonly model: Model;
  /** A rewind must cut it. */
  log: readonly LoggedAction[] = [];
  readonly #playback: Playback;
  #onUpdates = (_updates: readonly Update[]): void => {};
  #onTime = (): void => {};

  constructor() {
    this.#playback = new Playback({
      nextFrame: async () => 16,
      onUpdates: (updates) => {
        this.#onUpdates(updates);
        if (updates.some((one) => one.kind === "time" && one.time.way === undefined)) {
          this.#onTime();
        }
      },
    });
    this.model = new Model({
      send: (command) => this.#playback.send(command),
      listen: (onUpdates) => {
        this.#onUpdates = onUpdates;
        return () => {};
      },
    });
    const running = this.#playback.run();
    onTestFinished(async () => {
      this.#playback.close();
      await running;
    });
  }

  get nowMs(): number {
    return this.model.time.value?.atMs ?? 0;
  }

  send(command: Command): Promise<void> {
    return new Promise((resolve) => {
      this.#onTime = resolve;
      this.#playback.send(command);
    });
  }

  pass(durationMs: number): Promise<void> {
    return this.send({ kind: "go", atMs: this.nowMs + durationMs });
  }

  async perform(act: UserAction): Promise<NonNullable<ActionRecord["ended"]>> {
    const fromMs = this.nowMs;
    await this.send({ kind: "act", act });
    const index = this.model.records.value.length - 1;
    for (let stepMs = 4; ; stepMs = Math.min(2 * stepMs, 500)) {
      await this.pass(stepMs);
      const ended = this.model.records.value[index]?.ended;
      if (ended) {
        expect(this.nowMs - ended.atMs, "the page gets an outcome at once").toBeLessThanOrEqual(stepMs + 1);
        this.log = [...this.log, { act, fromMs, toMs: ended.atMs, isDone: ended.outcome.kind !== "failed" }];
        return ended;
      }
    }
  }

  inflict(action: FaultAction): Promise<unknown> {
    return this.perform({ kind: "fault", action });
  }

  get primary(): string {
    return this.model.scene.value?.primaryRegion ?? "";
  }

  datacentersOf(isWanted: (one: SceneDatacenter) => boolean) {
    return (this.model.scene.value?.datacenters ?? []).filter(isWanted).map((one) => parseDatacenterId(one.datacenter));
  }
}

function pick<T>(random: Prng, items: readonly T[]): T {
  return items[random.integer(0, items.length - 1)] as T;
}

async function write(session: Session, oracle: Oracle, region: string): Promise<void> {
  const value = `v${oracle.writes.size + 1}`;
  const sentAtMs = session.nowMs;
  const { outcome, atMs } = await session.perform({ kind: "set", client: "a", region, key: KEY, value });
  oracle.writes.set(value, {
    parent: oracle.head,
    sentAtMs,
    acknowledgedAtMs: outcome.kind === "written" ? atMs : null,
  });
  oracle.head = value;
}

async function read(session: Session, oracle: Oracle, region: string, consistency: ReadLevel): Promise<void> {
  const sentAtMs = session.nowMs;
  const { outcome, atMs } = await session.perform({ kind: "get", client: "b", region, key: KEY, consistency });
  oracle.lastRead = outcome.kind === "read" ? { value: outcome.value ?? NOTHING, atMs } : null;
  if (outcome.kind === "read") {
    const value = outcome.value ?? NOTHING;
    oracle.seen.add(value);
    if (!outcome.isStrong) {
      checkAge(oracle, value, { sentAtMs, ageMs: outcome.ageMs });
    }
    if (consistency === "eventual" && outcome.region !== session.primary) {
      checkHeld(oracle, value, outcome.region);
    }
    // Time for a round trip to the leader.
    await session.pass(20);
  }
}

async function changeLag(session: Session, oracle: Oracle, region: string, lag: InjectedLag | null): Promise<void> {
  // A planned failover that timed out leaves voters there, which refuse a lag.
  if (session.datacentersOf((one) => one.region === region && one.part === "voter").length > 0) {
    return;
  }
  const datacenters = session.datacentersOf((one) => one.region === region);
  expect(await session.inflict({ kind: "lag", datacenters, lag })).toMatchObject({ outcome: { kind: "done" } });
  if (lag === null) {
    oracle.lags.delete(region);
  } else {
    oracle.lags.set(region, { lag, sinceMs: session.nowMs });
  }
  await session.pass(POLL_MS);
}

async function heal(session: Session, oracle: Oracle): Promise<void> {
  await session.pass(POLL_MS);
  await session.inflict({ kind: "heal", a: null, b: null });
  oracle.lags.clear();
  await session.pass(POLL_MS);
  const datacenters = session.datacentersOf(({ state }) => state === "gone");
  if (datacenters.length > 0) {
    await session.inflict({ kind: "restart", datacenters, stopFirst: false });
  }
  // Time for an election, and for the clients to find the leader again.
  oracle.healthySinceMs = Math.min(oracle.healthySinceMs, session.nowMs + 8_000);
}

async function failOver(session: Session, oracle: Oracle, to: string, force: boolean): Promise<void> {
  oracle.healthySinceMs = Infinity;
  await session.inflict({ kind: "failover", to: parseRegion(to), force });
  for (oracle.lastRead = null; oracle.lastRead === null;) {
    await session.pass(POLL_MS);
    await read(session, oracle, session.primary, "strong");
    if (oracle.lastRead === null) {
      await heal(session, oracle);
    }
  }
  oracle.head = (oracle.lastRead as NonNullable<Oracle["lastRead"]>).value;
  await session.pass(POLL_MS);
  // The entry of a new configuration releases all writes before it.
  for (const held of oracle.lags.values()) {
    held.sinceMs = session.nowMs;
  }
}

function drawFault(session: Session, random: Prng): FaultAction {
  const voters = session.datacentersOf(({ region }) => region === session.primary);
  const [a = "", b = ""] = REGIONS.toSorted(() => random.float() - 0.5);
  return pick<FaultAction>(random, [
    { kind: "partition", a, b: null, oneWay: false },
    { kind: "partition", a: session.primary, b: a === session.primary ? b : a, oneWay: true },
    { kind: "slow-link", a, b, rttMs: 1_500 },
    { kind: "kill", datacenters: voters.slice(0, random.integer(1, 2)) },
    { kind: "kill", datacenters: session.datacentersOf(({ region }) => region === a) },
  ]);
}

async function step(session: Session, oracle: Oracle, random: Prng): Promise<void> {
  const region = pick(random, REGIONS);
  const other = pick(
    random,
    REGIONS.filter((one) => one !== session.primary),
  );
  const draw = random.float();
  // A failover that lacks a whole region only waits for its timeout, which is slow to simulate.
  const isRegionDown = REGIONS.some(
    (one) =>
      one !== session.primary && session.datacentersOf((it) => it.region === one && it.state !== "gone").length === 0,
  );
  if (draw < 0.27) {
    await write(session, oracle, region);
  } else if (draw < 0.5) {
    await read(session, oracle, region, pick(random, ["eventual", "eventual", "session", "strong"]));
  } else if (draw < 0.6) {
    await changeLag(session, oracle, other, pick(random, ["pause", "pause", 500, 2_000, null]));
  } else if (draw < 0.7) {
    oracle.healthySinceMs = Infinity;
    await session.inflict(drawFault(session, random));
  } else if (draw < 0.8 || (draw < 0.88 && isRegionDown)) {
    await heal(session, oracle);
  } else if (draw < 0.86) {
    await session.inflict({ kind: "partition", a: session.primary, b: null, oneWay: false });
    for (let writes = random.integer(1, 3); writes > 0; writes--) {
      await write(session, oracle, session.primary);
    }
    await failOver(session, oracle, other, true);
  } else if (draw < 0.88) {
    await failOver(session, oracle, other, false);
  } else {
    await session.pass(random.integer(1, 10_000));
  }
}

function textOf(html: string): string {
  return html
    .replace(/<[^>]*>/g, " ")
    .replace(/\s+/g, " ")
    .trim();
}

/** A read's age is an upper bound: it has every write that was acknowledged longer ago. */
function checkAge(
  oracle: Oracle,
  value: string,
  { sentAtMs, ageMs }: { sentAtMs: number; ageMs: number | null },
): void {
  for (const missed of writesAfter(oracle, value) ?? []) {
    const missedForMs = sentAtMs - (oracle.writes.get(missed)?.acknowledgedAtMs ?? Infinity);
    expect(ageMs ?? Infinity, `the age of ${value}, without ${missed}`).toBeGreaterThanOrEqual(missedForMs);
  }
}

/** A paused region shows no write that was sent during the pause. */
function checkHeld({ lags, writes }: Oracle, value: string, region: string): void {
  const held = lags.get(region);
  if (held?.lag === "pause") {
    expect(writes.get(value)?.sentAtMs ?? 0, `${value} in ${region}`).toBeLessThan(held.sinceMs);
  }
}

function checkLags(session: Session, { lags, healthySinceMs }: Oracle): void {
  const scene = session.model.scene.value;
  const running = [...lags].filter(
    ([region]) => session.datacentersOf((one) => one.region === region && one.state !== "gone").length > 0,
  );
  const expected = running.map(([region, { lag }]) => {
    const amount = lag === "pause" ? "paused" : `delayed by ${lag < 1_000 ? `${lag} ms` : `${lag / 1_000} s`}`;
    return `${placeOf(region)}: replication ${amount}${region === session.primary ? " (no effect while primary)" : ""}`;
  });
  const listed = (scene === null ? [] : activeFaults(scene)).filter(({ remedy }) => remedy?.action.kind === "lag");
  expect(listed.map(({ description }) => description).toSorted()).toEqual(expected.toSorted());
  const headline = headlineOf(scene);
  for (const region of REGIONS) {
    const isPaused = lags.get(region)?.lag === "pause" && region !== session.primary;
    // Another fault may be the greater problem.
    const allowed = isPaused && healthySinceMs > session.nowMs ? [true, false] : [isPaused];
    expect(allowed, headline).toContain(new RegExp(`paused in .*${placeOf(region)}`).test(headline));
  }
}

function check({ model, nowMs }: Session, oracle: Oracle): void {
  const [, cardA = "", cardB = "", row = ""] = renderToString(h(ClientsPanel, { model })).split(
    /aria-label="Client [AB]"|<dl>/,
  );
  for (const [, region, cell = ""] of row.matchAll(/<dt>(.*?)<\/dt><dd>(.*?)<\/dd>/g)) {
    const [, value, note = "current"] = /^(v\d+|not found)(?: (\w+))?$/.exec(textOf(cell)) ?? [];
    if (value !== undefined) {
      oracle.seen.add(value);
      const label = note === "unconfirmed" ? "unknown" : note;
      expect(allowedLabels(oracle, value, { fromMs: nowMs - POLL_MS, toMs: nowMs }), `${value} in ${region}`).toContain(
        label,
      );
    }
  }
  if (oracle.lastRead !== null) {
    const { value, atMs } = oracle.lastRead;
    const text = textOf(cardB);
    const label = /✓/.test(text)
      ? "current"
      : /Stale read/.test(text)
        ? "stale"
        : /Lost/.test(text)
          ? "lost"
          : "unknown";
    expect(allowedLabels(oracle, value, { fromMs: atMs, toMs: atMs }), text).toContain(label);
  }
  const trace = textOf(renderToString(h(TracePanel, { model })));
  for (const [, value = "", text = ""] of trace.matchAll(
    /cart = (v\d+) \d+:[\d.]+, from \w+, (not saved|outcome unknown|[^=]*?lost|saved)/g,
  )) {
    const isAcknowledged = oracle.writes.get(value)?.acknowledgedAtMs !== null;
    const truth = writesAfter(oracle, value) === null ? "lost" : "saved";
    const allowed = isAcknowledged
      ? [truth]
      : oracle.seen.has(value)
        ? ["outcome unknown"]
        : ["outcome unknown", "not saved"];
    expect(allowed, `the write of ${value}`).toContain(text.replace(/.*lost/, "lost"));
    if (value === `v${oracle.writes.size}`) {
      expect(cardA.includes("✓"), `the card of ${value}`).toBe(isAcknowledged && truth === "saved");
    }
  }
}

test.for(seedsOf("KVORUM_PLAYGROUND_SEEDS", "1..3"))("playground, seed %i: every label is true", async (seed) => {
  const random = createPrng(seed);
  const session = new Session();
  await session.send({ kind: "open", moment: { topology: "deploy", seed, acts: [], atMs: 0 } });
  await session.perform({ kind: "watch", key: KEY });
  await session.pass(1_000);
  let oracle: Oracle = {
    writes: new Map(),
    head: NOTHING,
    seen: new Set(),
    lags: new Map(),
    healthySinceMs: 0,
    lastRead: null,
  };
  let past: readonly { readonly atMs: number; readonly oracle: Oracle }[] = [];
  for (let i = 0; i < STEPS; i++) {
    if (past.length > 0 && random.float() < 0.06) {
      past = past.slice(0, random.integer(1, past.length));
      const target = past.at(-1) ?? { atMs: 0, oracle };
      oracle = structuredClone(target.oracle);
      await session.send({ kind: "go", atMs: target.atMs });
      session.log = session.log.filter(({ fromMs }) => fromMs <= target.atMs);
      // Any action discards the rest of the recording.
      await session.send({ kind: "act", act: { kind: "stop_run" } });
    } else {
      await step(session, oracle, random);
    }
    check(session, oracle);
    checkLags(session, oracle);
    const { model, log } = session;
    expect([...findChartErrors(model, log), ...findStateErrors(model, log)], JSON.stringify(log)).toEqual([]);
    past = [...past, { atMs: session.nowMs, oracle: structuredClone(oracle) }];
    // A rewind to this moment must not replay the next action.
    await session.pass(1);
  }
});
