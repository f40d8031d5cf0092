// A report names the queue messages that were still waiting at its end, and a bound on failed messages does not pass on them.
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { PROGRAM, Project } from "./project.ts";
import { run, script } from "./run-script.ts";

const APP = `const [kv, cache, unheard] = [await Deno.openKv(), await Deno.openKv(":memory:"), await Deno.openKv("./other.db")];
  const handle = async (kind) => { if (kind === "reminder") throw new Error("no template"); if (kind === "slow") await new Promise((end) => setTimeout(end, 20_000)); };
  for (const store of [kv, cache]) store.listenQueue(handle);
  export const welcome = () => Promise.all([kv.enqueue("welcome"), cache.enqueue("welcome", { delay: 100 })]);
  export const remind = (delay = 60_000) => kv.enqueue("reminder", { delay, backoffSchedule: [] });
  export const remindPrivately = () => cache.atomic().enqueue("reminder", { delay: 86_400_000 }).commit();
  export const retry = () => kv.enqueue("reminder", { backoffSchedule: [3_600_000] });
  export const shout = () => unheard.enqueue("hello");
  export const slow = () => Promise.all([0, 15_000].map((delay) => kv.enqueue("slow", { delay })));
  export const refuse = () => kv.atomic().check({ key: ["a"], versionstamp: "0".repeat(19) + "1" }).enqueue("reminder").commit();`;

const calling = (...names: string[]): string =>
  `workloads: [work("join", async (kv, { app }) => { await kv.get(["a"]); for (const name of ${JSON.stringify(names)}) await app[name](); })]`;
const bounds = (...list: string[]): string =>
  `expectations: [${list.map((bound) => `{ workload: "queue-handler", ${bound} }`)}]`;
const NONE_FAILED = 'metric: "function.failed", equals: 0';
const rowsOf = ({ waitingMessages = [] }: Report) =>
  waitingMessages.map((it) => `${it.place} ${it.reason} ${it.count}`).sort();
const verdictsOf = ({ checks }: Report) =>
  checks.filter(({ name }) => name.includes("queue-handler function")).map((it) => it.verdict);

test("delayed messages are named on virtual time", () => expectNamed(["--on", "sim"]));
test("delayed messages are named on processes", { tags: ["full"] }, () => expectNamed([]));

async function expectNamed(words: readonly string[]): Promise<void> {
  const load = script(`${calling("welcome", "remind", "remindPrivately", "refuse")}, ${bounds(NONE_FAILED)}`);
  using project = new Project({ "app.ts": APP, "load.ts": load });
  const { stdout, stderr, exitCode } = await project.run(["node", PROGRAM, "run", "load.ts", "--json", ...words]);
  expect(exitCode, stderr).toBe(1);
  const report: Report = JSON.parse(stdout);
  expect(rowsOf(report)).toEqual(["app.ts:5 not_due 4", "app.ts:6 not_due 4"]);
  expect(report.warnings).toContainEqual(
    expect.stringMatching(
      /^4 queue messages from app.ts:6 were still waiting when the run ended: the last was due within 1 day/,
    ),
  );
  expect(report.checks[0]).toMatchObject({ verdict: "failed", notJudged: expect.stringContaining("extend the run") });
}

test("only a bound that the waiting messages could miss fails", async () => {
  const load = script(
    `${calling("welcome", "remind")}, ${bounds(
      NONE_FAILED,
      'metric: "function.failed", region: "us-east4", atMost: 3',
      'metric: "function.failed", atMost: 4',
      'metric: "function.failedPercent", below: 33',
      'metric: "function.failedPercent", below: 34',
      'metric: "function.succeeded", atLeast: 8',
    )}`,
  );
  const { report, exitCode } = await run({ "app.ts": APP, "load.ts": load });
  expect([verdictsOf(report), exitCode]).toEqual([["failed", "failed", "passed", "failed", "passed", "passed"], 1]);
});

test("without a bound, waiting messages fail no run, even with --strict", async () => {
  const { report, exitCode } = await run(
    { "app.ts": APP, "load.ts": script(calling("welcome", "remind")) },
    "--strict",
  );
  expect([rowsOf(report), exitCode]).toEqual([["app.ts:5 not_due 4"], 0]);
});

test("a play that waits lets the messages be handled", async () => {
  const load = script(`${calling("welcome", "remind")}, ${bounds(NONE_FAILED)}`, "({ until }) => until(62_000)");
  const { report, problems } = await run({ "app.ts": APP, "load.ts": load });
  expect([rowsOf(report), problems]).toEqual([[], [expect.stringContaining("found 4, which misses = 0")]]);
});

test("each message has the reason for which it waits", async () => {
  const { report } = await run({ "app.ts": APP, "load.ts": script(calling("welcome", "retry", "shout", "slow")) });
  expect(rowsOf(report)).toEqual(["app.ts:7 awaits_retry 4", "app.ts:8 not_delivered 4", "app.ts:9 unfinished 4"]);
});

test("a handler that exceeds the time limit has failed once, and awaits no retry", async () => {
  const app = `const kv = await Deno.openKv(); kv.listenQueue(() => new Promise((end) => setTimeout(end, 45_000)));
    export const send = () => kv.enqueue("slow");`;
  const load = script(`${calling("send")}, ${bounds('metric: "function.failed", equals: 4')}`);
  const { report } = await run({ "app.ts": app, "load.ts": load });
  expect([rowsOf(report), verdictsOf(report)]).toEqual([["app.ts:2 timed_out 4"], ["passed"]]);
  expect(report.warnings).toContainEqual(expect.stringContaining("had not returned within the time limit"));
});

