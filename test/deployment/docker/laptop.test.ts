// The README and the tutorial on a laptop whose Docker engine runs in a virtual machine. A run with a trait has the lag of the same run
// without any, or names the trait. Its count of stale reads lies within the bounds that its operation log gives.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import type { Report } from "@kvorum/report";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { followPage } from "../../repository/docs/follow-page.ts";
import { stepsOf } from "../../repository/docs/page-steps.ts";
import { UNLIKE_ENVIRONMENTS } from "../environments/draw-environments.ts";
import { sdkSampleOf } from "../environments/follow-readme.ts";
import { Toolbox } from "../environments/toolbox.ts";
import { UserProject } from "../environments/user-project.ts";
import { Laptop, PORT_OFFSET, type Traits } from "../laptop/laptop.ts";
import { findMountObstacle } from "../laptop/lockless-mount.ts";
import { findImitationObstacle } from "../laptop/machine.ts";
import { boundStaleReads } from "../laptop/stale-reads.ts";

const HOUR_SECONDS = 3_600;
const CLOCKS: Traits = { bootGapSeconds: 72 * HOUR_SECONDS, wallDriftSeconds: 2 * HOUR_SECONDS };
const TRAITS: Record<string, Traits> = {
  "another monotonic clock": { bootGapSeconds: -2 * HOUR_SECONDS },
  "a drifted wall clock": { wallDriftSeconds: -2 * HOUR_SECONDS },
  sleep: { sleepSeconds: 8 * HOUR_SECONDS },
  "a slow drive": { flushMs: 10 },
  "a forwarder that closes": { forwarder: "closes" },
  "a forwarder that hangs": { forwarder: "hangs" },
  "a mount without locks": { hasLocklessMount: true },
  "the paths of macOS": { hasMacPaths: true },
};
const ALL: Traits = Object.assign({}, ...Object.values(TRAITS), CLOCKS);
const SCENARIOS = ["replication-lag", "lag.ts", "leader-crash"];
/** With an installation, an image build and the runs without traits, on a busy machine. */
const TIMEOUT_MS = 1_800_000;
const FULL = { tags: ["full"], timeout: TIMEOUT_MS };
const WAIT = { timeout: 120_000, interval: 50 };

const cleanup = new AsyncDisposableStack();
const controls = new Map<string, Report>();
let project: UserProject;

beforeEach(async ({ skip }) => {
  const obstacle = findImitationObstacle();
  skip(obstacle !== null, `${obstacle}`);
  project ??= await installProject();
}, TIMEOUT_MS);
afterAll(() => cleanup.disposeAsync());

test("laptop: the README's script measures the same on other clocks", { timeout: TIMEOUT_MS }, () =>
  followReadme(CLOCKS, ["lag.ts"]),
);

test.for(Object.entries({ ...TRAITS, "all traits": ALL }))(
  "laptop: the README works with %s",
  FULL,
  async ([, traits], { skip }) => {
    const obstacle = traits.hasLocklessMount ? findMountObstacle() : null;
    skip(obstacle !== null, `${obstacle}`);
    await followReadme(traits, SCENARIOS);
  },
);

test("laptop: the tutorial works", FULL, async () => {
  await using laptop = await Laptop.start(project, { ...ALL, hasLocklessMount: false });
  const page = "docs/tutorial.md";
  await followPage(page, stepsOf(withOwnPorts(project.toolbox.page(page))), await laptop.open());
  expect(laptop.listContainers()).toEqual([]);
});

test.for([5, 10, 20])("laptop: the demo names a drive that takes %i ms per flush", FULL, async (flushMs) => {
  await using laptop = await Laptop.start(project, { flushMs });
  expect(await laptop.mustRun("npx kvorum demo --seed 7")).toMatch(/disk\s+is\s+slow.*--on\s+sim/s);
  expect(await laptop.mustRun("npx kvorum doctor")).toMatch(/^! +disk/m);
});

