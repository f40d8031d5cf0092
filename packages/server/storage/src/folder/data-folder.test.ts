// Ownership and locking of a data directory, with the stores opened as a node opens them.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { mustExist, parseDatacenterId } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { hasProcessTable } from "@kvorum/runtime/platform";
import { expect, test, vi } from "vitest";
import { NO_PROCESS, ownProcessIdentity, type ProcessIdentity } from "../disk/process-identity.ts";
import { openLmdbStores } from "../open-stores.ts";
import { createTestEntries } from "../testing/entries.ts";
import { createTemporaryFolder } from "../testing/temporary-folder.ts";
import type { DataIdentity } from "./data-identity.ts";
import { acquireFolderLock } from "./folder-lock.ts";

const IDENTITY: DataIdentity = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const KEY = Uint8Array.of(1);

/** Opens the directory, writes an entry and a record, and closes it. */
async function writeSomething(directory: string): Promise<void> {
  await using stores = await openLmdbStores({ directory, identity: IDENTITY });
  await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
  stores.state.transact((writer) => writer.put("records", KEY, KEY));
}

/** Leaves the lock file of a process that died with the directory open. */
function leaveLock(directory: string, mark: ProcessIdentity | string): Promise<void> {
  return writeFile(join(directory, "lock"), typeof mark === "string" ? mark : JSON.stringify(mark));
}

test("data folder: it is created with its parents, and a clean shutdown leaves no lock", async () => {
  await using folder = await createTemporaryFolder();
  const directory = join(folder.path, "deep", "data");
  await writeSomething(directory);
  expect((await readdir(directory)).toSorted()).toEqual(["identity.json", "log", "state-0", "state.json"]);
  await using stores = await openLmdbStores({ directory, identity: IDENTITY });
  expect(stores.stateOrigin).toBe("kept");
  expect(stores.state.read((reader) => reader.get("records", KEY))).toEqual(KEY);
});

test.each([
  { ...IDENTITY, cluster: "other" },
  { ...IDENTITY, datacenter: parseDatacenterId("us-east4-b") },
])("data folder: it is refused to $cluster $datacenter, and named as what it is", async (identity) => {
  await using folder = await createTemporaryFolder();
  await writeSomething(folder.path);
  const before = await readFile(join(folder.path, "identity.json"), "utf8");
  const refusal = openLmdbStores({ directory: folder.path, identity });
  await expect(refusal).rejects.toMatchObject({
    code: "data_mismatch",
    message: expect.stringMatching(/"test".*"us-east4-a".*expected.*(other|us-east4-b)/),
  });
  expect(await readFile(join(folder.path, "identity.json"), "utf8")).toBe(before);
  await writeSomething(folder.path);
});

test("data folder: while this process has it open, it is locked", async () => {
  await using folder = await createTemporaryFolder();
  const stores = await openLmdbStores({ directory: folder.path, identity: IDENTITY });
  const second = openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await expect(second).rejects.toMatchObject({ code: "data_locked", details: { pid: process.pid } });
  await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
  await stores.close();
  await stores.close();
  await using reopened = await openLmdbStores({ directory: folder.path, identity: IDENTITY });
  expect(reopened.log.lastIndex).toBe(1);
});

test("data folder: opening waits for a holder that is about to release it", async () => {
  await using folder = await createTemporaryFolder();
  const holder = await acquireFolderLock(folder.path);
  const { setTimeout } = realTime;
  // Ends the holder when the first attempt has failed and the next one is scheduled.
  using wait = vi.spyOn(realTime, "setTimeout").mockImplementationOnce((retry, delayMs) => {
    holder.markClean();
    void holder.release();
    return setTimeout(retry, delayMs);
  });
  await (await acquireFolderLock(folder.path)).release();
  expect(wait).toHaveBeenCalled();
});

test("data folder: a live process's lock is respected, and a dead one's is taken over with its state", async () => {
  await using folder = await createTemporaryFolder();
  await writeSomething(folder.path);
  const other = spawn(process.execPath, ["-e", "process.stdin.resume()"], { stdio: ["pipe", "ignore", "inherit"] });
  const pid = mustExist(other.pid, "pid");
  await leaveLock(folder.path, { ...ownProcessIdentity(), pid, startTicks: null });
  const refused = openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await expect(refused).rejects.toMatchObject({ code: "data_locked", details: { pid } });
  other.kill("SIGKILL");
  await once(other, "exit");
  await using stores = await openLmdbStores({ directory: folder.path, identity: IDENTITY });
  expect(stores.state.read((reader) => reader.get("records", KEY))).toEqual(KEY);
});

test("data folder: a live process that is invisible from here also holds the lock", async () => {
  await using folder = await createTemporaryFolder();
  const writer = fileURLToPath(new URL("../testing/crash-writer.ts", import.meta.url));
  const args = [writer, folder.path, "1", "0", `${Number.MAX_SAFE_INTEGER}`];
  const other = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  await once(other.stdout, "data");
  // As seen from another container, where no process has that pid.
  const unseen = { ...ownProcessIdentity(), pid: NO_PROCESS };
  await leaveLock(folder.path, unseen);
  const identity = { ...IDENTITY, cluster: "crash-test" };
  await expect(openLmdbStores({ directory: folder.path, identity })).rejects.toMatchObject({ code: "data_locked" });
  expect(JSON.parse(await readFile(join(folder.path, "lock"), "utf8"))).toEqual(unseen);
  other.kill("SIGKILL");
  await once(other, "exit");
  await using stores = await openLmdbStores({ directory: folder.path, identity });
  expect(stores.log.lastIndex).toBeGreaterThan(0);
});

