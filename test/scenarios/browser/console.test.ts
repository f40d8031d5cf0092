// The console of a real cluster: actions on the page are visible to the CLI, and vice versa.
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { firstLine, type UpDocument, Workplace } from "../../support/kvorum.ts";
import { expectResultsInWindow } from "./laptop-page.ts";
import { readFreshAfterHeal, readStaleInPause } from "./paused-region.ts";

/** Set by tools/test-browser.mjs. */
const CHROMIUM = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";

interface ShownUp extends UpDocument {
  readonly console: string;
}

const workplace = new Workplace();
let browser: Browser;
let page: Page;
const errorOutput: string[] = [];

beforeAll(async () => {
  const cluster = JSON.parse(await firstLine(workplace.start("up", "--json"))) as ShownUp;
  browser = await chromium.launch({ executablePath: CHROMIUM });
  page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
  page.on("console", (message) => errorOutput.push(`console: ${message.text()}`));
  page.on("pageerror", (error) => errorOutput.push(`script: ${error.message}`));
  await page.goto(cluster.console);
});
afterAll(async () => {
  await browser.close();
  await workplace[Symbol.asyncDispose]();
});

test("console: the page shows every datacenter of the cluster", async () => {
  await page.locator(".map-datacenter").nth(6).waitFor();
  expect(await page.locator(".map-datacenter").count()).toBe(7);
  await page.getByRole("heading", { name: /^Virginia takes the writes/ }).waitFor();
  expect(await page.locator(".timeline-events li").allTextContents()).toEqual([]);
  await page.getByText("Nothing was written since the console started.").waitFor();
  expect(errorOutput).toEqual([]);
});

test("console: it opens on the regions and their datacenters, and the lessons are one click away", async () => {
  const regions = page.getByRole("tabpanel", { name: "Regions" });
  expect(await regions.getByRole("table").count()).toBe(3);
  expect(await regions.getByRole("rowheader").count()).toBe(7);
  await page.getByRole("tab", { name: "Lessons" }).click();
  await page.getByText("Six short lessons").waitFor();
});

test("console: a write, the read that follows it, the charts and the trace fit a laptop's window", async () => {
  await page.getByRole("tab", { name: "Write trace" }).click();
  await page.getByRole("button", { name: "Write", exact: true }).first().click();
  await page.getByText(/Read in/).waitFor();
  await page.locator(".trace-place", { hasText: "asia-southeast1-b" }).waitFor();
  await page.getByText("Nothing was written").waitFor({ state: "detached" });
  expect(await page.getByRole("button", { name: "Start light traffic" }).isEnabled()).toBe(true);
  await expectResultsInWindow(page);
});

test("console: a partition made with the mouse is visible to the CLI, and a CLI heal is visible on the page", async () => {
  await page.getByRole("button", { name: /^Singapore/ }).click();
  await page.getByRole("button", { name: "Partition: Both ways" }).click();
  await page.getByRole("button", { name: /^Heal: / }).waitFor();
  expect((await workplace.run("status")).stdout).toContain("asia-southeast1 is cut off");
  await workplace.run("fault", "heal");
  await page.getByRole("button", { name: /^Heal: / }).waitFor({ state: "detached" });
});

test("console: a region paused with the mouse serves stale reads until it is healed", async () => {
  await readStaleInPause(page);
  await readFreshAfterHeal(page);
});

test("console: a lag from the CLI is listed, and the page's Heal ends it", async () => {
  await workplace.run("fault", "lag", "Singapore", "2s");
  await page.getByRole("button", { name: "Heal: Singapore: replication delayed by 2 s" }).click();
  await page.getByRole("button", { name: /^Heal: / }).waitFor({ state: "detached" });
});

test("console: a second tab neither shows nor replaces the answers of the first", async () => {
  await using second = await browser.newPage();
  await second.goto(page.url());
  const answerIn = (tab: Page) => tab.getByRole("region", { name: "Client B" }).getByRole("status");
  await second.getByRole("textbox", { name: "Key" }).fill("other");
  expect(await answerIn(second).textContent()).toBe("");
  await second.getByRole("region", { name: "Client B" }).getByRole("button", { name: "Read" }).click();
  await answerIn(second)
    .filter({ hasText: /Read in.*key other/ })
    .waitFor();
  await page.getByRole("heading", { name: "other in every region" }).waitFor();
  expect(await answerIn(page).textContent()).toContain("key greeting");
});

test("console: the notice of a failover ends when the CLI moves the primary region back", async () => {
  await page.getByRole("button", { name: /^Frankfurt/ }).click();
  await page.getByRole("button", { name: "Fail over to Frankfurt: Planned" }).click();
  const notice = page.getByText("The failover to Frankfurt lost nothing. With 2 voters in Frankfurt, one failure");
  await notice.waitFor();
  expect(await workplace.run("failover", "--to", "us-east4")).toMatchObject({ exitCode: 0 });
  await page.getByRole("heading", { name: /^Virginia takes the writes/ }).waitFor();
  expect(await notice.count()).toBe(0);
});

test("console: a datacenter killed from the CLI is shown as down", async () => {
  await workplace.run("fault", "kill", "europe-west3-b");
  await page.getByRole("button", { name: /^europe-west3-b, .*down/ }).waitFor();
});

test("console: the CLI reads a value written on the page, as literal text", async () => {
  const text = "<img src=x onerror=alert(1)>";
  await page.getByRole("textbox", { name: "Key" }).fill(text);
  await page.getByRole("textbox", { name: "Value that client A writes" }).fill(text);
  await page.getByRole("button", { name: "Write", exact: true }).first().click();
  await page.getByRole("button", { name: /onerror.*saved in/ }).waitFor();
  const { databases } = await workplace.json<{ databases: { name: string }[] }>("database", "list");
  const database = databases.findLast(({ name }) => name.startsWith("kvorum-console."))?.name ?? "missing";
  expect(await workplace.json("get", JSON.stringify([text]), "--database", database)).toMatchObject({ value: text });
  expect(await page.locator("img").count()).toBe(0);
  expect(errorOutput).toEqual([]);
});
