// Entry point of a benchmark process: receives one task over IPC, responds, and exits when its parent disconnects.
import { KvorumError } from "@kvorum/base";
import { measureEcho } from "../baselines/echo-client.ts";
import { startEchoServer } from "../baselines/echo-service.ts";
import { measureFdatasync } from "../baselines/fdatasync.ts";
import { measureLmdbPuts } from "../baselines/lmdb-put.ts";
import { measureOpening } from "../embedded/measure-opening.ts";
import { startReferenceServer } from "../kv-connect/reference-server.ts";
import type { Task, TaskAnswer, TaskResults } from "./task.ts";

process.once("disconnect", () => process.exit());
process.once("message", (task: Task) => void answer(task));

async function answer(task: Task): Promise<void> {
  const reply: TaskAnswer<Task["kind"]> = await perform(task).then(
    (result) => ({ ok: true, result }),
    (thrown: unknown) => {
      const { code, message } = KvorumError.from(thrown);
      return { ok: false, code, message };
    },
  );
  process.send?.(reply);
}

async function perform(task: Task): Promise<TaskResults[Task["kind"]]> {
  switch (task.kind) {
    case "fdatasync":
      return measureFdatasync(task.folder, task.windowMs);
    case "lmdb_puts":
      return measureLmdbPuts(task);
    case "echo_server":
      return startEchoServer();
    case "reference_server":
      return startReferenceServer(task.folder);
    case "echo":
      return measureEcho(task);
    case "open_store":
      return measureOpening(task.folder);
  }
}
