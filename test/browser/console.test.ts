// The page of a real cluster: what a person does on it the commands see, and the other way round.
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { firstLine, type UpDocument, Workplace } from "../support/kvorum.ts";

/** tools/test-browser.mjs says where one is. */
const CHROMIUM = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";

interface ShownUp extends UpDocument {
  readonly console: string;
}

const workplace = new Workplace();
let browser: Browser;
let page: Page;
const complaints: string[] = [];

beforeAll(async () => {
  const cluster = JSON.parse(await firstLine(workplace.start("up", "--json"))) as ShownUp;
  browser = await chromium.launch({ executablePath: CHROMIUM });
  page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
  page.on("console", (message) => complaints.push(`console: ${message.text()}`));
  page.on("pageerror", (error) => complaints.push(`script: ${error.message}`));
  await page.goto(cluster.console);
});
afterAll(async () => {
  await browser.close();
  await workplace[Symbol.asyncDispose]();
});

test("console: the page shows every datacenter of the cluster", async () => {
  await page.locator(".map-datacenter").nth(6).waitFor();
  expect(await page.locator(".map-datacenter").count()).toBe(7);
  expect(complaints).toEqual([]);
});

test("console: a region that is cut off with the mouse is so for the commands, and what they heal is healed on the page", async () => {
  await page.getByRole("button", { name: /^Singapore/ }).click();
  await page.getByRole("button", { name: "Partition: Both ways" }).click();
  await page.getByRole("button", { name: /^Heal: / }).waitFor();
  expect((await workplace.run("status")).stdout).toContain("asia-southeast1 is cut off");
  await workplace.run("fault", "heal");
  await page.getByRole("button", { name: /^Heal: / }).waitFor({ state: "detached" });
});

test("console: a datacenter that a command kills is seen to be gone", async () => {
  await workplace.run("fault", "kill", "europe-west3-b");
  await page.getByRole("button", { name: /^europe-west3-b, .*down/ }).waitFor();
});

test("console: what a client writes on the page a command reads, as the text that it is", async () => {
  const text = "<img src=x onerror=alert(1)>";
  await page.getByRole("textbox", { name: "Key" }).fill(text);
  await page.getByRole("textbox", { name: "Value that client A writes" }).fill(text);
  await page.getByRole("button", { name: "Write", exact: true }).first().click();
  await page.getByText(/Saved in/).waitFor();
  expect(await workplace.json("get", JSON.stringify([text]))).toMatchObject({ value: text });
  expect(await page.locator("img").count()).toBe(0);
  expect(complaints).toEqual([]);
});
