import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openKv, STORE_IDENTITY } from "@kvorum/embedded";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { openLmdbStores } from "@kvorum/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { beginStoreEpoch } from "./begin-store-epoch.ts";

const OF_DEPLOY = "01000000016f5e500000";

async function append(directory: string): Promise<{ readonly versionstamp: string; readonly records: number }> {
  using kv = await openKv(directory);
  const { versionstamp } = await kv.set(["log", kv.commitVersionstamp()], 1);
  return { versionstamp, records: (await Array.fromAsync(kv.list({ prefix: [] }))).length };
}

test("beginStoreEpoch: the store keeps its records, and continues in the epoch after the given one", async () => {
  const directory = createTestDirectory();
  await append(directory);
  expect(await beginStoreEpoch(directory, OF_DEPLOY)).toBe("begun");
  expect(await append(directory)).toEqual({ versionstamp: expect.stringMatching(/^0101/), records: 2 });
});

test.for([
  ["state", "checkpoint"],
  ["log", "reset"],
] as const)(
  "beginStoreEpoch: a store that was interrupted at %s.%s opens with its records",
  async ([store, method]) => {
    const directory = createTestDirectory();
    await append(directory);
    {
      await using stores = await openLmdbStores({ directory, identity: STORE_IDENTITY, isAlone: true });
      const step = vi.spyOn(Object.getPrototypeOf(stores[store]), method).mockRejectedValueOnce(new Error("killed"));
      onTestFinished(() => step.mockRestore());
    }
    await expect(beginStoreEpoch(directory, OF_DEPLOY)).rejects.toThrow("killed");
    for (const records of [2, 3]) {
      expect(await append(directory)).toEqual({ versionstamp: expect.stringMatching(/^0101/), records });
    }
    // An empty mark stands for a power failure, after which the state is rebuilt from the checkpoint and the log.
    writeFileSync(join(directory, "lock"), "");
    expect(await append(directory)).toEqual({ versionstamp: expect.stringMatching(/^0101/), records: 4 });
  },
);
