// A flipped bit in the state is never returned, and the next open repairs it.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseDatacenterId } from "@kvorum/base";
import { readProcessIdentity } from "@kvorum/runtime/platform";
import { expect, onTestFinished, test } from "vitest";
import type { LmdbStateStore } from "./lmdb/state-store.ts";
import { type LmdbStores, openLmdbStores } from "./open-stores.ts";
import { createTestEntry } from "./testing/entries.ts";
import { createTemporaryDirectory } from "./testing/temporary-directory.ts";

const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const KEY = Buffer.from("the account");
const VALUE = Buffer.from("balance=1000");
const CORRUPT = expect.objectContaining({ code: "data_corrupt" });

const open = (directory: string) => openLmdbStores({ directory, identity: IDENTITY });
const read = ({ state }: LmdbStores) => state.read((reader) => reader.get("records", KEY));

async function checkpointedDirectory(): Promise<string> {
  const temporary = await createTemporaryDirectory();
  onTestFinished(async () => await temporary[Symbol.asyncDispose]());
  const directory = join(temporary.path, "data");
  await using stores = await open(directory);
  stores.state.transact((writer) => writer.put("records", KEY, VALUE));
  await stores.state.checkpoint();
  return directory;
}

function flipBit(directory: string, copy: "state" | "checkpoint", text: Buffer): void {
  const path = join(directory, JSON.parse(readFileSync(join(directory, "state.json"), "utf8"))[copy], "data.mdb");
  const bytes = readFileSync(path);
  const offset = bytes.indexOf(text) + 8;
  bytes.writeUint8(bytes.readUint8(offset) ^ 8, offset);
  writeFileSync(path, bytes);
}

test.each([
  ["a read", VALUE, async (stores: LmdbStores) => read(stores)],
  ["a snapshot", VALUE, async ({ state }: LmdbStores) => state.openSnapshot().rows(null, 1e6)],
  ["a checkpoint", VALUE, ({ state }: LmdbStores) => state.checkpoint()],
  ["the scrub", KEY, ({ state }: LmdbStores) => (state as LmdbStateStore).maintain().then(() => state.usage)],
])("corrupt state: %s finds it, and the next open restores the checkpoint", async (_, text, use) => {
  const directory = await checkpointedDirectory();
  flipBit(directory, "state", text);
  const damaged = await open(directory);
  await expect(use(damaged)).rejects.toEqual(CORRUPT);
  await expect(damaged.close()).rejects.toHaveProperty("remedy", expect.stringContaining("keep the directory"));
  await expect(damaged.close()).rejects.toEqual(CORRUPT);
  await using repaired = await open(directory);
  expect([repaired.stateOrigin, Buffer.from(read(repaired) ?? [])]).toEqual(["restored", VALUE]);
});

test("corrupt state: with a corrupt checkpoint both are set aside until another state is installed", async () => {
  const directory = await checkpointedDirectory();
  flipBit(directory, "state", VALUE);
  flipBit(directory, "checkpoint", VALUE);
  const damaged = await open(directory);
  expect(() => read(damaged)).toThrow(CORRUPT);
  await expect(damaged.close()).rejects.toEqual(CORRUPT);
  await using stores = await open(directory);
  expect([stores.stateOrigin, read(stores)]).toEqual(["lost", undefined]);
  expect(readdirSync(join(directory, "damaged")).sort()).toEqual(["checkpoint-1", "state-0"]);
  await (await stores.state.beginInstall()).finish();
  expect(readdirSync(directory)).not.toContain("damaged");
});

test("unflushed state: after a kill it is trusted in place, and not in a copy of the volume", async () => {
  const directory = await checkpointedDirectory();
  writeFileSync(join(directory, "lock"), JSON.stringify({ ...readProcessIdentity(), pid: 0 }));
  cpSync(directory, `${directory}-copy`, { recursive: true });
  await using inPlace = await open(directory);
  await using copy = await open(`${directory}-copy`);
  expect([inPlace.stateOrigin, copy.stateOrigin]).toEqual(["kept", "restored"]);
});

const ROWS = 300;
const rowKey = (i: number) => Buffer.from(`order-${String(i).padStart(4, "0")}`);
const statePath = (directory: string) =>
  join(directory, JSON.parse(readFileSync(join(directory, "state.json"), "utf8")).state, "data.mdb");

/** Several leaf pages under one inner page. */
async function directoryOfRows(): Promise<string> {
  const directory = await checkpointedDirectory();
  await using stores = await open(directory);
  stores.state.transact((writer) => {
    for (let i = 0; i < ROWS; i++) {
      writer.put("records", rowKey(i), Buffer.alloc(200, i));
    }
  });
  await stores.state.checkpoint();
  return directory;
}

