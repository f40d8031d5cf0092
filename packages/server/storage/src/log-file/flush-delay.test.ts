import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { openLmdbStores } from "../open-stores.ts";
import { createTestEntries } from "../testing/entries.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { FlushDelay } from "./flush-delay.ts";

/** A log of four entries, whose next append has begun to wait for a timer that only the test fires. */
async function startSlowAppend(directory: string) {
  const timer = Promise.withResolvers<{ readonly delayMs: number; readonly fire: () => void }>();
  const flushDelay = new FlushDelay((delayMs, fire) => {
    timer.resolve({ delayMs, fire });
    return () => undefined;
  });
  const stores = await openLmdbStores({
    directory,
    identity: { cluster: "c", datacenter: parseDatacenterId("a") },
    flushDelay,
  });
  await stores.log.append({ hardState: undefined, entries: createTestEntries(1, 4, 1) });
  flushDelay.set(200);
  const appended = stores.log.append({ hardState: undefined, entries: createTestEntries(3, 3, 2) });
  return { stores, flushDelay, appended, ...(await timer.promise) };
}

test("flush delay: an append is not visible before its delay ends, and healing speeds up the next one", async () => {
  await using directory = await createTemporaryDirectory();
  const { stores, flushDelay, appended, delayMs, fire } = await startSlowAppend(directory.path);
  flushDelay.set(0);
  await new Promise(setImmediate);
  expect([delayMs, stores.log.lastIndex]).toEqual([200, 2]);
  fire();
  await appended;
  await stores.log.append({ hardState: undefined, entries: createTestEntries(6, 1, 2) });
  expect(stores.log.lastIndex).toBe(6);
  await stores.close();
});

test("flush delay: closing the stores completes the waiting append at once", async () => {
  await using directory = await createTemporaryDirectory();
  const { stores, appended } = await startSlowAppend(directory.path);
  await Promise.all([stores.close(), appended]);
  expect(stores.log.lastIndex).toBe(5);
});

test.each([-1, 10_001, Number.NaN])("flush delay: %d ms is rejected", (delayMs) => {
  expect(() => new FlushDelay().set(delayMs)).toThrow(/0\.\.10000 ms/);
});
