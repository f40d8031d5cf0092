// Reading the log in a stopped node's data directory.
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLogIndex, parseDatacenterId } from "@kvorum/base";
import { readProcessIdentity } from "@kvorum/runtime/platform";
import { expect, test } from "vitest";
import { openLogOffline } from "./offline-log.ts";
import { openLmdbStores } from "./open-stores.ts";
import { createTestEntries, createTestHardState, createTestLineage } from "./testing/entries.ts";
import { createTemporaryDirectory } from "./testing/temporary-directory.ts";

const at = createLogIndex;
const HARD_STATE = createTestHardState(3, 8, "us-east4-a");
const LINEAGE = createTestLineage(1, null);

async function writeLog(directory: string): Promise<void> {
  const identity = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
  await using stores = await openLmdbStores({ directory, identity });
  await stores.log.append({ hardState: HARD_STATE, entries: createTestEntries(1, 9, 3), lineage: LINEAGE });
  await stores.log.compact(at(4));
}

test("offline log: reads a stopped node's log, and changes nothing", async () => {
  await using directory = await createTemporaryDirectory();
  await writeLog(directory.path);
  await writeFile(join(directory.path, "lock"), JSON.stringify({ ...readProcessIdentity(), pid: 0 })); // left by a kill
  const file = join(directory.path, "log", "files", "000000000000001.log");
  const before = await readFile(file);
  await using log = await openLogOffline(directory.path);
  expect([log.hardState, log.lineage, log.base.index, log.lastIndex]).toEqual([HARD_STATE, LINEAGE, 4, 9]);
  expect([log.termAt(at(3)), log.termAt(at(4)), log.termAt(at(9)), log.termAt(at(10))]).toEqual([
    undefined,
    3,
    3,
    undefined,
  ]);
  expect(log.slice(at(5), at(99), 1e6)).toEqual(createTestEntries(5, 5, 3));
  expect(log.slice(at(6), at(7), 0)).toEqual(createTestEntries(6, 1, 3));
  expect([log.slice(at(4), at(9), 1e6), log.slice(at(10), at(10), 1e6)]).toEqual([[], []]);
  await log.close();
  expect(Buffer.compare(before, await readFile(file))).toBe(0);
  expect(JSON.parse(await readFile(join(directory.path, "lock"), "utf8"))).toMatchObject({ pid: 0 });
});

test("offline log: a directory that is in use or has no log is rejected", async () => {
  await using directory = await createTemporaryDirectory();
  await expect(openLogOffline(directory.path)).rejects.toMatchObject({ code: "invalid_argument" });
  await writeLog(directory.path);
  await writeFile(join(directory.path, "lock"), JSON.stringify(readProcessIdentity()));
  const refused = { code: "data_locked", details: { pid: process.pid } };
  await expect(openLogOffline(directory.path)).rejects.toMatchObject(refused);
});
