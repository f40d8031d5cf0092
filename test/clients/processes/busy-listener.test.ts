// A listener on a real node whose handler blocks the event loop: its process is alive but unresponsive.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { openKv } from "@kvorum/sdk";
import { expect, onTestFinished, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";

const PROGRAM = join(import.meta.dirname, "../../../packages/client/sdk/src/testing/computing-listener.ts");

test("listenQueue: a handler that computes keeps its message for as long as its process lives, and no longer", {
  tags: ["full"],
}, async () => {
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  using kv = await openKv(node.address);
  const busy = spawn(process.execPath, [PROGRAM, node.address], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void busy.kill("SIGKILL"));
  const says = createInterface({ input: busy.stdout });
  const began = once(says, "line");
  await kv.enqueue("long work");
  expect(await began).toEqual(["began"]);

  const handled: unknown[] = [];
  const taken = Promise.withResolvers<void>();
  const listening = kv.listenQueue((message) => {
    handled.push(message);
    taken.resolve();
  });
  expect(await once(says, "line")).toEqual(["computing"]);
  expect(handled).toEqual([]);

  busy.kill("SIGKILL");
  await taken.promise;
  expect(handled).toEqual(["long work"]);
  kv.close();
  await listening;
});
