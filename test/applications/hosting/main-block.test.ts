// The setting `importMetaMain`, and the second start of a copy. main-block-matrix.test.ts has the forms of scripts.
import { expect, test } from "vitest";
import { DENO, run, script } from "./run-script.ts";

const FULL = { tags: ["full"] };
const CALL = 'workloads: [work("get", (_, { app }) => app.fetch(new Request("http://app/")))]';

test.for([
  ["Node", {}],
  ["Deno", DENO],
] as const)("on %s, a copy that starts a second time leaves no timer, listener or job behind", async ([, manifest]) => {
  const { report, problems, exitCode, stderr } = await run({
    ...manifest,
    "app.ts": `import { createServer } from "node:http";
      const kv = await Deno.openKv();
      const note = (what) => console.error(what + " as main: " + import.meta.main);
      setInterval(() => note("timer"), 500);
      kv.listenQueue(() => note("message"));
      Deno.cron("job", "* * * * *", () => note("job"));
      (async () => { for await (const [{ value }] of kv.watch([["a"]])) value && note("change"); })();
      new BroadcastChannel("news").onmessage = () => note("broadcast");
      const app = { fetch: () => kv.atomic().set(["a"], 1).enqueue(1).commit().then(() => new BroadcastChannel("news").postMessage(1)) };
      if (import.meta.main) createServer((_, response) => app.fetch().then(() => response.end())).listen(1, "127.0.0.1");`,
    "load.ts": script(`application: async () => { const app = await import("./app.ts"); return app; },
      startDate: "2028-01-01T00:00:45Z", duration: "20s", ${CALL}`),
  });
  expect([problems, exitCode], stderr).toEqual([[], 0]);
  expect([...new Set(stderr.match(/\w+ as main: \w+/g))].sort()).toEqual(
    ["broadcast", "change", "job", "message", "timer"].map((what) => `${what} as main: true`),
  );
  expect(report.warnings).toEqual([expect.stringMatching(/started a second time; set importMetaMain to true/)]);
});

test("a skipped queue listener is in the report, and --set runs it", async () => {
  const files = {
    "app.ts": `const kv = await Deno.openKv();
      export default { fetch: async () => Response.json(await kv.enqueue("mail")) };
      if (import.meta.main) kv.listenQueue(() => { throw new Error("bug in the handler"); });`,
    "load.ts": script(CALL.replace("app.fetch", "app.default.fetch")),
  };
  const skipped = await run(files);
  expect(skipped.exitCode).toBe(0);
  expect(skipped.summary).toMatch(/import\.meta\.main block of app\.ts did not run; set importMetaMain/);
  const { problems, exitCode, stderr } = await run(files, "--set", "importMetaMain=true");
  expect([exitCode, problems.join()], stderr).toEqual([1, expect.stringContaining("bug in the handler")]);
});

test("importMetaMain: true runs the block of each imported module, in each region", FULL, async () => {
  const block = (name: string) => `if (import.meta.main) console.error("block of ${name}");`;
  const { exitCode, stderr } = await run({
    "app.ts": `import "./seed.ts"; ${block("app")}`,
    "worker.ts": block("worker"),
    "seed.ts": block("seed"),
    "load.ts": script(
      `importMetaMain: true, topology: "us-east4,europe-west4",
        application: async () => ({ app: await import("./app.ts"), worker: await import("./worker.ts") })`,
      "async () => {}",
    ),
  });
  expect([exitCode, stderr.match(/(?<=block of )\w+/g)], stderr).toEqual([0, ["app", "worker", "app", "worker"]]);
});

test("importMetaMain says when it has no effect", FULL, async () => {
  const { report } = await run({
    "app.ts": 'import "./main.ts"; // import.meta.main is there',
    "main.ts": "if (import.meta.main) throw new Error();",
    "load.ts": script("importMetaMain: true", "async () => {}"),
  });
  expect(report.warnings?.join()).toContain("importMetaMain is true, but no block ran");
  const refused = await run({ "load.ts": script("application: undefined, importMetaMain: false", "async () => {}") });
  expect(refused.exitCode).toBe(2);
  expect(JSON.stringify(refused)).toContain("importMetaMain: it applies to a script's `application`, found none");
});
