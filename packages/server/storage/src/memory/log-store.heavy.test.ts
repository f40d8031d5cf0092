import { createInstantMs, createPrng, createWallMs } from "@kvorum/base";
import type { Stores } from "../stores.ts";
import { logStoreContract } from "../testing/log-store-contract.ts";
import { createMemoryDisk, type MemoryDisk } from "./disk.ts";
import { openFileLogStores } from "./file-log.ts";
import { openMemoryStores } from "./open-stores.ts";

/** Free space is never polled in these tests. */
const CLOCK = {
  now: () => createInstantMs(0),
  wallNow: () => createWallMs(0),
  callAt: () => () => undefined,
  callSoon: queueMicrotask,
};
const FILES = { fileBytes: 1_000, random: createPrng(1), failsFlush: () => false };

for (const [name, open] of [
  ["memory", openMemoryStores],
  ["files in memory", (disk: MemoryDisk) => openFileLogStores(disk, CLOCK, FILES)],
] as const) {
  logStoreContract(name, async () => {
    const disk = createMemoryDisk({ random: createPrng(1) });
    let stores: Stores | undefined;
    return {
      open: async () => {
        await stores?.close();
        stores = await open(disk);
        return stores.log;
      },
      [Symbol.asyncDispose]: async () => stores?.close(),
    };
  });
}
