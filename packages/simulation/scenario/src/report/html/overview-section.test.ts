import { markup } from "@kvorum/drawing";
import { renderToString } from "preact-render-to-string";
import { expect, test } from "vitest";
import { SAMPLE_REPORT, SINGAPORE, VIRGINIA } from "../../testing/sample-report.ts";
import type { RegionRow } from "../region-schema.ts";
import type { Report } from "../report.ts";
import { overviewSection } from "./overview-section.ts";

const NONE = { count: 0, min: 0, p50: 0, p90: 0, p99: 0, p999: 0, max: 0 };
const NO_READS = { ...VIRGINIA.staleReads, reads: 0, stale: 0 };
const CALM: Report = {
  ...SAMPLE_REPORT,
  outages: [],
  durability: { ...SAMPLE_REPORT.durability, lost: 0, lostUncertified: 0 },
};

/** The section's text by line: the sentence, then each region with its bars. */
function linesOf(report: Report): readonly string[] {
  return renderToString(markup`${overviewSection(report)}`)
    .replace(/<\/dt>/g, " ")
    .replace(/<\/(?:h2|h3|dl|p)>/g, "\n")
    .replace(/<[^>]*>/g, "")
    .split("\n")
    .filter((line) => line !== "");
}

function runOf(...regions: readonly RegionRow[]): Report {
  return { ...CALM, regions };
}

test("overviewSection: strong, eventual, lag and stale of every region, the farthest first", () => {
  expect(linesOf(CALM)).toEqual([
    "From Singapore, a strong read takes 224 ms, an eventual read 3.7 ms; 15.0% of those are stale.",
    "Singapore asia-southeast1",
    "strong read 224 mseventual read 3.7 msreplication lag 112 ms",
    "15.0% stale, up to 46.0 ms old",
    "Virginia us-east4",
    "strong read 5.2 mseventual read 2.3 ms",
    "0% stale",
    expect.stringContaining("Medians"),
  ]);
});

test("overviewSection: outages and lost writes come before the typical results", () => {
  const [sentence] = linesOf(SAMPLE_REPORT);
  expect(sentence).toMatch(
    /^Writes were unavailable from 16.02 s until the end. 3 acknowledged writes were lost, listed in a certificate. From Singapore/,
  );
  const [ended] = linesOf({ ...CALM, outages: SAMPLE_REPORT.outages.slice(0, 1) });
  expect(ended).toMatch(/^Writes were unavailable for 4170 ms. From Singapore/);
});

test("overviewSection: without reads, the summary is the latency of a write or a transaction", () => {
  const writer = { ...SINGAPORE, strongReadMs: NONE, eventualReadMs: NONE, staleReads: { ...NO_READS } };
  expect(linesOf(runOf(writer))[0]).toBe("From Singapore, a write takes 231 ms.");
  const bank = { ...VIRGINIA, strongReadMs: NONE, writeMs: NONE, eventualReadMs: NONE, staleReads: NO_READS };
  expect(linesOf(runOf(bank))[0]).toBe("From Virginia, a transaction takes 19.5 ms.");
});

test("overviewSection: regions are compared by what most of them measured", () => {
  const writer = { ...SINGAPORE, strongReadMs: NONE };
  expect(linesOf(runOf(VIRGINIA, writer))[0]).toContain("From Singapore, a write takes 231 ms");
});

test("overviewSection: where only eventual reads were made, they are the answer", () => {
  const reader = { ...VIRGINIA, strongReadMs: NONE, writeMs: NONE, transactionMs: NONE };
  expect(linesOf(runOf(reader))[0]).toBe("From Virginia, an eventual read takes 2.3 ms.");
});

test("overviewSection: a region without clients has no row, and a run without any has no answer", () => {
  const idle = { ...SINGAPORE, strongReadMs: NONE, writeMs: NONE, transactionMs: NONE, eventualReadMs: NONE };
  expect(linesOf(runOf(VIRGINIA, idle)).join()).not.toContain("Singapore");
  expect(overviewSection(runOf(idle))).toBeNull();
});