test.each([
  [["data.mdb", "lock.mdb"], "an LMDB database of another program (data.mdb)"],
  [["log", "package.json"], "something else where kvorum's data goes (log)"],
])("data folder: one with %j is refused, named, and left as it was", async (names, told) => {
  await using folder = await createTemporaryFolder();
  await Promise.all(names.map((name) => writeFile(join(folder.path, name), name)));
  const refused = openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await expect(refused).rejects.toMatchObject({ code: "data_mismatch", message: expect.stringContaining(told) });
  expect((await readdir(folder.path)).sort()).toEqual(names);
});

test("data folder: unrelated files are allowed", async () => {
  await using folder = await createTemporaryFolder();
  await mkdir(join(folder.path, "lost+found"));
  await writeFile(join(folder.path, "notes.txt"), "mine");
  await writeSomething(folder.path);
});

test("data folder: without a start time, a live pid in the mark does not hold the lock; the kernel decides", async () => {
  await using folder = await createTemporaryFolder();
  const mark: ProcessIdentity = { ...ownProcessIdentity(), startTicks: null, hasKernelLock: true };
  await leaveLock(folder.path, mark);
  await using _stores = await openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await leaveLock(folder.path, mark);
  const second = openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await expect(second).rejects.toMatchObject({ code: "data_locked", details: { pid: process.pid } });
  // Closing a file drops all of the process's POSIX locks on it; the rejected attempt must not have done that.
  const program = `import { findLockHolder } from ${JSON.stringify(new URL("./kernel-lock.ts", import.meta.url))};
    console.log(findLockHolder(process.argv[1]));`;
  const seen = spawnSync(process.execPath, ["--input-type=module", "-e", program, folder.path], { encoding: "utf8" });
  expect(stripVTControlCharacters(seen.stdout)).toBe(`${process.pid}\n`);
});

test("data folder: a reused pid does not hold a lock", async ({ skip }) => {
  skip(!hasProcessTable(), "needs the start times of /proc");
  await using folder = await createTemporaryFolder();
  await leaveLock(folder.path, { ...ownProcessIdentity(), startTicks: "1" });
  await writeSomething(folder.path);
});

test.each([
  ["an earlier boot", { ...ownProcessIdentity(), bootId: "11111111-2222-3333-4444-555555555555" }],
  ["an unknown boot", { pid: 0, startTicks: null, bootId: null }],
  ["a torn lock file", '{"pid":12'],
])("data folder: a lock of %s means an unflushed state, which is emptied; the log stays", async (_, mark) => {
  await using folder = await createTemporaryFolder();
  await writeSomething(folder.path);
  await leaveLock(folder.path, mark);
  await using stores = await openLmdbStores({ directory: folder.path, identity: IDENTITY });
  expect(stores.stateOrigin).toBe("lost");
  expect(stores.state.read((reader) => reader.get("records", KEY))).toBeUndefined();
  expect(stores.log.lastIndex).toBe(1);
});

test("data folder: a failure to open the stores leaves an unclean lock unchanged", async () => {
  await using folder = await createTemporaryFolder();
  await writeSomething(folder.path);
  await leaveLock(folder.path, { pid: 0, startTicks: null, bootId: null });
  await writeFile(join(folder.path, "log", "files", "000000000000001.log"), new Uint8Array(65_536).fill(7));
  const refused = { code: "data_corrupt" };
  await expect(openLmdbStores({ directory: folder.path, identity: IDENTITY })).rejects.toMatchObject(refused);
  expect(JSON.parse(await readFile(join(folder.path, "lock"), "utf8"))).toEqual({
    pid: 0,
    startTicks: null,
    bootId: null,
  });
});

test("data folder: a path that is a file is rejected as a disk failure, with the path", async () => {
  await using folder = await createTemporaryFolder();
  const file = join(folder.path, "file");
  await writeFile(file, "");
  const refusal = openLmdbStores({ directory: file, identity: IDENTITY });
  await expect(refusal).rejects.toMatchObject({ code: "disk_failed", message: expect.stringContaining(file) });
});

test("data folder: a lock that names no process is ignored", async () => {
  await using folder = await createTemporaryFolder();
  await leaveLock(folder.path, "");
  await writeSomething(folder.path);
});

test("data folder: an earlier release rejects it once its log is in files, even if it had no log", async () => {
  await using folder = await createTemporaryFolder();
  const identity = join(folder.path, "identity.json");
  await writeFile(identity, `${JSON.stringify({ formatVersion: 1, ...IDENTITY })}\n`);
  await (await openLmdbStores({ directory: folder.path, identity: IDENTITY })).close();
  expect(JSON.parse(await readFile(identity, "utf8"))).toEqual({ formatVersion: 4, ...IDENTITY });
});

const FIRST_LOG_FILE = "log/files/000000000000001.log";

test.each([
  [FIRST_LOG_FILE, "removed"],
  [FIRST_LOG_FILE, "emptied"],
  ["state.json", "removed"],
  ["identity.json", "emptied"],
])("data folder: with %s %s it is corrupt, and opens whole once the file is back", async (name, damage) => {
  await using folder = await createTemporaryFolder();
  const open = () => openLmdbStores({ directory: folder.path, identity: IDENTITY });
  await writeSomething(folder.path);
  const written = await open();
  await written.state.checkpoint();
  await written.close();
  await leaveLock(folder.path, "");
  const file = join(folder.path, name);
  const content = await readFile(file);
  await (damage === "removed" ? rm(file) : writeFile(file, ""));
  await expect(open()).rejects.toMatchObject({ code: "data_corrupt" });
  await writeFile(file, content);
  await using stores = await open();
  expect([stores.log.lastIndex, stores.state.read((reader) => reader.get("records", KEY))]).toEqual([1, KEY]);
});
