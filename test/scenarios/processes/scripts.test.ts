// Scenario scripts and new scenarios, through the command line. Expected times come from the published round trips.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { SCENARIO_TEMPLATES } from "../../../packages/cli/src/scenarios/scenario.ts";
import { Workplace } from "../../support/kvorum.ts";

const FULL = { tags: ["full"] };

/** The body starts in line 6. */
async function runScript(body: string, on = "sim"): Promise<{ exitCode: number | null; report: Report }> {
  await using workplace = new Workplace();
  writeFileSync(
    join(workplace.directory, "my.ts"),
    `import assert from "node:assert"; import { setTimeout as delay } from "node:timers/promises";
    import { defineScenario } from "kvorum/scenario";
    const { now } = Date;
    export const scenario = defineScenario({ name: "my", topology: ["us-east-1"], duration: "1s" }, async (stage) => {
      const kv = await stage.openClient("ap-southeast-1");
      ${body}
    });`,
  );
  const { exitCode, stderr } = await workplace.run("run", "my.ts", "--on", on);
  expect(exitCode, stderr).toBeLessThan(2);
  return { exitCode, report: JSON.parse(readFileSync(join(workplace.directory, "reports/my/report.json"), "utf8")) };
}

test("scripts: on virtual time, every clock times a write and every timer at its simulated duration", async () => {
  const { report } = await runScript(`
    const clocks = [now, () => +new Date(), () => performance.now(), () => Number(process.hrtime.bigint()) / 1e6];
    performance.mark("start");
    clocks.push(() => performance.mark("now").startTime, () => performance.measure("since", "start").duration);
    const waits = [
      () => kv.set(["a"], 1),
      () => delay(222),
      () => new Promise((done) => setTimeout(done, 222)),
      () => new Promise((done) => setInterval(done, 222)),
      () => new Promise((done) => AbortSignal.timeout(222).addEventListener("abort", done)),
    ];
    for (const [i, wait] of waits.entries()) {
      const starts = clocks.map((clock) => clock());
      await wait();
      clocks.forEach((clock, j) => stage.count(i + " " + j, Math.round(clock() - starts[j])));
    }`);
  expect(Object.values(report.workloads[0]?.counts ?? {})).toEqual(Array(30).fill(expect.closeTo(222, -1)));
});

test("scripts: a script knows its duration, and measure refuses a function that returns no promise", async () => {
  const { report } = await runScript(
    'stage.count("end", stage.endAtMs); await stage.measure("us-east-1", "write", () => {});',
  );
  expect(report.workloads[0]?.counts).toEqual({ end: 1_000 });
  expect(report.checks.find(({ ok }) => !ok)?.detail).toMatch(/^my\.ts:6: .*returned no promise/);
});

const FAILURES = {
  "an assertion inside measure": 'await stage.measure("us-east-1", "write", async () => assert(false, "boom"));',
  "an exception": 'throw new TypeError("boom");',
  "an exception in a timer": 'await new Promise(() => setTimeout(() => assert.fail("boom"), 5));',
  "a rejection without a handler": 'void kv.get(["a"]).then(() => assert.fail("boom"));',
  "an assertion on a slow last read that is not awaited": [
    "await stage.until(stage.endAtMs);",
    'await stage.inflict({ kind: "slow-link", a: "ap-southeast-1", b: "us-east-1", rttMs: 4000 });',
    'void kv.get(["a"]).then(() => assert.fail("boom"));',
  ].join(" "),
  "a check of a promise": 'stage.check({ name: "boom", ok: Promise.resolve(true) });',
  "an unknown region": 'await stage.openClient("boom");',
  "an assertion beside an endless loop":
    'void (async () => { for (;;) await stage.measure("us-east-1", "write", () => kv.set(["a"], 1)); })(); assert.fail("boom");',
};

for (const [i, [name, body]] of Object.entries(FAILURES).entries()) {
  for (const on of ["sim", "live"]) {
    test(`scripts: ${name} is a failed check with its line, on ${on}`, i > 0 || on === "live" ? FULL : {}, async () => {
      const { exitCode, report } = await runScript(body, on);
      expect(report.checks.filter(({ ok }) => !ok).map(({ detail }) => detail)).toEqual([
        expect.stringMatching(/^my\.ts:6: .*boom/),
      ]);
      expect(exitCode).toBe(1);
    });
  }
}

test.for([
  ["an endless loop of reads", 'void (async () => { for (;;) await kv.get(["a"]); })();', 1],
  ["a last read", 'await stage.until(stage.endAtMs); void kv.get(["a"]);', 0],
  [
    "a watch and a queue listener",
    'void kv.watch([["a"]]).pipeTo(new WritableStream()); void kv.listenQueue(() => {});',
    0,
  ],
] as const)("scripts: a warning says whether the run cut off %s that is not awaited", FULL, async ([, body, count]) => {
  const { exitCode, report } = await runScript(body);
  expect(report.warnings?.filter((it) => it.includes("did not await")) ?? []).toHaveLength(count);
  expect(exitCode).toBe(0);
});

