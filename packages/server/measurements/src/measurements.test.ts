import { createInstantMs, createLogIndex, parseRegion } from "@kvorum/base";
import { KEY_PREFIX_OTHER } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import { type Distribution, DurationHistogram } from "./duration-histogram.ts";
import { ENTRY_TRACES_KEPT, EVENTS_KEPT_MAX, KEY_PREFIXES_MAX } from "./limits.ts";
import { Measurements } from "./measurements.ts";
import type { ReadVerdict } from "./read-verdict.ts";
import { verdictOf } from "./testing/verdict.ts";

/** Measurements with a manual clock. */
function createMeasurements(): { readonly measurements: Measurements; readonly clock: { nowMs: number } } {
  const clock = { nowMs: 100 };
  return { measurements: new Measurements({ now: () => createInstantMs(clock.nowMs) }), clock };
}

function verdict(region: string, keyPrefix: string, stalenessMs: number): ReadVerdict {
  const versionsMissed = stalenessMs > 0 ? 2 : 0;
  return verdictOf({ clientRegion: parseRegion(region), keyPrefix, stalenessMs, versionsMissed });
}

function at(ms: number): ReturnType<typeof createInstantMs> {
  return createInstantMs(ms);
}

function distributionOf(encoded: string): Distribution {
  const histogram = new DurationHistogram();
  histogram.addEncoded(encoded);
  return histogram.distribution();
}

function maxMs(encoded: string): number {
  return distributionOf(encoded).max;
}

test("Figures: take returns what was recorded, and a reset starts a new window", () => {
  const { measurements, clock } = createMeasurements();
  measurements.quorum(3);
  measurements.replicationLag(120);
  measurements.lagUnknown(1, Number.NaN);
  measurements.acknowledged(3);
  measurements.acknowledged(2);
  const taken = measurements.take({ reset: true });
  expect(maxMs(taken.quorum)).toBeCloseTo(3, 1);
  expect(maxMs(taken.replicationLag)).toBeCloseTo(120, 0);
  expect(taken).toMatchObject({
    entriesApplied: 2,
    entriesWithoutCommitTime: 1,
    datacentersDurableAtAckMin: 2,
    commitsAcknowledged: 2,
    windowStartedAtMs: 100,
  });
  clock.nowMs = 170;
  expect(measurements.take({ reset: false })).toMatchObject({ quorum: "", entriesApplied: 0, windowStartedAtMs: 100 });
  expect(measurements.totals).toEqual({ entriesWithoutCommitTime: 1, commitsAcknowledged: 2 });
});

test("Figures: stale reads are grouped by client region and key prefix", () => {
  const { measurements } = createMeasurements();
  measurements.readChecked(verdict("us-east4", '"cart"', 0));
  measurements.readChecked(verdict("us-east4", '"cart"', 40));
  measurements.readChecked(verdict("us-east4", '"user"', 0));
  measurements.readChecked(verdict("asia-east2", '"cart"', 90));
  const { staleReads } = measurements.take({ reset: false });
  expect(staleReads.map(({ staleness: _, ...counts }) => counts)).toEqual([
    { clientRegion: "us-east4", keyPrefix: '"cart"', reads: 2, stale: 1, versionsMissedMax: 2 },
    { clientRegion: "us-east4", keyPrefix: '"user"', reads: 1, stale: 0, versionsMissedMax: 0 },
    { clientRegion: "asia-east2", keyPrefix: '"cart"', reads: 1, stale: 1, versionsMissedMax: 2 },
  ]);
  expect(staleReads.map(({ staleness }) => Math.round(maxMs(staleness)))).toEqual([40, 0, 90]);
});

test("Figures: watches and reads at other levels do not count as eventual reads, however stale", () => {
  const { measurements } = createMeasurements();
  measurements.readChecked(verdictOf({ level: "session", stalenessMs: 40, versionsMissed: 1 }));
  measurements.readChecked(verdictOf({ level: "bounded", stalenessMs: 40, versionsMissed: 1 }));
  measurements.readChecked(verdictOf({ kind: "watch", stalenessMs: 40, versionsMissed: 1 }));
  expect(measurements.take({ reset: false }).staleReads).toEqual([]);
});

