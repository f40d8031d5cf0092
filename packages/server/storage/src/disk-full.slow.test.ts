// A real full disk: a 3 MB tmpfs. Mounting needs root and kernel support; otherwise the test is skipped and only the
// error mapping is covered (disk-error.test.ts).
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { KvorumError, parseDatacenterId } from "@kvorum/base";
import { isOutOfSpace } from "@kvorum/replica";
import { expect, onTestFinished, type TestContext, test, vi } from "vitest";
import { DirectoryCapacity } from "./disk/directory-capacity.ts";
import { padFile } from "./disk/pad-file.ts";
import { volumeOf } from "./disk/volume.ts";
import { openLog } from "./log-file/open-log.ts";
import { openLmdbStores } from "./open-stores.ts";
import type { Stores } from "./stores.ts";
import { createTestEntries, createTestEntry } from "./testing/entries.ts";
import { createTemporaryDirectory, type TemporaryDirectory } from "./testing/temporary-directory.ts";

const DISK_SIZE = "3m";
const KEY = Uint8Array.of(1);
const ENTRY_SIZE_BYTES = 50_000;
const APPENDS_MAX = 200;
const IDENTITY = { cluster: "test", datacenter: parseDatacenterId("us-east4-a") };

test("a full disk: appends fail with disk_full when space is not monitored, and no acknowledged write is lost", async ({
  skip,
}) => {
  skip(!canMount(), "needs the right to mount a tmpfs");
  await using disk = await mountSmallDisk();
  const stores = await openLmdbStores({ directory: disk.path, identity: IDENTITY });
  const acknowledged = await appendUntilRefused(stores);
  await expect(stores.log.append({ hardState: undefined, entries: [] })).rejects.toMatchObject({ code: "disk_full" });
  expect(() => stores.log.entryAt(stores.log.lastIndex)).toThrow(KvorumError);
  await stores.close();
  await using reopened = await openLmdbStores({ directory: disk.path, identity: IDENTITY });
  expect(reopened.log.lastIndex).toBe(acknowledged);
});

test("a full disk: an append waits while space is monitored, and then completes intact", async (context) => {
  await using disk = await mountOrSkip(context);
  const stores = await openOn(disk);
  stores.state.capacity?.attend(() => undefined);
  const appended = stores.log.append({
    hardState: undefined,
    entries: [createTestEntry({ index: 1, term: 1, sizeBytes: 3_000_000 })],
  });
  await vi.waitFor(() => expect(stores.state.capacity?.isExhausted).toBe(true));
  expect(stores.log.lastIndex).toBe(0);
  enlarge(disk);
  await appended;
  await stores.close();
  await using reopened = await openOn(disk);
  expect(reopened.log.lastIndex).toBe(1);
});

test("a full disk: state changes are read from memory, and committed once there is space", async (context) => {
  await using disk = await mountOrSkip(context);
  await using stores = await openOn(disk);
  stores.state.capacity?.attend(() => undefined);
  putValue(stores, 3_000_000);
  expect(lengthOfValue(stores.state)).toBe(3_000_000);
  expect(() => stores.state.openSnapshot()).toThrow(expect.objectContaining({ code: "disk_full" }));
  await expect(stores.state.checkpoint()).rejects.toSatisfy(isOutOfSpace);
  enlarge(disk);
  await vi.waitFor(() => expect(stores.state.capacity?.isFull).toBe(false), { timeout: 20_000 });
  expect(lengthOfValue(stores.state.openSnapshot())).toBe(3_000_000);
});

test("a full disk: a checkpoint is rejected, and the previous one is restored after a power failure", async (context) => {
  await using disk = await mountOrSkip(context);
  const stores = await openOn(disk);
  stores.state.capacity?.attend(() => undefined);
  putValue(stores, 1);
  await stores.state.checkpoint();
  fillUp(disk);
  putValue(stores, 2);
  await expect(stores.state.checkpoint()).rejects.toSatisfy(isOutOfSpace);
  expect(lengthOfValue(stores.state)).toBe(2);
  await stores.close();
  writeFileSync(join(disk.path, "lock"), "");
  fillUp(disk);
  await using reopened = await openOn(disk);
  expect([reopened.stateOrigin, lengthOfValue(reopened.state)]).toEqual(["restored", 1]);
});

