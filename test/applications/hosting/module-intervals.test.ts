// A test is warned of an application's interval that does not tick during its wait, under each test runner.
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Project } from "./project.ts";

const VITEST = join(REPOSITORY_DIRECTORY, "node_modules", "vitest");
const RUNNERS = [
  ["node:test", 'import { test } from "node:test";', ["node", "--test", "--test-force-exit"]],
  [
    "Vitest",
    'import { test } from "vitest";',
    ["node", join(VITEST, "vitest.mjs"), "run", "--disable-console-intercept"],
  ],
  ["deno test", "const { test } = Deno;", ["deno", "test", "-A", "--no-check"]],
] as const;

const NOTES = `import { poll } from "./vendor/example.com/library.js";
  const kv = await Deno.openKv();
  export let ticks = 0;
  const timer = setInterval(async () => { ticks += 1; await kv.set(["ticks"], ticks); }, 86_400_000);
  export const stop = () => clearInterval(timer);
  export const startJob = () => setInterval(() => {}, 3_600_000);
  poll();
  clearInterval(setInterval(() => {}, 1_000));
  setInterval(() => {}, 1_000)[Symbol.dispose]();`;

const ADVICE =
  "If the test needs its ticks, start it after routeOpenKv() in each test: call setInterval there, or import its module there with a new query, such as ?test=2. Otherwise ignore this warning";

const guide = readFileSync(join(REPOSITORY_DIRECTORY, "docs", "guides", "test-your-application.md"), "utf8");
const GUIDES_IMPORT = /^const importNotes = .*/m.exec(guide)?.[0];

for (const [runner, importTest, command] of RUNNERS) {
  /** Each test runs `load`, and waits for its number of days. @returns the ticks and the warnings of each */
  async function observe(imports: string, tests: readonly (readonly [load: string, days: number])[]) {
    const bodies = tests.map(
      ([load, days], i) => `test("test ${i}", async () => {
        await using cluster = await createCluster("local");
        routeOpenKv(cluster, { virtualTime: true });
        const app = ${load};
        const before = app.ticks;
        await cluster.advance(${days} * 86_400_000);
        console.warn("= " + (app.ticks - before));
      });`,
    );
    using project = new Project({
      "notes.ts": NOTES,
      "vendor/example.com/library.js": "export const poll = () => setInterval(() => {}, 3_600_000).unref();",
      "notes.test.ts": `import "kvorum/testing/register"; ${imports}
        import { createCluster, routeOpenKv } from "kvorum/testing"; ${importTest}
        ${bodies.join("\n")}`,
    }).install();
    symlinkSync(VITEST, join(project.directory, "node_modules", "vitest"));
    const { stdout, stderr, exitCode } = await project.run([...command, "notes.test.ts"]);
    expect(exitCode, stdout + stderr).toBe(0);
    const lines = (stdout + stderr).matchAll(/^(?:# )?(?:= (\d+)|kvorum: (\S+): .*?(real time|canceled|$)(.*))/gm);
    return [...lines].map(([, ticks, place, cause, advice]) => {
      expect(advice ?? ADVICE).toContain(ADVICE);
      return ticks ?? `${place} ${cause}`;
    });
  }

  test(`${runner}: the advice also fits the test file's own interval`, async () => {
    const observed = await observe("setInterval(() => {}, 5_000).unref();", [["{ ticks: 0 }", 1]]);
    expect(observed).toEqual(["notes.test.ts:1 real time", "0"]);
  });

  test(`${runner}: the guide's import ticks in every test`, async () => {
    const load = "await importNotes()";
    expect(
      await observe(`${GUIDES_IMPORT}`, [
        [load, 3],
        [load, 3],
      ]),
    ).toEqual(["3", "3"]);
  });

  test(`${runner}: a static import is warned of, if the wait passes a tick and the interval is not cleared`, async () => {
    const observed = await observe('import * as notes from "./notes.ts";', [
      ["notes", 0.5],
      ["notes", 1],
      ["(notes.stop(), notes)", 3],
    ]);
    expect(observed).toEqual(["0", "notes.ts:4 real time", "0", "0"]);
  });

  test(`${runner}: a second test is warned of the module's interval, and not of one that the first test started`, async () => {
    const load = 'await import("./notes.ts")';
    const observed = await observe("", [
      [`${load}; app.startJob(); await 0; setInterval(() => {}, 3_600_000)`, 3],
      [load, 3],
      [`${load}; app.stop()`, 3],
    ]);
    expect(observed).toEqual(["3", "notes.ts:4 canceled", "0", "0"]);
  });
}
