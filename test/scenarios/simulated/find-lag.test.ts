// `sweep --find lag`, `--lag` on scenarios, and the line that calls the default a best case. Every threshold is calculated by hand.
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/report";
import { findingsOf, type Sweep } from "@kvorum/sweep";
import { expect, onTestFinished, test, vi } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const ONE_SEED = ["--seeds", "1..1"];
const EVENTUAL = 'kv.get(["a"], { consistency: "eventual" })';
const BEST_CASE = "which is the best case";

async function searchBug(name: string, { isFixed }: { isFixed: boolean }) {
  vi.stubEnv("KVORUM_TEST_FIXED", isFixed ? "1" : "");
  onTestFinished(() => void vi.unstubAllEnvs());
  await using place = new Workplace();
  const file = join(import.meta.dirname, "lag-bugs", name);
  const sweep = await place.json<Sweep>("sweep", file, "--find", "lag", ...ONE_SEED, "--out", ".");
  return { sweep, findings: findingsOf(sweep), page: readFileSync(join(place.directory, "sweep.html"), "utf8") };
}

function near(calculatedMs: number) {
  return expect.toSatisfy((ms: number) => Math.abs(ms / calculatedMs - 1) < 0.05);
}

function placeWith({ run = EVENTUAL, region = "ap-south-1", workloads = "", fields = "" }): Workplace {
  const place = new Workplace();
  writeFileSync(
    join(place.directory, "app.ts"),
    `import { defineScenario } from "kvorum/scenario";
export const scenario = defineScenario({
  name: "app", topology: "us-east-1,eu-west-1,ap-south-1", duration: "2s", ${fields}
  workloads: [
    { kind: "function", name: "visit", clientRegion: "${region}", ratePerSecond: 10, run: async (kv, { number }) => { await kv.set(["a"], number); return ${run}; } },
    ${workloads}
  ],
});`,
  );
  return place;
}

