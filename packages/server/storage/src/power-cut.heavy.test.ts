// A power failure leaves the flushed log and a possibly torn state. It is simulated with a lock from another boot and
// by corrupting unflushed data.
import { readdir, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogIndex, parseDatacenterId } from "@kvorum/base";
import { readProcessIdentity } from "@kvorum/runtime/platform";
import { expect, test } from "vitest";
import { type LmdbStores, openLmdbStores } from "./open-stores.ts";
import { createTestEntries, createTestLineage } from "./testing/entries.ts";
import { createTemporaryDirectory } from "./testing/temporary-directory.ts";

const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const EARLIER_BOOT = "11111111-2222-3333-4444-555555555555";
const KEY = Uint8Array.of(1);

function openIn(directory: string): Promise<LmdbStores> {
  return openLmdbStores({ directory, identity: IDENTITY });
}

function write(stores: LmdbStores, value: number): void {
  stores.state.transact((writer) => writer.put("records", KEY, Uint8Array.of(value)));
}

function valueIn(stores: LmdbStores): number | undefined {
  return stores.state.read((reader) => reader.get("records", KEY)?.[0]);
}

/**
 * Closes the stores, tears the state's file, and rewrites all marks with an earlier boot id. A replaced state may be in
 * the middle of removal, and need not be torn.
 */
async function cutPower(directory: string, stores: LmdbStores): Promise<void> {
  await stores.close();
  for (const name of (await readdir(directory)).filter((entry) => entry.startsWith("state-"))) {
    await truncate(join(directory, name, "data.mdb"), 20_000).catch(ignoreGone);
  }
  const pointer = JSON.parse(await readFile(join(directory, "state.json"), "utf8"));
  await writeFile(join(directory, "state.json"), JSON.stringify({ ...pointer, bootId: EARLIER_BOOT }));
  await leaveLock(directory, EARLIER_BOOT);
}

function ignoreGone(error: NodeJS.ErrnoException): void {
  if (error.code !== "ENOENT") {
    throw error;
  }
}

function leaveLock(directory: string, bootId: string | null): Promise<void> {
  return writeFile(join(directory, "lock"), JSON.stringify({ ...readProcessIdentity(), pid: 0, bootId }));
}

test("power cut: the state rolls back to its last checkpoint every time, and the log is kept", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  await first.log.append({ hardState: undefined, entries: createTestEntries(1, 9, 1) });
  write(first, 1);
  await first.state.checkpoint();
  write(first, 2);
  await first.state.checkpoint();
  await first.log.compact(createLogIndex(5));
  write(first, 3);
  await cutPower(directory.path, first);
  const second = await openIn(directory.path);
  expect([second.stateOrigin, valueIn(second), second.log.firstIndex]).toEqual(["restored", 2, 6]);
  write(second, 4);
  await cutPower(directory.path, second);
  await using third = await openIn(directory.path);
  expect([third.stateOrigin, valueIn(third)]).toEqual(["restored", 2]);
  const directories = (await readdir(directory.path)).filter((name) => /^(state|checkpoint)-/.test(name));
  expect(directories).toHaveLength(2);
});

test("power cut: if a process is killed before it restores the state, the next one restores it", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  write(first, 1);
  await first.state.checkpoint();
  write(first, 2);
  await cutPower(directory.path, first);
  await leaveLock(directory.path, readProcessIdentity().bootId); // left by a process of this boot that only took the lock
  await using second = await openIn(directory.path);
  expect([second.stateOrigin, valueIn(second)]).toEqual(["restored", 1]);
});

test("power cut: nothing is lost after a clean shutdown, in any boot", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  write(first, 1);
  await first.state.checkpoint();
  write(first, 2);
  await first.close();
  await using second = await openIn(directory.path);
  expect([second.stateOrigin, valueIn(second)]).toEqual(["kept", 2]);
});

test("power cut: a received state is its own checkpoint", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  write(first, 1);
  await first.state.checkpoint();
  const install = await first.state.beginInstall();
  install.put([{ table: "records", key: KEY, value: Uint8Array.of(7) }]);
  await install.finish();
  write(first, 8);
  await cutPower(directory.path, first);
  await using second = await openIn(directory.path);
  expect(valueIn(second)).toBe(7);
});

test("power cut: the state may be lost while the log is being reset", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  await first.log.append({ hardState: undefined, entries: createTestEntries(1, 9, 1) });
  await first.log.compact(createLogIndex(5));
  await first.log.append({ hardState: undefined, entries: [], lineage: createTestLineage(1, null, true) });
  await cutPower(directory.path, first);
  await using second = await openIn(directory.path);
  expect([second.stateOrigin, second.log.lineage.resetting]).toEqual(["lost", true]);
});

test("data directory: directories not named in state.json are removed, and a malformed state.json is rejected", async () => {
  await using directory = await createTemporaryDirectory();
  const first = await openIn(directory.path);
  write(first, 1);
  await first.close();
  await writeFile(join(directory.path, "checkpoint-7"), "left over");
  const second = await openIn(directory.path);
  expect([valueIn(second), await readdir(directory.path)]).toEqual([1, expect.not.arrayContaining(["checkpoint-7"])]);
  await second.close();
  await writeFile(join(directory.path, "state.json"), '{"state":"../elsewhere"}');
  await expect(openIn(directory.path)).rejects.toMatchObject({ code: "data_corrupt" });
});
