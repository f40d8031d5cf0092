// The stores as a Node worker has them: LMDB runs in a helper process.
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import threads from "node:worker_threads";
import { beforeAll, expect, test } from "vitest";
import { DirectoryCapacity } from "../../disk/directory-capacity.ts";
import { volumeOf } from "../../disk/volume.ts";
import { branchStoreContract } from "../../testing/branch-store-contract.ts";
import { stateStoreContract } from "../../testing/state-store-contract.ts";
import { createTemporaryDirectory } from "../../testing/temporary-directory.ts";
import { LmdbBranchStore } from "../branch-store.ts";
import { closeEnvironment, openEnvironment } from "../environment.ts";
import { isStateIntact } from "../scrub.ts";
import { StateDirectories } from "../state-directories.ts";
import { LmdbStateStore } from "../state-store.ts";

const KEY = Uint8Array.of(1);

beforeAll(() => {
  const setIsMainThread = (isMainThread: boolean): void => {
    Object.assign(threads, { isMainThread });
    syncBuiltinESMExports();
  };
  setIsMainThread(false);
  return () => setIsMainThread(true);
});

function harnessOf<Store extends { close(): Promise<void> }>(open: (directory: string) => Promise<Store>) {
  return async () => {
    const directory = await createTemporaryDirectory();
    let store: Store | undefined;
    return {
      open: async () => {
        await store?.close();
        store = await open(directory.path);
        return store;
      },
      [Symbol.asyncDispose]: async () => {
        await store?.close();
        await directory[Symbol.asyncDispose]();
      },
    };
  };
}

stateStoreContract(
  "helper",
  harnessOf(async (directory) =>
    LmdbStateStore.open(
      await StateDirectories.open(directory, "closed", isStateIntact),
      new DirectoryCapacity(volumeOf(directory)),
    ),
  ),
);

branchStoreContract(
  "helper",
  harnessOf((directory) => LmdbBranchStore.open(join(directory, "branches"))),
);

test("helper: a write that fails also fails its commit, and nothing of the transaction is stored", async () => {
  await using directory = await createTemporaryDirectory();
  const options = { directory: directory.path, noSync: true };
  const environment = openEnvironment(options);
  const end = environment.beginTransaction();
  environment.put(KEY, KEY);
  environment.put(new Uint8Array(5_000), KEY);
  expect(() => end("commit")).toThrow();
  await closeEnvironment(environment);
  const reopened = openEnvironment(options);
  expect(reopened.get(KEY)).toBeUndefined();
  await closeEnvironment(reopened);
});

test("helper: it outlasts the signals of a shutdown; after a kill its calls fail, and the next open starts another", async () => {
  await using directory = await createTemporaryDirectory();
  const options = { directory: directory.path, noSync: true };
  const environment = openEnvironment(options);
  await environment.batch(() => environment.put(KEY, KEY));
  const readRows = () => [...environment.getRange()];
  readRows();
  const pid = Number(/^\s*(\d+) /m.exec(environment.readerList())?.[1]);
  expect(pid).not.toBe(process.pid);
  if (process.platform !== "win32") {
    process.kill(pid, "SIGTERM");
    expect(readRows()).toEqual([{ key: KEY, value: KEY }]);
  }
  process.kill(pid, "SIGKILL");
  expect(readRows).toThrow(expect.objectContaining({ code: "disk_failed" }));
  await closeEnvironment(environment);
  const reopened = openEnvironment(options);
  expect(reopened.get(KEY)).toEqual(KEY);
  await closeEnvironment(reopened);
});