test("Figures: prefixes over the limit share one group", () => {
  const { measurements } = createMeasurements();
  for (let i = 0; i < KEY_PREFIXES_MAX + 10; i++) {
    measurements.readChecked(verdict("us-east4", `${i}`, 0));
  }
  const { staleReads } = measurements.take({ reset: false });
  expect(staleReads).toHaveLength(KEY_PREFIXES_MAX + 1);
  expect(staleReads.find(({ keyPrefix }) => keyPrefix === KEY_PREFIX_OTHER)?.reads).toBe(10);
});

test("Figures: an event is timestamped when it is reported", () => {
  const { measurements, clock } = createMeasurements();
  measurements.event("leadership_lost", { term: 3 });
  clock.nowMs = 250.5;
  measurements.event("leader_seen", { leader: "us-east4-b", term: 4 });
  expect(measurements.take({ reset: true }).events).toEqual([
    { atMs: 100, name: "leadership_lost", details: { term: 3 } },
    { atMs: 250.5, name: "leader_seen", details: { leader: "us-east4-b", term: 4 } },
  ]);
  expect(measurements.take({ reset: false })).toMatchObject({ events: [], windowStartedAtMs: 250.5 });
});

test("Figures: events over the limit evict the oldest, which are counted", () => {
  const { measurements } = createMeasurements();
  for (let term = 1; term <= 3 * EVENTS_KEPT_MAX + 1; term++) {
    measurements.event("leadership_won", { term });
  }
  const { events, eventsDropped } = measurements.take({ reset: false });
  const terms = Array.from({ length: EVENTS_KEPT_MAX }, (_, i) => 2 * EVENTS_KEPT_MAX + 2 + i);
  expect(events.map(({ details }) => details.term)).toEqual(terms);
  expect(eventsDropped).toBe(2 * EVENTS_KEPT_MAX + 1);
});

test("Figures: an entry's steps are kept until its slot is reused", () => {
  const { measurements } = createMeasurements();
  const index = createLogIndex(7);
  measurements.entryStep("received", index, at(10));
  measurements.entryStep("flushed", index, at(12));
  measurements.entryStep("applied", index, at(13));
  const trace = {
    index: 7,
    appendedAtMs: null,
    receivedAtMs: 10,
    flushedAtMs: 12,
    committedAtMs: null,
    appliedAtMs: 13,
  };
  expect(measurements.trace([7])).toEqual([trace]);
  measurements.entryStep("received", createLogIndex(7 + ENTRY_TRACES_KEPT), at(99));
  expect(measurements.trace([7])[0]).toMatchObject({ receivedAtMs: null, flushedAtMs: null });
});

test("Figures: an entry that replaces another at its index resets the trace", () => {
  const { measurements } = createMeasurements();
  const index = createLogIndex(7);
  measurements.entryStep("appended", index, at(10));
  measurements.entryStep("committed", index, at(11));
  measurements.entryStep("received", index, at(20));
  expect(measurements.trace([7])[0]).toMatchObject({ appendedAtMs: null, receivedAtMs: 20, committedAtMs: null });
});

test("take: without a reset, the window continues", () => {
  const { measurements } = createMeasurements();
  measurements.acknowledged(2);
  measurements.take({ reset: false });
  measurements.acknowledged(3);
  expect(measurements.take({ reset: false })).toMatchObject({ commitsAcknowledged: 2, datacentersDurableAtAckMin: 2 });
});

test("lag: each kind has its own distribution, and an upper bound counts in all three, once per entry", () => {
  const { measurements } = createMeasurements();
  measurements.shipLag(10);
  measurements.durableLag(20);
  measurements.replicationLag(30);
  measurements.lagUnknown(4, 100);
  measurements.lagUnknown(2, Number.NaN);
  const { shipLag, durableLag, replicationLag } = measurements.take({ reset: false });
  expect([shipLag, durableLag, replicationLag].map(distributionOf)).toMatchObject(
    [10, 20, 30].map((minMs) => ({ count: 5, min: expect.closeTo(minMs, 0), max: expect.closeTo(100, 0) })),
  );
});

test("quorum: its duration also goes to the journal", () => {
  const { measurements, clock } = createMeasurements();
  const { next } = measurements.journal.page(null);
  measurements.quorum(3);
  expect(measurements.journal.page(next).quorums).toEqual([{ atMs: clock.nowMs, quorumMs: 3 }]);
});
