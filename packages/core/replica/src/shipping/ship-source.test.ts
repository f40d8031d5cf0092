import {
  createEpoch,
  createInstantMs,
  createLogIndex,
  createTerm,
  type LogIndex,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { expect, test } from "vitest";
import {
  SHIP_BATCH_BYTES_MAX,
  SHIP_SUBSCRIPTION_IDLE_MS_MAX,
  SHIP_SUBSCRIPTIONS_MAX,
  SHIP_UNANNOUNCED_BYTES_MAX,
  TRANSFER_WINDOW_BYTES_FIRST,
} from "../limits.ts";
import { CommitTimes } from "../log/commit-times.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { type PullVerdict, ShipSource, type SourceState } from "./ship-source.ts";

const FRAME_BYTES = 1_000;
const EPOCH = createEpoch(2);
const LEADER = parseDatacenterId("near-a");
const regionOf = (datacenter: string) => parseRegion(datacenter.slice(0, -2));
const MEMBERS = ["near-a", "near-b", "near-c", "far-a", "far-b", "far-c"]
  .map(parseDatacenterId)
  .map((datacenter) => ({ datacenter, region: regionOf(datacenter) }));

/** A leader in the region `near`, whose log ends at 10. Messages come from subscription 1 of `far-a`, unless they say otherwise. */
class Source {
  nowMs = 1000;
  firstIndex = 1;
  lastIndex = 10;
  /** Committed entries that a relay has not received yet. */
  missingEntries = 0;
  frameBytes = FRAME_BYTES;
  /** By default the log returns one entry at a time, so that the count shows the bytes. */
  batchEntriesMax = 1;
  asOfMs = 900;
  isLeader = true;
  isStalled = false;
  verdict: PullVerdict = { kind: "serve" };
  readonly offers: string[] = [];
  readonly transport = new SentMessages();
  readonly commitTimes = new CommitTimes();
  readonly shipping = new ShipSource({
    transport: this.transport,
    commitTimes: this.commitTimes,
    membership: { region: regionOf(LEADER), members: MEMBERS, findRegion: regionOf },
    verify: () => this.verdict,
    offerSnapshot: (learner, subscription) => void this.offers.push(`${learner} ${subscription}`),
  });

  pull({ learner = "far-a", subscription = 1, fromIndex = 11, windowBytes = 1e9, askedAtMs = 0 } = {}): this {
    const position = { fromIndex: createLogIndex(fromIndex), lastEpoch: EPOCH, epoch: EPOCH };
    const pull = { subscription, ...position, windowBytes, askedAtMs: createInstantMs(askedAtMs) };
    this.shipping.receive(parseDatacenterId(learner), { kind: "ship_pull", ...pull }, this.#state);
    return this;
  }

  credit({ learner = "far-a", subscription = 1, durable = 10, bytes = 0, isIdle = false, askedAtMs = 0 } = {}): this {
    const credit = { subscription, durableIndex: createLogIndex(durable), bytes, isIdle };
    const message = { kind: "ship_credit", ...credit, askedAtMs: createInstantMs(askedAtMs) } as const;
    this.shipping.receive(parseDatacenterId(learner), message, this.#state);
    return this;
  }

  stop({ learner = "far-a", subscription = 1 } = {}): this {
    this.shipping.receive(parseDatacenterId(learner), { kind: "ship_stop", subscription }, this.#state);
    return this;
  }

  /** @returns the messages with entries, and the heartbeats */
  pump(afterMs = 0) {
    this.nowMs += afterMs;
    this.shipping.pump(this.#state);
    return this.transport.takeKind("ship_entries");
  }

  /** @returns the indexes in each message */
  pumpIndexes(afterMs = 0): readonly (readonly number[])[] {
    return this.pump(afterMs).map(({ entries }) => entries.map(({ index }) => index));
  }

  get #state(): SourceState {
    const index = createLogIndex(this.lastIndex);
    return {
      log: {
        shippableIndex: index,
        applicableIndex: index,
        dueIndex: index,
        lastIndex: index,
        commitIndex: createLogIndex(index + this.missingEntries),
        asOfMs: () => createInstantMs(this.asOfMs),
        leader: LEADER,
        kind: "voter",
        isLeader: this.isLeader,
        term: createTerm(3),
        entries: (from, to, bytesMax) => this.#entries(from, to, bytesMax),
      },
      firstIndex: createLogIndex(this.firstIndex),
      epoch: EPOCH,
      provenAsOfMs: createInstantMs(this.asOfMs - 50),
      digest: null,
      isStalled: this.isStalled,
      now: createInstantMs(this.nowMs),
    };
  }

  #entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    if (from > to) {
      throw new Error(`entry ${from} is past ${to}`);
    }
    const length = Math.max(1, Math.min(to - from + 1, this.batchEntriesMax, Math.floor(bytesMax / this.frameBytes)));
    return Array.from({ length }, (_, i) => ({ index: from + i, frame: { length: this.frameBytes } }) as Entry);
  }
}

function sourceWith(settings: Partial<Source>): Source {
  return Object.assign(new Source(), settings);
}

/** Its learner has all entries, and was just sent a heartbeat. */
function caughtUp(settings: Partial<Source> = {}): Source {
  const source = sourceWith(settings).pull();
  source.pump();
  return source;
}

/** Acknowledges what has arrived before each grant, so that only the credit limits the source. @returns the running totals of entries */
function receivedWith(windowBytes: number, grants: readonly number[]): readonly number[] {
  const source = sourceWith({ lastIndex: 500 }).pull({ fromIndex: 1, windowBytes });
  let received = 0;
  return grants.map((bytes) => {
    received += source.credit({ durable: received, bytes }).pumpIndexes().flat().length;
    return received;
  });
}

test("ShipSource: a learner that grants no further credit receives at most its window and one entry", () => {
  expect(receivedWith(4.5 * FRAME_BYTES, [0, 0, 0])).toEqual([5, 5, 5]);
});

test("ShipSource: further credit is spent by the byte", () => {
  expect(receivedWith(4 * FRAME_BYTES, [0, 3 * FRAME_BYTES, 0])).toEqual([4, 7, 7]);
});

test("ShipSource: a heartbeat precedes the first entries, which carry their commit times and the source's state", () => {
  const source = sourceWith({ batchEntriesMax: 9, missingEntries: 5 }).pull({ fromIndex: 9, askedAtMs: 77 });
  source.commitTimes.record(createLogIndex(10), createInstantMs(800));
  const state = { subscription: 1, epoch: EPOCH, commitIndex: 15, leader: LEADER, term: 3, digest: null };
  const age = { asOfMs: 900, echoMs: 77, completeAgeMs: 150 };
  expect(source.pump()).toMatchObject([
    { ...state, ...age, entries: [], commitAtMs: [], nextIndex: 9 },
    { ...state, ...age, entries: [{ index: 9 }, { index: 10 }], commitAtMs: [Number.NaN, 800], nextIndex: 11 },
  ]);
  expect(source.pump(100)).toMatchObject([{ entries: [], commitAtMs: [], nextIndex: 11 }]);
});

test.for([
  ["a small message is not announced", SHIP_UNANNOUNCED_BYTES_MAX, [[11], [12]]],
  ["a large one is, unless the learner knows of it", SHIP_UNANNOUNCED_BYTES_MAX + 1, [[], [11], [12]]],
] as const)("ShipSource: %s", ([, frameBytes, messages]) => {
  const source = caughtUp({ frameBytes });
  source.lastIndex = 12;
  expect(source.pumpIndexes()).toEqual(messages);
});

test("ShipSource: a message is limited by the credit, half of the window, and the batch size", () => {
  const backlog = { lastIndex: 500, batchEntriesMax: 500 };
  const firstBatchOf = (source: Source) =>
    Object.assign(source, backlog)
      .pumpIndexes()
      .find(({ length }) => length > 0);
  expect(firstBatchOf(new Source().pull({ windowBytes: 3 * FRAME_BYTES }))).toHaveLength(3);
  expect(firstBatchOf(new Source().pull())).toHaveLength(Math.floor(TRANSFER_WINDOW_BYTES_FIRST / 2 / FRAME_BYTES));
  expect(firstBatchOf(caughtUp())).toHaveLength(Math.floor(SHIP_BATCH_BYTES_MAX / FRAME_BYTES));
});

/** The first window takes two of these entries: the oldest in flight does not count. */
const LARGE_ENTRIES = { lastIndex: 500, frameBytes: TRANSFER_WINDOW_BYTES_FIRST };

test.for([
  ["waits for an acknowledgement when the window is full", 10, []],
  ["sends more when the oldest entry is acknowledged", 11, [13]],
  ["skips entries that another source has delivered", 13, [14, 15]],
  ["skips no entry that it lacks itself", 600, []],
] as const)("ShipSource: %s", ([, durable, indexes]) => {
  const source = sourceWith(LARGE_ENTRIES).pull();
  expect(source.pumpIndexes().flat()).toEqual([11, 12]);
  // After so long a round trip, the window does not grow at first.
  source.nowMs += 600;
  expect(source.credit({ durable }).pumpIndexes().flat()).toEqual(indexes);
});

test("ShipSource: only the acknowledgement of its own entries enlarges the window", () => {
  const [own, others] = [12, 13].map((durable) => {
    const source = sourceWith(LARGE_ENTRIES).pull();
    source.pump();
    source.nowMs += 50;
    return source.credit({ durable }).pumpIndexes().length;
  });
  expect(own).toBeGreaterThan(2);
  expect(others).toBe(2);
});

test("ShipSource: a learner that is ahead of it is sent what follows the source's own log", () => {
  const source = caughtUp().credit({ durable: 20 });
  source.lastIndex = 11;
  expect(source.pumpIndexes()).toEqual([[11]]);
});

test.for([
  ["a region's relay", ["far-a", "far-b"], {}, true],
  ["a learner of its own region", ["near-b", "near-c"], {}, true],
  ["the only learner of a region that pulls from the leader", ["far-b", "near-b"], {}, true],
  ["not one of two such learners", ["far-b", "far-c"], {}, false],
  ["not such a learner at a follower", ["far-b"], { isLeader: false }, false],
  ["not a learner that has yet to receive the last commit", ["far-a"], { missingEntries: 1 }, false],
] as const)("ShipSource: a burst needs no acknowledgement: %s", ([, learners, settings, isWhole]) => {
  const source = sourceWith(settings);
  for (const [subscription, learner] of learners.entries()) {
    source.pull({ learner, subscription });
  }
  source.pump();
  source.lastIndex = 110;
  const burst = source.pump().filter(({ subscription }) => subscription === 0);
  expect(burst.at(-1)?.nextIndex === 111).toBe(isWhole);
});

test.for([
  ["an active learner", {}, false, { dueInMs: 100, wakeInMs: 100 }],
  ["an idle learner of the leader, early if it is awake", {}, true, { dueInMs: 450, wakeInMs: 550 }],
  ["an idle learner of a relay that has heard nothing new", { isLeader: false }, true, { dueInMs: 550, wakeInMs: 550 }],
] as const)("ShipSource: the next heartbeat for %s", ([, settings, isIdle, { dueInMs, wakeInMs }]) => {
  const source = caughtUp(settings).credit({ isIdle });
  expect(source.shipping.wakeAtMs - source.nowMs).toBe(wakeInMs);
  expect([source.pumpIndexes(dueInMs - 1), source.pumpIndexes(1), source.pumpIndexes(1)]).toEqual([[], [[]], []]);
});

test.for([
  ["a relay passes a heartbeat on to an idle learner at once", false, true, 1],
  ["an active learner keeps its rate", false, false, 0],
  ["the leader keeps the idle rate", true, true, 0],
] as const)("ShipSource: %s", ([, isLeader, isIdle, heartbeats]) => {
  const source = caughtUp({ isLeader }).credit({ isIdle });
  source.asOfMs += 1;
  expect(source.pump(1)).toHaveLength(heartbeats);
});

test("ShipSource: a stalled relay sends no heartbeat, and does not wake again before the next is due", () => {
  const source = caughtUp();
  source.isStalled = true;
  expect(source.pump(100)).toEqual([]);
  expect(source.shipping.wakeAtMs).toBe(source.nowMs + 100);
});

test("ShipSource: is idle while every learner has asked for that since its last entry", () => {
  const source = caughtUp().credit({ isIdle: true });
  const { shipping } = source;
  expect(shipping.isIdle).toBe(true);
  source.pull({ learner: "far-b" });
  expect([shipping.isIdle, shipping.wakeAtMs]).toEqual([false, source.nowMs]);
  source.credit({ learner: "far-b", isIdle: true });
  expect(shipping.isIdle).toBe(true);
  source.lastIndex = 11;
  source.pump();
  expect(shipping.isIdle).toBe(false);
});

test.for([
  ["a pull", (source: Source) => source, [10]],
  ["a credit", (source: Source) => source.credit({ durable: 12 }), [12]],
  ["a credit of another subscription", (source: Source) => source.credit({ subscription: 2, durable: 12 }), [10]],
  ["a credit of another learner", (source: Source) => source.credit({ learner: "far-b", durable: 12 }), [10]],
  ["a retried pull", (source: Source) => source.pull({ fromIndex: 5 }), [10]],
  ["a new pull", (source: Source) => source.pull({ subscription: 2, fromIndex: 5 }), [4]],
  ["a stop", (source: Source) => source.stop(), []],
  ["a stop of another subscription", (source: Source) => source.stop({ subscription: 2 }), [10]],
  ["a stop of another learner", (source: Source) => source.stop({ learner: "far-b" }), [10]],
] as const)("ShipSource: its learners' durable indexes after %s", ([, receive, durableIndexes]) => {
  expect(receive(caughtUp()).shipping).toMatchObject({ durableIndexes, hasLearners: durableIndexes.length > 0 });
});

test.for(["pull", "credit"] as const)("ShipSource: a %s is echoed, and postpones the subscription's expiry", (kind) => {
  const source = caughtUp();
  source.nowMs += 5000;
  source[kind]({ askedAtMs: 77 });
  expect(source.pump(SHIP_SUBSCRIPTION_IDLE_MS_MAX)).toMatchObject([{ echoMs: 77 }]);
  expect(source.pump(100)).toEqual([]);
  expect(source.shipping).toMatchObject({ hasLearners: false, wakeAtMs: Number.POSITIVE_INFINITY });
});

const LINEAGE = [{ epoch: EPOCH, startIndex: createLogIndex(1) }];

test.for([
  [
    { kind: "refuse", reason: "not_a_source" },
    { kind: "ship_refused", reason: "not_a_source" },
  ],
  [
    { kind: "diverged", lineage: LINEAGE },
    { kind: "ship_diverged", lineage: LINEAGE },
  ],
] as const)("ShipSource: a pull that may not be served gets only its verdict (%#)", ([verdict, message]) => {
  const source = sourceWith({ verdict }).pull();
  expect(source.transport.take()).toEqual([{ to: "far-a", message: { ...message, subscription: 1 } }]);
  expect(source.shipping.hasLearners).toBe(false);
});

test("ShipSource: at its limit of learners it refuses a new one, but not a new pull of a known one", () => {
  const source = new Source();
  for (let i = 0; i <= SHIP_SUBSCRIPTIONS_MAX; i++) {
    source.pull({ learner: `far${i}-a` });
  }
  source.pull({ learner: "far0-a", subscription: 2 });
  const message = { kind: "ship_refused", subscription: 1, reason: "overloaded" };
  expect(source.transport.take()).toEqual([{ to: `far${SHIP_SUBSCRIPTIONS_MAX}-a`, message }]);
});

test.for([
  ["entries, if the next is the first in the log", 11, []],
  ["a snapshot, if the next is compacted", 12, ["far-a 1"]],
] as const)("ShipSource: a learner gets %s", ([, firstIndex, offers]) => {
  const compacted = { firstIndex, lastIndex: 12 };
  const [before, after] = [sourceWith(compacted).pull(), Object.assign(caughtUp(), compacted)];
  expect(before.offers).toEqual(offers);
  for (const source of [before, after]) {
    expect(source.pumpIndexes().flat()).toEqual(offers.length === 0 ? [11, 12] : []);
    expect([source.offers, source.shipping.hasLearners]).toEqual([offers, offers.length === 0]);
  }
});

test("ShipSource: when it stops, it tells its learners why", () => {
  const { shipping, transport } = caughtUp();
  shipping.stop("not_a_source");
  const message = { kind: "ship_refused", subscription: 1, reason: "not_a_source" };
  expect([transport.take(), shipping.hasLearners]).toEqual([[{ to: "far-a", message }], false]);
});
