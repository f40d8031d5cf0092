// Ownership and locking of a data directory, with the stores opened as a node opens them.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { cp, mkdir, open, readdir, readFile, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { mustExist, parseDatacenterId } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { hasProcessTable, readProcessIdentity } from "@kvorum/runtime/platform";
import { expect, test, vi } from "vitest";
import { openLogOffline } from "../offline-log.ts";
import { openLmdbStores } from "../open-stores.ts";
import { createTestEntries } from "../testing/entries.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import type { DataIdentity } from "./data-identity.ts";
import { acquireDirectoryLock } from "./directory-lock.ts";
import { lockFileIn } from "./kernel-lock.ts";
import { type LockMark, NO_PROCESS } from "./lock-mark.ts";

const IDENTITY: DataIdentity = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };
const KEY = Uint8Array.of(1);

/** Opens the directory, writes an entry and a record, and closes it. */
async function writeSomething(directory: string): Promise<void> {
  await using stores = await openLmdbStores({ directory, identity: IDENTITY });
  await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
  stores.state.transact((writer) => writer.put("records", KEY, KEY));
}

/** Leaves the lock file of a process that died with the directory open. */
function leaveLock(directory: string, mark: LockMark | string): Promise<void> {
  return writeFile(join(directory, "lock"), typeof mark === "string" ? mark : JSON.stringify(mark));
}

test("data directory: it is created with its parents, and a clean shutdown leaves no lock", async () => {
  await using temporary = await createTemporaryDirectory();
  const directory = join(temporary.path, "deep", "data");
  await writeSomething(directory);
  expect((await readdir(directory)).toSorted()).toEqual([
    ".gitignore",
    "identity.json",
    "log",
    "state-0",
    "state.json",
  ]);
  await using stores = await openLmdbStores({ directory, identity: IDENTITY });
  expect(stores.stateOrigin).toBe("kept");
  expect(stores.state.read((reader) => reader.get("records", KEY))).toEqual(KEY);
});

test.each([
  { ...IDENTITY, cluster: "other" },
  { ...IDENTITY, datacenter: parseDatacenterId("us-east4-b") },
])("data directory: it is refused to $cluster $datacenter, and named as what it is", async (identity) => {
  await using temporary = await createTemporaryDirectory();
  await writeSomething(temporary.path);
  const before = await readFile(join(temporary.path, "identity.json"), "utf8");
  const refusal = openLmdbStores({ directory: temporary.path, identity });
  await expect(refusal).rejects.toMatchObject({
    code: "data_mismatch",
    message: expect.stringMatching(/"test".*"us-east4-a".*expected.*(other|us-east4-b)/),
  });
  expect(await readFile(join(temporary.path, "identity.json"), "utf8")).toBe(before);
  await writeSomething(temporary.path);
});

test("data directory: while this process has it open, it is locked", async () => {
  await using temporary = await createTemporaryDirectory();
  const stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  const second = openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await expect(second).rejects.toMatchObject({ code: "data_locked", details: { pid: process.pid } });
  await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
  await stores.close();
  await stores.close();
  await using reopened = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  expect(reopened.log.lastIndex).toBe(1);
});

test("data directory: an append fails if the holder record was deleted before its flush ended", async () => {
  await using temporary = await createTemporaryDirectory();
  await using stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY, isAlone: true });
  const appended = stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
  rmSync(join(temporary.path, "kvorum-holder"), { recursive: true });
  await expect(appended).rejects.toMatchObject({ code: "disk_failed" });
});

test("data directory: a state that was rolled back is still incomplete after a clean shutdown", async () => {
  await using temporary = await createTemporaryDirectory();
  await writeSomething(temporary.path);
  await leaveLock(temporary.path, "");
  for (const stateOrigin of ["lost", "kept"]) {
    await using stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
    expect([stores.stateOrigin, stores.state.isIncomplete]).toEqual([stateOrigin, true]);
  }
});

test("data directory: a copy of an open one has its own lock, and its unflushed state is not trusted", async () => {
  await using temporary = await createTemporaryDirectory();
  const [original, copy] = [join(temporary.path, "original"), join(temporary.path, "copy")];
  await writeSomething(original);
  await using _holder = await openLmdbStores({ directory: original, identity: IDENTITY });
  await cp(original, copy, { recursive: true, preserveTimestamps: true });
  await (await openLogOffline(copy)).close();
  await using stores = await openLmdbStores({ directory: copy, identity: IDENTITY });
  expect([stores.stateOrigin, stores.log.lastIndex]).toEqual(["lost", 1]);
  for (const directory of [original, copy]) {
    await expect(openLogOffline(directory)).rejects.toMatchObject({ code: "data_locked" });
  }
});