test("--find lag: an error status fails a script that asserts nothing, and its corrected twin passes", async () => {
  const { sweep, findings, page } = await searchBug("token.ts", { isFixed: false });
  expect(sweep.lag).toMatchObject({ outcome: "fails_above", passesMs: near(3_540), failsMs: near(3_540) });
  expect(findings.slice(1, 4)).toEqual([
    expect.stringMatching(/^- from Ireland, introspect gets status 401 \(\d+ times\)$/),
    expect.stringContaining("their client's own write"),
    expect.stringContaining("No check fails"),
  ]);
  expect(sweep.points.at(-1)).toMatchObject({ ok: false, verdict: "failed", failures: [] });
  expect(page).toContain('aria-label="failures by lag"');
  expect(page).toMatch(/<line class="limit".* of-limit"[^>]*>passes at \d/s);
  expect(page.match(/<tr class="failing">/g)).toHaveLength(sweep.points.filter(({ ok }) => !ok).length);
  expect((await searchBug("token.ts", { isFixed: true })).sweep.lag).toEqual({ outcome: "passes", passesMs: 10_000 });
});

test("--find lag: finds both ends of a range, and says that the twin's strong reads met no lag", async () => {
  const { sweep, findings } = await searchBug("sign-out.ts", { isFixed: false });
  expect(sweep.lag).toMatchObject({ outcome: "fails_in_range", failsMs: near(1_500), lastFailsMs: near(4_500) });
  expect(findings.slice(0, 3)).toEqual([
    expect.stringMatching(/^Fails only from /),
    expect.stringContaining("a revoked session was accepted"),
    expect.stringContaining("missed an earlier write"),
  ]);
  const twin = await searchBug("sign-out.ts", { isFixed: true });
  expect(twin.sweep.lag).toEqual({ outcome: "no_delayed_reads", passesMs: 10_000 });
});

test.for([
  ["lag.Ireland=0..20", "no read reached a delayed replica", {}],
  ["lag=0..20 --lag Mumbai=0", "no read reached a delayed replica", {}],
  ["lag.Mumbai=1s..2s", "Passes at all 3 values tried, up to 2 s of lag in Mumbai.", {}],
  ["lag=1s..2s", "Passes at all 3", { run: 'kv.watch([["a"]], { consistency: "eventual" }).getReader().read()' }],
  ["lag=1s..2s", "No new failure at all 3", { run: `${EVENTUAL}.then(() => new Response(null, { status: 404 }))` }],
] as const)("--find %s says %s, and exits with 0", async ([find, answer, script]) => {
  await using place = placeWith(script);
  const { exitCode, stdout } = await place.run("sweep", "app.ts", "--find", ...find.split(" "), ...ONE_SEED);
  expect([exitCode, stdout.split("\n")[0]]).toEqual([0, expect.stringContaining(answer)]);
});

/** It gives up on purpose in every fifth operation. From 600 ms of lag, it also misses its own write. */
const SOMETIMES_THROWS = `(async () => {
  if (number % 5 === 0) throw new RangeError("gave up");
  await kv.set(["own", number], "tea");
  await new Promise((resolve) => setTimeout(resolve, 500));
  return (await kv.get(["own", number], { consistency: "eventual" })).value.length;
})()`;
const BOUND = 'expectations: [{ metric: "function.failedPercent", workload: "visit", atMost: 100 }],';

test.for([
  ["--find lag", /^Fails even without added lag:\n- .*gave up.*metric: "function.failed"/],
  ["--vary lag=0,100ms", /The script fails as it is written.*\n- .*gave up/],
  ["--placement us-east-1,ap-south-1", /The script fails as it is written/],
] as const)("sweep %s exits with 1 if the script fails as it is written", async ([flags, answer]) => {
  await using place = placeWith({ run: SOMETIMES_THROWS });
  const { exitCode, stdout } = await place.run("sweep", "app.ts", ...flags.split(" "), ...ONE_SEED);
  expect([exitCode, stdout]).toEqual([1, expect.stringMatching(answer)]);
});

test("--find lag: finds the limit of a script that sometimes throws, and bounds that", async () => {
  await using place = placeWith({ run: SOMETIMES_THROWS, fields: BOUND });
  const { lag } = await place.json<Sweep>("sweep", "app.ts", "--find", "lag=500ms..1s", ...ONE_SEED);
  expect(lag).toMatchObject({ outcome: "fails_above", limits: [{ passesMs: near(600), failsMs: near(600) }] });
});

test.for([
  ["--vary lag=0,1s", 0],
  ["--vary lag=0,1s --strict", 1],
  ["--find lag=1s..2s --strict", 1],
  ["--find lag=200ms..400ms --strict", 0],
] as const)("sweep %s exits with %i if the script fails only with much lag", async ([flags, code]) => {
  await using place = placeWith({ run: SOMETIMES_THROWS.replace("number % 5 === 0", "false") });
  const { exitCode, stdout } = await place.run("sweep", "app.ts", ...flags.split(" "), ...ONE_SEED);
  expect(exitCode, stdout).toBe(code);
});

test.for([
  ["run app.ts --on sim", "report.output.log", 20],
  ["sweep app.ts --find lag=1s..2s --seeds 1..1", "sweep.output.log", 0],
] as const)("%s keeps the script's output in %s, and shows %i lines of it", async ([command, file, shown]) => {
  await using place = placeWith({ run: `[1, 2, 3].forEach((i) => console.log("visit", number, i)), ${EVENTUAL}` });
  const { stdout, stderr } = await place.run(...command.split(" "), "--out", "out");
  const logged = (text: string) => text.match(/^visit \d+ \d$/gm) ?? [];
  expect(logged(stdout + stderr)).toHaveLength(shown);
  expect(stdout).toContain(join("out", file));
  const all = logged(readFileSync(join(place.directory, "out", file), "utf8"));
  expect(all.length).toBeGreaterThan(20);
  expect([all.slice(0, shown), all.length % 3]).toEqual([logged(stdout), 0]);
});

test("run: a console method that a script replaces while it loads still gets the calls", async () => {
  const teardown = 'teardown: () => { if (errors.length > 0) throw new Error("logged " + errors[0]); },';
  await using place = placeWith({ run: 'console.error("a complaint")', fields: teardown });
  appendFileSync(join(place.directory, "app.ts"), "const errors = []; console.error = (text) => errors.push(text);");
  const { exitCode, stdout } = await place.run("run", "app.ts", "--on", "sim");
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining("logged a complaint")]);
});

test("run --lag: delays every replica region but one that is named, and the report's command repeats it", async () => {
  await using place = placeWith({});
  const report = await place.json<Report>("run", "app.ts", "--on", "sim", "--lag", "Ireland=1s", "--lag", "5s");
  const lagMsOf = (name: string) => report.regions.find(({ region }) => region === name)?.replicationLagMs?.p50;
  expect(["eu-west-1", "ap-south-1"].map(lagMsOf)).toEqual([near(1_000), near(5_000)]);
  expect(report.command).toContain("--lag Ireland=1s --lag 5s");
});

test("sweep --lag: spares the primary region of each point", async () => {
  await using place = placeWith({});
  const placement = ["--placement", "us-east-1,ap-south-1"];
  const { points } = await place.json<Sweep>("sweep", "app.ts", "--lag", "1s", ...placement, ...ONE_SEED);
  const lagsMs = points.map(({ regions }) => regions.flatMap(({ replicationLagMs }) => replicationLagMs?.p50 ?? []));
  expect(lagsMs).toEqual(Array(2).fill([near(1_000), near(1_000)]));
});

