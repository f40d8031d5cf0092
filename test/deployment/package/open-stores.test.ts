// Embedded stores that are left open under test runners, and those that several threads or processes use at once.
// KVORUM_RUNNER_ROUNDS=20 repeats the parallel runners, each time on a new store.
// @module-tag full
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { DENO } from "../../clients/life-cycle/store-process.ts";
import { tarballOf } from "../../support/pack-kvorum.ts";
import { INSTALL_TIMEOUT_MS, InstalledProject } from "./installed-project.ts";

const JEST = ["node", "--experimental-vm-modules", "node_modules/jest/bin/jest.js", "--no-watchman", "--runInBand"];
const VITEST = ["node", "node_modules/vitest/vitest.mjs", "run", "--globals", "--no-file-parallelism"];

const ROUNDS = Array.from({ length: Number(process.env.KVORUM_RUNNER_ROUNDS ?? 1) }, (_, index) => index + 1);
const BUN_PACKAGE = `@oven/bun-${process.platform}-${process.arch === "arm64" ? "aarch64" : process.arch}`;
const TOOLS = ["jest@30", "vitest@5", "next@16", "react@19", "react-dom@19", `${BUN_PACKAGE}@1.5`];
const NEXT_WORKERS = 4;

let project: InstalledProject;

beforeAll(async () => {
  project = await InstalledProject.create(tarballOf("kvorum"), ...TOOLS);
  write("jest.config.json", '{ "transform": {} }');
}, INSTALL_TIMEOUT_MS);

afterAll(() => {
  project[Symbol.dispose]();
}, INSTALL_TIMEOUT_MS);

function write(name: string, text: string): void {
  writeFileSync(join(project.directory, name), text);
}

/** Writes two test files that open one store and never close it. @returns their paths */
function writeTestFiles(name: string, body: string): readonly string[] {
  mkdirSync(join(project.directory, name));
  const paths = [`${name}/a.test.mjs`, `${name}/b.test.mjs`];
  for (const path of paths) {
    write(path, `import "kvorum/register"; const kv = await Deno.openKv("${name}/app.db"); ${body}`);
  }
  return paths;
}

function readCount(name: string): Promise<string> {
  const program = `const kv = await (await import("kvorum")).openKv("${name}/app.db");
    process.stdout.write(String((await kv.get(["count"])).value));`;
  return project.mustRun("node", "--input-type=module", "-e", program);
}

test.for([
  ["deno", [DENO, "test", "-A", "--no-check"], "const { test } = Deno;"],
  ["node", ["node", "--test", "--test-concurrency=1"], 'import { test } from "node:test";'],
  ["jest", JEST, ""],
  ["vitest-forks", [...VITEST, "--pool=forks"], ""],
  ["vitest-threads", [...VITEST, "--pool=threads"], ""],
  ["vitest-vm", [...VITEST, "--pool=vmThreads"], ""],
] as const)("%s: two files leave a store open after a write, and a failure is printed", async ([name, words, head]) => {
  const body = `${head} test("counts", async () => {
    const count = (await kv.get(["count"])).value + 1;
    await kv.set(["count"], count);
    if (count === 2) throw new Error("failed in file " + count);
  });`;
  expect(await project.run([...words, ...writeTestFiles(name, body)])).toEqual({
    exitCode: 1,
    output: expect.stringContaining("failed in file 2"),
  });
  expect(await readCount(name)).toBe("2");
});

test("deno: files that throw while they load, and so get no unload event, release the store", async () => {
  const body = 'await kv.atomic().sum(["count"], 1n).commit(); throw new Error("failed to load");';
  const { exitCode } = await project.run([DENO, "test", "-A", "--no-check", ...writeTestFiles("throws", body)]);
  expect([exitCode, await readCount("throws")]).toEqual([1, "2"]);
});

test("jest: each file that shares a store gets its own classes and its own fake Date", async () => {
  const body = `import { jest } from "@jest/globals";
    test("shares", async () => {
      const entry = { key: ["bytes", Uint8Array.of(1)], value: Uint8Array.of(2) };
      const { versionstamp } = await kv.set(entry.key, entry.value);
      expect((await kv.list({ prefix: ["bytes"] }).next()).value).toStrictEqual({ ...entry, versionstamp });
      await kv.atomic().sum(["count"], 1n).commit();
      jest.useFakeTimers({ now: Date.UTC(2100 + Number((await kv.get(["count"])).value)) });
      await kv.set(["brief"], 1, { expireIn: 3_600_000 });
      jest.advanceTimersByTime(7_200_000);
      for await (const [{ value }] of kv.watch([["brief"]])) if (value === null) break;
    }, 60_000);`;
  expect(await project.mustRun(...JEST, ...writeTestFiles("realms", body))).toContain("2 passed");
});

const PARALLEL_RUNNERS = [
  [
    "deno",
    [DENO, "test", "-A", "--no-check", "--parallel"],
    "const test = (name, fn) => Deno.test({ name, fn, sanitizeOps: true, sanitizeResources: true });",
  ],
  ["jest", [...JEST.slice(0, -1), "--maxWorkers=2"], ""],
  ["vitest-forks", [...VITEST.slice(0, -1), "--maxWorkers=2", "--pool=forks"], ""],
  ["vitest-threads", [...VITEST.slice(0, -1), "--maxWorkers=2", "--pool=threads"], ""],
] as const;

