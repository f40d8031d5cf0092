// `kvorum dev` on real frameworks from npm, compared with the same applications without it, and `kvorum races` on its recording.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { findFreePorts } from "@kvorum/launchers";
import type { Profile } from "@kvorum/profile";
import type { RaceReport } from "kvorum/testing";
import { chromium } from "playwright-core";
import { expect, onTestFailed, onTestFinished, type TestContext, test, vi } from "vitest";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { Workplace } from "../../support/kvorum.ts";
import type { CommandResult } from "../../support/run-process.ts";
import { APPLICATIONS, type Application, SHOP } from "./applications.ts";

const BROWSER = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";
/** Fixes the versions of indirect dependencies. */
const PUBLISHED_BEFORE = "2027-01-08T00:00:00Z";
const PATHS = ["/loop", "/stream", "/clean"];
/** A framework compiles a route at its first request. */
const START = { timeout: 30_000, interval: 200 };

type Visit = Awaited<ReturnType<typeof visit>>;

/** The results of one installation and one session. They take up to minutes, so an application's tests share them. */
interface Observed {
  readonly withoutKvorum: Visit;
  readonly withKvorum: Visit;
  /** Undefined without a page or a browser. */
  readonly reload: PromiseSettledResult<void> | undefined;
  readonly profile: Profile;
  readonly races: CommandResult;
}

function lineOf(text: string): string {
  return `shop.ts:${SHOP.split("\n").findIndex((line) => line.includes(text)) + 1}`;
}

async function install({ dependencies, files, command }: Application) {
  vi.stubEnv("PATH", [join(REPOSITORY_DIRECTORY, "node_modules", "deno"), process.env.PATH].join(delimiter));
  for (const name of ["NO_COLOR", "NEXT_TELEMETRY_DISABLED", "ASTRO_TELEMETRY_DISABLED", "DENO_NO_UPDATE_CHECK"]) {
    vi.stubEnv(name, "1");
  }
  for (const name of ["NODE_ENV", "VITEST", "TEST", "CI"]) {
    vi.stubEnv(name, undefined);
  }
  const workplace = new Workplace();
  onTestFinished(async () => {
    await workplace[Symbol.asyncDispose]();
    vi.unstubAllEnvs();
  });
  const [port, apiPort] = await findFreePorts([3000, 3100], "127.0.0.1");
  const withPorts = (text: string) => text.replaceAll("API_PORT", `${apiPort}`).replaceAll("PORT", `${port}`);
  const common = {
    "package.json": JSON.stringify({ type: "module", dependencies }),
    "deno.json": JSON.stringify({ unstable: ["kv"] }),
    "topology.json": JSON.stringify(TOPOLOGY),
    "shop.ts": SHOP,
  };
  for (const [name, text] of Object.entries({ ...common, ...files })) {
    mkdirSync(dirname(join(workplace.directory, name)), { recursive: true });
    writeFileSync(join(workplace.directory, name), withPorts(text));
  }
  const flags = ["--no-audit", "--no-fund", "--prefer-offline", "--ignore-scripts", "--loglevel=error"];
  const npm = spawn("npm", ["install", `--before=${PUBLISHED_BEFORE}`, ...flags], {
    cwd: workplace.directory,
    stdio: ["ignore", "ignore", "inherit"],
  });
  expect(await once(npm, "exit")).toEqual([0, null]);
  return { workplace, words: withPorts(command).split(" "), url: `http://127.0.0.1:${port}` };
}

async function responseOf(url: string) {
  const response = await fetch(url);
  const headers = [...response.headers].filter(([name]) => name !== "date" && name !== "server-timing");
  return { status: response.status, headers, body: await response.text() };
}

async function visit(url: string) {
  await expect.poll(async () => (await responseOf(`${url}/clean`)).status, START).toBe(200);
  // Concurrently, so that requests whose calls were mixed up would show.
  return await Promise.all(PATHS.map((path) => responseOf(url + path)));
}

async function visitWithoutKvorum({
  workplace,
  words: [program = "", ...rest],
  url,
}: Awaited<ReturnType<typeof install>>) {
  const child = spawn(program, rest, { cwd: workplace.directory, detached: true, stdio: ["pipe", "pipe", "inherit"] });
  child.stdout.resume();
  try {
    return await visit(url);
  } finally {
    process.kill(-Number(child.pid), "SIGINT");
    await once(child, "close");
  }
}

async function expectHotReload(url: string, file: string): Promise<void> {
  await using browser = await chromium.launch({ executablePath: BROWSER });
  const page = await browser.newPage();
  const socket = page.waitForEvent("websocket", START).then(async (opened) => {
    await opened.waitForEvent("framereceived", START);
    return opened.url();
  });
  await page.goto(url, { ...START, waitUntil: "networkidle" });
  expect(new URL(await socket).port).toBe(new URL(url).port);
  await page.getByText("first edition").waitFor(START);
  writeFileSync(file, readFileSync(file, "utf8").replace("first", "second"));
  await page.getByText("second edition").waitFor(START);
}

/** Bob is refused the last item and the last seat. */
async function trade(url: string): Promise<void> {
  const steps = [
    "restock all",
    "buy ada",
    "buy bob",
    "book ada",
    "book bob",
    "login ada",
    "comment ada",
    "price 5",
    "catalogue all",
  ];
  for (const [action, option] of steps.map((step) => step.split(" "))) {
    const request = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ option }),
    };
    expect(await (await fetch(`${url}/${action}`, request)).text()).toMatch(
      option === "bob" ? "sold out" : /done|costs 5/,
    );
  }
}

