// `npm run screenshots`: takes the manual's screenshots at deterministic moments; `npm run screenshots -- playground` takes only those
// of the playground. Needs Chromium, like `npm run test:browser`.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

import { chromium } from "playwright-core";
import { fragmentOf } from "../packages/tools/console/src/playground/link.ts";
import { servePlayground } from "../packages/tools/console/src/server/index.ts";
import { findBrowser, howToGetBrowser } from "./find-browser.mjs";
import { screenshotDev } from "./screenshot-dev.mjs";

const directory = join(dirname(dirname(fileURLToPath(import.meta.url))), "docs", "images");
const LAPTOP = { width: 1_366, height: 768 };
/** As wide as GitHub shows a README. */
const STRIP = { width: 830, height: 250 };
/** Puts the playground's map beside the second client's answer, and hides the rest. It changes no text. */
const STRIP_STYLE = `
  body * { visibility: hidden; }
  .map-frame, .map-frame *, .clients-watched, .clients-watched *, .clients-card:last-child, .clients-card:last-child * { visibility: visible; }
  .clients-card :is(form, .clients-follows, .clients-legs, .clients-headline small), .map-dot { display: none !important; }
  .map-frame { position: fixed !important; inset: 0 auto 0 8px !important; width: 494px; height: 100vh !important; }
  .clients-card:last-child { position: fixed; top: 8px; right: 8px; width: 304px; height: 164px; min-height: 0; }
  .clients-card .clients-answer { min-height: 0; }
  .clients-watched { position: fixed; right: 8px; bottom: 8px; width: 304px; }
`;
const key = "greeting";

function actionsOf(...acts) {
  return acts.map(([atMs, act], i) => ({ id: i + 1, atMs, act }));
}

function write(value) {
  return { kind: "set", client: "a", region: "us-east4", key, value };
}

/** Singapore reads while the second value is on its way over the ocean. */
const staleRead = actionsOf(
  [0, { kind: "watch", key }],
  [1_000, write("hello")],
  [3_000, write("bonjour")],
  [3_050, { kind: "get", client: "b", region: "asia-southeast1", key, consistency: "eventual" }],
);

/** Singapore misses a write, and a voter is down. */
const cutOff = actionsOf(
  [0, { kind: "watch", key }],
  [1_000, write("hello")],
  [3_000, { kind: "fault", action: { kind: "partition", a: "asia-southeast1", b: null, oneWay: false } }],
  [3_500, { kind: "fault", action: { kind: "kill", datacenters: ["us-east4-b"] } }],
  [5_000, write("bonjour")],
);

/** The first screen of a report with an episode. */
async function screenshotReport(browser, path) {
  const out = mkdtempSync(join(tmpdir(), "kvorum-report-"));
  try {
    const program = fileURLToPath(new URL("../packages/cli/bin/kvorum.mjs", import.meta.url));
    execFileSync(process.execPath, [program, "run", "long-partition", "--on", "sim", "--out", out]);
    const page = await browser.newPage({ viewport: { width: 1_366, height: 640 } });
    await page.goto(pathToFileURL(join(out, "report.html")).href);
    await page.screenshot({ path });
    await page.close();
  } finally {
    rmSync(out, { recursive: true });
  }
}

const executablePath = findBrowser();
if (executablePath === undefined) {
  throw new Error(howToGetBrowser);
}
mkdirSync(directory, { recursive: true });
const server = await servePlayground({ port: null, onMessage: console.error });
const browser = await chromium.launch({ executablePath });
try {
  if (process.argv[2] !== "playground") {
    await screenshotReport(browser, join(directory, "report.png"));
    await screenshotDev(browser, join(directory, "dev-requests.png"));
  }
  for (const colorScheme of ["light", "dark"]) {
    const page = await browser.newPage({ viewport: STRIP, deviceScaleFactor: 2, colorScheme, bypassCSP: true });
    const moment = { topology: "deploy", seed: 1, acts: staleRead, atMs: 3_060 };
    await page.goto(`${server.url}/#${await fragmentOf(moment)}`);
    await page.addStyleTag({ content: STRIP_STYLE });
    await page.getByText("Stale read.").waitFor();
    // The map lays itself out again in the frame after its size has changed.
    await page.waitForFunction(() => document.querySelector(".map-ground").viewBox.baseVal.height === innerHeight);
    await page.screenshot({ path: join(directory, `stale-read-${colorScheme}.png`) });
    await page.close();
  }
  const page = await browser.newPage({ viewport: LAPTOP });
  await page.goto(`${server.url}/#${await fragmentOf({ topology: "deploy", seed: 1, acts: cutOff, atMs: 9_000 })}`);
  await page.getByRole("tab", { name: "Write trace" }).click();
  await page.getByRole("button", { name: /greeting = bonjour .*saved in/ }).click();
  await page.locator(".timeline-hash").waitFor();
  await page.screenshot({ path: join(directory, "cut-off.png") });
} finally {
  await browser.close();
  await server[Symbol.asyncDispose]();
}
