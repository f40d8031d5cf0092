// The playground's address holds the moment, the speed and the lesson, and nothing on the page loses them.
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";
import { momentInAddress, openSession, untilReplayed } from "./recorded-session.ts";

const PATIENT = { timeout: 30_000 };
const WRITE = { kind: "set", client: "a", region: "us-east4", key: "greeting", value: "early" } as const;

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

async function openWritten(width = 1_280): Promise<Page> {
  const page = await openSession(built, { acts: [[100, WRITE]], atMs: 1_000, viewport: { width, height: 800 } });
  await untilReplayed(page);
  return page;
}

function click(page: Page, name: string): Promise<void> {
  return page.getByRole("button", { name }).first().click();
}

async function shownMs(page: Page): Promise<number> {
  return Number(await page.getByRole("slider").inputValue());
}

function playbackOf(page: Page): Promise<readonly string[]> {
  return page
    .locator(".timeline-play, .timeline-moment, .timeline-hash, .timeline-buttons option:checked")
    .allTextContents();
}

test("address: it follows a playground that plays, and a second tab plays on from there at the same speed", async () => {
  await using page = await openWritten();
  await page.getByLabel("Speed").selectOption("5");
  await expect.poll(() => momentInAddress(page).then((moment) => moment?.atMs), PATIENT).toBeGreaterThan(10_000);
  await using second = await built.browser.newPage({ reducedMotion: "reduce" });
  await second.goto(page.url());
  await untilReplayed(second);
  expect(await shownMs(second)).toBeGreaterThan(10_000);
  expect(await playbackOf(second)).toEqual(expect.arrayContaining(["❚❚ Pause", "5×"]));
});

test("address: a pause is in it without waiting for a timer, and a reload keeps the speed", async () => {
  await using page = await built.browser.newPage({ reducedMotion: "reduce" });
  await page.addInitScript("globalThis.setInterval = () => 0");
  await page.goto(built.server.url);
  await page.getByLabel("Speed").selectOption("5");
  await expect.poll(() => shownMs(page), PATIENT).toBeGreaterThan(3_000);
  await click(page, "❚❚ Pause");
  await page.getByRole("button", { name: "▶ Play" }).waitFor();
  const paused = await playbackOf(page);
  await expect
    .poll(() => momentInAddress(page), PATIENT)
    .toMatchObject({ atMs: expect.closeTo(await shownMs(page), 1) });
  await page.reload();
  await untilReplayed(page);
  expect(await playbackOf(page)).toEqual(paused);
  expect(paused).toContain("5×");
});

test("address: skipping to the clients moves the focus, and keeps the address", async () => {
  await using page = await openWritten();
  await expect.poll(() => momentInAddress(page), PATIENT).toMatchObject({ speed: 1 });
  const address = page.url();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  expect(await page.locator(":focus").getAttribute("id")).toBe("clients");
  expect(page.url()).toBe(address);
});

test("address: Back returns from a scenario to the session before it", async () => {
  await using page = await openWritten();
  const before = await playbackOf(page);
  await page.getByRole("tab", { name: "Scenarios" }).click();
  await page.getByRole("button", { name: "Run", exact: true }).click();
  await expect.poll(() => momentInAddress(page), PATIENT).toMatchObject({ acts: [{ act: { kind: "run" } }] });
  await page.goBack();
  await expect.poll(() => playbackOf(page), PATIENT).toEqual(before);
});

test("address: a reload in a lesson returns to its step, also on a phone, and Leave heals its fault", async () => {
  await using page = await openWritten(390);
  await page.getByRole("tab", { name: "Lessons" }).click();
  for (const name of ["A cut ocean cable", "Yes, but slower", "Continue"]) {
    await click(page, name);
  }
  await expect.poll(() => momentInAddress(page), PATIENT).toMatchObject({ lesson: { progress: { position: 1 } } });
  await page.reload();
  await page.getByText("2 of 4").waitFor();
  await page.getByRole("button", { name: "10", exact: true }).click();
  await page.getByText("As you predicted").waitFor();
  await click(page, "Leave");
  await page.getByRole("button", { name: /^Heal/ }).first().waitFor({ state: "detached" });
  await expect.poll(() => momentInAddress(page).then((moment) => moment?.lesson), PATIENT).toBeUndefined();
});

test("address: a copied link opens paused, and its confirmation goes", async () => {
  await using page = await openWritten();
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await click(page, "▶ Play");
  await page.getByRole("button", { name: "❚❚ Pause" }).waitFor();
  await Promise.all([page.getByText("Copied").waitFor(), click(page, "Copy link")]);
  await page.getByText("Copied").waitFor({ state: "detached" });
  await page.goto(await page.evaluate<string>("navigator.clipboard.readText()"));
  await page.getByRole("button", { name: "▶ Play" }).waitFor();
});
