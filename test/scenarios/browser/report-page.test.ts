import { readFileSync } from "node:fs";
import { join } from "node:path";
import { SAMPLE_REPORT } from "@kvorum/report/testing/sample-report";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { writeReport } from "@kvorum/scenario";
import { type Browser, chromium } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KVORUM } from "../../support/kvorum.ts";
import { ROOT, runTool } from "../../support/run-tool.ts";
import {
  barriers,
  contentWidth,
  overflowing,
  overlapping,
  PAPER,
  type ShownMetric,
  shownMetrics,
  showPage,
} from "./rendered-page.ts";

/** Set by tools/test-browser.mjs. */
const CHROMIUM = process.env.KVORUM_BROWSER ?? "/usr/bin/chromium";
const FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];

const directory = createSharedDirectory();
let browser: Browser;

beforeAll(async () => {
  browser = await chromium.launch({ executablePath: CHROMIUM, args: FLAGS });
  await writeReport(SAMPLE_REPORT, join(directory, "sample"));
  for (const [name, scenario] of Object.entries({ run: "replication-lag", episode: "region-loss" })) {
    runTool(KVORUM, "run", join(ROOT, "scenarios", `${scenario}.yaml`), "--on", "sim", "--out", join(directory, name));
  }
});
afterAll(async () => {
  await browser.close();
});

/** Parses a displayed number, with its maximum rounding error. */
function readNumber(text: string): { readonly value: number; readonly tolerance: number } {
  const digits = text.match(/-?[\d,]+(?:\.(\d+))?/);
  const factor = / (?:s|kB|kB\/s)$/.test(text) ? 1_000 : / MB(?:\/s)?$/.test(text) ? 1_000_000 : 1;
  const step = 10 ** -(digits?.[1]?.length ?? 0);
  return { value: Number(digits?.[0]?.replaceAll(",", "")) * factor, tolerance: (step / 2) * factor * 1.000_001 };
}

/** A result without an upper bound shows its lower bound instead of its value. */
function isReadAs({ value, text }: ShownMetric): boolean {
  const read = readNumber(text);
  return (
    text === "" ||
    (text.startsWith("at least ") && read.value >= value) ||
    Math.abs(read.value - value) <= read.tolerance
  );
}

function valueAt(report: unknown, path: string): unknown {
  const names = [...path.matchAll(/\["([^"]*)"\]|([^.[\]]+)/g)].map((match) => match[1] ?? match[2] ?? "");
  return names.reduce<unknown>((value, name) => Reflect.get(Object(value), name), report);
}

test.each(["sample", "run"])("report page, %s: every displayed number matches report.json", async (name) => {
  await using shown = await showPage(browser, join(directory, name, "report.html"));
  const report: unknown = JSON.parse(readFileSync(join(directory, name, "report.json"), "utf8"));
  const figures = await shownMetrics(shown.page);
  expect(figures.length).toBeGreaterThan(100);
  expect(figures.filter(({ path, value }) => valueAt(report, path) !== value)).toEqual([]);
  expect(figures.filter((figure) => !isReadAs(figure))).toEqual([]);
});

test.each(["sample", "run"])("report page, %s: makes no network requests and logs no errors", async (name) => {
  await using shown = await showPage(browser, join(directory, name, "report.html"));
  await shown.page.emulateMedia({ colorScheme: "dark" });
  expect(shown.errorOutput).toEqual([]);
});

test.each(["sample", "run"])("report page, %s: on a phone nothing overflows, and no labels overlap", async (name) => {
  await using shown = await showPage(browser, join(directory, name, "report.html"));
  expect(await overflowing(shown.page)).toEqual([]);
  expect(await overlapping(shown.page, ".chart .tick")).toEqual([]);
  expect(await overlapping(shown.page, ".space-time .step, .space-time .place")).toEqual([]);
  expect(await overlapping(shown.page, ".map-label")).toEqual([]);
});

test("report page: on a phone the failed check is on the first screen, and every metric is whole", async () => {
  await using shown = await showPage(browser, join(directory, "sample", "report.html"));
  const { page } = shown;
  const failed = page.locator((await page.locator("a.verdict").getAttribute("href")) ?? "");
  expect(await failed.textContent()).toContain("1 of 3 are off");
  const box = await failed.boundingBox();
  expect(box && box.y + box.height).toBeLessThan(page.viewportSize()?.height ?? 0);
  const scrolling = await page
    .locator(".scroll:has(table.regions, table.by-region)")
    .evaluateAll((areas) => areas.map((area) => area.scrollWidth > area.clientWidth));
  expect(new Set(scrolling)).toEqual(new Set([false]));
  expect(await page.locator("table.by-region").first().textContent()).toContain("Singapore asia-southeast1");
});

for (const viewport of [
  { width: 1_440, height: 900 },
  { width: 1_366, height: 768 },
]) {
  test.each(["sample", "run", "episode"])(
    `report page, %s: at ${viewport.width}×${viewport.height} the answer and its chart are on the first screen, and no table is clipped`,
    async (name) => {
      await using shown = await showPage(browser, join(directory, name, "report.html"));
      await shown.page.setViewportSize(viewport);
      for (const selector of ["#answer", "#timeline .chart", ".medians tbody tr"]) {
        const box = await shown.page.locator(selector).first().boundingBox();
        expect(box && box.x >= 0 && box.x + box.width <= viewport.width, selector).toBe(true);
        expect(box && box.y + box.height, selector).toBeLessThanOrEqual(viewport.height);
      }
      expect(await shown.page.locator("#timeline .chart").first().locator(".band.of-episode").count()).toBe(
        await shown.page.locator("#answer .episode").count(),
      );
      const clipped = await shown.page
        .locator(".scroll:has(table)")
        .evaluateAll((areas) => areas.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.ariaLabel));
      expect(clipped).toEqual([]);
      expect(await contentWidth(shown.page)).toBeLessThanOrEqual(viewport.width);
    },
  );
}