test("--lag: a built-in scenario that is tied to its regions takes it, in a run and in a sweep", async () => {
  await using place = new Workplace();
  const lag = ["southern-users", "--lag", "2s"];
  const report = await place.json<Report>("run", ...lag, "--on", "sim", "--set", "duration=3s");
  const { points } = await place.json<Sweep>("sweep", ...lag, "--vary", "duration=3s", ...ONE_SEED);
  for (const result of [report, points[0]]) {
    expect(result?.verdict).toBe("passed");
    expect(result?.regions.find(({ region }) => region === "europe-west3")?.replicationLagMs?.p50).toEqual(near(2_000));
  }
});

test.for([
  ["run adversary --on sim --lag 2s", "its only region is the primary"],
  ["run last-week --on sim --lag 2s", "a sampled run cannot estimate"],
  ["run bank --lag 2s --cluster data", "--lag cannot change a running cluster"],
  ["sweep bank --lag 2s --find lag", "omit --lag"],
  ["sweep bank --find lag=1s..1h", "from 0 to 10m"],
  ["sweep bank --find lag.Virginia", "it is the primary region"],
] as const)("%s is refused", async ([command, reason]) => {
  await using place = new Workplace();
  expect(await place.run(...command.split(" "))).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(reason),
  });
});

test("--find lag: lists an error that rises by no more than chance explains", async () => {
  // Lag adds one 404 to those that the script returns on purpose.
  const isMissing = "number % 2 === 0 || (number === 11 && value === null)";
  const read = 'kv.set(["own", number], 1).then(() => new Promise((resolve) => setTimeout(resolve, 500)))';
  await using place = placeWith({
    run: `${read}.then(() => kv.get(["own", number], { consistency: "eventual" }))
      .then(({ value }) => new Response(null, { status: ${isMissing} ? 404 : 200 }))`,
  });
  const { stdout } = await place.run("sweep", "app.ts", "--find", "lag=1s..2s", ...ONE_SEED);
  const [, before, after] =
    /404 \((\d+) times\)\nThese rise with lag.*\n.*404 \((\d+) times at 1 s\)/.exec(stdout) ?? [];
  expect(Number(after) - Number(before), stdout).toBe(1);
});

test("best case: a script that only watches is told so", async () => {
  await using place = placeWith({ run: 'kv.watch([["a"]], { consistency: "eventual" }).getReader().read()' });
  expect((await place.run("run", "app.ts", "--on", "sim")).stdout).toContain(BEST_CASE);
});

test.for([[[]], [["--seeds", "1..2"]]])("best case: a run %j that passes says so once", async ([flags = []]) => {
  await using place = placeWith({});
  const { exitCode, stdout } = await place.run("run", "app.ts", "--on", "sim", ...flags);
  expect([exitCode, stdout.split("\n").filter((line) => line.includes(BEST_CASE))]).toEqual([
    0,
    [expect.stringContaining("npx kvorum sweep app.ts --find lag")],
  ]);
});

test.for([
  ["with a delay", { flags: ["--lag", "Ireland=1s"] }],
  ["in the primary region", { region: "us-east-1" }],
  ["with session reads", { run: 'kv.get(["a"], { consistency: "session" })' }],
  [
    "whose eventual reads are a built-in workload's",
    {
      run: "1",
      workloads: '{ clientRegion: "ap-south-1", ratePerSecond: 10, mix: { eventualRead: 100 }, keys: { count: 2 } }',
    },
  ],
  ["with the adversary", { fields: 'adversary: "1s",' }],
  ["with a fault", { fields: 'timeline: [{ at: "1s", fault: { kind: "partition", a: "eu-west-1" }, for: "500ms" }],' }],
  [
    "with a bound on lag",
    { fields: 'expectations: [{ metric: "replicationLagMs", region: "ap-south-1", percentile: "p50", below: 500 }],' },
  ],
  ["that fails", { fields: 'expectations: [{ metric: "durability.lost", equals: 1 }],', exitCode: 1 }],
] as const)("best case: a run %s does not say so", async ([, given]) => {
  const {
    flags = [],
    exitCode = 0,
    ...script
  }: { flags?: readonly string[]; exitCode?: number; run?: string; region?: string; fields?: string } = given;
  await using place = placeWith(script);
  const result = await place.run("run", "app.ts", "--on", "sim", ...flags);
  expect(result).toMatchObject({ exitCode, stdout: expect.not.stringContaining(BEST_CASE) });
});