async function installProject(): Promise<UserProject> {
  const environment = { ...mustExist(UNLIKE_ENVIRONMENTS[0], "an environment"), node: "26", path: "plain" } as const;
  const installed = cleanup.use(new UserProject(environment, cleanup.use(await Toolbox.create()), 0));
  cleanup.defer(async () => void (await installed.run(`docker image rm --no-prune kvorum:${installed.name}`)));
  await installed.install();
  await installed.mustRun(readmeCommand(installed, "scenario new"));
  return installed;
}

function readmeCommand({ toolbox }: UserProject, words: string): string {
  return mustExist(new RegExp(`npx kvorum ${words}[^\`\n]*`).exec(withOwnPorts(toolbox.page("README.md")))?.[0], words);
}

function withOwnPorts(text: string): string {
  return text
    .replaceAll("compose up --topology", `compose up --port-offset ${PORT_OFFSET} --topology`)
    .replaceAll(":7430", `:${7_430 + PORT_OFFSET}`);
}

async function followReadme(traits: Traits, scenarios: readonly string[]): Promise<void> {
  await measureControls(scenarios.filter((it) => !controls.has(it)));
  await using laptop = await Laptop.start(project, traits);
  expect(await laptop.mustRun(readmeCommand(project, "compose up"))).toContain("9 datacenters in 4 regions");
  (await laptop.open()).save("client.mjs", withOwnPorts(sdkSampleOf(project).program));
  expect(await laptop.mustRun("node client.mjs")).toMatch(/^strong Ada us-east-1.*\neventual \w+ ap-south-1/);
  if (traits.sleepSeconds) {
    await sleepDuringRun(laptop);
  }
  for (const scenario of scenarios) {
    expectSameResults(await measure(laptop, scenario), mustExist(controls.get(scenario), scenario), traits);
  }
  await askDoctor(laptop);
  if (traits.forwarder) {
    await callDeadNode(laptop);
  }
  if (traits.hasLocklessMount) {
    await openStoreTwice(laptop);
  }
  await laptop.mustRun(readmeCommand(project, "compose down --volumes"));
  expect(laptop.listContainers()).toEqual([]);
}

async function measureControls(scenarios: readonly string[]): Promise<void> {
  if (scenarios.length > 0) {
    await using plain = await Laptop.start(project, {});
    await plain.mustRun(readmeCommand(project, "compose up"));
    for (const scenario of scenarios) {
      controls.set(scenario, await measure(plain, scenario));
    }
  }
}

/** A busy machine, a slow drive or another clock may leave the script's bound undecided. A missed one has no such reason. */
async function measure(laptop: Laptop, scenario: string): Promise<Report> {
  const { exitCode, output } = await laptop.run(
    `npx kvorum run ${scenario} --cluster compose --out measured --operation-log operations.ndjson`,
  );
  expect(exitCode, output).toBeOneOf([0, 1]);
  const report: Report = JSON.parse(readFileSync(join(project.directory, "measured", "report.json"), "utf8"));
  expect(
    report.checks.filter(({ ok, notJudged }) => !ok && notJudged === undefined),
    output,
  ).toEqual([]);
  expectClientsStaleReads(report);
  return report;
}

/** Two runs have different shares of stale reads if the machine's load differs, so each is compared with its own operations. */
function expectClientsStaleReads({ scenario, regions }: Report): void {
  for (const { region, staleReads } of regions) {
    const { min, max } = boundStaleReads(join(project.directory, "operations.ndjson"), region, staleReads.reads);
    const subject = `${scenario} in ${region}: ${staleReads.stale} of ${staleReads.reads} reads stale, for ${min} to ${max}`;
    process.stdout.write(`${subject}\n`);
    expect(staleReads.stale, subject).toBeGreaterThanOrEqual(min);
    expect(staleReads.stale, subject).toBeLessThanOrEqual(max);
  }
}