for (const { name, colorScheme, tags } of [
  { name: "sample", colorScheme: "light", tags: [] },
  { name: "sample", colorScheme: "dark", tags: ["full"] },
  { name: "run", colorScheme: "light", tags: ["full"] },
] as const) {
  test(`report page, ${name}, ${colorScheme}: has no accessibility violations`, { tags: [...tags] }, async () => {
    await using shown = await showPage(browser, join(directory, name, "report.html"));
    await shown.page.emulateMedia({ colorScheme });
    expect(await barriers(shown.page)).toEqual([]);
  });
}

test("report page: the first key press focuses a skip link, and a link expands its target", async () => {
  await using shown = await showPage(browser, join(directory, "run", "report.html"));
  await shown.page.reload();
  await shown.page.keyboard.press("Tab");
  expect(await shown.page.locator(":focus").textContent()).toBe("Skip to the report");
  expect(await shown.page.locator("#distributions").isVisible()).toBe(false);
  await shown.page.locator('nav a[href="#distributions"]').click();
  await shown.page.locator("#distributions").waitFor({ state: "visible" });
});

test("report page: follows the system's dark mode, and prints in light mode", async () => {
  await using shown = await showPage(browser, join(directory, "sample", "report.html"));
  const paperIn = async (media: Parameters<typeof shown.page.emulateMedia>[0]): Promise<string | undefined> => {
    await shown.page.emulateMedia(media);
    return await shown.page
      .locator("body")
      .evaluate((body) => body.ownerDocument.defaultView?.getComputedStyle(body).backgroundColor);
  };
  expect(await paperIn({ media: "screen", colorScheme: "light" })).toBe("rgb(251, 250, 247)");
  expect(await paperIn({ media: "screen", colorScheme: "dark" })).toBe("rgb(20, 23, 26)");
  expect(await paperIn({ media: "print", colorScheme: "dark" })).toBe("rgb(255, 255, 255)");
});

test.each(["sample", "run"])("report page, %s: can be printed, and nothing is cut off on paper", async (name) => {
  await using shown = await showPage(browser, join(directory, name, "report.html"));
  await shown.page.emulateMedia({ media: "print" });
  await shown.page.setViewportSize(PAPER);
  expect(await contentWidth(shown.page)).toBeLessThanOrEqual(PAPER.width);
  const pdf = await shown.page.pdf({ format: "A4" });
  expect(pdf.subarray(0, 5).toString()).toBe("%PDF-");
});