function expectRacesAndReads({ exitCode, stdout }: CommandResult): void {
  const { findings, reads = [], pairs, exhaustivePairs, notChecked }: RaceReport = JSON.parse(stdout);
  // The twins /tally and /book are not flagged.
  expect(findings.map(({ pairs: [pair], cause, site }) => `${pair} ${cause} ${site}`).sort()).toEqual([
    `POST /buy,POST /buy lost-update ${lineOf('["sold", option]')}`,
    `POST /vote,POST /vote lost-update ${lineOf("await kv.set(")}`,
  ]);
  expect({ exhaustivePairs, notChecked }).toEqual({ exhaustivePairs: pairs, notChecked: [] });
  expect(Object.fromEntries(reads.map((read) => [read.site, read]))).toMatchObject({
    [lineOf('get(["votes"')]: { result: "keep-strong", reason: expect.stringContaining("what is written") },
    [lineOf('get(["tally"')]: { result: "keep-strong", reason: expect.stringContaining("fail its check") },
    [lineOf('get(["stock"')]: { result: "keep-strong" },
    [lineOf('get(["session", option]')]: { result: "keep-strong", routes: ["POST /comment"] },
    [lineOf('get(["catalogue"')]: { result: "older-data", canMissOwnWrite: true },
    [lineOf('["book", id]')]: { result: "not-checked", reason: expect.stringContaining("no recorded write") },
  });
  const savedMsAt = (text: string) => Number(reads.find(({ site }) => site === lineOf(text))?.savedMs["europe-west3"]);
  expect(savedMsAt('["book", id]') / savedMsAt('get(["catalogue"')).toBeCloseTo(4);
  expect(exitCode).toBe(1);
}

function expectProfile({ routes, findings }: Profile): void {
  const isPlanted = ({ route }: { route: string }) => route.startsWith("GET") && !route.includes("favicon");
  expect(
    routes
      .filter(isPlanted)
      .map(({ route, region, roundTripsMax }) => `${route} ${region} ${roundTripsMax}`)
      .sort(),
  ).toEqual(["GET /clean europe-west3 1", "GET /loop europe-west3 4", "GET /stream europe-west3 6"]);
  expect(findings.map(({ route, kind, frames }) => `${route} ${kind} ${frames[0]}`).sort()).toEqual([
    `GET /loop sequential_reads ${lineOf('["book", id]')}`,
    `GET /stream sequential_reads ${lineOf('["order"')}`,
  ]);
}

/** Its files and processes end with the calling test. @param onStart gets the session, whose log explains a failure */
async function observe(application: Application, onStart: (dev: DevSession) => void): Promise<Observed> {
  const { page } = application;
  const project = await install(application);
  const { workplace, words } = project;
  const withoutKvorum = await visitWithoutKvorum(project);
  const options = ["--topology", "topology.json", "--json", "--no-console", "--out", "out"];
  const dev = new DevSession(workplace.start("dev", ...options, "--", ...words));
  onStart(dev);
  const [, europe = ""] = (await dev.ready()).urls;
  const withKvorum = await visit(europe);
  const [reload] =
    page !== undefined && existsSync(BROWSER)
      ? await Promise.allSettled([expectHotReload(europe, join(workplace.directory, page))])
      : [];
  for (const path of ["/vote", "/tally"]) {
    const request = { method: "POST", headers: { "content-type": "application/json" }, body: '{"option":"tea"}' };
    expect(await (await fetch(europe + path, request)).text()).toMatch(/^<p>1 votes/);
  }
  await trade(europe);
  await dev.logged(/POST \/catalogue/);
  expect(await dev.stop()).toBe(0);
  const profile: Profile = JSON.parse(readFileSync(join(workplace.directory, "out", "profile.json"), "utf8"));
  const races = await workplace.run("races", "--json", "--time", "3m");
  return { withoutKvorum, withKvorum, reload, profile, races };
}

for (const application of APPLICATIONS) {
  const { name, page, isSample } = application;
  const options = { tags: isSample ? [] : ["full"] };
  let dev: DevSession | undefined;
  let observed: Promise<Observed> | undefined;
  const observeOnce = ({ skip }: TestContext): Promise<Observed> => {
    skip(process.platform === "win32", "the baseline is stopped through its process group");
    onTestFailed(() => console.error(dev?.log ?? "kvorum dev was not started"));
    observed ??= observe(application, (started) => {
      dev = started;
    });
    return observed;
  };

  test(`frameworks: ${name} responds as without kvorum`, options, async (context) => {
    const { withKvorum, withoutKvorum } = await observeOnce(context);
    expect(withKvorum).toEqual(withoutKvorum);
  });

  if (page !== undefined) {
    test(`frameworks: ${name} reloads an edited page`, options, async (context) => {
      context.skip(!existsSync(BROWSER), "hot reload needs Chromium: install it, or set KVORUM_BROWSER");
      expect((await observeOnce(context)).reload).toEqual({ status: "fulfilled", value: undefined });
    });
  }

  test(`frameworks: the profile of ${name} has its round trips and findings`, options, async (context) => {
    expectProfile((await observeOnce(context)).profile);
  });

  test(`frameworks: the races of ${name} are found, and its reads are checked`, options, async (context) => {
    expectRacesAndReads((await observeOnce(context)).races);
  });
}
