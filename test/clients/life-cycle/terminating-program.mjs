// `terminating-program.mjs URL-of-a-built-package PATH ROUNDS`, on Node or Deno. In each round a worker opens, writes, lists and closes
// the store in a loop, until it is terminated.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

/** The pauses are inputs, which move the termination through the worker's loop. */
const PAUSE_STEP_MS = 7;

const { built, path, acknowledged } = isMainThread
  ? { built: process.argv[2], path: process.argv[3], acknowledged: new Int32Array(new SharedArrayBuffer(4)) }
  : workerData;
const { openKv } = await import(`${built}/index.js`);
const open = () => openKv(path, { timeoutMs: 30_000 });

if (isMainThread) {
  for (let round = 0; round < Number(process.argv[4]); round++) {
    const worker = new Worker(new URL(import.meta.url), { workerData: { built, path, acknowledged } });
    await once(worker, "message");
    await sleep(round * PAUSE_STEP_MS);
    await worker.terminate();
  }
  const kv = await open();
  const stored = Number((await kv.get(["count"])).value);
  kv.close();
  process.stdout.write(JSON.stringify({ acknowledged: Atomics.load(acknowledged, 0), stored }));
} else {
  for (;;) {
    const kv = await open();
    await kv.atomic().sum(["count"], 1n).commit();
    Atomics.add(acknowledged, 0, 1);
    await kv.list({ prefix: [] }).next();
    kv.close();
    parentPort.postMessage("running");
  }
}
