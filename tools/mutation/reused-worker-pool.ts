// A Vitest pool whose worker outlives a run. Stryker switches mutants in code that is already loaded, and loading it again took
// most of a mutant's time.
import { type ChildProcess, fork } from "node:child_process";
import type { PoolOptions, PoolRunnerInitializer, PoolWorker } from "vitest/node";

const NAME = "reused-worker";

let reusable: ChildProcess | undefined;

export const reusedWorkerPool: PoolRunnerInitializer = { name: NAME, createPoolWorker };

function createPoolWorker({ project, env, execArgv }: PoolOptions): PoolWorker {
  // A static mutant takes effect while its module loads, so it needs a worker of its own.
  const { mutantActivation }: Record<string, unknown> = { ...project.getProvidedContext() };
  const isShared = mutantActivation !== "static";
  const worker =
    isShared && reusable?.connected
      ? reusable
      : fork(new URL("./reused-worker.ts", import.meta.url), {
          env,
          execArgv,
          serialization: "advanced",
          stdio: ["ignore", "ignore", "inherit", "ipc"],
        });
  if (worker === reusable) {
    reusable = undefined;
  }
  let hasStopped = false;
  worker.on("message", (message: { type?: string }) => {
    hasStopped ||= message.type === "stopped";
  });
  return {
    name: NAME,
    on: (event, listener) => worker.on(event, listener),
    off: (event, listener) => worker.off(event, listener),
    send: (message) => worker.send(message),
    deserialize: (message) => message,
    start: async () => {},
    stop: async () => {
      worker.removeAllListeners("message");
      if (isShared && hasStopped) {
        reusable = worker;
      } else {
        worker.kill("SIGKILL");
      }
    },
  };
}