test.for([
  ["a symlink", symlink],
  ["a rename", rename],
] as const)("data directory: it stays locked through %s, even if the kernel lock was lost", async ([, addName]) => {
  await using temporary = await createTemporaryDirectory();
  const [original, other] = [join(temporary.path, "original"), join(temporary.path, "other")];
  await mkdir(original);
  const holder = await acquireDirectoryLock(original);
  // Without /proc the mark has no start time, and only the kernel lock counts.
  if (hasProcessTable()) {
    holder.release();
  }
  // A holder that lost the lock still has its file open.
  await using _file = await open(lockFileIn(original));
  await addName(original, other);
  await expect(acquireDirectoryLock(other)).rejects.toMatchObject({
    code: "data_locked",
    details: { pid: process.pid },
  });
  holder.release();
});

test("data directory: opening waits for a holder that is about to release it", async () => {
  await using temporary = await createTemporaryDirectory();
  const holder = await acquireDirectoryLock(temporary.path);
  const { setTimeout } = realTime;
  // Ends the holder when the first attempt has failed and the next one is scheduled.
  using wait = vi.spyOn(realTime, "setTimeout").mockImplementationOnce((retry, delayMs) => {
    holder.markClean();
    holder.release();
    return setTimeout(retry, delayMs);
  });
  (await acquireDirectoryLock(temporary.path)).release();
  expect(wait).toHaveBeenCalled();
});

test("data directory: a live process's lock is respected, and a dead one's is taken over with its state", async () => {
  await using temporary = await createTemporaryDirectory();
  await writeSomething(temporary.path);
  const other = spawn(process.execPath, ["-e", "process.stdin.resume()"], { stdio: ["pipe", "ignore", "inherit"] });
  const pid = mustExist(other.pid, "pid");
  await leaveLock(temporary.path, { ...readProcessIdentity(), pid, startTicks: null });
  const refused = openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await expect(refused).rejects.toMatchObject({ code: "data_locked", details: { pid } });
  other.kill("SIGKILL");
  await once(other, "exit");
  await using stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  expect(stores.state.read((reader) => reader.get("records", KEY))).toEqual(KEY);
});

test("data directory: a live process that is invisible from here also holds the lock", async () => {
  await using temporary = await createTemporaryDirectory();
  const writer = fileURLToPath(new URL("../testing/crash-writer.ts", import.meta.url));
  const args = [writer, temporary.path, "1", "0", `${Number.MAX_SAFE_INTEGER}`];
  const other = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
  await once(other.stdout, "data");
  // As seen from another container, where no process has that pid.
  const unseen = { ...readProcessIdentity(), pid: NO_PROCESS };
  await leaveLock(temporary.path, unseen);
  const identity = { ...IDENTITY, cluster: "crash-test" };
  await expect(openLmdbStores({ directory: temporary.path, identity })).rejects.toMatchObject({ code: "data_locked" });
  expect(JSON.parse(await readFile(join(temporary.path, "lock"), "utf8"))).toEqual(unseen);
  other.kill("SIGKILL");
  await once(other, "exit");
  await using stores = await openLmdbStores({ directory: temporary.path, identity });
  expect(stores.log.lastIndex).toBeGreaterThan(0);
});

test.each([
  [["data.mdb", "lock.mdb"], "an LMDB database of another program (data.mdb)"],
  [["log", "package.json"], "something else where kvorum's data goes (log)"],
])("data directory: one with %j is refused, named, and left as it was", async (names, told) => {
  await using temporary = await createTemporaryDirectory();
  await Promise.all(names.map((name) => writeFile(join(temporary.path, name), name)));
  const refused = openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await expect(refused).rejects.toMatchObject({ code: "data_mismatch", message: expect.stringContaining(told) });
  expect((await readdir(temporary.path)).sort()).toEqual(names);
});

test("data directory: unrelated files are allowed", async () => {
  await using temporary = await createTemporaryDirectory();
  await mkdir(join(temporary.path, "lost+found"));
  await writeFile(join(temporary.path, "notes.txt"), "mine");
  await writeSomething(temporary.path);
});

