import { parseDatacenterId } from "@kvorum/base";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fragmentOf } from "../../../packages/tools/console/src/playground/link.ts";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";
import { expectResultsInWindow } from "./laptop-page.ts";

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

async function openPage(tab: string): Promise<Page & AsyncDisposable> {
  const page = await built.browser.newPage({ reducedMotion: "reduce" });
  await page.goto(built.server.url);
  await page.getByRole("tab", { name: tab }).click();
  await page.getByRole("heading", { name: /^Virginia takes the writes/ }).waitFor();
  return page;
}

/** As client A, in Virginia. */
async function write(page: Page, value: string): Promise<void> {
  const client = page.getByRole("region", { name: "Client A" });
  await client.getByRole("textbox").fill(value);
  await client.getByRole("button", { name: "Write" }).click();
}

async function run(page: Page, yaml: string): Promise<void> {
  await page.getByRole("textbox", { name: "Your scenario" }).fill(yaml);
  await page.getByRole("button", { name: "Run", exact: true }).click();
}

test("trace: shows a write's path from the client through the leader to every replica", async () => {
  await using page = await openPage("Write trace");
  await page.getByText("No write yet.").waitFor();
  await write(page, "first");
  await write(page, "second");
  await page.getByRole("button", { name: /greeting = second .*saved in [\d.]+ ms$/ }).waitFor();
  await page.getByRole("button", { name: /greeting = first/ }).click();
  const diagram = page.getByRole("region", { name: "Trace of greeting = first" });
  const places = await diagram.locator(".trace-place").allTextContents();
  expect(places.join(" ")).toMatch(
    /client in.*us-east4-a.*us-east4-b.*us-east4-c.*europe-west3-a.*europe-west3-b.*asia-southeast1-a.*asia-southeast1-b/,
  );
  await page.getByRole("button", { name: "Sequence diagram" }).click();
  await page.getByRole("dialog").locator(".place", { hasText: "asia-southeast1-b" }).waitFor();
});

test("layout: the answers, the charts and the whole trace fit a laptop's window, also during faults", async () => {
  const key = "greeting";
  const acts = [
    { kind: "watch", key },
    { kind: "get", client: "b", region: "asia-southeast1", key, consistency: "strong" },
    { kind: "fault", action: { kind: "partition", a: "asia-southeast1", b: null, oneWay: false } },
    { kind: "fault", action: { kind: "slow-link", a: "us-east4", b: "europe-west3", rttMs: 120 } },
    { kind: "fault", action: { kind: "slow-disk", datacenters: [parseDatacenterId("us-east4-c")], flushMs: 5 } },
    { kind: "set", client: "a", region: "europe-west3", key, value: "hello" },
    { kind: "get", client: "b", region: "asia-southeast1", key, consistency: "eventual" },
  ] as const;
  const timed = acts.map((act, i) => ({ id: i + 1, atMs: 300 * i, act }));
  await using page = await built.browser.newPage({ viewport: { width: 1_440, height: 900 }, reducedMotion: "reduce" });
  await page.goto(`${built.server.url}#${await fragmentOf({ topology: "deploy", seed: 1, acts: timed, atMs: 5_000 })}`);
  await page.getByRole("tab", { name: "Write trace" }).click();
  await page.getByText("Stale read.").waitFor();
  await page.locator(".trace-place", { hasText: "asia-southeast1-b" }).waitFor();
  await page.getByText("Singapore, eventual reads").waitFor();
  expect(await page.locator(".timeline-events li").count()).toBe(3);
  await expectResultsInWindow(page);
});

test("scenarios: a library scenario runs, and its expectations pass", { tags: ["full"] }, async () => {
  await using page = await openPage("Scenarios");
  await page.getByLabel("Speed").selectOption("50");
  await page.getByRole("button", { name: "Run", exact: true }).click();
  const expectations = page.getByRole("region", { name: "Expectations" });
  // The browser simulates the whole scenario first, so only the test's own timeout applies.
  await expectations.waitFor({ timeout: 0 });
  const [held, all] = ((await expectations.getByRole("heading").textContent()) ?? "")
    .split(" of ")
    .map(Number.parseFloat);
  expect(held).toBeGreaterThan(10);
  expect(held).toBe(all);
});

test("scenarios: a custom scenario runs, and errors are reported with their line", { tags: ["full"] }, async () => {
  await using page = await openPage("Scenarios");
  await page.getByLabel("Speed").selectOption("50");
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("One of your own…");
  await run(page, "name: mine\nduration: soon\n");
  expect(await page.getByRole("alert").textContent()).toContain("Line 2: duration");
  const workload =
    "{ name: readers, clientRegion: asia-southeast1, keys: { count: 5 }, ratePerSecond: 20, mix: { eventualRead: 100 } }";
  await run(
    page,
    `name: mine\nduration: 2s\nworkloads:\n  - ${workload}\nexpectations:\n  - { metric: durability.lost, above: 0 }\n`,
  );
  const expectations = page.getByRole("region", { name: "Expectations" });
  expect(await expectations.getByRole("listitem").first().textContent()).toMatch(
    /failed.*durability.lost > 0.*found 0/,
  );
});

test("timeline: after a rewind, the run can continue differently", { tags: ["full"] }, async () => {
  await using page = await openPage("Write trace");
  const [moment, slider] = [page.locator(".timeline-moment"), page.getByRole("slider")];
  await write(page, "what was");
  await page.getByRole("button", { name: /what was .*saved in [\d.]+ ms$/ }).waitFor();
  await page.getByRole("button", { name: "Pause" }).click();
  const existedAtFork = await moment.textContent();
  const { x, y, height } = (await slider.boundingBox()) ?? { x: 0, y: 0, height: 0 };
  await slider.hover();
  await page.mouse.down();
  await page.mouse.move(x + 1, y + height / 2, { steps: 5 });
  await page.mouse.up();
  await page.getByText("No write yet.").waitFor();
  expect(await moment.textContent()).not.toBe(existedAtFork);
  // While paused: otherwise the first write could be replayed before this one.
  await write(page, "what is");
  await page.getByRole("button", { name: "Play" }).click();
  await page.getByRole("button", { name: /what is .*saved in [\d.]+ ms$/ }).waitFor();
  expect(await page.getByRole("button", { name: /greeting = / }).count()).toBe(1);
});
