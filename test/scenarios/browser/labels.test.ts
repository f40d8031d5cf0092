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

/** The times and values of a region's points in the lag chart, in ms, by the chart's table. */
async function lagPointsOf(
  page: Page,
  name: string,
  lastTime: RegExp,
): Promise<readonly { atMs: number; lagMs: number }[]> {
  const table = page.getByRole("table", { name: "Replication lag by region" });
  if (!(await table.isVisible())) {
    await page.getByText("The charts as tables").click();
  }
  // The charts follow a replay with a delay.
  await table.getByRole("rowheader", { name: lastTime }).first().waitFor();
  const [names = [], ...rows] = (await table.getByRole("row").allInnerTexts()).map((row) => row.split("\t"));
  const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, min: 60_000 };
  return rows.flatMap((cells) => {
    const [minutes = 0, seconds = 0] = (cells[0] ?? "").split(":").map(Number);
    const [amount, unit = ""] = (cells[names.indexOf(name)] ?? "").split(" ");
    return unit === "" ? [] : { atMs: 1_000 * (60 * minutes + seconds), lagMs: Number(amount) * (UNITS_MS[unit] ?? 0) };
  });
}

/** The share of the lag chart's pixel columns in which a curve is drawn. The grid and the labels are grey. */
function drawnShareOf(page: Page): Promise<number> {
  return page
    .locator(".timeline-plot canvas")
    .first()
    .evaluate((canvas) => {
      const [width, height] = ["width", "height"].map((name) => Number(canvas.getAttribute(name))) as [number, number];
      const { data } = Reflect.get(canvas, "getContext").call(canvas, "2d").getImageData(0, 0, width, height);
      const columns = new Set<number>();
      for (let i = 0; i < data.length; i += 4) {
        const [red, green, blue, alpha] = data.subarray(i, i + 4);
        if (alpha > 200 && Math.max(red, green, blue) - Math.min(red, green, blue) > 60) {
          columns.add((i / 4) % width);
        }
      }
      return columns.size / width;
    });
}

test("lag chart: nothing is drawn while the cluster is idle, or while a region is down", async () => {
  const datacenters = [`${SINGAPORE}-a`, `${SINGAPORE}-b`].map(parseDatacenterId);
  const acts: Timed[] = [
    [500, set(VIRGINIA, "first")],
    [10_000, fault({ kind: "kill", datacenters })],
    [10_500, set(VIRGINIA, "second")],
    [15_000, fault({ kind: "restart", datacenters, stopFirst: false })],
  ];
  await using page = await open(acts, 19_000);
  const [first, ...afterRestart] = await lagPointsOf(page, "Singapore", /^0:15/);
  expect(first).toEqual({ atMs: expect.closeTo(750, -3), lagMs: expect.closeTo(110, -2) });
  expect(afterRestart).not.toEqual([]);
  for (const point of afterRestart) {
    expect(point).toEqual({ atMs: expect.closeTo(15_300, -3), lagMs: expect.closeTo(4_700, -3) });
  }
  const share = await drawnShareOf(page);
  expect(share).toBeGreaterThan(0);
  expect(share).toBeLessThan(0.1);
});

test("lag chart: a lost majority gives the primary region no lag, and the headline names it", async () => {
  const followers = fault({ kind: "kill", datacenters: ["us-east4-b", "us-east4-c"].map(parseDatacenterId) });
  await using page = await open(
    [
      [500, set(VIRGINIA, "first")],
      [10_000, followers],
    ],
    15_000,
  );
  await page.getByRole("heading", { name: /Virginia has no leader, because 1 of 3 voters is up/ }).waitFor();
  expect(await lagPointsOf(page, "Virginia", /^0:00/)).toEqual([
    { atMs: expect.closeTo(750, -3), lagMs: expect.closeTo(0, -1) },
  ]);
});

test("labels: a cut-off region with a longer log than the new primary's falls behind, and its lost writes are in sight", async () => {
  const more = Array.from({ length: 40 }, (_, i): Timed => [1_200 + 10 * i, set(VIRGINIA, `more ${i}`)]);
  const acts: Timed[] = [[0, { kind: "traffic" }], ...LOSS, ...more, [1_700, FAILOVER]];
  await using page = await open(acts, 16_000);
  await page
    .getByRole("heading", { name: "Frankfurt takes the writes, Singapore follows. Virginia falls behind." })
    .waitFor();
  await page.getByRole("button", { name: "Virginia missed the failover" }).waitFor();
  await page.getByRole("button", { name: "Lost writes" }).click();
  const list = page.getByRole("dialog", { name: "Lost writes" });
  expect(await list.textContent()).toMatch(/\d+ writes of other clients.*greeting = discarded.*greeting = more 39/);
  const { y, height } = (await list.boundingBox()) ?? { y: -1, height: 0 };
  expect(y).toBeGreaterThanOrEqual(0);
  expect(y + height).toBeLessThanOrEqual(page.viewportSize()?.height ?? 0);
});

test("labels: a lost session is explained once and replaced, and the lost writes outlast a failover back", async () => {
  const acts: Timed[] = [
    ...LOSS,
    [1_200, get(VIRGINIA, "session")],
    [1_500, FAILOVER],
    [14_000, fault({ kind: "heal", a: null, b: null })],
    [18_000, fault({ kind: "failover", to: parseRegion(VIRGINIA), force: false })],
    [22_000, get(VIRGINIA, "session")],
  ];
  await using page = await open(acts, 23_000);
  expect(await answerOf(page, "B")).toMatch(/✕ Failed.*key greeting.*has started a new session/s);
  await page.getByText("The failover to Virginia lost nothing.").waitFor();
  await page.getByText("1 acknowledged write was lost").waitFor();
  await page.getByRole("button", { name: "Play" }).click();
  const card = page.getByRole("region", { name: "Client B" });
  await card.getByRole("radio", { name: "session" }).check();
  await card.getByRole("button", { name: "Read" }).click();
  await card
    .getByRole("status")
    .filter({ hasText: /Read in .*: kept/ })
    .waitFor();
});
