import { setTimeout as sleep } from "node:timers/promises";
import { kv, stopping } from "./kv.ts";

const shared = globalThis as { shopWorker?: AbortController };

/** Call it when the server starts, and not at the top of a module, which a build also runs. */
export function startWorker(): Promise<void> {
  shared.shopWorker?.abort(); // the listener from before a hot reload
  shared.shopWorker = new AbortController();
  return kv.listenQueue(ship, { signal: AbortSignal.any([shared.shopWorker.signal, stopping.signal]) });
}

async function ship(id: string): Promise<void> {
  await sleep(200); // in place of a call to the warehouse
  await kv.set(["orders", id], "shipped");
  console.log(`shipped ${id}`);
}
