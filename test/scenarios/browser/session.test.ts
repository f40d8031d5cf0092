// A playground that one can keep playing: its address, its reset, its limit of time, a slow device and a phone.
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RECORDING_MS_MAX } from "../../../packages/tools/console/src/playground/limits.ts";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";
import { readFreshAfterHeal, readStaleInPause } from "./paused-region.ts";
import { momentInAddress, openSession, untilReplayed } from "./recorded-session.ts";
import { overlapping } from "./rendered-page.ts";

const PHONE = { width: 390, height: 844 };
const WRITE = { kind: "set", client: "a", region: "us-east4", key: "greeting", value: "early" } as const;

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

async function openFresh(viewport = { width: 1_280, height: 720 }): Promise<Page> {
  const page = await built.browser.newPage({ viewport });
  await page.goto(built.server.url);
  await page.getByRole("heading", { name: /^Virginia takes the writes/ }).waitFor();
  return page;
}

function clickWrite(page: Page): Promise<void> {
  return page.getByRole("button", { name: "Write", exact: true }).first().click();
}

async function pause(page: Page): Promise<void> {
  await page.getByRole("button", { name: "❚❚ Pause" }).click();
  await page.getByRole("button", { name: "Play" }).waitFor();
}

/** Waits until the address holds the present moment, and then until it is replayed. @returns that moment */
async function reload(page: Page): Promise<number> {
  const atMs = Number(await page.getByRole("slider").inputValue());
  await expect.poll(() => momentInAddress(page), { timeout: 30_000 }).toMatchObject({ atMs: expect.closeTo(atMs, 1) });
  await page.reload();
  await untilReplayed(page);
  return atMs;
}

/** Above the playback controls, which a phone keeps at its lower edge. */
async function expectOnFirstScreen(page: Page, selector: string): Promise<void> {
  const bottom = await page.locator(selector).evaluate((element) => element.getBoundingClientRect().bottom + scrollY);
  expect(bottom).toBeLessThanOrEqual((await page.locator(".timeline-buttons").boundingBox())?.y ?? 0);
}

test("session: the first Write shows its stale read, also on a slow device", async () => {
  await using page = await openFresh();
  const devTools = await page.context().newCDPSession(page);
  await devTools.send("Emulation.setCPUThrottlingRate", { rate: 6 });
  await page.getByLabel("Speed").selectOption("5");
  for (const value of ["hello", "bonjour"]) {
    await clickWrite(page);
    await page.getByText(`It missed ${value}`).waitFor();
  }
});

test("session: a paused region serves stale reads, also after a reload, until it is healed", async () => {
  await using page = await openFresh();
  await readStaleInPause(page);
  await pause(page);
  const stateOf = () => page.locator(".timeline-hash, .clients-answer, .faults-remedies").allTextContents();
  const paused = await stateOf();
  await reload(page);
  expect(await stateOf()).toEqual(paused);
  await page.getByRole("button", { name: "Play" }).click();
  await readFreshAfterHeal(page);
});

test("session: a reload reaches the same moment, and Back undoes a Reset to other regions", async () => {
  await using page = await openFresh();
  await clickWrite(page);
  await page.getByText("It missed hello").waitFor();
  await pause(page);
  const stateOf = () => page.locator(".timeline-moment, .timeline-hash, .clients-answer").allTextContents();
  const paused = await stateOf();
  const atMs = await reload(page);
  expect(await stateOf()).toEqual(paused);

  // The actions after a rewind stay in the address.
  await page.getByRole("slider").press("Home");
  const acts = [{ act: { kind: "watch" } }, { act: { kind: "set" } }];
  await expect.poll(() => momentInAddress(page), { timeout: 30_000 }).toMatchObject({ atMs: 0, acts });
  await page.getByRole("slider").press("End");
  await expect.poll(() => momentInAddress(page), { timeout: 30_000 }).toMatchObject({ atMs: expect.closeTo(atMs, 1) });

  await page.getByRole("button", { name: "A stale read" }).click();
  expect(await page.getByLabel("Regions", { exact: true }).inputValue()).toBe("Virginia, Frankfurt, Singapore");
  await page.getByLabel("Regions", { exact: true }).fill("Ireland, Atlantis");
  await page.getByRole("button", { name: "Reset" }).click();
  await page.getByRole("status").getByText("Atlantis").waitFor();
  await page.getByLabel("Regions", { exact: true }).fill("Ireland, Mumbai");
  await page.getByRole("button", { name: "Reset" }).click();
  await page.getByRole("heading", { name: "Ireland takes the writes, Mumbai follows." }).waitFor();
  // The lesson has ended with its cluster.
  await page.getByText("Six short lessons").waitFor();
  await expect
    .poll(() => momentInAddress(page), { timeout: 30_000 })
    .toMatchObject({ topology: "Ireland, Mumbai", acts: [] });
  expect(await page.locator(".shell-brand").textContent()).toBe("kvorum 2 regions");
  await page.goBack();
  await page.getByText("It missed hello").waitFor();
  expect(await page.getByLabel("Regions", { exact: true }).inputValue()).toBe("Virginia, Frankfurt, Singapore");
});