test("data directory: without a start time, a live pid in the mark does not hold the lock; the kernel decides", async () => {
  await using temporary = await createTemporaryDirectory();
  const mark: LockMark = { ...readProcessIdentity(), startTicks: null, hasKernelLock: true };
  await leaveLock(temporary.path, mark);
  await using _stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await leaveLock(temporary.path, mark);
  const second = openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await expect(second).rejects.toMatchObject({ code: "data_locked", details: { pid: process.pid } });
  // Closing a file drops all of the process's POSIX locks on it; the rejected attempt must not have done that.
  const program = `import { findLockHolder } from ${JSON.stringify(new URL("./kernel-lock.ts", import.meta.url))};
    console.log(findLockHolder(process.argv[1]));`;
  const seen = spawnSync(process.execPath, ["--input-type=module", "-e", program, temporary.path], {
    encoding: "utf8",
  });
  expect(stripVTControlCharacters(seen.stdout)).toBe(`${process.pid}\n`);
});

test("data directory: a reused pid does not hold a lock", async ({ skip }) => {
  skip(!hasProcessTable(), "needs the start times of /proc");
  await using temporary = await createTemporaryDirectory();
  await leaveLock(temporary.path, { ...readProcessIdentity(), startTicks: "1" });
  await writeSomething(temporary.path);
});

test.each([
  ["an earlier boot", { ...readProcessIdentity(), bootId: "11111111-2222-3333-4444-555555555555" }],
  ["an unknown boot", { pid: 0, startTicks: null, bootId: null }],
  ["a torn lock file", '{"pid":12'],
])("data directory: a lock of %s means an unflushed state, which is emptied; the log stays", async (_, mark) => {
  await using temporary = await createTemporaryDirectory();
  await writeSomething(temporary.path);
  await leaveLock(temporary.path, mark);
  await using stores = await openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  expect(stores.stateOrigin).toBe("lost");
  expect(stores.state.read((reader) => reader.get("records", KEY))).toBeUndefined();
  expect(stores.log.lastIndex).toBe(1);
});

test("data directory: a failure to open the stores leaves an unclean lock unchanged", async () => {
  await using temporary = await createTemporaryDirectory();
  await writeSomething(temporary.path);
  await leaveLock(temporary.path, { pid: 0, startTicks: null, bootId: null });
  await writeFile(join(temporary.path, "log", "files", "000000000000001.log"), new Uint8Array(65_536).fill(7));
  const refused = { code: "data_corrupt" };
  await expect(openLmdbStores({ directory: temporary.path, identity: IDENTITY })).rejects.toMatchObject(refused);
  expect(JSON.parse(await readFile(join(temporary.path, "lock"), "utf8"))).toEqual({
    pid: 0,
    startTicks: null,
    bootId: null,
  });
});

test("data directory: a path that is a file is rejected as a disk failure, with the path", async () => {
  await using temporary = await createTemporaryDirectory();
  const file = join(temporary.path, "file");
  await writeFile(file, "");
  const refusal = openLmdbStores({ directory: file, identity: IDENTITY });
  await expect(refusal).rejects.toMatchObject({ code: "disk_failed", message: expect.stringContaining(file) });
});

test("data directory: a lock that names no process is ignored", async () => {
  await using temporary = await createTemporaryDirectory();
  await leaveLock(temporary.path, "");
  await writeSomething(temporary.path);
});

test("data directory: an earlier release rejects it once its log is in files, even if it had no log", async () => {
  await using temporary = await createTemporaryDirectory();
  const identity = join(temporary.path, "identity.json");
  await writeFile(identity, `${JSON.stringify({ formatVersion: 1, ...IDENTITY })}\n`);
  await (await openLmdbStores({ directory: temporary.path, identity: IDENTITY })).close();
  expect(JSON.parse(await readFile(identity, "utf8"))).toEqual({ formatVersion: 4, ...IDENTITY });
});

const FIRST_LOG_FILE = "log/files/000000000000001.log";

test.each([
  [FIRST_LOG_FILE, "removed"],
  [FIRST_LOG_FILE, "emptied"],
  ["state.json", "removed"],
  ["identity.json", "emptied"],
])("data directory: with %s %s it is corrupt, and opens whole once the file is back", async (name, damage) => {
  await using temporary = await createTemporaryDirectory();
  const open = () => openLmdbStores({ directory: temporary.path, identity: IDENTITY });
  await writeSomething(temporary.path);
  const written = await open();
  await written.state.checkpoint();
  await written.close();
  await leaveLock(temporary.path, "");
  const file = join(temporary.path, name);
  const content = await readFile(file);
  await (damage === "removed" ? rm(file) : writeFile(file, ""));
  await expect(open()).rejects.toMatchObject({ code: "data_corrupt" });
  await writeFile(file, content);
  await using stores = await open();
  expect([stores.log.lastIndex, stores.state.read((reader) => reader.get("records", KEY))]).toEqual([1, KEY]);
});
