// A run's function workloads as a table, and their exceptions and lost writes in words.

import { formatCount, formatList, sumOf } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import { NOT_MEASURED, percentText, resultText } from "./cells.ts";
import { Citations, type CitedResult } from "./citations.ts";
import type { FunctionMetrics, FunctionRow } from "./function-schema.ts";
import { groupExceptions } from "./group-exceptions.ts";
import { EPISODES_SHOWN_MAX, PERCENTILE_SAMPLES_MIN, REDIRECTS_SHOWN_MAX } from "./limits.ts";
import { comparedPhasesOf } from "./medians.ts";
import { endedIn, type Percentile } from "./metrics.ts";
import type { Report } from "./report.ts";
import { findResult, functionRowsOf } from "./results.ts";

interface FunctionsTable {
  readonly head: readonly string[];
  /** The number of leading columns that are labels: the name, the region, and the phase if the run has several. */
  readonly labels: number;
  readonly rows: readonly (readonly string[])[];
}

/** Null without function workloads. A run with several phases has a row for each, since one for the whole run would hide what changed. */
export function functionsTable(report: Report): FunctionsTable | null {
  const functions = functionRowsOf(report);
  const phases = comparedPhasesOf(report);
  const hasP99 = (phases.length > 0 ? phases.flatMap((it) => it.functions ?? []) : functions).some(
    (row) => row.functionMs.count + row.failed >= PERCENTILE_SAMPLES_MIN.p99,
  );
  const tail = hasP99 ? "p99" : "p90";
  const rows = functions.flatMap((whole) => {
    const { name, region } = whole;
    const byPhase = phases.flatMap((phase) =>
      (phase.functions ?? [])
        .filter((row) => row.name === name && row.region === region && row.functionMs.count + row.failed > 0)
        .map((row) => [name, region, phase.name, ...cellsOf(row, { phase: phase.name, tail }, report)]),
    );
    return byPhase.length > 0
      ? byPhase
      : [[name, region, ...(phases.length > 0 ? [""] : []), ...cellsOf(whole, { phase: "", tail }, report)]];
  });
  const labels = ["function", "from", ...(phases.length > 0 ? ["phase"] : [])];
  const head = [
    ...labels,
    "operations",
    "p50",
    tail,
    "failed",
    "round trips",
    ...(hasConflicts(report) ? ["conflicts"] : []),
  ];
  return functions.length === 0 ? null : { head, labels: labels.length, rows };
}

function hasConflicts(report: Report): boolean {
  return functionRowsOf(report).some(({ conflicts = 0 }) => conflicts > 0);
}

/** One line per function that got a response, and one if it followed redirects; over all regions. */
export function statusLines({ functions = [] }: Report): readonly string[] {
  return [...Map.groupBy(functions, ({ name }) => name)].flatMap(([name, rows]) => {
    const all = rows.flatMap(({ statuses = {} }) => Object.entries(statuses)).sort(([a], [b]) => Number(a) - Number(b));
    const counts = [...Map.groupBy(all, ([status]) => status)].map(
      ([status, same]) =>
        `${status} (${formatCount(
          sumOf(same, ([, count]) => count),
          "time",
        )})`,
    );
    const redirects = redirectTexts(rows);
    return [
      ...(counts.length === 0 ? [] : [`${name} returned status ${formatList(counts)}.`]),
      ...(redirects.length === 0 ? [] : [`${name} was redirected ${formatList(redirects)}.`]),
    ];
  });
}

/** Such as `to /signin (status 303, 5 times)`, the most frequent first. */
function redirectTexts(rows: readonly FunctionRow[]): readonly string[] {
  const all = rows.flatMap(({ redirects = [] }) => redirects);
  const textOf = (target: string, same: typeof all): string => {
    const statuses = [...new Set(same.flatMap((it) => it.statuses))].sort().map(String);
    const count = sumOf(same, (it) => it.count);
    return `to ${target} (status ${formatList(statuses)}, ${formatCount(count, "time")})`;
  };
  const shown = [...Map.groupBy(all, ({ target }) => target)]
    .flatMap(([target, same]) => (target === null ? [] : { target, same, count: sumOf(same, (it) => it.count) }))
    .sort((a, b) => b.count - a.count)
    .slice(0, REDIRECTS_SHOWN_MAX);
  const others = all.filter((it) => !shown.some(({ target }) => target === it.target));
  return [
    ...shown.map(({ target, same }) => textOf(target, same)),
    ...(others.length === 0 ? [] : [textOf("other paths", others)]),
  ];
}

