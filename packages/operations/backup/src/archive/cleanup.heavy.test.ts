// The cleanup on constructed archives, whose times and sizes a cluster would take long to produce.
import { createEpoch, createLogIndex, createTerm, createWallMs, parseDatacenterId } from "@kvorum/base";
import { createEntry } from "@kvorum/raft";
import { CHAIN_START, chainChecksum, checksumOfRows } from "@kvorum/replica";
import { expect, test } from "vitest";
import type { ObjectStore } from "../stores/object-store.ts";
import { objectName, writeSegment } from "./archive-format.ts";
import { writeBase } from "./base.ts";
import { historyNamed, readHistories } from "./catalog.ts";
import { cleanUp } from "./cleanup.ts";
import { rangesOf } from "./ranges.ts";
import { verifyArchive } from "./verify-archive.ts";

const [HISTORY, DAY_MS] = ["c@1", 86_400_000];
const { signal } = new AbortController();

function createArchive() {
  const objects = new Map<string, Uint8Array>();
  const store: ObjectStore = {
    location: "memory",
    destination: "memory",
    async *list() {
      yield* [...objects.keys()];
    },
    get: async (name) => objects.get(name) ?? null,
    create: async (name, bytes) => void objects.set(name, bytes),
    remove: async (name) => void objects.delete(name),
  };
  const at = (index: number, atMs: number, epoch: number) => ({
    epoch: createEpoch(epoch),
    term: createTerm(1),
    index: createLogIndex(index),
    leaderTimeMs: createWallMs(atMs),
  });
  const read = async () => historyNamed(await readHistories(store), HISTORY);
  return {
    objects,
    store,
    ranges: async () => rangesOf(await read()).map(({ from, to }) => `${from.index}-${to.index}`),
    segment: (index: number, atMs: number, { epoch = 0, bytes = 1 } = {}) =>
      writeSegment(store, HISTORY, {
        digest: "",
        entries: [createEntry({ ...at(index, atMs, epoch), kind: "commands", payload: new Uint8Array(bytes) })],
      }),
    base(index: number, atMs: number, { epoch = 0, takenAtMs = atMs } = {}) {
      const position = {
        ...at(index, atMs, epoch),
        cluster: "c",
        datacenter: parseDatacenterId("a"),
        rows: 0,
        archives: [],
      };
      const checksum = checksumOfRows([]);
      async function* chunks() {
        yield { position, rows: [], checksum, chainedChecksum: chainChecksum(CHAIN_START, checksum), isLast: true };
      }
      return writeBase(store, { history: HISTORY, takenAtMs, chunks: chunks(), confirm: async () => {} });
    },
    clean: async (nowMs: number) =>
      cleanUp(await read(), { store, nowMs, retentionMs: 7 * DAY_MS, damaged: new Set(), signal, onExpired: () => {} }),
  };
}

test("cleanUp: the last base before the period stays, by both clocks and however old, and headers go first", async () => {
  const { base, segment, clean, ranges, objects, store } = createArchive();
  await Promise.all([
    base(1, 1),
    segment(2, DAY_MS),
    base(2, DAY_MS),
    segment(3, 2 * DAY_MS),
    base(3, 2 * DAY_MS, { takenAtMs: 5 * DAY_MS }),
  ]);
  const { remove } = store;
  store.remove = (name) => (name.includes("header") ? Promise.reject(new Error("denied")) : remove(name));
  await expect(clean(10 * DAY_MS)).rejects.toThrow("denied");
  expect(await ranges()).toEqual(["1-3"]);
  store.remove = remove;
  await clean(10 * DAY_MS);
  expect(await ranges()).toEqual(["2-3"]);
  await clean(1_000 * DAY_MS);
  expect([await ranges(), objects.size]).toEqual([["3-3"], 2]);
});

test("cleanUp: a branch that reaches into the period keeps its base", async () => {
  const { base, segment, clean, ranges, store } = createArchive();
  await Promise.all([base(1, 1), segment(2, 5 * DAY_MS), segment(2, 2, { epoch: 1 }), base(2, 2, { epoch: 1 })]);
  await store.create(objectName(HISTORY, "epochs", [1, 2, 0]), new Uint8Array(0));
  await clean(10 * DAY_MS);
  expect(await ranges()).toEqual(["1-2", "1-2"]);
  await clean(13 * DAY_MS);
  expect(await ranges()).toEqual(["2-2"]);
});

test("cleanUp: an unfinished base is removed only after a day", async () => {
  const { base, clean, objects } = createArchive();
  objects.delete(`${(await base(1, 1)).name}/header-1`);
  await clean(DAY_MS);
  expect(objects.size).toBe(1);
  await clean(2 * DAY_MS);
  expect(objects.size).toBe(0);
});

test("cleanUp: a busy hour becomes twelve objects, and a week therefore 2,016", async () => {
  const { base, segment, clean, ranges, objects } = createArchive();
  await base(1, 0);
  for (let second = 0; second < 3_600; second++) {
    await segment(2 + second, second * 1_000);
  }
  await clean(DAY_MS);
  await clean(DAY_MS);
  expect([await ranges(), objects.size]).toEqual([["1-3601"], 2 + 12]);
});

test("cleanUp: a merged segment is limited in size, and spans no hole", async () => {
  const { base, segment, clean, objects, store } = createArchive();
  await Promise.all([base(1, 0), ...[2, 3, 4, 6, 7].map((index) => segment(index, index, { bytes: 4_200_000 }))]);
  await clean(DAY_MS);
  await clean(DAY_MS);
  expect([objects.size, (await verifyArchive(store, signal)).problems]).toEqual([
    2 + 3,
    [expect.stringContaining("5 to 5")],
  ]);
});
