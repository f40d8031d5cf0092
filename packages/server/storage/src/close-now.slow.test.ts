// Work that outlasts closeNow(), or the deletion of its directory, must not touch what is at that path afterwards.
import { cpSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { findLockHolder } from "./directory/kernel-lock.ts";
import { type LmdbStores, openLmdbStores } from "./open-stores.ts";
import { createTestEntries } from "./testing/entries.ts";
import { createTemporaryDirectory } from "./testing/temporary-directory.ts";

const KEY = Uint8Array.of(1);

function open(directory: string): Promise<LmdbStores> {
  const identity = { cluster: "test", datacenter: parseDatacenterId("local") };
  return openLmdbStores({ directory, identity, isAlone: true });
}

function listFiles(directory: string): readonly string[] {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names.map((name) => `${name} ${statSync(join(directory, name)).mtimeMs}`);
}

test("closeNow: at any point of a checkpoint and an append, the next holder gets the directory whole", async () => {
  await using temporary = await createTemporaryDirectory();
  for (let iterations = 0, isDone = false; !isDone; iterations = 2 * iterations + 1) {
    const directory = join(temporary.path, String(iterations));
    const stores = await open(directory);
    await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 1, 1) });
    await stores.state.checkpoint();
    stores.state.transact((writer) => writer.put("records", KEY, KEY));
    let hasSettled = false;
    const work = Promise.allSettled([
      stores.state.checkpoint(),
      stores.log.append({ hardState: undefined, entries: createTestEntries(2, 2, 1) }),
    ]).then(() => {
      hasSettled = true;
    });
    for (let left = iterations; left > 0; left--) {
      await setImmediate();
    }
    isDone = hasSettled;
    stores.closeNow();
    expect(findLockHolder(directory)).toBeUndefined();

    const next = await open(directory);
    await Promise.all([next.state.checkpoint(), work]);
    next.closeNow();
    await using last = await open(directory);
    expect([next.stateOrigin, last.stateOrigin]).toEqual(["kept", "kept"]);
    expect(last.state.read((reader) => reader.get("records", KEY))).toEqual(KEY);
    expect(last.log.lastIndex).toBeGreaterThan(0);
  }
});

test("closeNow: stores whose directory was replaced by a copy leave that copy unchanged", async () => {
  await using temporary = await createTemporaryDirectory();
  const [directory, copy] = [join(temporary.path, "store"), join(temporary.path, "copy")];
  const stores = await open(directory);
  cpSync(directory, copy, { recursive: true });
  rmSync(directory, { recursive: true });
  cpSync(copy, directory, { recursive: true });
  const before = listFiles(directory);
  await expect(stores.state.checkpoint()).rejects.toThrow("replaced");
  expect(() => stores.closeNow()).toThrow("replaced");
  expect(listFiles(directory)).toEqual(before);
});
