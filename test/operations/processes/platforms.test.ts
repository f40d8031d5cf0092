// kvorum with the traits of macOS and Windows imitated: no /proc, and no signal but SIGKILL.
import { execFile } from "node:child_process";
import { existsSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { openLmdbStores } from "@kvorum/storage";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { STORE_IDENTITY } from "../../../packages/client/embedded/src/store/local-replica.ts";
import { isAlive, type UpDocument, Workplace } from "../../support/kvorum.ts";

const PRELOAD = join(import.meta.dirname, "../../support/without-proc.cjs");
const BUILT = pathToFileURL(join(import.meta.dirname, "../../../packages/kvorum/dist/index.js"));

beforeEach(() => {
  vi.stubEnv("NODE_OPTIONS", `--require ${JSON.stringify(PRELOAD)}`);
});

afterEach(() => {
  vi.unstubAllEnvs();
});

function runProgram(directory: string, source: string) {
  const program = `const { openKv } = await import(${JSON.stringify(BUILT)}); ${source}`;
  return promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], { cwd: directory });
}

test("without /proc: a cluster pauses, resumes and stops gracefully, and a reused pid is not signalled", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const { datacenters } = await workplace.json<UpDocument>("up", "--detach", "--topology", "local", "--data", "data");
  const pathOf = (datacenter: string, name: string) => join(workplace.directory, "data", datacenter, name);
  const [first, second] = datacenters.map(({ datacenter }) => datacenter) as [string, string];
  // Long after their start, nodes are recognized by the lock of their data directory.
  for (const { datacenter } of datacenters) {
    utimesSync(pathOf(datacenter, "pid"), 0, 0);
  }
  const health = `${datacenters[0]?.http}/healthz`;
  await workplace.json("fault", "pause", first);
  await expect(fetch(health, { signal: AbortSignal.timeout(500) })).rejects.toMatchObject({ name: "TimeoutError" });
  await workplace.json("fault", "resume", first);
  expect((await fetch(health)).ok).toBe(true);
  await workplace.json("set", '["a"]', "1", "--timeout", "30s");

  await workplace.json("fault", "kill", second);
  writeFileSync(pathOf(second, "pid"), `${process.pid}\n`);
  utimesSync(pathOf(second, "pid"), 0, 0);
  await workplace.json("down");
  await vi.waitFor(() => expect(datacenters.filter(({ pid }) => isAlive(pid))).toEqual([]), { timeout: 10_000 });
  expect(readFileSync(pathOf(first, "node.log"), "utf8")).toContain('"reason":"SIGTERM"');
});

test("without /proc: a program that never calls close() ends cleanly, with twelve stores", async () => {
  await using workplace = new Workplace();
  await runProgram(
    workplace.directory,
    `const stores = await Promise.all(Array.from({ length: 12 }, (_, i) => openKv("./kv-" + i)));
     await Promise.all(stores.map((kv) => kv.set(["a"], 1)));`,
  );
  expect(existsSync(join(workplace.directory, "kv-11", "lock"))).toBe(false);
  const { stdout } = await runProgram(
    workplace.directory,
    'process.stdout.write(String((await (await openKv("./kv-11")).get(["a"])).value));',
  );
  expect(stdout).toBe("1");
});

test("without /proc: the state of a killed program is kept, since the machine has not rebooted", async () => {
  await using workplace = new Workplace();
  const killed = runProgram(
    workplace.directory,
    'await (await openKv("./kv")).set(["a"], 1); process.kill(process.pid);',
  );
  await expect(killed).rejects.toMatchObject({ signal: "SIGKILL" });
  await using stores = await openLmdbStores({ directory: join(workplace.directory, "kv"), identity: STORE_IDENTITY });
  expect(stores.stateOrigin).toBe("kept");
});

test("without /proc: programs that open one new directory at once share it", async () => {
  await using workplace = new Workplace();
  const contenders = 4;
  // Each stays until it has seen the commits of all.
  const source = `const kv = await openKv("./kv", { timeoutMs: 60_000 });
    await kv.atomic().sum(["opened"], 1n).commit();
    for await (const [{ value }] of kv.watch([["opened"]])) if (value.value >= ${contenders}) break;
    process.stdout.write(String((await kv.get(["opened"])).value.value));`;
  const ends = await Promise.all(Array.from({ length: contenders }, () => runProgram(workplace.directory, source)));
  expect(ends.map(({ stdout }) => stdout)).toEqual(["4", "4", "4", "4"]);
});
