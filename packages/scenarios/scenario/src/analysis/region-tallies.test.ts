import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Distribution } from "@kvorum/measurements";
import type { JournalPage, JournalStep } from "@kvorum/protocol";
import { expect, test } from "vitest";
import type { EventualRead } from "../recording/eventual-reads.ts";
import { ReplicaRecord } from "../recording/replica-record.ts";
import type { RunPlan } from "../run-plan.ts";
import { CommitHistory } from "./commit-history.ts";
import { type CheckedRead, entryLagsOf, RegionTallies } from "./region-tallies.ts";

type Pages = readonly Partial<JournalPage>[];

const [PRIMARY, REMOTE, CUT_OFF] = [parseRegion("primary"), parseRegion("remote"), parseRegion("cut-off")];
const DATACENTER = parseDatacenterId("a");
const END_MS = 1_000;

/** Writes of one key. Each epoch has its first index, and the commit time of each entry, or null if no journal has that entry. */
function historyOf(...epochs: readonly { startIndex?: number; atMs: (number | null)[] }[]): CommitHistory {
  const logged = (commitAtMs: number) => ({ commitAtMs, sizeBytes: 1, keys: ["key"], leaderRegion: PRIMARY });
  const entries = epochs.map(
    ({ startIndex = 1, atMs }, epoch) =>
      [epoch, new Map(atMs.flatMap((ms, i) => (ms === null ? [] : [[startIndex + i, logged(ms)] as const])))] as const,
  );
  return new CommitHistory({
    journals: { entries: new Map(entries), base: { epoch: 0, index: 0 } },
    acknowledgements: [],
    primaryRegion: PRIMARY,
    end: { lineage: epochs.map(({ startIndex = 1 }, epoch) => ({ epoch, startIndex })), appliedIndex: 0 },
    fromMs: 0,
    toMs: END_MS,
  });
}

/** The journal was lost between its pages. */
function replicaOf(pages: Pages, region = REMOTE): ReplicaRecord {
  const replica = new ReplicaRecord({ datacenter: DATACENTER, region });
  for (const [i, page] of pages.entries()) {
    replica.add({ isContinuous: i === 0, asOfMs: END_MS, steps: [], reads: [], ...page } as JournalPage);
  }
  return replica;
}

function applied(index: number, atMs: number, given: Partial<JournalStep> = {}): JournalStep {
  return { kind: "applied", epoch: 0, index, atMs, isLearner: true, ...given };
}

/** Each as `epoch:index`, followed by the lag or its bounds. */
function lagsOf(history: CommitHistory, replica: ReplicaRecord): string[] {
  const lags = [...entryLagsOf(history, replica, { kind: "applied", endMs: END_MS })];
  return lags.map(({ commit: { epoch, index }, lowMs, highMs }) =>
    lowMs === highMs ? `${epoch}:${index} ${lowMs}` : `${epoch}:${index} ${lowMs}..${highMs}`,
  );
}

const TWO_COMMITS = historyOf({ atMs: [100, 200] });
/** A forced failover abandons the second entry. */
const FAILOVER = historyOf({ atMs: [100, 200] }, { startIndex: 2, atMs: [500] });

test.for<[string, JournalStep[], string[]]>([
  ["lasts from the commit until the entry is applied", [applied(1, 150), applied(2, 290)], ["0:1 50", "0:2 90"]],
  ["ends with a step that skips the entry, such as a snapshot", [applied(2, 300)], ["0:1 200", "0:2 100"]],
  ["does not restart when entries are applied again", [applied(2, 300), applied(1, 400)], ["0:1 200", "0:2 100"]],
  ["has no upper bound if the entry never arrived", [applied(1, 150)], ["0:1 50", "0:2 800..Infinity"]],
  ["is not negative if the clocks disagree", [applied(2, 190)], ["0:1 90", "0:2 0"]],
  ["is not measured at a voter", [applied(1, 150, { isLearner: false }), applied(2, 290)], ["0:2 90"]],
])("entryLagsOf: a lag %s", ([, steps, expected]) => {
  expect(lagsOf(TWO_COMMITS, replicaOf([{ steps }]))).toEqual(expected);
});

test.for<[string, Pages, string[]]>([
  [
    "an entry may have arrived at the start of a gap",
    [{ asOfMs: 120 }, { steps: [applied(1, 250), applied(2, 290)] }],
    ["0:1 20..150", "0:2 90"],
  ],
  [
    "a gap does not affect an entry that arrived before it",
    [{ asOfMs: 180, steps: [applied(1, 150)] }, { steps: [applied(2, 290)] }],
    ["0:1 50", "0:2 0..90"],
  ],
  [
    "an entry may have arrived when the journal ends",
    [{ asOfMs: 400, steps: [applied(1, 150)] }],
    ["0:1 50", "0:2 200..Infinity"],
  ],
])("entryLagsOf: %s", ([, pages, expected]) => {
  expect(lagsOf(TWO_COMMITS, replicaOf(pages))).toEqual(expected);
});

