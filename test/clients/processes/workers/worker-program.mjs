// One queue worker: `worker-program.mjs SETTINGS`, on Node with kvorum, or on Deno with its own KV. It appends what its jobs do to a log
// that all workers share, and prints a line after each entry. It takes commands from its input, one JSON value per line.
import { appendFileSync, readFileSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import {
  getEnvironmentData,
  isMainThread,
  parentPort,
  setEnvironmentData,
  Worker,
  workerData,
} from "node:worker_threads";

/** A holder that computes serves no other process meanwhile. */
const TIMEOUT_MS = 60_000;
const POOL_THREADS = 2;

const settings = JSON.parse(isMainThread ? process.argv[2] : getEnvironmentData("settings"));
const { id, kind, concurrency, listens, target, logPath, module, undeliveredKey } = settings;
setEnvironmentData("settings", JSON.stringify(settings));

function note(event, job) {
  appendFileSync(logPath, `${JSON.stringify({ worker: id, event, job, atMs: Date.now() })}\n`);
  writeSync(1, "\n");
}

function countOf(event, job) {
  return readFileSync(logPath, "utf8").split(`"event":"${event}","job":${job.id},`).length - 1;
}

let opened;
function open() {
  opened ??= module
    ? import(module).then(({ openKv }) => openKv(target, { timeoutMs: TIMEOUT_MS }))
    : globalThis.Deno.openKv(target);
  return opened;
}

/** Also the task of a pool. A computation blocks the thread without using a processor. */
export async function work({ id: job, phases }) {
  const kv = await open();
  for (const { kind: phase, durationMs } of phases) {
    if (phase === "compute") {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
    } else {
      await new Promise((resolve) => setTimeout(resolve, durationMs));
    }
  }
  // Every other job ends with its computation, so that its acknowledgement is the first call after it.
  if (job % 2 === 0 || kind !== "process") {
    await kv.set(["result", job], id);
  }
}

async function startPool() {
  const { default: Pool } = await import(kind);
  const pool = new Pool({
    filename: import.meta.url,
    name: "work",
    minThreads: POOL_THREADS,
    maxThreads: POOL_THREADS,
  });
  await Promise.all(Array.from({ length: POOL_THREADS }, () => pool.run({ id: "start", phases: [] })));
  return pool;
}

async function awaitNewJob(kv, job) {
  await kv.enqueue(job);
  note("awaited", job.id);
  for await (const [{ value }] of kv.watch([["result", job.id]])) {
    if (value !== null) {
      return;
    }
  }
}

async function noteGivenUp(kv) {
  for await (const [{ value }] of kv.watch([undeliveredKey])) {
    if (value !== null) {
      note("givenUp", value.id);
    }
  }
}

/** @returns the handler of commands */
async function startListener() {
  const pool = kind === "piscina" || kind === "tinypool" ? await startPool() : undefined;
  const kv = await open();
  const handle = async (job) => {
    note("start", job.id);
    await (pool?.run(job) ?? work(job));
    if (countOf("crash", job) < (job.crashes ?? 0)) {
      note("crash", job.id);
      process.kill(process.pid, "SIGKILL");
    }
    if (job.awaits !== undefined) {
      await awaitNewJob(kv, job.awaits);
    }
    if (countOf("throw", job) < job.throws) {
      note("throw", job.id);
      // Not an Error, so that its report is one line.
      return await Promise.reject("drawn");
    }
    note("succeed", job.id);
  };
  note("open");
  if (undeliveredKey !== undefined) {
    void noteGivenUp(kv);
  }
  return async ({ command, messages }) => {
    if (command === "listen" && listens) {
      await kv.listenQueue(handle, ...(module ? [{ concurrency }] : []));
    } else if (command === "enqueue") {
      for (const { job, options } of messages) {
        await kv.enqueue(job, options);
      }
      note("enqueued");
    } else if (command === "graceful") {
      await (module ? kv.closeGracefully({ timeoutMs: TIMEOUT_MS }) : kv.close());
      await pool?.destroy();
      note("closed");
      parentPort?.unref();
    }
  };
}

function startThread() {
  const worker = new Worker(new URL(import.meta.url), { workerData: "listener" });
  return async (message) => {
    if (message.command === "terminate") {
      await worker.terminate();
    } else {
      worker.postMessage(message);
    }
  };
}

if (isMainThread) {
  const run = kind === "thread" ? startThread() : await startListener();
  for await (const line of createInterface(process.stdin)) {
    void run(JSON.parse(line));
  }
} else if (workerData === "listener") {
  parentPort.on("message", await startListener());
}