test.for(ROUNDS.flatMap((round) => PARALLEL_RUNNERS.map(([runner, ...rest]) => [runner, round, ...rest] as const)))(
  "%s, round %i: files that run in parallel share a store",
  async ([runner, round, words, head]) => {
    const name = `parallel-${runner}-${round}`;
    const body = `${head} for (let number = 0; number < 50; number++) test("counts " + number, async () => {
    await kv.atomic().sum(["count"], 1n).commit();
    await kv.get(["count"]);
  }, 60_000);`;
    await project.mustRun("env", "DENO_JOBS=2", ...words, ...writeTestFiles(name, body));
    expect(await readCount(name)).toBe("100");
  },
);

test.for(ROUNDS)("deno serve --parallel, round %i: every thread has the same data", async (round) => {
  write(
    "server.mjs",
    `import "kvorum/register";
    const kv = await Deno.openKv("served-${round}.db");
    await kv.atomic().sum(["starts"], 1n).commit();
    for await (const [{ value }] of kv.watch([["starts"]])) if (value >= 2) break;
    console.log("starts: " + (await kv.get(["starts"])).value);
    export default { fetch: () => new Response() };`,
  );
  const command = `DENO_JOBS=2 exec "${DENO}" serve --parallel -A --host 127.0.0.1 --port 0 server.mjs`;
  const server = project.start(["sh", "-c", command]);
  onTestFinished(() => void server.kill("SIGKILL"));
  const exited = once(server, "exit");
  const reports: string[] = [];
  for await (const line of createInterface(server.stdout)) {
    if (reports.push(line.replace(/^\[serve-worker.*?\] */, "")) === 2) {
      server.kill("SIGKILL");
    }
  }
  await exited;
  expect(reports).toEqual(["starts: 2", "starts: 2"]);
});

test.for(ROUNDS)("next build, round %i: four workers render pages from one store", async (round) => {
  const path = join(project.directory, `next-${round}`);
  const ids = Array.from({ length: 4 * NEXT_WORKERS }, (_, id) => String(id));
  mkdirSync(join(project.directory, "site", "app", "[id]"), { recursive: true });
  const experimental = { cpus: NEXT_WORKERS, staticGenerationMinPagesPerWorker: 1, staticGenerationMaxConcurrency: 1 };
  write("site/package.json", '{ "type": "module" }');
  write("site/next.config.mjs", `export default ${JSON.stringify({ experimental })};`);
  // With fewer routes, Next.js starts fewer workers.
  write("site/app/page.jsx", "export default () => <p>home</p>;");
  write("site/app/layout.jsx", "export default ({ children }) => <html><body>{children}</body></html>;");
  write(
    "site/app/[id]/page.jsx",
    `import { openKv } from "kvorum";
    const kv = await openKv();
    export const generateStaticParams = () => ${JSON.stringify(ids.map((id) => ({ id })))};
    export default async function Page() {
      await kv.atomic().sum(["pages"], 1n).set(["worker", process.pid], true).commit();
      return <p>{(await kv.get(["title"])).value}</p>;
    }`,
  );
  const inStore = (code: string): Promise<string> =>
    project.mustRun(
      "node",
      "--input-type=module",
      "-e",
      `const kv = await (await import("kvorum")).openKv("${path}"); ${code}`,
    );
  await inStore(`await kv.set(["title"], "round ${round}");`);
  const output = await project.mustRun(
    "env",
    "NEXT_TELEMETRY_DISABLED=1",
    `KVORUM_KV_PATH=${path}`,
    "node",
    "node_modules/next/dist/bin/next",
    "build",
    "site",
  );
  expect(output).toContain(`Generating static pages using ${NEXT_WORKERS} workers`);
  for (const id of ids) {
    expect(readFileSync(join(project.directory, "site/.next/server/app", `${id}.html`), "utf8")).toContain(
      `<p>round ${round}</p>`,
    );
  }
  const counts = `const workers = await Array.fromAsync(kv.list({ prefix: ["worker"] }));
    process.stdout.write((await kv.get(["pages"])).value + " pages, " + workers.length + " workers");`;
  // Next.js may give one worker several batches of pages.
  expect(await inStore(counts)).toMatch(new RegExp(`^${ids.length} pages, [2-${NEXT_WORKERS}] workers$`));
});

const RUNTIMES = {
  Node: ["node"],
  Deno: [DENO, "run", "-A"],
  Bun: ["env", "DO_NOT_TRACK=1", join("node_modules", BUN_PACKAGE, "bin", "bun"), "--no-install"],
};

test.for(Object.entries(RUNTIMES))("a holder in %s serves the other runtimes", async ([holderName, holderWords]) => {
  write(
    "count.mjs",
    `const kv = await (await import("kvorum")).openKv(process.argv[2], { timeoutMs: 60000 });
    await kv.atomic().sum(["count"], 1n).commit();
    console.log("count " + (await kv.get(["count"])).value);
    if (process.argv[3] === "stay") process.stdin.resume();`,
  );
  const holder = project.start([...holderWords, "count.mjs", `held-by-${holderName}`, "stay"]);
  onTestFinished(() => void holder.kill("SIGKILL"));
  await once(holder.stdout, "data");
  let count = 1;
  for (const [name, words] of Object.entries(RUNTIMES)) {
    const { output } = await project.run([...words, "count.mjs", `held-by-${holderName}`]);
    expect(output, name).toContain(`count ${++count}`);
  }
});