test.for<[string, JournalStep[], string[]]>([
  ["has its lag if it arrived", [applied(2, 260), applied(2, 600, { epoch: 1 })], ["0:2 60", "1:2 100"]],
  ["has no lag if the replica continues in the next epoch", [applied(2, 600, { epoch: 1 })], ["1:2 100"]],
  ["has no lag if the replica gets nothing more", [], ["1:2 500..Infinity"]],
])("entryLagsOf: an abandoned entry %s", ([, steps, expected]) => {
  expect(lagsOf(FAILOVER, replicaOf([{ steps: [applied(1, 150), ...steps] }]))).toEqual(["0:1 50", ...expected]);
});

test("entryLagsOf: an unknown commit time lies between those of its neighbors", () => {
  const lags = lagsOf(historyOf({ atMs: [100, null, 200] }), replicaOf([{ steps: [applied(3, 300)] }]));
  expect(lags).toEqual(["0:1 200", "0:2 100..200", "0:3 100"]);
});

test("entryLagsOf: an entry that never arrived has no lag in the region that committed it", () => {
  expect(lagsOf(TWO_COMMITS, replicaOf([{}], PRIMARY))).toEqual([]);
});

/** The load lasts from 10 to 900 ms. Its recorded phases begin at 100 and at 500 ms. */
function tally({ history = TWO_COMMITS, replicas = [] as ReplicaRecord[], reads = [] as EventualRead[] }) {
  const phases = [
    { name: "warm-up", fromMs: 0, recorded: false },
    { name: "first", fromMs: 90, recorded: true },
    { name: "second", fromMs: 490, recorded: true },
  ] as unknown as RunPlan["phases"];
  const record = { history, replicas, delayMsOf: () => 0, originAtMs: 10, loadEndMs: 900, endMs: END_MS };
  const checked: CheckedRead[] = [];
  return { tallies: new RegionTallies(record, { phases } as RunPlan, reads, (read) => checked.push(read)), checked };
}

/** It saw the first write. */
function readOf(sentAtMs: number, answeredAtMs: number, given = {}): EventualRead {
  const seen = { epoch: 0, index: 1, fingerprint: 1, database: "", covered: ["key"] };
  return { region: REMOTE, datacenter: DATACENTER, sentAtMs, answeredAtMs, ...seen, ...given };
}

const servedAt = (...timesMs: number[]) => timesMs.map((atMs) => ({ fingerprint: 1, atMs }));
const maxMsOf = (durations?: Distribution | null) => (durations?.count ? Math.round(durations.max) : null);

test("RegionTallies: an entry counts in the recorded phase of its commit, and in the whole run", () => {
  const history = historyOf({ atMs: [5, 99, 100, 499, 500, 600, 900, 901] });
  const { tallies } = tally({ history, replicas: [replicaOf([{ steps: [applied(8, 950)] }])] });
  const countIn = (phase: string | null) => tallies.of(REMOTE, phase).lag.applied.shown.count;
  expect(["warm-up", "first", "second", null].map(countIn)).toEqual([0, 2, 3, 5]);
});

test("RegionTallies: each region has its own lags until an entry is received, flushed and applied", () => {
  const steps = [applied(2, 210, { kind: "received" }), applied(2, 220, { kind: "flushed" }), applied(2, 230)];
  const { tallies } = tally({ replicas: [replicaOf([{ steps }]), replicaOf([{}], CUT_OFF)] });
  const lagsAt = (region: typeof REMOTE, phase: string | null) =>
    (["received", "flushed", "applied"] as const).map((kind) =>
      maxMsOf(tallies.of(region, phase).lag[kind].shown.distribution()),
    );
  for (const phase of ["first", null]) {
    expect(lagsAt(REMOTE, phase)).toEqual([110, 120, 130]);
    expect(lagsAt(CUT_OFF, phase)).toEqual([900, 900, 900]);
  }
});

const THREE_COMMITS = historyOf({ atMs: [100, 200, 300] });
const LATE_STEPS = [applied(1, 150), applied(2, 600), applied(3, 700)];