test.for([
  ["a job's next message does not count", "poll", "app.ts:2 recurring 4", 0],
  ["the first message of a handler's line counts", "follow", "app.ts:3 not_due 4", 1],
  ["a message counts if only later ones of its line were handled", "reversed", "app.ts:4 not_due 1", 1],
  ["an operation's message counts, although its line was handled", "direct", "app.ts:4 not_due 4", 1],
] as const)("for a bound, %s", async ([, name, row, code]) => {
  const app = `const kv = await Deno.openKv(); let sent = 0;
    const handlers = { poll: () => kv.enqueue("poll", { delay: 10_000 }),
      follow: () => kv.enqueue("none", { delay: 3_600_000 }), reversed: () => send(sent++ === 0 ? 3_600_000 : 0) };
    const send = (delay) => kv.enqueue("none", { delay });
    kv.listenQueue(async (kind) => void (await handlers[kind]?.()));
    export const [poll, follow, reversed] = Object.keys(handlers).map((kind) => () => kv.enqueue(kind));
    export const direct = async () => { await send(0); await send(3_600_000); };`;
  const load = script(`${calling(name)}, ${bounds(NONE_FAILED)}`, "({ until }) => until(15_000)");
  const { report, exitCode } = await run({ "app.ts": app, "load.ts": load }, "--strict");
  expect([rowsOf(report), exitCode]).toEqual([[row], code]);
});

test("a bound ignores what a teardown or a timer enqueues after the load", async () => {
  const app = `${APP}
    let isArmed = false;
    export const arm = () => (isArmed = true);
    setInterval(() => { if (isArmed) { isArmed = false; remindPrivately(); } }, 500);`;
  const settings = `${calling("welcome")}, ${bounds(NONE_FAILED)}, teardown: (_, { app }) => app.remind()`;
  const load = script(settings, "async ({ app, until }) => { await until(2_000); app.arm(); }");
  const { report, exitCode } = await run({ "app.ts": app, "load.ts": load }, "--strict");
  expect([rowsOf(report), exitCode]).toEqual([["app.ts:5 enqueued_late 1", "app.ts:6 enqueued_late 1"], 0]);
});

test("a message that a forced failover lost is not waiting", async () => {
  const { report } = await run({
    "app.ts": APP,
    "load.ts": script(`topology: "deploy", regionLease: "2s", duration: "8s",
      workloads: [work("join", (_, { app }) => app.remind(3_600_000))],
      timeline: [
        { at: "2s", fault: { kind: "partition", a: "us-east4" }, for: "4s" },
        { at: "3s", fault: { kind: "failover", to: "europe-west3", force: true } },
      ]`),
  });
  const { acknowledged, lost } = report.durability;
  expect(lost).toBeGreaterThan(0);
  expect(rowsOf(report)).toEqual([`app.ts:5 not_due ${acknowledged - lost}`]);
});

const SILENT_APP = "await Deno.openKv();";
const LISTENING_APP = "(await Deno.openKv()).listenQueue(() => {});";
/** Its teardown listens until it has got `count` messages. */
const draining = (count: number, enqueue: string, handle = ""): string => `teardown: async (kv) => {
  ${enqueue};
  const stop = new AbortController();
  let left = ${count};
  await kv.listenQueue(() => { ${handle}; if (--left === 0) stop.abort(); }, { signal: stop.signal });
}`;
const READING = 'workloads: [work("read", (kv) => kv.get(["a"]))]';

test.for([
  ["its own", SILENT_APP, `${READING}, ${draining(1, 'await kv.enqueue("ship")')}`],
  [
    "its own, beside the application's listener",
    LISTENING_APP,
    `${READING}, ${draining(1, 'await kv.enqueue("ship")')}`,
  ],
  ["those of the load", SILENT_APP, `workloads: [work("order", (kv) => kv.enqueue("ship"))], ${draining(4, "")}`],
] as const)(
  "a listener in the teardown gets its messages, which are not called waiting: %s",
  async ([, app, settings]) => {
    const { report, problems, exitCode, stderr } = await run({ "app.ts": app, "load.ts": script(settings) });
    expect([exitCode, rowsOf(report), report.warnings], problems.join() + stderr).toEqual([0, [], undefined]);
  },
);

test("a message of the teardown that no listener gets is waiting", async () => {
  const load = script(`${READING}, teardown: (kv) => kv.enqueue("ship")`);
  const { report, exitCode } = await run({ "app.ts": LISTENING_APP, "load.ts": load });
  expect([exitCode, report.waitingMessages]).toMatchObject([0, [{ reason: "enqueued_late", count: 1 }]]);
});

test("a handler that throws in the teardown fails it", async () => {
  const load = script(`${READING}, ${draining(1, 'await kv.enqueue("ship")', 'assert.fail("wrong address")')}`);
  const { problems, exitCode } = await run({ "app.ts": SILENT_APP, "load.ts": load });
  expect([exitCode, problems.join()]).toEqual([1, expect.stringMatching(/script: teardown: .*wrong address/)]);
});