function expectSameResults(report: Report, control: Report, { flushMs }: Traits): void {
  const replicas = control.regions.filter(({ replicationLagMs }) => replicationLagMs !== null);
  expect(replicas).toHaveLength(3);
  if (flushMs) {
    expect(report.answer?.[0]?.text).toContain("this machine's disk is slow");
  }
  // Both runs have the same seed, so they differ mainly in how long their processes waited for a CPU.
  const noiseMs = 5 + Math.max(...[report, control].map((it) => it.scheduling?.addedMs.replicated.p50 ?? 0));
  // Each of a region's two replicas waits for up to two flushes, and each flush for those of all nine datacenters.
  const driveMs = 2 * 2 * 9 * (flushMs ?? 0);
  for (const { region, replicationLagMs, staleReads } of replicas) {
    const row = report.regions.find((it) => it.region === region);
    const [foundMs = Number.NaN, wantedMs = 0] = [row?.replicationLagMs?.p50, replicationLagMs?.p50];
    const subject = `${report.scenario} in ${region}: lag ${foundMs} ms for ${wantedMs}`;
    process.stdout.write(`${subject}\n`);
    expect(foundMs, subject).toBeGreaterThan(wantedMs - noiseMs);
    expect(foundMs, subject).toBeLessThan(wantedMs + noiseMs + driveMs);
    expect(row?.staleReads.reads, subject).toBeGreaterThanOrEqual(0.9 * staleReads.reads);
  }
}

async function sleepDuringRun(laptop: Laptop): Promise<void> {
  const job = (await laptop.open()).start("npx kvorum run lag.ts --cluster compose");
  await vi.waitFor(() => expect(job.output).toMatch(/^measure/m), WAIT);
  laptop.sleepDuring(job);
  expect(await job.exitCode, job.output).toBe(3);
  expect(job.output).toContain("suspended for 8.0 h");
  expect(job.output.match(/8\.0 h|function \w+|medians/g), job.output).toHaveLength(1);
}

async function askDoctor(laptop: Laptop): Promise<void> {
  const { wallDriftSeconds, flushMs } = laptop.traits;
  const { output } = await laptop.run("npx kvorum doctor --cluster compose");
  expect(/virtual\s+machine/.test(output), output).toBe(wallDriftSeconds !== undefined);
  expect(output).not.toContain("NTP");
  if (flushMs) {
    expect(output).toMatch(/^! +disks/m);
  }
}

async function callDeadNode(laptop: Laptop): Promise<void> {
  await laptop.mustRun("npx kvorum fault kill ap-south-1-a --cluster compose");
  const client = await laptop.run("node client.mjs");
  expect(client.output).toMatch(/unreachable|deadline_exceeded/);
  const { output } = await laptop.run("npx kvorum status --cluster compose; npx kvorum doctor --cluster compose");
  expect(output).toContain("8 of 9 datacenters up");
  expect(client.output + output).not.toMatch(/\bTLS\b|"tls"|kvorums:/);
  await laptop.mustRun("npx kvorum fault restart ap-south-1-a --cluster compose && node client.mjs");
}

async function openStoreTwice(laptop: Laptop): Promise<void> {
  const terminal = await laptop.open();
  terminal.save(
    "holder.mjs",
    `const kv = await (await import("kvorum")).openKv(process.argv[2]);
    await kv.set(["owner"], "container");
    const timer = setInterval(() => {}, 1000);
    process.on("SIGINT", () => { kv.close(); clearInterval(timer); });
    console.log("open");`,
  );
  const holder = terminal.start(`node holder.mjs ${laptop.mountedDirectory}/store`);
  await vi.waitFor(() => expect(holder.output).toMatch(/^open/m), WAIT);
  const second = await laptop.run(`npx kvorum set '["owner"]' '"host"' --embedded store`);
  await holder.interrupt();
  expect(second.exitCode, second.output).not.toBe(0);
  expect(second.output).toContain("lock");
  expect(await laptop.mustRun(`npx kvorum get '["owner"]' --embedded store`)).toContain("container");
}