test("session: a link of ten minutes shows its progress, and reaches its moment", { tags: ["full"] }, async () => {
  const acts = [
    [0, { kind: "watch", key: "greeting" }],
    [1_000, WRITE],
    [599_000, { ...WRITE, value: "late" }],
  ] as const;
  await using page = await openSession(built, { acts, atMs: 600_000 });
  await page.getByText("Replaying up to").waitFor({ state: "attached" });
  await untilReplayed(page);
  expect(await page.locator(".timeline-moment").textContent()).toBe("10:00.00");
  expect(await page.locator(".clients-watched dd").allTextContents()).toEqual(["late", "late", "late"]);
});

test("session: at its limit of time the playground says so, and starts again", { tags: ["full"] }, async () => {
  await using page = await openSession(built, { acts: [], atMs: RECORDING_MS_MAX - 100 });
  await untilReplayed(page);
  await page.getByRole("button", { name: "Play" }).click();
  await page.getByText("The playground ends after 15 minutes").waitFor();
  expect(await page.getByRole("button", { name: "Play" }).isDisabled()).toBe(true);
  await page.getByRole("button", { name: "Start again" }).click();
  await page.locator(".timeline-moment").getByText(/^0:/).waitFor();
  await clickWrite(page);
  await page.getByText("It missed hello").waitFor();
});

test("phone: the stale read, a lesson's result and Pause are on the first screen", async () => {
  await using page = await openFresh(PHONE);
  await clickWrite(page);
  await page.getByText("It missed hello").waitFor();
  await expectOnFirstScreen(page, ".clients-warning");
  await page.getByRole("tab", { name: "Lessons" }).click();
  for (const name of ["A stale read", "Write blue in Virginia", "Continue", "green"]) {
    await page.getByRole("tabpanel").getByRole("button", { name }).first().click();
  }
  await page.getByText("That is a stale read").waitFor();
  await expectOnFirstScreen(page, ".lessons-told");
  const controls = await page.getByRole("button", { name: "Play" }).boundingBox();
  expect(controls && controls.y + controls.height).toBeLessThanOrEqual(PHONE.height);
});

test("layout: ten faults take no space from the charts, and cover no region", async () => {
  const acts = Array.from({ length: 10 }, (_, i) => {
    const action = {
      kind: "slow-link",
      a: "us-east4",
      b: i % 2 ? "europe-west3" : "asia-southeast1",
      rttMs: 300 + i,
    } as const;
    return [100 * (i + 1), { kind: "fault", action }] as const;
  });
  const viewport = { width: 1_280, height: 720 };
  await using calm = await openSession(built, { acts: [], atMs: 2_000, viewport });
  await using page = await openSession(built, { acts, atMs: 2_000, viewport });
  await Promise.all([untilReplayed(calm), untilReplayed(page)]);
  await page.getByText("10 events").waitFor();
  const boxOf = (of: Page, selector: string) => of.locator(selector).first().boundingBox();
  const [before, after] = await Promise.all([boxOf(calm, ".timeline-plot"), boxOf(page, ".timeline-plot")]);
  expect(after?.height).toBeGreaterThan(0.8 * (before?.height ?? 0));
  const [map, faults] = await Promise.all([boxOf(page, ".map-frame"), boxOf(page, ".faults")]);
  expect(faults?.y).toBeGreaterThanOrEqual((map?.y ?? 0) + (map?.height ?? 0) - 1);
});

test.for([1_280, 390])("layout: on %i px, nothing overlaps on a map of twelve regions", async (width) => {
  const topology =
    "Virginia,Oregon,São Paulo,London,Paris,Frankfurt,Stockholm,Johannesburg,Mumbai,Singapore,Tokyo,Sydney";
  const cut = { kind: "fault", action: { kind: "partition", a: "asia-south1", b: null, oneWay: false } } as const;
  await using page = await openSession(built, {
    topology,
    acts: [[0, cut]],
    atMs: 3_000,
    viewport: { width, height: 800 },
  });
  await untilReplayed(page);
  expect(await page.locator(".map-name").count()).toBe(12);
  expect(await overlapping(page, ".map-name > *, .map-middle, .map-datacenter:first-child")).toEqual([]);
});
