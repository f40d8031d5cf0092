// Generated life cycles of an embedded store that several processes and threads use at once, on Node and Deno.
// KVORUM_LIFE_CYCLE_SEEDS=1..300 chooses the seeds, and KVORUM_LIFE_CYCLE_CHECKOUT another built checkout.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { seedsOf } from "@kvorum/runtime/testing";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";
import { type Host, SharedCycle } from "./shared-cycle.ts";
import { BUILT, DENO, StoreProcess } from "./store-process.ts";

const PROGRAM = join(import.meta.dirname, "actor-program.mjs");
const TERMINATING_PROGRAM = join(import.meta.dirname, "terminating-program.mjs");
const TERMINATIONS = 30;

const hosts: readonly Host[] = [1, 2].flatMap((number) => [
  { name: `Node ${number}`, process: new StoreProcess(process.execPath, PROGRAM, BUILT) },
  { name: `Deno ${number}`, process: new StoreProcess(DENO, "run", "-A", "--no-lock", PROGRAM, BUILT) },
]);

async function killAll(): Promise<void> {
  await Promise.all(hosts.map((host) => host.process.end("kill")));
}

afterAll(killAll);

// Seeds 48 and 49 terminate a Node worker.
test.for(seedsOf("KVORUM_LIFE_CYCLE_SEEDS", "47..49"))(
  "shared store: with seed %i no call fails, and each acknowledged commit is applied once",
  async (seed, { onTestFailed }) => {
    await using workplace = new Workplace();
    const cycle = new SharedCycle(seed, workplace.directory, hosts);
    onTestFailed(async () => {
      process.stderr.write(`${cycle.trace.join("\n  ")}\n`);
      await killAll();
    });
    await cycle.run();
  },
);

test.for([
  ["Node", process.execPath, []],
  ["Deno", DENO, ["run", "-A", "--no-lock"]],
] as const)(
  "shared store: %s survives workers that are terminated while they open, write and close it",
  { tags: ["full"], timeout: 300_000 },
  async ([, runtime, flags], { signal }) => {
    await using workplace = new Workplace();
    const words = [...flags, TERMINATING_PROGRAM, BUILT, join(workplace.directory, "store"), String(TERMINATIONS)];
    const { stdout } = await promisify(execFile)(runtime, words, { signal, killSignal: "SIGKILL" });
    const { acknowledged, stored } = JSON.parse(stdout);
    expect(acknowledged).toBeGreaterThanOrEqual(TERMINATIONS);
    // Each termination may leave one commit in flight.
    expect(stored).toBeGreaterThanOrEqual(acknowledged);
    expect(stored).toBeLessThanOrEqual(acknowledged + TERMINATIONS);
  },
);

test("shared store: a child of a killed Deno process keeps neither its store nor its job", async ({ skip }) => {
  skip(process.platform === "win32", "needs a shell");
  await using workplace = new Workplace();
  const head = `const { openKv } = await import("${BUILT}/index.js"); const kv = await openKv("store", { timeoutMs: 30000 });`;
  const killed = `${head} await kv.enqueue("job");
    kv.listenQueue(() => {
      console.log(new Deno.Command("sleep", { args: ["600"], stdout: "null", stderr: "null" }).spawn().pid);
      Deno.kill(Deno.pid, "SIGKILL");
    });`;
  const options = { cwd: workplace.directory, env: { ...process.env, DENO_NO_UPDATE_CHECK: "1", NO_COLOR: "1" } };
  const { stdout } = await runProcess([DENO, "eval", "--no-lock", killed], options);
  const childPid = Number(/^\d+/.exec(stdout)?.[0]);
  onTestFinished(() => void process.kill(childPid, "SIGKILL"));
  const next = `${head} kv.listenQueue((job) => (console.log(job), process.exit()));`;
  const result = await runProcess([process.execPath, "--input-type=module", "-e", next], options);
  expect(result).toEqual({
    exitCode: 0,
    stdout: "job\n",
    stderr: expect.stringMatching(/^.*\[queue_lease_expired\].*\(1 of 12\)/),
  });
});
