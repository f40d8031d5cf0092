import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { explore } from "kvorum/testing";
import { expect, test } from "vitest";
import { reportRaces } from "../../../packages/cli/src/applications/races/report-races.ts";
import { createTestContext } from "../../../packages/cli/src/testing/test-context.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Workplace } from "../../support/kvorum.ts";
import { waitUntil } from "../../support/wait-until.ts";

function projectWith(source: string): Workplace {
  const project = new Workplace();
  writeFileSync(join(project.directory, "races.ts"), source);
  return project;
}

test("races: finds the one race of the notes example under Deno, and accepts it under Node", async () => {
  await using project = new Workplace();
  cpSync(join(REPOSITORY_DIRECTORY, "examples", "notes"), project.directory, { recursive: true });
  const found = await project.run("races", "--runs", "40", "--json");
  expect(JSON.parse(found.stdout)).toMatchObject({
    ok: false,
    runtime: "deno",
    findings: [{ kind: "race", site: expect.stringMatching(/^db\.ts:\d+$/), pairs: [["like", "like"]] }],
  });
  expect(found.exitCode).toBe(1);
  expect(await project.run("races", "--runs", "40", "--runtime", "node", "--accept", "lost-update:like:note")).toEqual({
    exitCode: 0,
    stdout: expect.stringMatching(/^No races, 1 accepted in 10 pairs/),
    stderr: "",
  });
});

test("races: never opens the application's own store, and keeps what it writes while loading", async () => {
  await using project = projectWith(`
    import "kvorum/register";
    import { openKv } from "kvorum";
    const [own, deno] = [await openKv("./own-data"), await Deno.openKv("./deno-data")];
    await deno.set(["n"], 1);
    own.listenQueue(async () => void (await own.atomic().sum(["handled"], 1n).commit()));
    export const actions = {
      double: async () => void (await deno.set(["n"], (await deno.get(["n"])).value * 2)),
      send: () => own.enqueue(1),
    };`);
  mkdirSync(join(project.directory, "node_modules"));
  symlinkSync(REPOSITORY_DIRECTORY, join(project.directory, "node_modules", "kvorum"));
  const { findings } = JSON.parse((await project.run("races", "--runs", "30", "--json")).stdout);
  expect(findings.map(({ cause }: { cause: string }) => cause)).toEqual(["lost-update", "redelivery"]);
  expect(["own-data", "deno-data"].filter((name) => existsSync(join(project.directory, name)))).toEqual([]);
});

test.each([
  ["export const actions = {", /cannot load .*races\.ts\n {2}node: .*\n(?:.*\n)* {2}deno: /],
  ["export const tests = {};", /`actions` must be an object of functions/],
  ["export const actions = { quit: () => process.exit(7) };", /ended with exit code 7 in quit/],
  [
    "let calls = 0;\nexport const actions = { odd: (kv) => calls++ % 2 ? kv.get([1]) : kv.set([1], 1) };",
    /not deterministic: .* at races\.ts:2/,
  ],
])("races: %j is refused with its reason", { tags: ["full"] }, async (source, reason) => {
  await using project = projectWith(source);
  expect(await project.run("races")).toEqual({ exitCode: 2, stdout: "", stderr: expect.stringMatching(reason) });
});

const HIT = "async (kv) => void (await kv.set(KEY, ((await kv.get(KEY)).value ?? 0) + 1))";

test.for([
  {
    name: "tsconfig paths and .js for .ts, under Node",
    files: {
      "package.json": '{ "type": "module" }',
      "tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }',
      "keys.ts": 'export { KEY } from "./key.js";',
    },
  },
  {
    name: "the import map and environment file of its task, under Deno",
    files: {
      "deno.json": '{ "tasks": { "start": "deno run -A --env-file=.env.local --import-map map.json main.ts" } }',
      "map.json": '{ "imports": { "@/keys": "./keys.ts" } }',
      ".env.local": "PREFIX=hits",
      "keys.ts": 'export const KEY = [Deno.env.get("PREFIX")];',
    },
  },
])("races: loads a project with $name", async ({ files }) => {
  await using project = projectWith(`import { KEY } from "@/keys"; export const actions = { hit: ${HIT} };`);
  for (const [name, text] of Object.entries({ "key.ts": 'export const KEY = ["hits"];', ...files })) {
    writeFileSync(join(project.directory, name), text);
  }
  expect((await project.run("races")).stdout).toContain('"lost-update:hit:hits"');
});

test.for(["node", "deno"])(
  "races: pooled ids and the timers of Node are no race, under %s",
  { tags: ["full"] },
  async (runtime) => {
    await using project = projectWith(`
    import { randomFillSync } from "node:crypto";
    import { performance } from "node:perf_hooks";
    import { setTimeout } from "node:timers/promises";
    const pool = randomFillSync(Buffer.alloc(1 << 20));
    let used = 0;
    export const actions = {
      post: async (kv) => {
        const id = pool.toString("base64url", used, (used += 16));
        await setTimeout(10_000);
        await kv.atomic().set(["posts", id], performance.now()).sum(["total"], 1n).commit();
        return id;
      },
    };`);
    expect((await project.run("races", "--runtime", runtime)).stdout).toMatch(/^No races in 1 pair/);
  },
);

test("races: a library whose stack depth varies replays deterministically, and its race has the application's line", async () => {
  await using project = projectWith(`import { increment } from "./node_modules/records/index.mjs";
    export const actions = { hit: async (kv) => void (await increment(kv)) };`);
  mkdirSync(join(project.directory, "node_modules", "records"), { recursive: true });
  writeFileSync(
    join(project.directory, "node_modules", "records", "index.mjs"),
    `let calls = 0;
    const nested = (depth, work) => (depth === 0 ? work() : nested(depth - 1, work));
    export async function increment(kv) {
      const { value } = await nested(2, () => kv.get(["hits"]));
      await nested(calls++ % 3 === 0 ? 0 : 100, () => kv.set(["hits"], value + 1));
    }`,
  );
  expect(JSON.parse((await project.run("races", "--json")).stdout).findings).toMatchObject([{ site: "races.ts:2" }]);
});

test("races: Ctrl-C ends an action that never yields", async () => {
  await using project = projectWith(`
    import { writeFileSync } from "node:fs";
    export const actions = { spin: () => { writeFileSync("started", ""); for (;;); } };`);
  const child = project.start("races");
  const look = async () => existsSync(join(project.directory, "started")) || undefined;
  await waitUntil({ what: "the action runs", timeoutMs: 60_000, look });
  child.kill("SIGINT");
  expect(await once(child, "close")).toEqual([1, null]);
});

test.each([
  ["spin", "export const actions = { spin: () => { for (;;); } };", { loadMs: 60_000, runMs: 50 }],
  ["an import", "for (;;);", { loadMs: 50, runMs: 60_000 }],
])("races: the watchdog ends %s when it never yields", async (name, source, timeouts) => {
  await using project = projectWith(source);
  const { context, output } = createTestContext(project.directory);
  await reportRaces(context, "races.ts", { runtime: "node" }, timeouts);
  expect(output.stderr).toContain(`${name} did not yield for 0.05 s`);
  expect(output.exitCode).toBe(2);
});

test("explore: an endless retry loop is reported with its line", { tags: ["full"] }, async () => {
  const search = explore((world) =>
    world.together({
      ada: async (kv) => {
        const entry = { key: ["n"], versionstamp: "0".repeat(20) };
        while (!(await kv.atomic().check(entry).commit()).ok) {}
      },
    }),
  );
  await expect(search).rejects.toThrow(/an endless loop: ada .*races\.test\.ts:\d+/s);
});