// `read`: when it was sent and answered. `served`: the times in the journal. `stale`: certainly, and possibly.
test.for<{
  name: string;
  read: [number, number];
  served: number[] | null;
  stale: [number, number];
  missed?: number;
  ageMs?: number;
  freshAfterMs?: number;
}>([
  { name: "before the next commit is fresh", read: [160, 250], served: [170], stale: [0, 0], missed: 0 },
  { name: "after a commit is stale", read: [190, 350], served: [250], stale: [1, 1], ageMs: 50, freshAfterMs: 350 },
  {
    name: "after two commits is as stale as the first, and fresh with the last",
    read: [390, 410],
    served: [400],
    stale: [1, 1],
    missed: 2,
    ageMs: 200,
    freshAfterMs: 300,
  },
  { name: "at an unknown time around a commit may be stale", read: [190, 250], served: [], stale: [0, 1], ageMs: 50 },
  { name: "at an unknown time after a commit is stale", read: [210, 250], served: [], stale: [1, 1], ageMs: 50 },
  { name: "several times may be stale", read: [160, 350], served: [170, 250], stale: [0, 1], ageMs: 50 },
  { name: "by a replica without a journal may be stale", read: [190, 250], served: null, stale: [0, 1], ageMs: 50 },
])("RegionTallies: a read that was served $name", ({ read, served, stale, missed = 1, ...expected }) => {
  const replicas = served ? [replicaOf([{ steps: LATE_STEPS, reads: servedAt(...served) }])] : [];
  const reads = [readOf(...read)];
  const { tallies, checked } = tally({ history: THREE_COMMITS, replicas, reads });
  const counts = { reads: 1, staleMin: stale[0], staleMax: stale[1] };
  for (const phase of ["first", null]) {
    expect(tallies.of(REMOTE, phase)).toMatchObject({ ...counts, versionsMissedMax: missed });
    expect(maxMsOf(tallies.of(REMOTE, phase).staleness.shown.distribution())).toBe(expected.ageMs ?? null);
  }
  expect(tallies.servedBy).toMatchObject([counts]);
  expect(maxMsOf(tallies.servedBy[0]?.freshAfterMs)).toBe(expected.freshAfterMs ?? null);
  const atMs = served?.[0] ?? read[1];
  expect(checked).toEqual([{ read: reads[0], atMs, isStale: stale[0] === 1, mayBeStale: stale[1] === 1 }]);
});

// The read is served at 250 ms, and misses the second write.
test.for<[string, Pages, number | null, CommitHistory?]>([
  ["0 if the replica applies the write at that instant", [{ steps: [applied(2, 250)] }], 0],
  ["unknown if it had applied the write, as under the adversary", [{ steps: [applied(2, 240)] }], null],
  ["unknown if it never applies the write", [{ steps: [applied(1, 150)] }], null],
  ["unknown if it may have applied the write in a gap", [{ asOfMs: 260 }, { steps: [applied(2, 600)] }], null],
  ["known after a gap that ends before the write", [{ asOfMs: 260 }, { steps: LATE_STEPS }], 350],
  ["known before a gap", [{ asOfMs: 600, steps: [applied(2, 600)] }], 350],
  ["unknown if a failover abandoned the write", [{ steps: [applied(2, 300)] }], null, FAILOVER],
])(
  "RegionTallies: the time until a stale read would be fresh is %s",
  ([, [first, ...later], expectedMs, history = TWO_COMMITS]) => {
    const replicas = [replicaOf([{ ...first, reads: servedAt(250) }, ...later])];
    const { tallies } = tally({ history, replicas, reads: [readOf(240, 260)] });
    expect(maxMsOf(tallies.servedBy[0]?.freshAfterMs)).toBe(expectedMs);
  },
);

test("RegionTallies: a read counts in the recorded phase in which it was served", () => {
  const replicas = [replicaOf([{ reads: servedAt(95, 495) }])];
  const { tallies, checked } = tally({ replicas, reads: [readOf(90, 110), readOf(490, 510)] });
  expect(["warm-up", "first", "second", null].map((phase) => tallies.of(REMOTE, phase).reads)).toEqual([0, 1, 0, 1]);
  expect(checked).toMatchObject([{ atMs: 495 }]);
  expect(tallies.servedBy).toMatchObject([{ reads: 1 }]);
});

test("RegionTallies: servedBy has a row for each client region and datacenter, in their order", () => {
  const pairs = ["west a", "east b", "west c", "east a", "east b", "west b"].map((pair) => pair.split(" "));
  const reads = pairs.map(([region, datacenter]) => readOf(110, 120, { region, datacenter }));
  const rows = tally({ reads }).tallies.servedBy.map((it) => `${it.region} ${it.datacenter} ${it.reads}`);
  expect(rows).toEqual(["east a 1", "east b 2", "west a 1", "west b 1", "west c 1"]);
});
