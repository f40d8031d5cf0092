// A real stall: strace delays every fdatasync of a running node.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connectAdmin } from "@kvorum/protocol";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";

const STALL_US = 300_000;
const WRITES = 5;

test("disk stall: only the first slow flush can block the event loop, and every write is committed", async ({
  skip,
}) => {
  skip(spawnSync("strace", ["-f", "-o", "/dev/null", "true"]).status !== 0, "strace is missing, or may not trace here");
  await using node = await NodeProcess.create();
  node.start();
  await node.untilServing();
  using kv = await openKv(node.address);
  const admin = connectAdmin(node.address);
  const { pid } = await admin.getStatus().finally(() => admin.close());
  for (let i = 0; i < 50; i++) {
    await kv.set(["fast"], i);
  }

  const trace = join(node.directory, "trace");
  const injection = ["-e", "trace=fdatasync", "-e", `inject=fdatasync:delay_enter=${STALL_US}`];
  const strace = spawn("strace", ["-f", "-o", trace, ...injection, "-p", String(pid)]);
  const [attached] = await once(strace.stderr, "data");
  skip(!String(attached).includes("attached"), `strace may not attach here: ${attached}`);
  for (let i = 0; i < WRITES; i++) {
    await kv.set(["slow"], i);
  }
  strace.kill();
  await once(strace, "close");

  const threads = [...readFileSync(trace, "utf8").matchAll(/^(\d+) +fdatasync/gm)].map(([, thread]) => Number(thread));
  expect(threads.length).toBeGreaterThanOrEqual(WRITES);
  expect(threads.filter((thread) => thread === pid).length).toBeLessThanOrEqual(1);
  expect((await kv.get(["slow"])).value).toBe(WRITES - 1);
});