/** @returns the result, or null if the damage was reported */
async function withDamage<T>(directory: string, damage: (copy: string) => void, use: (stores: LmdbStores) => T) {
  const copy = `${directory}-copy`;
  rmSync(copy, { recursive: true, force: true });
  cpSync(directory, copy, { recursive: true });
  damage(copy);
  let stores: LmdbStores | undefined;
  try {
    stores = await open(copy);
    return use(stores);
  } catch (error) {
    expect(error).toEqual(CORRUPT);
    return null;
  } finally {
    await stores?.close().catch(() => undefined);
  }
}

function countByScan({ state }: LmdbStores): number {
  const snapshot = state.openSnapshot();
  let count = 0;
  for (let rows = snapshot.rows(null, 1000); rows.length > 0; rows = snapshot.rows(rows.at(-1) ?? null, 1000)) {
    count += rows.length;
  }
  snapshot.close();
  return count;
}

test("corrupt key: wherever it is, no read or scan omits a row without reporting it", async () => {
  const directory = await directoryOfRows();
  for (let i = 0; i < ROWS; i += 13) {
    const flip = (copy: string): void => {
      const bytes = readFileSync(statePath(copy));
      for (let at = bytes.indexOf(rowKey(i)); at >= 0; at = bytes.indexOf(rowKey(i), at + 1)) {
        // "order" becomes "nrder" or "osder": lower or higher than all others.
        bytes.writeUint8(bytes.readUint8(at + (i % 2)) ^ 1, at + (i % 2));
      }
      writeFileSync(statePath(copy), bytes);
    };
    const readAll = ({ state }: LmdbStores) =>
      Array.from({ length: ROWS }, (_, row) => state.read((reader) => reader.get("records", rowKey(row)))).every(
        Boolean,
      );
    expect([i, await withDamage(directory, flip, readAll), await withDamage(directory, flip, countByScan)]).toEqual([
      i,
      null,
      null,
    ]);
  }
});

test("corrupt page header: a scan that finds too few rows fails", async () => {
  const directory = await directoryOfRows();
  const hideRow = (copy: string): void => {
    const bytes = readFileSync(statePath(copy));
    const key = rowKey(ROWS - 2);
    for (let at = bytes.indexOf(key); at >= 0; at = bytes.indexOf(key, at + 1)) {
      // The end of the page's row offsets (mdb.c, MDB_page.mp_lower).
      const lower = at - (at % 8192) + 20;
      bytes.writeUint16LE(bytes.readUint16LE(lower) - 2, lower);
    }
    writeFileSync(statePath(copy), bytes);
  };
  expect(await withDamage(directory, () => undefined, countByScan)).toBe(ROWS + 1);
  expect(await withDamage(directory, hideRow, countByScan)).toBeNull();
});

test("short state file: at any length it is restored from the checkpoint", async () => {
  const directory = await directoryOfRows();
  for (const bytes of [0, 100, 8192, 16_384, 20_000, 65_536, 100_000]) {
    const truncate = (copy: string) => truncateSync(statePath(copy), bytes);
    expect([bytes, await withDamage(directory, truncate, countByScan)]).toEqual([bytes, ROWS + 1]);
  }
});

test("log: the loss of its newest file, or of any part of that file's entries, is reported", async () => {
  const directory = await checkpointedDirectory();
  const files = (root: string) =>
    readdirSync(join(root, "log/files"))
      .sort()
      .map((name) => join(root, "log/files", name));
  let lastIndex = 0;
  {
    await using stores = await open(directory);
    for (let inNewest = 0; inNewest < 3; inNewest += files(directory).length - 1) {
      await stores.log.append({
        hardState: undefined,
        entries: [createTestEntry({ index: lastIndex + 1, term: 1, sizeBytes: 1_000_000 })],
      });
      lastIndex = stores.log.lastIndex;
    }
  }
  const newest = (root: string) => files(root).at(-1) ?? "";
  const { size } = statSync(newest(directory));
  const cuts = [0, 10, 5_000, 20_000, 1_000_000, size - 1_500_000, size - 500_000, size - 10_000];
  const damages = [
    (copy: string) => rmSync(newest(copy)),
    ...cuts.map((bytes) => (copy: string) => truncateSync(newest(copy), bytes)),
  ];
  const found = [];
  for (const damage of damages) {
    found.push((await withDamage(directory, damage, ({ log }) => log.lastIndex)) ?? lastIndex);
  }
  expect(found).toEqual(damages.map(() => lastIndex));
});

test("lock: it survives a copy of the directory by its owner", async ({ skip }) => {
  skip(!existsSync("/usr/bin/flock"), "needs flock, to look for the lock from another process");
  const directory = await checkpointedDirectory();
  const isFree = () => spawnSync("/usr/bin/flock", ["-n", join(directory, "log"), "true"]).status === 0;
  const stores = await open(directory);
  cpSync(directory, `${directory}-copy`, { recursive: true });
  const wasFree = isFree();
  await stores.close();
  expect([wasFree, isFree()]).toEqual([false, true]);
});
