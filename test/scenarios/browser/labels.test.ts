// What the playground says of values and writes around faults and failovers.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { ReadLevel, UserAction } from "../../../packages/tools/console/src/protocol/user-action.ts";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";
import { openSession, type Timed, untilReplayed } from "./recorded-session.ts";

const [VIRGINIA, FRANKFURT, SINGAPORE] = ["us-east4", "europe-west3", "asia-southeast1"];
const key = "greeting";

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

const set = (region: string, value: string): UserAction => ({ kind: "set", client: "a", region, key, value });
const get = (region: string, consistency: ReadLevel = "eventual"): UserAction => ({
  kind: "get",
  client: "b",
  region,
  key,
  consistency,
});
const fault = (action: FaultAction): UserAction => ({ kind: "fault", action });
const cutOff = (region: string): UserAction => fault({ kind: "partition", a: region, b: null, oneWay: false });
const FAILOVER = fault({ kind: "failover", to: parseRegion(FRANKFURT), force: true });

async function open(acts: readonly Timed[], atMs: number): Promise<Page> {
  const page = await openSession(built, { acts: [[0, { kind: "watch", key }], ...acts], atMs });
  await untilReplayed(page);
  return page;
}

function answerOf(page: Page, client: "A" | "B"): Promise<string | null> {
  return page
    .getByRole("region", { name: `Client ${client}` })
    .getByRole("status")
    .textContent();
}

const LOSS: Timed[] = [
  [500, set(VIRGINIA, "kept")],
  [1_000, cutOff(VIRGINIA)],
  [1_100, set(VIRGINIA, "discarded")],
];

test("labels: a write whose answer does not arrive has an unknown outcome, in one sentence", async () => {
  const deaf = fault({ kind: "partition", a: VIRGINIA, b: SINGAPORE, oneWay: true });
  const acts: Timed[] = [
    [500, set(SINGAPORE, "first")],
    [2_000, set(SINGAPORE, "second")],
    [2_050, deaf],
    [2_050, fault({ kind: "partition", a: FRANKFURT, b: SINGAPORE, oneWay: true })],
    [13_000, get(VIRGINIA, "strong")],
  ];
  await using page = await open(acts, 13_500);
  expect(await answerOf(page, "B")).toMatch(/✓ Read in .*: second/);
  expect(await answerOf(page, "A")).toMatch(/\? Outcome unknown after 10 s.*may have been saved/s);
  const attempts = page.locator(".failure p", { hasText: "us-east4-a" });
  expect(await attempts.isVisible()).toBe(false);
  await page.getByText("may have been saved").click();
  expect(await attempts.isVisible()).toBe(true);
  await page.getByRole("tab", { name: "Write trace" }).click();
  await page.getByRole("button", { name: /greeting = second.*outcome unknown/ }).waitFor();
});

test("labels: after a forced failover the old primary's value is lost, and the new one's is current", async () => {
  await using page = await open([...LOSS, [1_500, FAILOVER], [25_000, get(VIRGINIA)]], 26_000);
  const cells = page.locator(".clients-watched dl > div");
  expect(await cells.allTextContents()).toEqual(["Virginiadiscarded lost", "Frankfurtkept", "Singaporekept"]);
  expect(await page.locator(".clients-watched .clients-current").count()).toBe(2);
  expect(await answerOf(page, "A")).toMatch(/✕ Acknowledged in.*Lost write/s);
  expect(await answerOf(page, "B")).toMatch(/✕ Read in .*: discarded.*Lost value/s);
  expect(await page.locator(".map-way .map-lost").count()).toBe(2);
});

test("labels: without a leader an eventual read answers at once, as stale or as unconfirmed", async () => {
  const noLeader = fault({ kind: "kill", datacenters: ["us-east4-a", "us-east4-b"].map(parseDatacenterId) });
  const acts: Timed[] = [
    [500, set(VIRGINIA, "old")],
    [1_000, get(SINGAPORE)],
    [1_500, cutOff(SINGAPORE)],
    [1_600, set(VIRGINIA, "new")],
    [2_000, noLeader],
  ];
  await using stale = await open([...acts, [4_000, get(SINGAPORE)]], 4_020);
  expect(await answerOf(stale, "B")).toMatch(/◔ Read in .*: old.*Stale read\. It missed new/s);
  await using unconfirmed = await open([...acts, [4_000, get(FRANKFURT)]], 5_000);
  expect(await answerOf(unconfirmed, "B")).toMatch(/\? Read in .*: new.*It may be stale/s);
});

test("labels: a dismissed notice of lost writes returns when a write is lost again", async () => {
  await using page = await open([...LOSS, [1_500, FAILOVER]], 25_000);
  const notice = page.getByText("1 acknowledged write was lost");
  await notice.getByRole("button", { name: "Dismiss" }).click();
  await notice.waitFor({ state: "detached" });
  await page.getByRole("slider").press("Home");
  await page.getByText("0:00.00").waitFor();
  await page.getByRole("slider").press("End");
  await notice.waitFor();
});

test("labels: a card names the region of its call, and the chart names a session read", async () => {
  await using page = await open([[500, get(FRANKFURT, "session")]], 2_000);
  const card = page.getByRole("region", { name: "Client B" });
  expect(await card.getByRole("combobox").inputValue()).toBe(FRANKFURT);
  await card.getByRole("combobox").selectOption(SINGAPORE);
  expect(await answerOf(page, "B")).toMatch(/not found session, in Frankfurt/);
  await page.getByText("Frankfurt, session reads").waitFor();
});

test("clients: a refused value stays in its field", async () => {
  await using page = await open([], 100);
  await page.getByRole("button", { name: "Play" }).click();
  const card = page.getByRole("region", { name: "Client A" });
  await card.getByRole("textbox").fill("12345678901234567890");
  await card.getByRole("button", { name: "Write" }).click();
  await card.getByText("cannot be represented exactly").waitFor();
  expect(await card.getByRole("textbox").inputValue()).toBe("12345678901234567890");
});
