// What a script's calls, measurements, checks and functions put into the report. Times follow from the round trips of `deploy`.

import assert from "node:assert/strict";
import { mustExist } from "@kvorum/base";
import { renderMarkdown, renderReportPage } from "@kvorum/report";
import {
  compareReports,
  defineScenario,
  formatReportTable,
  outcomeOf,
  type Report,
  reportSchema,
  runScenario,
  type ScenarioInput,
  type Stage,
  summarizeSeeds,
  type WorkloadFunction,
  withVerdicts,
} from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { applySettings } from "../../../packages/scenarios/scenario/src/settings/apply-settings.ts";
import { outcomeText } from "../../../packages/scenarios/sweep/src/sweep.ts";
import { summarizePoint } from "../../../packages/scenarios/sweep/src/sweep-point.ts";

const [US, EU, ASIA] = ["us-east4", "europe-west3", "asia-southeast1"] as const;
const HERE = /test\/scenarios\/simulated\/scripts\.test\.ts:\d+/;

async function run(settings: Partial<ScenarioInput>, play?: (stage: Stage) => Promise<unknown>): Promise<Report> {
  const defined = defineScenario(
    { name: "s", ...(settings.phases === undefined && { duration: "2s" }), ...settings },
    play && (async (stage) => void (await play(stage))),
  );
  const { regionLeaseMs } = defined.scenario;
  await using cluster = await createSimCluster({
    topology: mustExist(findPreset("deploy"), "deploy"),
    seed: 1,
    regionLeaseMs,
  });
  return reportSchema.parse(await runScenario({ ...defined, cluster, importScripts, command: "", version: "" }));
}

const workload = (run: WorkloadFunction, clientRegion: string = ASIA, name = "checkout") =>
  ({ kind: "function", name, clientRegion, ratePerSecond: 10, arrivals: "fixed", run }) as const;
const rowOf = (report: Report, region: string) =>
  mustExist(
    report.regions.find((it) => it.region === region),
    region,
  );
const failuresOf = ({ checks }: Report) =>
  checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
const checkOf = ({ checks }: Report, topic: string) =>
  mustExist(
    checks.find(({ name }) => name.startsWith(topic)),
    topic,
  );

const LOSS: Partial<ScenarioInput> = {
  duration: "6s",
  regionLease: "1500ms",
  timeline: [
    { at: "1s", fault: { kind: "partition", a: US } },
    { at: "1800ms", fault: { kind: "kill", target: US } },
    { at: "2s", fault: { kind: "failover", to: EU, force: true } },
  ],
};

