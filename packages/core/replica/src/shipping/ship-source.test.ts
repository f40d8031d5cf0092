import { createEpoch, createInstantMs, createLogIndex, createTerm, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { CommitTimes } from "../log/commit-times.ts";
import { SentMessages } from "../testing/sent-messages.ts";
import { ShipSource, type SourceState } from "./ship-source.ts";

const LEARNER = parseDatacenterId("far-a");
const FRAME_BYTES = 1_000;
const LAST_INDEX = createLogIndex(500);
const NOW = createInstantMs(0);
const EPOCH = createEpoch(0);

/** A leader with a backlog. Its log returns one entry at a time, so that the count shows the bytes. */
const STATE: SourceState = {
  log: {
    shippableIndex: LAST_INDEX,
    applicableIndex: LAST_INDEX,
    dueIndex: LAST_INDEX,
    commitIndex: LAST_INDEX,
    lastIndex: LAST_INDEX,
    asOfMs: (now) => now,
    leader: parseDatacenterId("near-a"),
    kind: "voter",
    isLeader: true,
    term: createTerm(1),
    entries: (index) => [{ index, frame: new Uint8Array(FRAME_BYTES) } as Entry],
  },
  firstIndex: createLogIndex(1),
  epoch: EPOCH,
  provenAsOfMs: NOW,
  digest: null,
  isStalled: false,
  now: NOW,
};

/** A learner's subscription from the start of the log. */
function subscribe(windowBytes: number) {
  const transport = new SentMessages();
  const source = new ShipSource({
    transport,
    commitTimes: new CommitTimes(),
    membership: { region: parseRegion("near"), members: [], findRegion: () => parseRegion("far") },
    verify: () => ({ kind: "serve" }),
    offerSnapshot: () => undefined,
  });
  const subscription = { subscription: 1, askedAtMs: NOW };
  const start = { fromIndex: createLogIndex(1), lastEpoch: EPOCH, epoch: EPOCH };
  source.receive(LEARNER, { kind: "ship_pull", ...subscription, ...start, windowBytes }, STATE);
  let received = 0;
  return {
    /** Acknowledges what has arrived, so that only the credit limits the source. @returns the entries received in all */
    grant(bytes: number): number {
      const durableIndex = createLogIndex(received);
      source.receive(LEARNER, { kind: "ship_credit", ...subscription, durableIndex, bytes, isIdle: false }, STATE);
      source.pump(STATE);
      received += transport.takeKind("ship_entries").flatMap(({ entries }) => entries).length;
      return received;
    },
  };
}

test("ShipSource: a learner that grants no further credit receives at most its window and one entry", () => {
  const learner = subscribe(4.5 * FRAME_BYTES);
  expect([learner.grant(0), learner.grant(0), learner.grant(0)]).toEqual([5, 5, 5]);
});

test("ShipSource: further credit is spent by the byte", () => {
  const learner = subscribe(4 * FRAME_BYTES);
  expect([learner.grant(0), learner.grant(3 * FRAME_BYTES), learner.grant(0)]).toEqual([4, 7, 7]);
});
