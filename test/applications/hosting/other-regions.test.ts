// A script calls the copy of any region, and a copy's KV calls come from the copy's region.
import { expect, test } from "vitest";
import { DENO, run, script } from "./run-script.ts";

const APP = `const kv = await Deno.openKv();
  async function timeWrite() {
    const start = Date.now();
    await kv.set(["code"], 1);
    return Date.now() - start;
  }
  export { timeWrite };
  export const db = Object.freeze({ orders: { timeWrite } });
  export const store = new (class { #write = timeWrite; timeWrite() { return this.#write(); } })();
  export const later = () => new Promise((resolve) => setTimeout(() => resolve(timeWrite()), 10));
  export const defaults = { tags: ["a"], since: new Date(0) };
  let visits = 0;
  export const visit = async () => (await kv.get(["code"]), ++visits);
  const pull = async (controller) => (controller.enqueue(new TextEncoder().encode(await timeWrite())), controller.close());
  export default {
    fetch: async ({ url }) => new Response(url.endsWith("/stream") ? new ReadableStream({ pull }, { highWaterMark: 0 }) : await timeWrite()),
  };`;

/** The leader is in Virginia, and Mumbai is about 190 ms away. */
const TIMES = `async function timesOf(app) {
    const text = async (path) => Number(await (await app.fetch(path)).text());
    const { timeWrite } = app;
    return [await timeWrite(), await app.db.orders.timeWrite(), await app.store.timeWrite(), await app.later(), await text("/"), await text("/stream")];
  }
  async function checkTimes({ appIn }) {
    const [near, far] = await Promise.all([timesOf(appIn("us-east-1")), timesOf(appIn("ap-south-1"))]);
    assert(near.every((ms) => ms < 50) && far.every((ms) => ms > 150), JSON.stringify({ near, far }));
  }`;
const TWO = 'topology: "us-east-1,ap-south-1"';
const from = (region: string, run: string): string => `{ ...work("visit", ${run}), clientRegion: "${region}" }`;

test.for([
  ["Node", {}],
  ["Deno", DENO],
] as const)("on %s, a copy's calls come from its region, whichever code calls it", async ([, manifest]) => {
  const check = "(_, apps) => checkTimes(apps)";
  const workloads = `workloads: [${from("ap-south-1", check)}, ${from("us-east-1", check)}]`;
  const load = script(`${TWO}, ${workloads}, setup: ${check}, teardown: ${check}`, "checkTimes");
  const { problems, exitCode, stderr } = await run({ ...manifest, "app.ts": APP, "load.ts": `${load}\n${TIMES}` });
  expect([exitCode, problems.filter((it) => !it.includes("inconclusive"))], stderr).toEqual([0, []]);
});

test("an operation includes its calls in another region, whose latencies they join", async () => {
  const visit = `async (kv, { app, appIn, region, number }) => {
    assert.equal(appIn(region), app);
    await appIn("us-east-1").timeWrite();
    await kv.get(["code"]);
  }`;
  const load = script(`${TWO}, workloads: [${from("ap-south-1", visit)}]`);
  const { report, exitCode, stderr } = await run({ "app.ts": APP, "load.ts": load });
  expect(exitCode, stderr).toBe(0);
  const counts = report.regions.map(({ region, writeMs, strongReadMs }) => [region, writeMs.count, strongReadMs.count]);
  expect(counts.sort()).toEqual([
    ["ap-south-1", 0, 4],
    ["us-east-1", 4, 0],
  ]);
  expect(report.functions).toMatchObject([{ region: "ap-south-1", functionMs: { count: 4 }, roundTrips: { p50: 2 } }]);
});

test("each copy has its own memory, and the own copy's data can be stored", async () => {
  const play = `async ({ app, appIn, openClient }) => {
    assert.deepEqual([await app.visit(), await app.visit(), await appIn("ap-south-1").visit()], [1, 2, 1]);
    await (await openClient("us-east-1")).set(["defaults"], app.defaults);
  }`;
  const { problems, exitCode, stderr } = await run({ "app.ts": APP, "load.ts": script(TWO, play) });
  expect(exitCode, problems.join() + stderr).toBe(0);
});

test.for([
  ["a region without a copy", TWO, "there are copies in us-east-1 and ap-south-1"],
  ["a script without an application", `${TWO}, application: undefined`, "the script has no application"],
] as const)("appIn names %s", async ([, settings, cause]) => {
  const load = script(settings, 'async ({ appIn }) => appIn("eu-west-1")');
  const { problems, exitCode } = await run({ "app.ts": APP, "load.ts": load });
  expect([exitCode, problems.join()]).toEqual([
    1,
    expect.stringContaining(`appIn("eu-west-1") found no copy: ${cause}`),
  ]);
});
