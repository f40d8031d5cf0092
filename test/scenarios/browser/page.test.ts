import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SCENE, TOPOLOGY } from "../../../packages/tools/console/src/page/testing/staged-updates.ts";
import type { Update } from "../../../packages/tools/console/src/protocol/update.ts";
import { barriers, contentWidth, overflowing, overlapping } from "./rendered-page.ts";
import { type StagedServer, serveStagedPage } from "./staged-page.ts";

/** Set by tools/test-browser.mjs. */
const CHROMIUM = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";
const DESKTOP = { viewport: { width: 1_440, height: 900 } };
const PHONE = { viewport: { width: 390, height: 844 } };

let browser: Browser;
let server: StagedServer;

beforeAll(async () => {
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox", "--disable-gpu"] });
  server = await serveStagedPage();
});
afterAll(async () => {
  await browser.close();
  await server[Symbol.asyncDispose]();
});

async function tell(page: Page, ...updates: readonly Update[]): Promise<void> {
  await page.evaluate((told) => Reflect.get(globalThis, "stage").channel.tell(...told), updates);
}

/** The faults injected from the page, in order. */
async function faultsRequested(page: Page): Promise<readonly unknown[]> {
  const commands: readonly unknown[] = await page.evaluate(() => Reflect.get(globalThis, "stage").channel.commands);
  return commands.flatMap((command) => {
    const act: unknown = Reflect.get(Object(command), "act");
    return Reflect.get(Object(act), "kind") === "fault" ? [Reflect.get(Object(act), "action")] : [];
  });
}

const CUT: Update = {
  kind: "scene",
  scene: { ...SCENE, links: [{ from: "us-east4", to: "asia-southeast1", bothWays: true, partitioned: true }] },
};

test("page: a link is cut with the keyboard alone, seen as cut, and healed", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  await page.getByRole("button", { name: /^Link Virginia – Singapore/ }).focus();
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor();
  expect(await page.locator(":focus").getAttribute("aria-label")).toBe("Partition: Both ways");
  await page.keyboard.press("Enter");
  expect(await faultsRequested(page)).toEqual([
    { kind: "partition", a: "us-east4", b: "asia-southeast1", oneWay: false },
  ]);
  expect(await page.locator(":focus").getAttribute("aria-label")).toMatch(/^Link Virginia – Singapore/);
  await tell(page, CUT);
  await page.getByRole("button", { name: "Link Virginia – Singapore: cut" }).waitFor();
  await page.getByRole("button", { name: "Heal: Virginia – Singapore: cut" }).press("Enter");
  expect((await faultsRequested(page)).at(-1)).toEqual({ kind: "heal", a: "us-east4", b: "asia-southeast1" });
  expect(shown.errorOutput).toEqual([]);
});

test("page: a menu has the focus before the browser can deliver another key", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const focused = await shown.page.getByRole("button", { name: /^Link Virginia – Singapore/ }).evaluate((opener) => {
    const { ownerDocument } = opener;
    // An observer is notified in the task that rendered the menu.
    return new Promise((resolve) => {
      new (Reflect.get(globalThis, "MutationObserver"))(() => {
        if (ownerDocument.querySelector(".faults-card") !== null) {
          resolve(ownerDocument.activeElement?.getAttribute("aria-label"));
        }
      }).observe(ownerDocument.body, { childList: true, subtree: true });
      opener.dispatchEvent(new Event("click"));
    });
  });
  expect(focused).toBe("Partition: Both ways");
});

test("page: Escape closes a menu and restores the focus", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  const opener = page.getByRole("button", { name: /^us-east4-b/ });
  await opener.press("Enter");
  await page.getByRole("dialog").waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  expect(await page.locator(":focus").getAttribute("aria-label")).toBe(await opener.getAttribute("aria-label"));
  expect(await faultsRequested(page)).toEqual([]);
});

test("page: a forced failover requires confirming a warning", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  await page.getByRole("button", { name: /^Frankfurt/ }).click();
  await page.getByRole("button", { name: /Force failover/ }).click();
  await page.getByText("has not received are lost").waitFor();
  expect(await faultsRequested(page)).toEqual([]);
  await page.getByRole("button", { name: "Force failover" }).click();
  expect(await faultsRequested(page)).toEqual([{ kind: "failover", to: "europe-west3", force: true }]);
});

test("page: the table behind the map opens the same menus", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  expect(await page.getByRole("row", { name: /asia-southeast1-a relay up at most 118 ms/ }).count()).toBe(1);
  await page.getByRole("button", { name: "As a table" }).click();
  await page.getByRole("table", { name: "Datacenters" }).getByRole("button", { name: "us-east4-c" }).click();
  await page.getByRole("dialog", { name: /us-east4-c/ }).waitFor();
});

test("page: on a phone nothing overflows, and no map labels overlap", async () => {
  await using shown = await server.open(browser, PHONE);
  expect(await contentWidth(shown.page)).toBe(PHONE.viewport.width);
  expect(await overflowing(shown.page)).toEqual([]);
  expect(await overlapping(shown.page, ".map-name, .map-middle:not(.map-dot) span, .map-named span")).toEqual([]);
});

