import { createInstantMs, createLogIndex, createWallMs } from "@kvorum/base";
import { type Command, encodeCommand, encodePayload, type Mutation, TOKEN_DATABASE } from "@kvorum/kv";
import type { Entry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { HELD_GROUPS_MAX } from "../limits.ts";
import { HeldEntries } from "./held-entries.ts";

const NONE = Number.POSITIVE_INFINITY;
const PAUSED = Number.POSITIVE_INFINITY;
const WALL_OFFSET_MS = 1_000_000;
const FRAME = new Uint8Array(100);
const [TOKEN, OTHER_TOKEN] = [Uint8Array.of(1), Uint8Array.of(2)];

/** A learner with a delay of one second, at 5,000 ms by its monotonic clock. */
class Learner {
  nowMs = 5000;
  delayMs = 1000;
  /** The last proof of age that lacks the next entry. */
  provenAtMs = 0;
  pausedBytesMax = Number.POSITIVE_INFINITY;
  appliedIndex = 0;
  readonly readFloor = { index: createLogIndex(0) };
  #lastIndex = 0;
  readonly held = new HeldEntries({
    delayMs: () => this.delayMs,
    pausedBytesMax: () => this.pausedBytesMax,
    clock: { now: () => createInstantMs(this.nowMs), wallNow: () => createWallMs(WALL_OFFSET_MS + this.nowMs) },
    readFloor: this.readFloor,
    appliedIndex: () => this.appliedIndex,
    logAsOfMs: (index) => createInstantMs(index === this.#lastIndex ? this.provenAtMs : this.nowMs),
  });

  /** Receives the next entry, which the leader's clock dates at `writtenAtMs`. */
  receive(content: Partial<Entry> = {}, writtenAtMs = this.nowMs): void {
    const [index, leaderTimeMs] = [this.#lastIndex + 1, WALL_OFFSET_MS + writtenAtMs];
    this.held.received({ index, kind: "noop", leaderTimeMs, frame: FRAME, ...content } as Entry);
    this.#lastIndex = index;
  }

  receiveAt(...instantsMs: readonly number[]): void {
    for (const atMs of instantsMs) {
      this.nowMs = atMs;
      this.receive();
    }
  }

  changeDelay(delayMs: number): void {
    this.delayMs = delayMs;
    this.held.delayChanged(createInstantMs(this.nowMs));
  }

  /** Wakes whenever it is asked to. @returns when each entry was released, in whole ms */
  releaseTimes(): readonly number[] {
    return Array.from({ length: this.#lastIndex }, (_, position) => {
      if (this.held.firstIndex <= position + 1) {
        this.nowMs = this.held.wakeAtMs;
        this.held.releaseDue(createInstantMs(this.nowMs));
      }
      return this.held.firstIndex > position + 1 ? Math.floor(this.nowMs) : Number.NaN;
    });
  }
}

function learnerWith(settings: Partial<Learner>): Learner {
  return Object.assign(new Learner(), settings);
}

function commands(...list: readonly Command[]): Partial<Entry> {
  return { kind: "commands", payload: encodePayload(list.map(encodeCommand)) };
}

function write(database: string, ...mutations: readonly Mutation[]): Command {
  return { kind: "write", write: { commitId: null, checks: [], database, mutations } };
}

const set = (key: Uint8Array): Mutation => ({ kind: "set", key, value: { encoding: "bytes", data: key } });
const deletion = (key: Uint8Array): Mutation => ({ kind: "delete", key });

test.for([
  ["is due one delay after its leader time", {}, 4800, 5800],
  ["is not held if that time has passed", {}, 4000, 5000],
  ["counts from its receipt if the leader's clock is ahead", {}, 9000, 6000],
  ["counts from the last proof that lacks it if the leader's clock is behind", { provenAtMs: 4700 }, 1000, 5700],
  ["is not held without a delay", { delayMs: 0 }, 5000, 5000],
] as const)("HeldEntries: an entry %s", ([, settings, writtenAtMs, releasedAtMs]) => {
  const learner = learnerWith(settings);
  learner.receive({}, writtenAtMs);
  expect(learner.releaseTimes()).toEqual([releasedAtMs]);
});

test("HeldEntries: entries are released in log order, even if leader time goes back", () => {
  const learner = new Learner();
  for (const writtenAtMs of [4500, 4700, 4600, 4701]) {
    learner.receive({}, writtenAtMs);
  }
  expect(learner.releaseTimes()).toEqual([5500, 5700, 5700, 5701]);
  expect(learner.held.wakeAtMs).toBe(NONE);
});

test("HeldEntries: close entries share a wake-up, which is never early and at most 0.025% of the delay late", () => {
  const learner = learnerWith({ delayMs: 10 * HELD_GROUPS_MAX });
  learner.receiveAt(5000, 5005, 5010, 5011);
  expect(learner.releaseTimes().map((atMs) => atMs - learner.delayMs)).toEqual([5010, 5010, 5010, 5021]);
});

test.for([
  ["an ordinary write", {}, commands(write("", deletion(TOKEN)), { kind: "sweep" }), 1],
  ["a configuration", {}, { kind: "configuration" }, NONE],
  ["a new token", {}, commands({ kind: "sweep" }, write(TOKEN_DATABASE, set(TOKEN))), NONE],
  ["an entry without a proof of age", { provenAtMs: Number.NaN }, {}, NONE],
  ["the same in a pause", { provenAtMs: Number.NaN, delayMs: PAUSED }, {}, 1],
] as const)("HeldEntries: what remains held after %s", ([, settings, content, firstIndex]) => {
  const learner = new Learner();
  learner.receive();
  Object.assign(learner, settings).receive(content);
  expect(learner.held.firstIndex).toBe(firstIndex);
});

test("HeldEntries: the entries that the state needs before it serves reads are not held", () => {
  const learner = new Learner();
  learner.readFloor.index = createLogIndex(2);
  learner.receiveAt(5000, 5000, 5000);
  expect(learner.releaseTimes()).toEqual([5000, 5000, 6000]);
});

test("HeldEntries: a delay does not hold what was committed before it began", () => {
  const learner = new Learner();
  learner.held.beginAfter(createLogIndex(2));
  learner.receiveAt(5000, 5000, 5000);
  expect(learner.releaseTimes()).toEqual([5000, 5000, 6000]);
});

test.for([
  ["a longer delay", 1000, 2000, [7000, 7400]],
  ["a shorter delay", 1000, 500, [5500, 5900]],
  ["the end of the delay", 1000, 0, [5400, 5400]],
  ["a delay after a pause", PAUSED, 300, [5400, 5700]],
  ["a short delay after a very long one", 1000 * HELD_GROUPS_MAX, 100, [5500, 5500]],
] as const)("HeldEntries: %s applies to the entries that are held", ([, delayMs, nextDelayMs, releasedAtMs]) => {
  const learner = learnerWith({ delayMs });
  learner.receiveAt(5000, 5400);
  learner.changeDelay(nextDelayMs);
  expect(learner.releaseTimes()).toEqual(releasedAtMs);
});

test("HeldEntries: time that the monotonic clock has not seen counts towards the delay", () => {
  const learner = new Learner();
  learner.receiveAt(5000, 5100);
  learner.held.ageBy(300);
  expect(learner.releaseTimes()).toEqual([5700, 5800]);
});

test("HeldEntries: a pause holds even old entries, and asks for no wake-up", () => {
  const learner = learnerWith({ delayMs: PAUSED });
  learner.receive({}, 1);
  expect([learner.held.firstIndex, learner.held.wakeAtMs]).toEqual([1, NONE]);
});

test("HeldEntries: after a pause, an entry is at most 0.025% of the pause late", () => {
  const learner = learnerWith({ delayMs: PAUSED });
  const laterMs = 5000 + 10 * HELD_GROUPS_MAX;
  learner.receiveAt(5000, laterMs, laterMs + 10, laterMs + 11);
  learner.nowMs += 100;
  learner.changeDelay(1000);
  expect(learner.releaseTimes().map((atMs) => atMs - laterMs)).toEqual([111, 1010, 1010, 1021]);
});

test.for([
  ["a pause at its limit in bytes releases nothing", PAUSED, 300, 1],
  ["a pause over its limit releases only its oldest entries", PAUSED, 299, 2],
  ["a pause releases an entry that is larger than its limit", PAUSED, 99, NONE],
  ["a finite delay has no such limit", 1000, 99, 1],
] as const)("HeldEntries: %s", ([, delayMs, pausedBytesMax, firstIndex]) => {
  const learner = learnerWith({ delayMs, pausedBytesMax });
  learner.receiveAt(5000, 5000, 5000);
  expect(learner.held.firstIndex).toBe(firstIndex);
});

test("HeldEntries: a full pause releases about 0.025% of its limit at a time", () => {
  const learner = learnerWith({ delayMs: PAUSED, pausedBytesMax: 2 * FRAME.length * HELD_GROUPS_MAX });
  learner.receiveAt(...Array.from({ length: 9 }, () => 5000));
  learner.receive({ frame: new Uint8Array(learner.pausedBytesMax - 5 * FRAME.length) });
  expect(learner.held.firstIndex).toBe(7);
});

test("HeldEntries: a token counts as revoked from the receipt of its deletion until that is applied", () => {
  const learner = new Learner();
  const revoked = () => [TOKEN, OTHER_TOKEN].map((key) => learner.held.revokes(key));
  expect(revoked()).toEqual([false, false]);
  learner.receive(commands(write(TOKEN_DATABASE, deletion(TOKEN), set(OTHER_TOKEN))));
  expect(revoked()).toEqual([true, false]);
  learner.receive(commands(write(TOKEN_DATABASE, deletion(OTHER_TOKEN))));
  expect(revoked()).toEqual([true, true]);
  learner.appliedIndex = 1;
  expect(revoked()).toEqual([false, true]);
});