/** A data layer as applications have them: a handle at module level, one per call, a queue handler, and TypeScript that needs a compiler. */
const APPLICATION = {
  "package.json": "{}",
  "types.ts": "export interface Order { id: number }\nexport enum State { New, Paid }",
  "seen.cjs": "exports.seen = { placed: 0, handled: 0 };",
  "orders.ts": `import "kvorum/register"; import counters from "./seen.cjs";
    import { Order, State } from "./types";
    const kv = await Deno.openKv();
    export const { seen } = counters;
    void kv.listenQueue(async (id) => { await kv.set(["paid", id], State.Paid); seen.handled++; });
    export async function place({ id }: Order) {
      console.log("placing", id); using own = await Deno.openKv("./orders.db");
      await own.set(["order", id], State.New);
      await kv.enqueue(id);
      if (++seen.placed === 3) throw new RangeError("late");
    }`,
  "my.ts": `import { defineScenario } from "kvorum/scenario";
    import { place, seen } from "./orders.js";
    const workloads = ["europe-west3", "asia-southeast1"].map((clientRegion) => (
      { kind: "function", name: "placeOrder", clientRegion, ratePerSecond: 10, arrivals: "fixed", run: (_, { number }) => place({ id: number }) }));
    const expectations = [{ metric: "function.failed", workload: "placeOrder", atMost: 1 }];
    export const scenario = defineScenario({ name: "my", duration: "1s", workloads, expectations }, async (stage) => {
      while (seen.placed + seen.handled < 40 && stage.nowMs() < 30_000) await stage.until(stage.nowMs() + 100);
      stage.check({ name: "all were handled", ok: seen.placed === 20 && seen.handled === 20, detail: JSON.stringify(seen) });
    });`,
};

function withApplication(): Workplace {
  const workplace = new Workplace();
  for (const [name, text] of Object.entries(APPLICATION)) {
    writeFileSync(join(workplace.directory, name), text);
  }
  return workplace;
}

for (const on of ["sim", "live"]) {
  test(
    `functions: an application's Deno.openKv() handles are in the calling workload's region, on ${on}`,
    on === "live" ? FULL : {},
    async () => {
      await using workplace = withApplication();
      const { functions = [], durability } = await workplace.json<Report>("run", "my.ts", "--on", on);
      expect(functions.map(({ roundTrips }) => roundTrips?.max)).toEqual([2, 2]);
      expect(functions.map(({ functionMs }) => functionMs.min)).toSatisfy(
        ([eu, asia]) => eu > 2 * 85 && asia > 2 * 215,
      );
      expect(functions.flatMap(({ exceptions }) => exceptions)).toMatchObject([
        { place: "orders.ts:10", text: "RangeError: late" },
      ]);
      expect(durability.acknowledged).toBe(60);
    },
  );
}

test("functions: every seed and every point of a sweep starts with new modules", FULL, async () => {
  await using workplace = withApplication();
  await workplace.json("run", "my.ts", "--on", "sim", "--seeds", "1..5");
  const sweep = await workplace.run("sweep", "my.ts", "--vary", "workloads.*.clients=1,2", "--seeds", "1..2");
  expect(sweep.exitCode, sweep.stdout + sweep.stderr).toBe(0);
  expect(sweep.stdout).toMatch(/function p50.*44\d/s);
});

test("functions: a module that uses its handle while it is imported is refused with the cause", FULL, async () => {
  await using workplace = withApplication();
  writeFileSync(
    join(workplace.directory, "types.ts"),
    `${APPLICATION["types.ts"]}\nawait (await Deno.openKv()).get(["a"]);`,
  );
  const { exitCode, stderr } = await workplace.run("run", "my.ts", "--on", "sim");
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining("while it is imported, before the cluster exists")]);
});

test("scenario new: the script sees a write after half a round trip, in each region", FULL, async () => {
  await using workplace = new Workplace();
  await workplace.json("scenario", "new", "lag.ts", "--topology", "us-east-1,eu-central-1,ap-southeast-1");
  const { regions } = await workplace.json<Report>("run", "lag.ts", "--on", "sim");
  expect(regions.flatMap(({ unmeasured }) => unmeasured ?? [])).toEqual([]);
  expect(regions.map((it) => it.timeToVisibleMs?.p50)).toEqual([
    0,
    expect.closeTo(88 / 2, -1),
    expect.closeTo(221 / 2, -1),
  ]);
});

test.for([
  ...SCENARIO_TEMPLATES.map((template) => [template, "eu-west-1,us-east-1,ap-south-1"] as const),
  ...["us-east-1", "eastus,eastus2", "eu-west-2,eu-west-3,eu-central-1", "three-continents"].map(
    (it) => ["lag", it] as const,
  ),
])("scenario new: the template %s passes on %s", FULL, async ([template, topology]) => {
  await using workplace = new Workplace();
  await workplace.json("scenario", "new", "my", "--template", template, "--topology", topology);
  const { exitCode, stdout, stderr } = await workplace.run("run", "my", "--on", "sim");
  expect(exitCode, stdout + stderr).toBe(0);
});
