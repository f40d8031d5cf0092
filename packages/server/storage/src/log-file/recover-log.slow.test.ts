// Recovery of a damaged log: unacknowledged data may be torn, and any other damage is an error.
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogIndex, mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { createTestEntries, createTestHardState } from "../testing/entries.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { openLogDirectory } from "./log-directory.ts";
import { FileLogStore } from "./log-store.ts";
import { SLOTS_END_OFFSET } from "./tail-copies.ts";

const at = createLogIndex;
/** Twice as many entries as are verified when a log is opened. */
const GROUPS = 40;
const GROUP_ENTRIES = 50;
const CORRUPT = { code: "data_corrupt" };

/** Small files, so that there are several. */
const open = (directory: string): Promise<FileLogStore> =>
  FileLogStore.open(openLogDirectory(directory), { directory, fileBytes: 20_000 });

async function writeLog(directory: string): Promise<void> {
  const log = await open(directory);
  for (let group = 0; group < GROUPS; group++) {
    const entries = createTestEntries(group * GROUP_ENTRIES + 1, GROUP_ENTRIES, 1);
    await log.append({ hardState: createTestHardState(1, group), entries });
  }
  await log.close();
}

async function change(directory: string, which: number, how: (bytes: Buffer) => Buffer): Promise<void> {
  const names = (await readdir(directory)).sort();
  const path = join(directory, mustExist(names.at(which), "a file"));
  await writeFile(path, how(await readFile(path)));
}

function flipBit(bytes: Buffer, position: number): Buffer {
  const at = position < 0 ? bytes.length + position : position;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  return bytes;
}

test("damaged log: a half-written last group is dropped, and the rest is intact", async () => {
  await using directory = await createTemporaryDirectory();
  await writeLog(directory.path);
  const torn = Buffer.from("the first bytes of a group that the power cut off");
  await change(directory.path, -1, (bytes) => Buffer.concat([bytes, torn]));
  const log = await open(directory.path);
  expect(log.lastIndex).toBe(GROUPS * GROUP_ENTRIES);
  await log.close();
});

test.each([
  [
    "a flipped bit in the last entry and in its copies",
    (directory: string) => change(directory, -1, (bytes) => flipBit(bytes.fill(0, 4096, SLOTS_END_OFFSET), -40)),
  ],
  [
    "a file that is missing",
    async (directory: string) => rm(join(directory, mustExist((await readdir(directory)).sort()[1], "it"))),
  ],
  [
    "a first file that is missing",
    async (directory: string) => rm(join(directory, mustExist((await readdir(directory)).sort()[0], "it"))),
  ],
  [
    "a flipped bit in the term of an early entry",
    (directory: string) => change(directory, 0, (bytes) => flipBit(bytes, SLOTS_END_OFFSET + 1_000)),
  ],
  ["a file that ends early", (directory: string) => change(directory, 0, (bytes) => bytes.subarray(0, -500))],
  ["a last file of nonsense", (directory: string) => change(directory, -1, (bytes) => bytes.fill(7))],
])("damaged log: %s is refused", async (_, damage) => {
  await using directory = await createTemporaryDirectory();
  await writeLog(directory.path);
  await damage(directory.path);
  await expect(open(directory.path)).rejects.toMatchObject(CORRUPT);
});

test("damaged log: a flipped bit before the verified tail is detected on read", async () => {
  await using directory = await createTemporaryDirectory();
  await writeLog(directory.path);
  await change(directory.path, 0, (bytes) => flipBit(bytes, SLOTS_END_OFFSET + 982));
  const log = await open(directory.path);
  const all = () => log.slice(at(1), at(GROUPS * GROUP_ENTRIES), 1e9);
  expect(all).toThrow(expect.objectContaining(CORRUPT));
  expect(log.slice(at(500), at(600), 1e9)).toHaveLength(101);
  await log.close();
});

test("damaged log: an append that destroys the block that it shares with acknowledged groups loses none of them", async () => {
  await using directory = await createTemporaryDirectory();
  const log = await open(directory.path);
  for (let index = 1; index <= 100; index++) {
    await log.append({ hardState: undefined, entries: createTestEntries(index, 1, 1) });
  }
  const [name = ""] = await readdir(directory.path);
  const written = await readFile(join(directory.path, name));
  await log.close();
  written.fill(0, written.findLastIndex((byte) => byte !== 0) & ~4095);
  // The slot of the last append may be torn with it.
  const lastIndexes = [];
  for (const slotOffset of [4096, 3 * 4096]) {
    await writeFile(join(directory.path, name), Buffer.from(written).fill(7, slotOffset, slotOffset + 512));
    const recovered = await open(directory.path);
    lastIndexes.push(recovered.slice(at(1), at(100), 1e9).length);
    await recovered.close();
  }
  expect(lastIndexes.sort((a, b) => a - b)).toEqual([99, 100]);
});