test("page: the map names a region without datacenters only once it has a client or a fault", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const names = shown.page.locator(".map-client-region");
  expect(await shown.page.locator(".map-client-region, .map-marker").count()).toBe(0);
  const act = { kind: "listen", client: "a", region: "southamerica-east1" } as const;
  const links = [{ from: "australia-southeast1", to: null, bothWays: true, partitioned: true }];
  await tell(
    shown.page,
    { kind: "event", event: { kind: "acted", id: 1, atMs: 0, act } },
    { kind: "scene", scene: { ...SCENE, links } },
  );
  await names.first().waitFor();
  expect(await names.allTextContents()).toEqual(["São Paulo", "Sydney"]);
});

test("page: the largest fault menu takes at most half a phone's height, and explains the focused action", async () => {
  await using shown = await server.open(browser, PHONE);
  await shown.page.getByRole("button", { name: /^Frankfurt/ }).click();
  const menu = shown.page.getByRole("dialog");
  expect((await menu.boundingBox())?.height).toBeLessThanOrEqual(PHONE.viewport.height / 2);
  await menu.getByRole("button", { name: "Kill" }).focus();
  await menu.getByText("Kill: Crash it").waitFor();
  await shown.page.keyboard.press("Enter");
  expect(await faultsRequested(shown.page)).toMatchObject([{ kind: "kill" }]);
});

test("page: on a running cluster a lesson warns when it is opened, before it injects a fault", async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  const world = { mode: "live", topology: TOPOLOGY, roundTripsMs: {}, seed: null } as const;
  await tell(page, { kind: "world", world }, { kind: "scene", scene: SCENE });
  await page.getByText("most then inject their own").waitFor();
  const warning = page.getByText("writes may be lost permanently");
  expect(await warning.count()).toBe(0);
  await page.getByRole("button", { name: "A lost region" }).click();
  await warning.waitFor();
  await tell(page, { kind: "scene", scene: SCENE });
  await page.locator(".lessons-words").waitFor();
  expect(await warning.isVisible()).toBe(true);
  expect(await faultsRequested(page)).toEqual([]);
});

for (const colorScheme of ["light", "dark"] as const) {
  const tags = colorScheme === "dark" ? ["full"] : [];
  test(`page, ${colorScheme}: has no accessibility violations`, { tags }, async () => {
    await using shown = await server.open(browser, { ...DESKTOP, colorScheme });
    await tell(shown.page, CUT);
    expect(await barriers(shown.page)).toEqual([]);
    await shown.page.getByRole("button", { name: /^Frankfurt/ }).click();
    expect(await barriers(shown.page)).toEqual([]);
  });
}

test("page: user input is rendered as text", async () => {
  const text = '<img src=x onerror="document.title=1">';
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  const act = { kind: "fault", action: { kind: "heal", a: text, b: null } } as const;
  await tell(
    page,
    { kind: "scene", scene: { ...SCENE, watched: { key: text, keyId: "", askedAtMs: 0, values: [], latest: null } } },
    { kind: "event", event: { kind: "acted", id: 1, atMs: 0, act } },
    {
      kind: "event",
      event: {
        kind: "ended",
        id: 1,
        atMs: 1,
        tookMs: 1,
        outcome: { kind: "failed", code: "invalid_argument", message: text },
      },
    },
  );
  await page.getByText(text).first().waitFor();
  expect(await page.locator("img").count()).toBe(0);
  expect(await page.title()).toBe("kvorum");
});

test("page: with reduced motion, links show message counts", async () => {
  await using shown = await server.open(browser, { ...DESKTOP, reducedMotion: "reduce" });
  const { page } = shown;
  expect(await page.locator("canvas").count()).toBe(0);
  const flow = { kind: "ship", from: "us-east4-a", to: "asia-southeast1-a", sentAtMs: 0, arrivesAtMs: 110 } as const;
  await tell(page, { kind: "flows", flows: [{ ...flow, messages: 40 }] });
  await page.getByText("40 messages/s").waitFor();
});

/** Counts the draw calls per frame and records the maximum. */
const COUNTING = `
  globalThis.drawnMost = 0;
  let drawn = 0;
  const { clearRect, arc } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.clearRect = function (...box) {
    drawnMost = Math.max(drawnMost, drawn);
    drawn = 0;
    clearRect.apply(this, box);
  };
  CanvasRenderingContext2D.prototype.arc = function (...circle) {
    drawn += 1;
    arc.apply(this, circle);
  };
`;
/** This many cost a few ms per frame. */
const DRAWN_MAX = 1_500;

test("page: draw calls per frame stay bounded under any load", { tags: ["full"] }, async () => {
  await using shown = await server.open(browser, DESKTOP);
  const { page } = shown;
  await page.evaluate(COUNTING);
  const elements = await page.locator("*").count();
  await tell(page, { kind: "time", time: { atMs: 0, endMs: 0, speed: 0.001, isVirtual: false, traceHash: null } });
  const flow = { kind: "ship", from: "us-east4-a", to: "asia-southeast1-a", messages: 1, sentAtMs: 0 } as const;
  const flows = Array.from({ length: 20_000 }, (_, i) => ({ ...flow, arrivesAtMs: 100 + i }));
  await tell(page, { kind: "flows", flows });
  await page.waitForFunction(() => Reflect.get(globalThis, "drawnMost") > 0);
  expect(await page.evaluate("drawnMost")).toBeLessThanOrEqual(DRAWN_MAX);
  expect(await page.locator("*").count()).toBeLessThan(elements + 100);
});
