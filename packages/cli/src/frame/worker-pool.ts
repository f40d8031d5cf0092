// Runs CPU-bound tasks in worker threads, one task per worker at a time. Tasks and results are structured clones.
//
// Terminating a worker while it loads LMDB aborts the whole process (the addon throws where it cannot be caught), so a worker
// reports when it has loaded its modules and is left alone until then.
import { once } from "node:events";
import { parentPort, Worker } from "node:worker_threads";
import { type ErrorCode, KvorumError } from "@kvorum/base";

export interface WorkerPoolOptions<Task, Result> {
  /** A module that calls `serveTasks`. */
  readonly module: URL;
  readonly workersMax: number;
  /** Started in this order. */
  readonly tasks: readonly Task[];
  readonly signal: AbortSignal;
  /** Names a task in an error message. */
  readonly describe: (task: Task) => string;
  /** Called in the order of completion. */
  readonly onResult: (task: Task, result: Result) => void | Promise<void>;
}

type Reply<Result> =
  | { readonly kind: "done"; readonly result: Result }
  | { readonly kind: "failed"; readonly code: ErrorCode; readonly message: string };

/**
 * Runs every task. An abort or an error abandons the remaining ones, including those in flight.
 * @throws KvorumError — the first error that a task threw
 */
export async function runInWorkers<Task, Result>(options: WorkerPoolOptions<Task, Result>): Promise<void> {
  const queue = options.tasks.values();
  const failure = new AbortController();
  const workers = Array.from({ length: Math.min(options.tasks.length, options.workersMax) }, () => {
    const signal = AbortSignal.any([options.signal, failure.signal]);
    return drain(queue, { ...options, signal }).catch((error: unknown) => failure.abort(error));
  });
  await Promise.all(workers);
  failure.signal.throwIfAborted();
}

/** The worker's side of `runInWorkers`. */
export function serveTasks<Task, Result>(run: (task: Task) => Promise<Result>): void {
  const reply = (message: Reply<Result>): void => parentPort?.postMessage(message);
  parentPort?.on("message", async (task: Task) => {
    try {
      reply({ kind: "done", result: await run(task) });
    } catch (thrown) {
      const { code, message } = KvorumError.from(thrown);
      reply({ kind: "failed", code, message });
    }
  });
  parentPort?.postMessage("ready");
}

async function drain<Task, Result>(queue: Iterable<Task>, options: WorkerPoolOptions<Task, Result>): Promise<void> {
  const { module, signal, describe, onResult } = options;
  const worker = new Worker(module);
  await once(worker, "message");
  try {
    for (const task of queue) {
      worker.postMessage(task);
      const reply: Reply<Result> = (await once(worker, "message", { signal }))[0];
      if (reply.kind === "failed") {
        throw new KvorumError(reply.code, `${describe(task)}: ${reply.message}`);
      }
      await onResult(task, reply.result);
    }
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
  } finally {
    await worker.terminate();
  }
}