test("measure: it replaces its calls, and a failure that its function catches still counts", async () => {
  const report = await run({}, async (stage) => {
    const kv = await stage.openClient(ASIA);
    await stage.measure(ASIA, "transaction", async () => await kv.set(["a"], (await kv.get(["a"])).value));
    await stage.measure(ASIA, "write", () => kv.set(["a"], 1, { timeoutMs: 50 }).catch(() => null));
    await stage.measure(ASIA, "write", () => kv.set(["a"], 1, { timeoutMs: 50 }));
  });
  const { transactionMs, writeMs, strongReadMs, operations } = rowOf(report, ASIA);
  expect([transactionMs.count, writeMs.count, strongReadMs.count, operations.failed]).toEqual([1, 0, 0, 2]);
  expect(failuresOf(report)).toEqual([
    expect.stringMatching(/measurements succeed: 1 operation .* outside this run's faults/),
  ]);
});

test.for([
  ["kind", ASIA, "eventual", true, /labelled strongRead in asia-southeast1, but it measured eventualRead in asia/],
  ["region", US, "strong", true, /labelled strongRead in us-east4, but it measured strongRead in asia/],
  ["end", ASIA, "strong", false, /returned before its calls had ended/],
] as const)(
  "measure: a wrong %s fails a check, and the call counts as what it is",
  async ([, label, consistency, waits, text]) => {
    const report = await run({}, async (stage) => {
      const kv = await stage.openClient(ASIA);
      await stage.measure(label, "strongRead", async () => {
        const read = kv.get(["a"], { consistency });
        await (waits && read);
      });
    });
    expect(failuresOf(report)).toEqual([expect.stringMatching(text)]);
    expect(failuresOf(report)[0]).toMatch(HERE);
    expect(report.regions.map(({ operations }) => operations.succeeded).sort()).toEqual([0, 0, 1]);
    expect(rowOf(report, ASIA)[`${consistency}ReadMs`].p50).toBeCloseTo(consistency === "strong" ? 222 : 1, -1);
  },
);

test("calls: those of the warm-up are in no latency, but in the durability check", async () => {
  const report = await run({ warmup: "1s" }, async (stage) => (await stage.openClient(US)).set(["a"], 1));
  expect([rowOf(report, US).writeMs.count, report.durability.acknowledged]).toEqual([0, 1]);
});

test("calls: an endless loop of writes that is not awaited loses none of them, and gets a warning", async () => {
  const report = await run({}, async (stage) => {
    const kv = await stage.openClient(US);
    void (async () => {
      for (;;) {
        await kv.set(["a"], 1);
      }
    })();
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.warnings).toEqual([expect.stringContaining("did not await")]);
});

test("checks: only verified reads count, and a check without any is inconclusive", async () => {
  const sums = (isMixed: boolean) =>
    run({}, async (stage) => {
      const kv = await stage.openClient(US);
      await kv.atomic().sum(["sum"], 1n).set(["expiring"], 1, { expireIn: 1 }).set(["plain"], 1).commit();
      await stage.until(5000);
      await Promise.all([kv.get(["sum"]), kv.get(["expiring"]), isMixed && kv.get(["plain"])]);
    });
  const [mixed, skipped] = [await sums(true), await sums(false)];
  expect(mixed.consistency).toMatchObject({ commits: 1, strong: 1, unverifiedReads: 2 });
  expect([mixed, skipped].map((report) => outcomeOf(checkOf(report, "consistency")))).toEqual([
    "passed",
    "inconclusive",
  ]);
  expect(outcomeOf(checkOf(await run({}, async () => {}), "durability"))).toBe("inconclusive");
});

test.for<[unknown, RegExp | null]>([
  [() => true, null],
  [() => false, /^mine: failed$/],
  [Promise.resolve(true), /^TypeError: .*got a promise; await it first/],
  [async () => true, /got a promise/],
  [1, /got a value of type number/],
  [undefined, /got undefined/],
])("stage.check: ok is %s", async ([ok, failure]) => {
  const failures = await run({ duration: "100ms" }, async (stage) =>
    stage.check({ name: "mine", ok: ok as boolean }),
  ).then(failuresOf, (error) => [String(error)]);
  expect(failures).toEqual(failure === null ? [] : [expect.stringMatching(failure)]);
});

test("timeToVisible: a delete becomes visible, a write that a failover lost does not, and no probe key is listed", async () => {
  const times: (number | null)[] = [];
  const report = await run(LOSS, async (stage) => {
    const [kv, probe] = [await stage.openClient(US), await stage.openProbe(ASIA)];
    for (const [atMs, write] of [
      [0, kv.atomic().delete(["a"])],
      [1_200, kv.atomic().set(["b"], 1)],
    ] as const) {
      await stage.until(atMs);
      const result = await write.commit();
      times.push(await probe.timeToVisible([atMs === 0 ? "a" : "b"], result.ok ? result.versionstamp : ""));
    }
  });
  expect(times).toEqual([expect.closeTo(111, -1), null]);
  expect(JSON.stringify(report)).not.toContain("kvorum-probe");
});

test("stalls: a loop that awaits its calls gets no verdict on a tail that an election hid, also of its reads elsewhere", async () => {
  const settings: Partial<ScenarioInput> = {
    duration: "10s",
    expectations: [
      { metric: "writeMs", region: US, percentile: "p99", below: 50 },
      { metric: "strongReadMs", region: EU, percentile: "p99", below: 200 },
      { metric: "timeAboveMs", of: "writeMs.p99", region: US, threshold: 200, equals: 0 },
      { metric: "writeMs", region: US, percentile: "p50", below: 50 },
      { metric: "writeMs", region: US, percentile: "p99", below: 5_000 },
    ],
  };
  const play = async (stage: Stage) => {
    const [near, far, reads] = [await stage.openClient(US), await stage.openClient(EU), [] as unknown[]];
    while (stage.nowMs() < stage.endAtMs) {
      await near.set(["a"], 1);
      await stage.until(stage.nowMs() + 20);
      reads.push(far.get(["a"]));
      await stage.until(stage.nowMs() + (reads.length % 2));
    }
    await Promise.all(reads);
  };
  const stalled = await run(
    { ...settings, timeline: [{ at: "3s", fault: { kind: "kill", target: "leader" }, for: "3s" }] },
    play,
  );
  expect(stalled.checks.slice(0, 5).map(outcomeOf)).toEqual([
    "inconclusive",
    "inconclusive",
    "inconclusive",
    "passed",
    "passed",
  ]);
  expect(stalled.warnings).toEqual([expect.stringContaining('A workload of kind "function"')]);
  const calm = await run(settings, play);
  expect([new Set(calm.checks.map(outcomeOf)), calm.warnings]).toEqual([new Set(["passed"]), undefined]);
});

const checkout: WorkloadFunction = async (kv, { region, number }) => {
  await kv.get(["price"], { consistency: "eventual" });
  await kv.get(["stock"]);
  await kv.atomic().set(["order", region, number], 1).commit();
  await kv.set(["index", region, number], 1);
};

test("functions: a row per name and region has the whole latency and the round trips, by phase too", async () => {
  const named = { workload: "checkout", region: ASIA };
  const report = await run({
    phases: [
      { name: "quiet", duration: "1s" },
      { name: "rush", duration: "1s", load: 3 },
    ],
    workloads: [workload(checkout), workload(checkout, EU), workload(checkout, EU)],
    expectations: [
      { metric: "functionMs", ...named, percentile: "p50", timesRttTo: US, above: 3, below: 3.1 },
      { metric: "function.succeeded", ...named, phase: "rush", equals: 30 },
      { metric: "function.roundTrips", ...named, equals: 3 },
      { metric: "function.failedPercent", ...named, equals: 0 },
      { metric: "function.lost", ...named, equals: 0 },
      { metric: "functionMs", ...named, percentile: "p50", below: 500 },
    ],
  });
  expect(report.functions?.map(({ region, functionMs }) => [region, functionMs.count, functionMs.p50])).toEqual([
    [ASIA, 40, expect.closeTo(3 * 222 + 1, -1)],
    [EU, 80, expect.closeTo(3 * 89 + 1, -1)],
  ]);
  expect(failuresOf(report)).toEqual([
    expect.stringMatching(/^asia-southeast1 checkout functionMs p50 < 500 ms: found 66\d ms/),
  ]);
  expect(formatReportTable(report, { color: false, width: 100, details: false })).toMatch(
    /checkout +asia-southeast1 +rush +30 +66\d ms/,
  );
  expect(report.answer?.[1]?.text).toMatch(
    /^From Singapore, checkout takes 66\d ms, with 3 round trips to the primary region\./,
  );
  expect(summarizeSeeds([report]).figures).toContainEqual(
    expect.objectContaining({ region: EU, figure: "checkout functionMs.p50" }),
  );
});

test("page: with few writes, the chart of lag stays at the lag, and does not drop to zero between them", async () => {
  const writes = { ...workload((kv) => kv.set(["a"], 1), US), ratePerSecond: 3, arrivals: "poisson" } as const;
  const page = renderReportPage(
    await run({ duration: "8s", workloads: [writes] }, async (stage) => stage.until(8_500)),
  );
  const chart = page.slice(page.indexOf("<strong>Lag by region"));
  const leastMs = Number(/<th scope="row">asia-southeast1<\/th><td>([\d.]+) ms/.exec(chart)?.[1]);
  expect(leastMs).toBeGreaterThan(0.8 * 110);
});

test("functions: a comparison shows that a function became slower, although each of its calls is as fast", async () => {
  const twice: WorkloadFunction = async (kv, operation) => [
    await checkout(kv, operation),
    await checkout(kv, operation),
  ];
  const [a, b] = [await run({ workloads: [workload(checkout)] }), await run({ workloads: [workload(twice)] })];
  const changed = compareReports(a, b).figures.filter(({ p50 }) => p50?.beyondNoise);
  expect(changed.map(({ figure, p50 }) => [figure, p50?.ratio])).toEqual([
    ["checkout functionMs", expect.closeTo(2, 1)],
  ]);
});

test("functions: an exception fails one operation, is shown as text with its line, and is no episode", async () => {
  const report = await run({
    workloads: [
      workload(async (kv, { number }) => {
        await kv.get(["a"]);
        if (number % 5 === 0) {
          throw number < 10 ? new RangeError(`<b>no stock</b> ${number}`) : new TypeError("other");
        }
      }),
    ],
  });
  const [row] = report.functions ?? [];
  expect([row?.functionMs.count, row?.failed, rowOf(report, ASIA).operations.errors]).toEqual([
    16,
    4,
    { function_failed: 4 },
  ]);
  expect(row?.exceptions.map(({ text, count, hasOtherTexts, place }) => [text, count, hasOtherTexts, place])).toEqual([
    ["RangeError: <b>no stock</b> 0", 2, true, expect.stringMatching(HERE)],
    ["TypeError: other", 2, undefined, expect.stringMatching(HERE)],
  ]);
  expect(failuresOf(report)).toEqual([
    expect.stringMatching(
      /^function checkout: it succeeds: 4 operations .*test\.ts:\d+: RangeError.*{ metric: "function.failed", workload: "checkout", atMost: 4 }$/,
    ),
  ]);
  expect(report.answer?.[0]?.text).toMatch(/^The check "function checkout: it succeeds" failed in Singapore from \d/);
  expect(report.answer?.[1]?.text).toMatch(/^From Singapore, 4 of 20 checkout operations failed/);
  for (const text of [renderReportPage(report), renderMarkdown(report)]) {
    expect(text).toContain("no stock");
    expect(text).not.toContain("<b>no");
  }
});

test("functions: different errors of one line have their own counts", async () => {
  const failureOf = (number: number): Error => new Error(`got ${number < 5 ? 404 : 401}`);
  const thrown: WorkloadFunction = async (kv, { number }) => (await kv.get(["a"])) && Promise.reject(failureOf(number));
  expect(renderMarkdown(await run({ workloads: [workload(thrown), workload(thrown, EU)] }))).toMatch(
    /failed 5 times in \S+ and 5 times in .*got 404\n.*failed 15 times in \S+ and 15 times in .*got 401/,
  );
});

test.for<[string, WorkloadFunction, RegExp]>([
  [
    "asserts in the warm-up",
    async (kv, { number }) => assert((await kv.get(["a"])) && number > 0, "boom"),
    /1 assertion failed.*test\.ts:\d+: AssertionError: boom/,
  ],
  ["uses expect", async (kv) => expect(await kv.get(["a"])).toBe(1), /30 assertions failed/],
  ["always throws", () => Promise.reject(new TypeError("typo")), /30 operations in asia-southeast1 failed.*typo/],
  ["returns no promise", (kv) => void kv.get(["a"]) as never, /30 operations .*returned no promise/],
  ["makes no call", async () => {}, /made no call on the cluster/],
])("functions: one that %s fails the run", async ([, run_, failure]) => {
  expect(failuresOf(await run({ warmup: "1s", workloads: [workload(run_)] }))).toEqual([
    expect.stringMatching(failure),
  ]);
});

test("functions: a failed assertion opens the report with its time, and reads as a failure", async () => {
  const report = await run({ workloads: [workload(async (kv) => assert((await kv.get(["a"])).value, "boom"))] });
  const text = formatReportTable(report, { color: false, width: 200, details: false });
  expect(text).toMatch(/^The check "function checkout" failed in Singapore from \d.*:\n\d+ assertions failed/);
  expect(text).not.toContain("no assertion failed");
});

const OF_CHECKOUT = { metric: "function.failed", workload: "checkout" } as const;

test.for<[number, NonNullable<ScenarioInput["expectations"]>[number], boolean]>([
  [12, { ...OF_CHECKOUT, atMost: 1 }, true],
  [12, { ...OF_CHECKOUT, region: ASIA, phase: "first", atMost: 1 }, true],
  [12, { metric: "operations.failedPercent", below: 50 }, true],
  [12, { ...OF_CHECKOUT, atLeast: 1 }, false],
  [12, { ...OF_CHECKOUT, region: EU, atMost: 1 }, false],
  [12, { ...OF_CHECKOUT, phase: "second", atMost: 1 }, false],
  [12, { metric: "function.statusPercent", workload: "checkout", status: "5xx", below: 50 }, false],
  [2, { ...OF_CHECKOUT, atMost: 1 }, true],
  [2, { ...OF_CHECKOUT, equals: 0 }, false],
  [2, { ...OF_CHECKOUT, metric: "function.failedPercent", below: 5 }, true],
  [2, { ...OF_CHECKOUT, metric: "function.failedPercent", below: 1 }, false],
])("functions: if operation %i throws, %j allows that: %s", async ([failing, expectation, isAllowed]) => {
  const work: WorkloadFunction = async (kv, { region, number }) => {
    await kv.set(["a"], 1);
    return region === ASIA && number === failing ? Promise.reject(new Error("gave up")) : new Response();
  };
  const report = await run({
    warmup: "1s",
    phases: ["first", "second"].map((name) => ({ name, duration: "500ms" })),
    workloads: [workload(work), workload(work, EU)],
    expectations: [expectation],
  });
  expect(failuresOf(report)).toEqual(isAllowed ? [] : [expect.stringMatching(/it succeeds: 1 operation .*gave up/)]);
});

/** Inside the test's process, AbortSignal.timeout() would use real time. */
const cancelAtOnce: WorkloadFunction = (kv) => {
  const cancellation = new AbortController();
  const read = kv.get(["a"], { signal: cancellation.signal });
  cancellation.abort();
  return read;
};

let sharedRead: Promise<unknown> | undefined;

test.for<[string, WorkloadFunction]>([
  ["its signal cancels", cancelAtOnce],
  ["another operation made", (kv) => (sharedRead ??= kv.get(["a"]))],
])("functions: a call that %s counts as failed in a partition", async ([, work]) => {
  const report = await run({
    timeline: [{ at: "0s", fault: { kind: "partition", a: ASIA } }],
    workloads: [workload(work)],
  });
  expect(report.functions?.[0]?.failed).toBe(20);
  expect(failuresOf(report)).toEqual([]);
});

const giveUpAndThrow: WorkloadFunction = async (kv) => {
  const cancellation = new AbortController();
  const slow = kv.get(["a"], { signal: cancellation.signal }).catch(() => null);
  await kv.get(["a"], { consistency: "eventual" });
  cancellation.abort();
  await slow;
  throw new TypeError("typo");
};

test("functions: without a fault, a cancelled call excuses nothing, and the check names it", async () => {
  expect(failuresOf(await run({ workloads: [workload(giveUpAndThrow)] }))).toEqual([
    expect.stringMatching(
      /20 operations .*TypeError: typo; its KV call at \S*test\.ts:\d+ failed with deadline_exceeded outside this run's faults/,
    ),
  ]);
});

test("functions: a fault excuses failed calls only until its recovery has ended", async () => {
  const timeline = [{ at: "0s", for: "500ms", fault: { kind: "partition", a: ASIA } }] as const;
  const [failure] = failuresOf(await run({ duration: "10s", timeline, workloads: [workload(giveUpAndThrow)] }));
  expect(Number(/it succeeds: (\d+) operations/.exec(failure ?? "")?.[1])).toSatisfy((it) => it > 20 && it < 50);
});

test("functions: if operations share a failed read, the check names it", async () => {
  let shared: Promise<unknown> | undefined;
  const work: WorkloadFunction = async (kv) => {
    shared ??= kv.get(["a"]).catch(() => null);
    return new Response(null, { status: (await shared) === null ? 503 : 200 });
  };
  const report = await run({
    timeline: [{ at: "0s", fault: { kind: "partition", a: ASIA } }],
    workloads: [workload(work)],
  });
  expect(failuresOf(report)).toEqual([
    expect.stringMatching(/19 operations .*another KV call at \S*test\.ts:\d+ failed with \w+, .* share its result/),
  ]);
});

test("functions: one that retries forever is failed after the load, and the run ends", async () => {
  const report = await run({
    timeline: [{ at: "1s", fault: { kind: "partition", a: ASIA } }],
    workloads: [
      workload(async (kv) => {
        while ((await kv.set(["a"], 1).catch(() => null)) === null) {
          // The partition lasts until the load ends.
        }
      }),
    ],
  });
  expect(report.functions?.[0]?.exceptions).toMatchObject([{ text: "it had not returned 30s after the last phase" }]);
  expect(failuresOf(report)).toEqual([]);
});

test("functions: a list that fails is shown with its line, although its error has none", async () => {
  const list: WorkloadFunction = (kv) => Array.fromAsync(kv.list({ prefix: [] }, { timeoutMs: 50 }));
  const { functions } = await run({ workloads: [workload(list)] });
  expect(functions?.[0]?.exceptions).toMatchObject([{ kind: "KvorumError deadline_exceeded", count: 20 }]);
  expect(functions?.[0]?.exceptions[0]?.place).toMatch(HERE);
});

test("functions: lost writes are attributed to the operations that had returned, with the line of the first", async () => {
  const returned: number[] = [];
  let surviving: unknown[] = [];
  const order: WorkloadFunction = async (kv, operation) => {
    await checkout(kv, operation);
    returned.push(operation.number);
  };
  const report = await run({ ...LOSS, workloads: [workload(order, US)] }, async (stage) => {
    await stage.until(stage.endAtMs + 10_000);
    const entries = await Array.fromAsync((await stage.openClient(EU)).list({ prefix: ["index"] }));
    surviving = entries.map(({ key }) => key[2]);
  });
  const lost = returned.filter((number) => !surviving.includes(number)).length;
  expect(lost).toBeGreaterThan(5);
  expect(report.functions?.[0]).toMatchObject({ lost, lostAt: [{ place: expect.stringMatching(HERE), count: lost }] });
  expect(report.durability.lost).toBe(2 * lost);
  expect(report.answer?.[0]?.text).toMatch(
    new RegExp(`^The failover lost ${lost} acknowledged checkout operations \\(${HERE.source}\\)`),
  );
});

test.for<[Partial<ScenarioInput>, RegExp]>([
  [{ duration: "24h" }, /never sampled.*864,000 operations in 1d.*6h fit/],
  [{ duration: "1h", workloads: [{ ...workload(checkout), ratePerSecond: 1_000 }] }, /3,600,000 operations.* 500s fit/],
  [{ scale: 10 }, /cannot be sampled/],
  [{ workloads: [{ ...workload(checkout), run: "checkout" as never }] }, /expected a function/],
  [
    { expectations: [{ metric: "function.failed", workload: "chekout", region: ASIA, equals: 0 }] },
    /there are checkout/,
  ],
  [
    { expectations: [{ metric: "function.failed", workload: "checkout", region: EU, equals: 0 }] },
    /there are asia-southeast1/,
  ],
  [
    { expectations: [{ metric: "workload", workload: "checkout", count: "failed", equals: 0 }] },
    /its metrics are functionMs/,
  ],
])("functions: %j is refused at once", ([settings, message]) => {
  expect(() => defineScenario({ name: "s", duration: "1s", workloads: [workload(checkout)], ...settings })).toThrow(
    message,
  );
});

test("hooks: the load sees the setup everywhere, the teardown sees all queued work, and neither is measured", async () => {
  let handled = 0;
  const report = await run({
    duration: "1s",
    setup: async (kv) => {
      void kv.listenQueue(async (number) => void (await kv.set(["done", Number(number)], true)));
      await kv.set(["ready"], true);
    },
    workloads: [
      workload(async (kv, { number }) => {
        assert((await kv.get(["ready"], { consistency: "eventual" })).value);
        await kv.enqueue(number, { delay: 500 });
      }),
    ],
    teardown: async (kv) => {
      handled = (await Array.fromAsync(kv.list({ prefix: ["done"] }))).length;
      await kv.delete(["ready"]);
    },
    expectations: [
      { metric: "operations.succeeded", equals: 10 },
      { metric: "function.failedPercent", workload: "checkout", phase: "measure", equals: 0 },
      { metric: "functionMs", workload: "checkout", region: ASIA, percentile: "p95", above: 200, below: 300 },
    ],
  });
  expect([failuresOf(report), report.verdict, handled, report.durability.acknowledged]).toEqual([[], "passed", 10, 22]);
  expect(rowOf(report, US)).toMatchObject({ writeMs: { count: 10 }, listMs: { count: 0 } });
});

test.for(["setup", "teardown"])("hooks: an assertion in the %s fails the run", async (name) => {
  const report = await run({ duration: "300ms", workloads: [workload(checkout)], [name]: () => assert.fail("boom") });
  expect(failuresOf(report)[0]).toMatch(new RegExp(`^script: ${name}: .*${HERE.source}: AssertionError: boom`));
  expect(report.functions?.[0]?.functionMs.count).toBe(name === "setup" ? 0 : 3);
});

test.for([
  [10, true],
  [Infinity, false],
] as const)(
  "hooks: after a chain of %d queue messages, the teardown sees finished work: %s",
  async ([length, isFinished]) => {
    let [handled, seen] = [0, 0];
    const setup: ScenarioInput["setup"] = async (kv) => {
      void kv.listenQueue(async () => void (++handled < length && (await kv.enqueue(0, { delay: 500 }))));
      await kv.enqueue(0);
    };
    const teardown = () => {
      seen = handled;
    };
    const { warnings = [] } = await run({ duration: "300ms", setup, teardown }, async () => {});
    expect(seen === length, `${seen} of ${length}`).toBe(isFinished);
    expect(warnings.join().includes("still running"), warnings.join()).toBe(!isFinished);
  },
);

test("hooks: a sweep keeps them and the application", () => {
  const functions = { application: async () => {}, setup: () => {}, teardown: () => {} };
  const topology = mustExist(findPreset("deploy"), "deploy");
  const source = { input: { name: "s", duration: "1s", ...functions }, topology, isPlayed: true };
  expect(applySettings(source, { duration: "2s" }, () => topology).scenario).toMatchObject(functions);
});

test("expectations: a search for replica regions keeps only the bounds on a script's failures", () => {
  const topology = mustExist(findPreset("deploy"), "deploy");
  const expectations = [
    { ...OF_CHECKOUT, atMost: 1 },
    { metric: "replicationLagMs", region: EU, percentile: "p50", below: 100 },
  ];
  const input = { name: "s", duration: "1s", workloads: [workload(checkout)], expectations };
  const { scenario } = applySettings({ input, topology, isPlayed: true }, { regions: `${US}+${ASIA}` }, () => topology);
  expect(scenario.expectations).toMatchObject(expectations.slice(0, 1));
});

test("inflict: it takes a fault of a timeline, and names the field of an invalid one", async () => {
  const report = await run({}, async (stage) => {
    await expect(stage.inflict({ kind: "kill", taget: "leader" } as never)).rejects.toThrow(/taget/);
    await stage.inflict({ kind: "kill", target: "leader" });
  });
  expect(report.faults).toMatchObject([{ kind: "kill", failure: null }]);
});

test("queues: an assertion in a handler fails the run", async () => {
  const report = await run({ duration: "300ms" }, async (stage) => {
    const kv = await stage.openClient(US);
    void kv.listenQueue(() => assert.fail("boom"));
    await kv.enqueue(1);
  });
  expect(failuresOf(report)).toEqual([expect.stringMatching(/AssertionError: boom/)]);
});

test("measure: other calls of its kind stay out of the latencies, but their failures and writes count", async () => {
  const report = await run({ duration: "1s" }, async (stage) => {
    const kv = await stage.openClient(ASIA);
    await Promise.allSettled([kv.get(["a"]), kv.set(["a"], 1), kv.set(["b"], 1, { timeoutMs: 10 })]);
    await stage.measure(ASIA, "write", () => kv.set(["c"], 1));
  });
  expect(rowOf(report, ASIA)).toMatchObject({
    writeMs: { count: 1, max: expect.closeTo(222, -1) },
    operations: { succeeded: 1, failed: 1 },
  });
  expect(report.durability.acknowledged).toBe(2);
});

test("verdicts: a run without a write is inconclusive everywhere, and fails if strict", async () => {
  const report = await run({
    duration: "300ms",
    workloads: [
      workload((kv) =>
        kv
          .watch([["a"]])
          .getReader()
          .read(),
      ),
    ],
  });
  const strict = withVerdicts(report, { isStrict: true });
  expect(
    [report, strict].map((it) => [it.verdict, summarizeSeeds([it]).verdict, outcomeText(summarizePoint({}, [it]))]),
  ).toEqual([
    ["inconclusive", "inconclusive", "inconclusive"],
    ["failed", "failed", "fails"],
  ]);
});

test("expectations: a bound on the failures of all regions does not pass without operations", async () => {
  const report = await run({ duration: "300ms", expectations: [{ metric: "operations.failedPercent", below: 1 }] });
  expect(failuresOf(report)).toEqual(["operations.failedPercent < 1: nothing was measured"]);
});
