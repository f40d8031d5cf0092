import { createLogIndex } from "@kvorum/base";
import type { LogStore } from "@kvorum/replica";
import { expect, test } from "vitest";
import { createTestEntries } from "../testing/entries.ts";
import { logStoreContract } from "../testing/log-store-contract.ts";
import { createTemporaryFolder } from "../testing/temporary-folder.ts";
import { openLogFolder } from "./log-folder.ts";
import { FileLogStore } from "./log-store.ts";

logStoreContract("file", async () => {
  const folder = await createTemporaryFolder();
  let log: LogStore | undefined;
  return {
    open: async () => {
      log = await FileLogStore.open(openLogFolder(folder.path), { directory: folder.path });
      return log;
    },
    [Symbol.asyncDispose]: async () => {
      await log?.close();
      await folder[Symbol.asyncDispose]();
    },
  };
});

test("file log: appends continue while a compaction removes files, and close waits for it", async () => {
  await using folder = await createTemporaryFolder();
  const files = openLogFolder(folder.path);
  const [begun, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const remove = async (name: string) => {
    begun.resolve();
    await allowed.promise;
    await files.remove(name);
  };
  const log = await FileLogStore.open({ ...files, remove }, { directory: folder.path, fileBytes: 1 });
  const append = (index: number) => log.append({ hardState: undefined, entries: createTestEntries(index, 1, 0) });
  for (let index = 1; index <= 5; index++) {
    await append(index);
  }
  const [oldest] = files.names();
  const compacted = log.compact(createLogIndex(4));
  await begun.promise;
  await append(6);
  expect(files.names()).toContain(oldest);
  const closed = log.close();
  allowed.resolve();
  await closed;
  expect(files.names()).not.toContain(oldest);
  await compacted;
});
