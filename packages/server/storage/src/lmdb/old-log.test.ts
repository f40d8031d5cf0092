// A corrupt LMDB log is rejected as soon as the corruption is read.
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { PAGE_SIZE_BYTES, TAIL_VERIFIED_ENTRIES } from "../limits.ts";
import { createTestEntries, createTestHardState } from "../testing/entries.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { writeOldLog } from "../testing/write-old-log.ts";
import type { BinaryDatabase } from "./database.ts";
import { entryKeyFromIndex, HARD_STATE_KEY } from "./log-keys.ts";
import { openOldLog } from "./old-log.ts";

const ENTRIES = TAIL_VERIFIED_ENTRIES + 50;
const at = createLogIndex;

/** Creates a log of entries 1..ENTRIES in three terms, and applies `damage` to it. */
function createDamagedLog(directory: string, damage: (database: BinaryDatabase) => void): Promise<void> {
  const entries = [
    ...createTestEntries(1, 500, 1),
    ...createTestEntries(501, 1, 2),
    ...createTestEntries(502, ENTRIES - 501, 7),
  ];
  return writeOldLog(directory, { hardState: createTestHardState(7, 5, "a"), entries }, damage);
}

function flipBit(database: BinaryDatabase, key: Uint8Array): void {
  const bytes = new Uint8Array(database.get(key) ?? []);
  bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) ^ 1;
  void database.put(key, bytes);
}

test("old log: terms are recovered by binary search", async () => {
  await using directory = await createTemporaryDirectory();
  await createDamagedLog(directory.path, () => undefined);
  const log = openOldLog(directory.path);
  expect([1, 500, 501, 502, ENTRIES, ENTRIES + 1].map((index) => log.termAt(at(index)))).toEqual([
    1,
    1,
    2,
    7,
    7,
    undefined,
  ]);
  await log.close();
});

test.each([
  ["a flipped bit in the last entry", (database: BinaryDatabase) => flipBit(database, entryKeyFromIndex(ENTRIES))],
  ["a flipped bit in the hard state", (database: BinaryDatabase) => flipBit(database, HARD_STATE_KEY)],
  ["a missing entry", (database: BinaryDatabase) => void database.remove(entryKeyFromIndex(700))],
  [
    "an entry under another's index",
    (database: BinaryDatabase) => {
      const frame = database.get(entryKeyFromIndex(800));
      void database.put(entryKeyFromIndex(801), new Uint8Array(frame ?? []));
    },
  ],
])("old log: %s is refused at open", async (_, damage) => {
  await using directory = await createTemporaryDirectory();
  await createDamagedLog(directory.path, damage);
  expect(() => openOldLog(directory.path)).toThrow(expect.objectContaining({ code: "data_corrupt" }));
});

test("old log: a flipped bit before the verified tail is detected on read", async () => {
  await using directory = await createTemporaryDirectory();
  await createDamagedLog(directory.path, (database) => flipBit(database, entryKeyFromIndex(9)));
  const log = openOldLog(directory.path);
  const refused = expect.objectContaining({ code: "data_corrupt" });
  expect(() => log.slice(at(5), at(12), 1e6)).toThrow(refused);
  expect(log.slice(at(5), at(8), 1e6)).toHaveLength(4);
  await log.close();
});

test.each([
  ["is no LMDB file", (whole: Uint8Array) => whole.fill(7)],
  ["ends within its first page", (whole: Uint8Array) => whole.subarray(0, 100)],
  ["ends within its second page", (whole: Uint8Array) => whole.subarray(0, PAGE_SIZE_BYTES + 10)],
])("old log: a file that %s is refused", async (_, damage) => {
  await using directory = await createTemporaryDirectory();
  await createDamagedLog(directory.path, () => undefined);
  const file = join(directory.path, "data.mdb");
  await writeFile(file, damage(new Uint8Array(await readFile(file))));
  expect(() => openOldLog(directory.path)).toThrow(expect.objectContaining({ code: "data_corrupt" }));
});
