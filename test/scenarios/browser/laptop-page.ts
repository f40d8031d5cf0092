// A page on a 1366×768 screen that records every browser error, and the layout checks that each view must pass.
import { chromium, type Locator, type Page } from "playwright-core";
import { expect } from "vitest";
import { barriers, contentWidth, PHONE_WIDTH } from "./rendered-page.ts";

const LAPTOP = { width: 1_366, height: 768 };

/** Would add an element if it were ever treated as HTML. */
export const MARKUP = "<img src=x onerror=alert()>";

export interface LaptopPage extends AsyncDisposable {
  readonly page: Page;
  /** Uncaught exceptions and console output, which includes Content-Security-Policy violations. */
  readonly errors: readonly string[];
  pane(name: string): Locator;
  click(button: string): Promise<void>;
}

export async function openLaptopPage(): Promise<LaptopPage> {
  const browser = await chromium.launch({ executablePath: process.env.KVORUM_BROWSER ?? "/usr/bin/chromium" });
  const page = await browser.newPage({ viewport: LAPTOP });
  const errors: string[] = [];
  page.on("console", (message) => errors.push(message.text()));
  page.on("pageerror", (error) => errors.push(error.message));
  return {
    page,
    errors,
    pane: (name) => page.getByRole("region", { name, exact: true }),
    click: (name) => page.getByRole("button", { name, exact: true }).click(),
    [Symbol.asyncDispose]: () => browser.close(),
  };
}

/** Accessible in both colour schemes, and no sideways scrolling: of the page on a phone, or of any pane on a laptop. */
export async function expectUsableLayout(page: Page): Promise<void> {
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    expect(await barriers(page)).toEqual([]);
  }
  const tooWide = await page
    .locator("html, .pane, .pane-body, .pane .scroll")
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));
  expect(tooWide).toEqual([]);
  await page.setViewportSize({ ...LAPTOP, width: PHONE_WIDTH });
  expect(await contentWidth(page)).toBe(PHONE_WIDTH);
  await page.setViewportSize(LAPTOP);
}

export async function expectToFitWindow(page: Page): Promise<void> {
  expect(await page.locator("html").evaluate((root) => root.scrollHeight)).toBe(LAPTOP.height);
}

const RESULTS = ".clients-card, .clients-watched, .timeline-plot canvas, .timeline-events, .trace-waterfall, .map-name";

/**
 * At two common laptop sizes, the Cluster view shows the clients with their answers, both charts and the whole write trace:
 * each lies inside the window and inside every ancestor that could clip it, and nothing has scrolled.
 */
export async function expectResultsInWindow(page: Page): Promise<void> {
  expect(await page.locator(".timeline-plot canvas").count()).toBe(2);
  for (const size of [{ width: 1_440, height: 900 }, LAPTOP]) {
    await page.setViewportSize(size);
    const findClipped = (): Promise<readonly string[]> =>
      page.locator(RESULTS).evaluateAll((results, { width, height }) => {
        return results.flatMap((result) => {
          const frames = [{ left: 0, top: 0, right: width, bottom: height }];
          let hasScrolled = false;
          for (let outer = result.parentElement; outer !== null; outer = outer.parentElement) {
            hasScrolled ||= outer.scrollTop > 0;
            if (outer.ownerDocument.defaultView?.getComputedStyle(outer).overflow !== "visible") {
              frames.push(outer.getBoundingClientRect());
            }
          }
          const { left, top, right, bottom } = result.getBoundingClientRect();
          const isInside = frames.every(
            (frame) =>
              left >= frame.left - 1 && top >= frame.top - 1 && right <= frame.right + 1 && bottom <= frame.bottom + 1,
          );
          return isInside && !hasScrolled ? [] : [`${width}×${height}: ${result.tagName}.${result.className}`];
        });
      }, size);
    // The charts follow a new size one frame later.
    await expect.poll(findClipped, { timeout: 10_000 }).toEqual([]);
  }
}