test("a full disk: a received state that does not fit leaves the active one intact", async (context) => {
  await using disk = await mountOrSkip(context);
  await using stores = await openOn(disk);
  putValue(stores, 1);
  expect(lengthOfValue(stores.state)).toBe(1);
  const large = await stores.state.beginInstall();
  const rows = [{ table: "records", key: KEY, value: new Uint8Array(3_000_000) }] as const;
  expect(() => large.put(rows)).toThrow(expect.objectContaining({ code: "disk_full" }));
  await large.abort();
  const late = await stores.state.beginInstall();
  fillUp(disk);
  await expect(late.finish()).rejects.toSatisfy(isOutOfSpace);
  expect(lengthOfValue(stores.state)).toBe(1);
  enlarge(disk);
  const install = await stores.state.beginInstall();
  install.put(rows);
  await install.finish();
  expect(lengthOfValue(stores.state)).toBe(3_000_000);
});

test("a full disk: a flush that fails for lack of space is never retried", async () => {
  await using directory = await createTemporaryDirectory();
  const flush = vi.fn(async () => undefined);
  const capacity = new DirectoryCapacity(volumeOf(directory.path));
  const log = await openLog(directory.path, async () => undefined, flush, { capacity });
  onTestFinished(capacity.attend(() => undefined));
  flush.mockClear().mockRejectedValueOnce(Object.assign(new Error("full"), { code: "ENOSPC", syscall: "fdatasync" }));
  const append = { hardState: undefined, entries: createTestEntries(1, 1, 1) };
  await expect(log.append(append)).rejects.not.toSatisfy(isOutOfSpace);
  await expect(log.append(append)).rejects.toMatchObject({ code: "disk_full" });
  await log.close();
  expect(flush).toHaveBeenCalledOnce();
});

function openOn({ path }: TemporaryDirectory): ReturnType<typeof openLmdbStores> {
  return openLmdbStores({ directory: path, identity: IDENTITY });
}

function putValue({ state }: Stores, bytes: number): void {
  state.transact((writer) => writer.put("records", KEY, new Uint8Array(bytes)));
}

function lengthOfValue(state: Pick<Stores["state"], "read">): number | undefined {
  return state.read((reader) => reader.get("records", KEY)?.length);
}

function fillUp({ path }: TemporaryDirectory): void {
  padFile(join(path, "filler"), 4_000_000);
}

function enlarge({ path }: TemporaryDirectory): void {
  execFileSync("mount", ["-o", "remount,size=64m", path]);
}

function mountOrSkip(context: TestContext): Promise<TemporaryDirectory> {
  context.skip(!canMount(), "a small file system cannot be mounted here: not root, or no tmpfs");
  return mountSmallDisk();
}

/** Returns the last index that was acknowledged. */
async function appendUntilRefused({ log }: Stores): Promise<number> {
  for (let index = 1; index <= APPENDS_MAX; index++) {
    const entry = createTestEntry({ index, term: 1, sizeBytes: ENTRY_SIZE_BYTES });
    try {
      await log.append({ hardState: undefined, entries: [entry] });
    } catch (error) {
      expect(error).toMatchObject({ code: "disk_full" });
      return index - 1;
    }
  }
  throw new Error(`the disk of ${DISK_SIZE} took ${APPENDS_MAX} entries`);
}

async function mountSmallDisk(): Promise<TemporaryDirectory> {
  const directory = await createTemporaryDirectory();
  const path = join(directory.path, "disk");
  await mkdir(path);
  execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_SIZE}`, "kvorum-test", path]);
  return {
    path,
    [Symbol.asyncDispose]: async () => {
      execFileSync("umount", ["--lazy", path]);
      await directory[Symbol.asyncDispose]();
    },
  };
}

/** Mounts and unmounts a temporary mount point as a probe. */
function canMount(): boolean {
  try {
    execFileSync("unshare", ["--mount", "mount", "-t", "tmpfs", "-o", `size=${DISK_SIZE}`, "kvorum-test", "/mnt"], {
      stdio: "ignore",
    });
    return process.getuid?.() === 0;
  } catch {
    return false;
  }
}
