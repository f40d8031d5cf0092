// Checks the answer of a report.json as a reader would: it parses the sentences, and uses none of the code that wrote them.
import type { Report } from "@kvorum/scenario";

type Cited = NonNullable<Report["answer"]>[number]["results"][number];

/** Each with its size, and what the name of a result in that unit contains. */
const UNITS: Readonly<Record<string, readonly [number, RegExp]>> = {
  ms: [1, /Ms/],
  s: [1e3, /Ms/],
  min: [6e4, /Ms/],
  h: [36e5, /Ms/],
  d: [864e5, /Ms/],
  days: [864e5, /Ms/],
  B: [1, /bytes/],
  kB: [1e3, /bytes/],
  MB: [1e6, /bytes/],
  GB: [1e9, /bytes/],
  "%": [1, /percent/i],
  "": [1, /^(?!.*(?:Ms|bytes|ercent))/],
};
const DAY_MS = 864e5;
const CLOCK = /(?:\w{3} \d+ \w{3} )?(\d\d):(\d\d)(?::(\d\d))?/g;
const NUMBER = /(?<![\w.-])(±|n=)?(\d+(?:,\d{3})*(?:\.(\d+))?)(%| (?:ms|s|min|h|d|days|[kMG]?B)\b)?/g;

/** One line per number that is no listed result, and per result that differs from the rows of the report. */
export function findUnexplainedNumbers(report: Report): readonly string[] {
  const startsAt = report.rampFiles?.[0]?.startsAt.slice(0, 19);
  const startMs = startsAt === undefined ? 0 : Date.parse(`${startsAt}Z`);
  return (report.answer ?? []).flatMap(({ text: whole, results }) => {
    const text = startsAt === undefined ? whole : whole.replace(startsAt.replace("T", " "), "");
    const clocks = [...text.matchAll(CLOCK)].filter(([, hours, minutes, seconds]) => {
      const atMs = 36e5 * Number(hours) + 6e4 * Number(minutes) + 1e3 * Number(seconds ?? 0);
      return !results.some(
        ({ name, value }) =>
          /(from|to)Ms$/.test(name) && Math.abs(((startMs + Number(value)) % DAY_MS) - atMs) <= (seconds ? 1e3 : 31e3),
      );
    });
    const numbers = [...text.replace(CLOCK, "").matchAll(NUMBER)].filter(
      (it) => !results.some((result) => isShownAs(result, it)),
    );
    return [
      ...[...clocks, ...numbers].map(([number]) => `${number} in: ${whole}`),
      ...results
        .filter((it) => rowValuesOf(report, it)?.includes(it.value) === false)
        .map((it) => `no row has ${JSON.stringify(it)}`),
    ];
  });
}

function isShownAs(
  { name, value, range, samples }: Cited,
  [, prefix, digits = "", decimals = "", unit = ""]: RegExpExecArray,
): boolean {
  const shown = Number(digits.replaceAll(",", ""));
  if (prefix !== undefined) {
    const marginPercent = 100 * Math.max(...(range ?? []).map((end) => Math.abs(Number(end) / Number(value) - 1)));
    return prefix === "n=" ? samples === shown : Math.abs(shown - marginPercent) <= 1;
  }
  const [size, names] = UNITS[unit.trim()] ?? [1, /^$/];
  return (
    names.test(name) &&
    [value, ...(range ?? [])].some((it) => it !== null && Math.abs(it / size - shown) <= 0.501 / 10 ** decimals.length)
  );
}

/** The values at the result's name in the report's rows; undefined for a result that combines several rows. */
function rowValuesOf(report: Report, { name, region, phase }: Cited): readonly unknown[] | undefined {
  const { backlogs, recoveries, outages, otherOutages, phases } = report;
  const own = <Row extends { readonly region: string }>(rows: readonly Row[] = []): readonly Row[] =>
    rows.filter((row) => region === undefined || row.region === region);
  const sources: readonly unknown[] = [
    report,
    ...(name === "operations.failed" ? [] : own((phases.find((it) => it.name === phase) ?? report).regions)),
    ...own(backlogs).map((backlog) => ({ backlog })),
    ...own(recoveries).flatMap((recovery) => [recovery, { recovery }]),
    ...outages.map((outage) => ({ outages: outage })),
    ...own(otherOutages).map((outage) => ({ otherOutages: outage })),
    ...own(report.series.exposure).flatMap(({ points }) => points.map((it) => ({ rpoExposure: it, atRisk: it }))),
  ];
  const values = sources
    .map((source) => name.split(".").reduce((at, field) => Object(at)[field], source))
    .filter((it) => it !== undefined);
  return values.length === 0 ? undefined : values;
}
