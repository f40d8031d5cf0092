// The worker of reused-worker-pool.ts. Unlike Vitest's own, it serves another run after one has stopped.
import { init, runBaseTests, setupEnvironment } from "vitest/worker";

const currentContext = {};
let environment: ReturnType<typeof setupEnvironment> | undefined;

function serveRun(): void {
  init({
    post: (message) => process.send?.(message),
    on: (listener) => process.on("message", listener),
    off: (listener) => process.off("message", listener),
    // Each set-up would add another module hook, so there is one, whose context follows the current run.
    setup: (context) => {
      const current = Object.assign(currentContext, context);
      environment ??= setupEnvironment(current);
      return environment;
    },
    runTests: (state, traces) => runBaseTests("run", state, traces),
    collectTests: (state, traces) => runBaseTests("collect", state, traces),
    teardown: () => {
      process.removeAllListeners("message");
      serveRun();
    },
  });
}

process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
serveRun();
