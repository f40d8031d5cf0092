// The benchmark program for baselines, reference servers and reopening a store.

import { openKv } from "@kvorum/embedded";
import { measureEcho } from "./baselines/echo-client.ts";
import { startEchoServer } from "./baselines/echo-service.ts";
import { measureFdatasync } from "./baselines/fdatasync.ts";
import { measureLmdbPuts } from "./baselines/lmdb-put.ts";
import { startReferenceServer } from "./kv-connect/reference-server.ts";
import { serveTasks } from "./process/serve-tasks.ts";
import type { Task, TaskResults } from "./process/task.ts";

await serveTasks(perform);

async function perform(task: Task): Promise<TaskResults[Task["kind"]]> {
  switch (task.kind) {
    case "fdatasync":
      return measureFdatasync(task.directory, task.windowMs);
    case "lmdb_puts":
      return measureLmdbPuts(task);
    case "echo_server":
      return startEchoServer();
    case "reference_server":
      return startReferenceServer(task);
    case "echo":
      return measureEcho(task);
    case "open_store":
      return measureOpening(task.directory);
  }
}

/**
 * Measures the time to reopen an embedded store. The store stays open, so killing this process leaves the same log for
 * the next one.
 * @returns ms until the first read was answered
 */
async function measureOpening(directory: string): Promise<number> {
  const startMs = performance.now();
  const kv = await openKv(directory);
  await kv.get(["bench", 0]);
  return performance.now() - startMs;
}
