// Inspects a report page in a browser: its numbers, network requests and overflow on a narrow screen.
import axe, { type AxeResults } from "axe-core";
import type { Browser, Page } from "playwright-core";

/** A number on the page, with its declared source. */
export interface ShownMetric {
  readonly path: string;
  readonly value: number;
  /** The displayed text; empty for graphics. */
  readonly text: string;
}

/** The narrowest supported screen, in CSS pixels. */
export const PHONE_WIDTH = 360;
const PHONE_HEIGHT = 740;
/** A4 within the margins that a browser prints with, in CSS pixels. */
export const PAPER = { width: 718, height: 1_047 };

export interface ShownPage extends AsyncDisposable {
  readonly page: Page;
  /** Every request other than the page itself, and every browser error. */
  readonly errorOutput: readonly string[];
}

/**
 * Opens a file in a phone viewport with all sections expanded: collapsed content has no size and would pass every
 * check.
 */
export async function showPage(browser: Browser, file: string): Promise<ShownPage> {
  const page = await browser.newPage({ viewport: { width: PHONE_WIDTH, height: PHONE_HEIGHT } });
  const errorOutput: string[] = [];
  const url = `file://${file}`;
  page.on("request", (request) => {
    if (request.url() !== url) {
      errorOutput.push(`asked for ${request.url()}`);
    }
  });
  page.on("console", (message) => errorOutput.push(`console: ${message.text()}`));
  page.on("pageerror", (error) => errorOutput.push(`script: ${error.message}`));
  await page.goto(url);
  await page.locator("details").evaluateAll((all) => all.map((details) => details.setAttribute("open", "")));
  return { page, errorOutput, [Symbol.asyncDispose]: () => page.close() };
}

export async function shownMetrics(page: Page): Promise<readonly ShownMetric[]> {
  const found = await page.locator("[data-path]").evaluateAll((elements) =>
    elements.map((element) => ({
      path: element.getAttribute("data-path") ?? "",
      value: Number(element.getAttribute("data-value")),
      text: element.closest("svg") === null ? (element.textContent ?? "") : "",
    })),
  );
  return found;
}

/** Accessibility violations found by axe-core with all its rules, including WCAG AA. */
export async function barriers(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate<AxeResults>("axe.run()");
  return violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
  );
}

/** The page width, including overflow. */
export async function contentWidth(page: Page): Promise<number> {
  return await page.locator("html").evaluate((root) => root.scrollWidth);
}

/** Elements that overflow the right edge outside scroll containers, and text that overflows its drawing. */
export async function overflowing(page: Page): Promise<readonly string[]> {
  return await page.locator("body *").evaluateAll((elements) =>
    elements.flatMap((element) => {
      const width = element.ownerDocument.documentElement.clientWidth;
      const drawing = element.parentElement?.closest("svg") ?? null;
      const box = element.getBoundingClientRect();
      const name = `${element.tagName.toLowerCase()}.${element.getAttribute("class")} "${(element.textContent ?? "").trim().slice(0, 40)}"`;
      if (drawing !== null) {
        const frame = drawing.getBoundingClientRect();
        const isOut = box.left < frame.left - 1 || box.right > frame.right + 1 || box.bottom > frame.bottom + 1;
        return element.tagName === "text" && isOut ? [`out of its drawing: ${name}`] : [];
      }
      const scrolls = element.parentElement?.closest(".scroll, .unseen, pre") ?? null;
      return scrolls === null && box.right > width + 1 ? [`out of the page: ${name}`] : [];
    }),
  );
}

/** Pairs of overlapping labels within one drawing, among those that match the selector. */
export async function overlapping(page: Page, selector: string): Promise<readonly string[]> {
  return await page.locator(selector).evaluateAll((elements) => {
    const labels = elements.map((element) => ({
      text: element.textContent ?? "",
      drawing: element.closest("svg"),
      box: element.getBoundingClientRect(),
    }));
    return labels.flatMap((a, i) =>
      labels
        .slice(i + 1)
        .filter((b) => {
          const isApart =
            a.box.right <= b.box.left + 1 ||
            b.box.right <= a.box.left + 1 ||
            a.box.bottom <= b.box.top + 1 ||
            b.box.bottom <= a.box.top + 1;
          return a.drawing === b.drawing && !isApart;
        })
        .map((b) => `${a.text} and ${b.text}`),
    );
  });
}
