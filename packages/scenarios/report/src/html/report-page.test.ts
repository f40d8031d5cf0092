import { expect, test } from "vitest";
import { distributionOf, isMeasured, REGION_METRICS } from "../region-metrics.ts";
import { leaveUnchecked, type Report } from "../report.ts";
import { SAMPLE_REPORT } from "../testing/sample-report.ts";
import { renderReportPage } from "./report-page.ts";

const PAGE = renderReportPage(SAMPLE_REPORT);

/** Every number on the page that carries a path. */
function metricsOf(page: string): readonly (readonly [path: string, value: number])[] {
  return [...page.matchAll(/data-path="([^"]*)" data-value="([^"]*)"/g)].map((match) => [
    (match[1] ?? "").replaceAll("&quot;", '"'),
    Number(match[2]),
  ]);
}

/** The id of a collapsed section is inside it. */
function sectionsOf(page: string): readonly string[] {
  return [...page.matchAll(/<(?:section|div) id="([^"]*)"/g)].map((match) => match[1] ?? "");
}

function valueAt(path: string): unknown {
  const names = [...path.matchAll(/\["([^"]*)"\]|([^.[\]]+)/g)].map((match) => match[1] ?? match[2] ?? "");
  return names.reduce<unknown>((value, name) => Reflect.get(Object(value), name), SAMPLE_REPORT);
}

test("renderReportPage: every number on it is that of report.json", () => {
  const figures = metricsOf(PAGE);
  expect(figures.length).toBeGreaterThan(300);
  expect(figures.filter(([path, value]) => valueAt(path) !== value)).toEqual([]);
});

test("renderReportPage: shows every percentile of every region", () => {
  const paths = new Set(metricsOf(PAGE).map(([path]) => path));
  const missing = SAMPLE_REPORT.regions.flatMap((row, i) =>
    REGION_METRICS.filter(({ name }) => isMeasured(distributionOf(row, name)))
      .flatMap(({ name }) => ["count", "min", "p50", "p90", "p99", "p999", "max"].map((field) => `${name}.${field}`))
      .filter((name) => !paths.has(`regions[${i}].${name}`)),
  );
  expect(missing).toEqual([]);
});

test("renderReportPage: the sections are in reading order", () => {
  expect(sectionsOf(PAGE)).toEqual([
    "answer",
    "failed",
    "timeline",
    "checks",
    "regions",
    "phases",
    "series",
    "distributions",
    "visible",
    "outages",
    "failovers",
    "stale",
    "space-time",
    "durability",
    "workloads",
    "links",
    "map",
    "repeat",
  ]);
});

test("renderReportPage: every entry in the table of contents has a target", () => {
  const named = [...PAGE.matchAll(/href="#([^"]*)"/g)].map((match) => match[1] ?? "");
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter((id) => !PAGE.includes(` id="${id}"`))).toEqual([]);
});

test("renderReportPage: details are collapsed, except the effects of faults and a link out of tolerance", () => {
  const openIn = (report: Report): readonly string[] =>
    [...renderReportPage(report).matchAll(/<details open>\s*<summary><h2>([^<]*)/g)].map((match) => match[1] ?? "");
  expect(openIn(SAMPLE_REPORT)).toEqual(["Over time", "Links"]);
  expect(openIn({ ...SAMPLE_REPORT, faults: [], links: SAMPLE_REPORT.links.slice(0, 2) })).toEqual([]);
});

test("renderReportPage: shows the verdict, the failed check and the command that reproduces the run", () => {
  expect(PAGE).toContain("1 of 2 checks failed.");
  expect(PAGE).toContain("1 of 3 are off");
  expect(PAGE).toContain(SAMPLE_REPORT.command);
});

test("renderReportPage: an inconclusive check is shown as neither passed nor failed", () => {
  const checks = SAMPLE_REPORT.checks.map((check) =>
    check.ok ? check : leaveUnchecked(check, "this machine was busy"),
  );
  const page = renderReportPage({ ...SAMPLE_REPORT, checks });
  expect(page).toContain('aria-label="inconclusive"');
  expect(page).not.toContain('aria-label="failed"');
});

test("renderReportPage: empty sections are omitted", () => {
  const quiet = renderReportPage({
    ...SAMPLE_REPORT,
    phases: [],
    faults: [],
    outages: [],
    failovers: [],
    workloads: [],
    staleGroups: [],
    spaceTimes: [],
    links: [],
    series: { bucketMs: 1_000, clients: [], replicas: [], exposure: [] },
  });
  expect(sectionsOf(quiet)).toEqual([
    "answer",
    "failed",
    "timeline",
    "checks",
    "regions",
    "distributions",
    "visible",
    "durability",
    "map",
    "repeat",
  ]);
});

test("renderReportPage: a time series has a text alternative: minimum, median, maximum, and when", () => {
  const rows = [...PAGE.matchAll(/<tr><th scope="row">asia-southeast1<\/th>(.*?)<\/tr>/g)].map((match) =>
    (match[1] ?? "")
      .replace(/<[^>]*>/g, " ")
      .trim()
      .split(/ +/)
      .join(" "),
  );
  expect(rows).toContain("2.0 3.0 14.0 10.00 s");
});

test("renderReportPage: a stale read is described in a sentence", () => {
  const text = PAGE.replace(/<[^>]*>/g, "");
  expect(text).toContain("At 6.21 s, shoppers 2 in asia-southeast1 read [&quot;cart&quot;,17] from asia-southeast1-a");
  expect(text).toContain("shoppers 1 had written 00010000000002a40000, committed at 6.13 s");
  expect(text).toContain("85.9 ms out of date, 2 versions behind. It violates read your writes.");
});

test("renderReportPage: text of a scenario cannot become markup", () => {
  expect(PAGE).toContain("Lag &amp; &lt;staleness>");
  expect(PAGE).not.toContain("<staleness>");
  expect(PAGE).not.toContain("<3>");
});

test("renderReportPage: nothing is loaded from anywhere", () => {
  expect(PAGE).not.toMatch(/\bsrc=|\bhref="(?!#)|url\((?!#)|@import|<script|<link/);
  expect(PAGE).toContain("default-src 'none'");
});

test("renderReportPage: elements are closed in the order in which they were opened", () => {
  const open: string[] = [];
  const withoutStyle = PAGE.replace(/<style>[\s\S]*?<\/style>/, "");
  for (const [, slash, name = "", rest = ""] of withoutStyle.matchAll(/<(\/?)([a-zA-Z][a-zA-Z0-9]*)([^>]*)>/g)) {
    if (slash === "/") {
      expect(open.pop()).toBe(name);
    } else if (!rest.endsWith("/") && name !== "meta" && name !== "br") {
      open.push(name);
    }
  }
  expect(open).toEqual([]);
});