/** The functions that failed, the highest share first; empty if none did. */
export function failedFunctionsParagraphs(report: Report): readonly {
  readonly headline: string;
  readonly detail: string;
  readonly results: readonly CitedResult[];
}[] {
  const cite = new Citations();
  const percentOf = (row: FunctionMetrics): number => (100 * row.failed) / endedIn([row]);
  const failing = functionRowsOf(report)
    .filter(({ failed }) => failed > 0)
    .sort((a, b) => percentOf(b) - percentOf(a));
  const [headline, ...others] = failing.slice(0, EPISODES_SHOWN_MAX).map((row) => {
    const { name, region, failed, commits = 0, conflicts = 0 } = row;
    const cited = (field: string, value: number): number =>
      cite.number(`function.${field}`, value, { region, subject: name });
    const share = `${cited("failed", failed).toLocaleString("en-US")} of ${formatCount(cited("operations", endedIn([row])), `${name} operation`)}`;
    const rejected =
      conflicts === 0
        ? ""
        : `, and ${cited("conflicts", conflicts).toLocaleString("en-US")} of ${formatCount(cited("commits", commits), "commit")} had a conflict`;
    return `From ${placeOf(region)}, ${share} failed (${percentText(cited("failedPercent", percentOf(row)))})${rejected}.`;
  });
  const more = failing.length > EPISODES_SHOWN_MAX ? ["The table of functions has the other failures."] : [];
  return headline === undefined ? [] : [{ headline, detail: [...others, ...more].join(" "), results: cite.results }];
}

/** One line per function and distinct exception, with its count in each region. */
export function exceptionLines(report: Report): readonly string[] {
  return [...Map.groupBy(functionRowsOf(report), ({ name }) => name)].flatMap(([name, rows]) => {
    const all = rows.flatMap(({ region, exceptions }) => exceptions.map((it) => ({ ...it, region })));
    return groupExceptions(all.toSorted((a, b) => a.firstAtMs - b.firstAtMs)).map(({ total, members }) => {
      const counts = rows.flatMap(({ region }) => {
        const count = sumOf(members, (it) => (it.region === region ? it.count : 0));
        return count === 0 ? [] : `${formatCount(count, "time")} in ${region}`;
      });
      const place = total.place === null ? "" : ` at ${total.place}`;
      return `${name} failed ${formatList(counts)}${place}${total.hasOtherTexts ? ", with different messages, the first" : ""}: ${total.text}`;
    });
  });
}

/** Such as `8 acknowledged checkout operations (orders.ts:31)`; empty if no function lost a write. */
export function lostFunctionsText(report: Report, cite: Citations): string {
  const losing = functionRowsOf(report).filter(({ lost }) => lost > 0);
  return formatList(
    [...Map.groupBy(losing, ({ name }) => name)].map(([name, rows]) => {
      const lost = rows.reduce((sum, row) => sum + row.lost, 0);
      const places = [...new Set(rows.flatMap(({ lostAt }) => lostAt.flatMap(({ place }) => place ?? [])))];
      const count = formatCount(
        cite.number("function.lost", lost, { subject: name }),
        `acknowledged ${name} operation`,
      );
      return `${count}${places.length === 0 ? "" : ` (${places.join(", ")})`}`;
    }),
  );
}

function cellsOf(
  { name, region, functionMs, failed, roundTrips, commits = 0, conflicts = 0 }: FunctionMetrics,
  { phase, tail }: { readonly phase: string; readonly tail: Percentile },
  report: Report,
): readonly string[] {
  const percentiles = ["p50", tail].map((it) =>
    findResult(report, `functionMs.${it}`, { region, phase, subject: name }),
  );
  const most = roundTrips !== null && roundTrips.max > roundTrips.p50 ? ` (max ${roundTrips.max})` : "";
  const rejected =
    commits === 0 ? NOT_MEASURED : `${conflicts.toLocaleString("en-US")} of ${commits.toLocaleString("en-US")}`;
  return [
    (functionMs.count + failed).toLocaleString("en-US"),
    ...percentiles.map(resultText),
    failed.toLocaleString("en-US"),
    roundTrips === null ? NOT_MEASURED : `${roundTrips.p50}${most}`,
    ...(hasConflicts(report) ? [rejected] : []),
  ];
}
