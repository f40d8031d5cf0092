// A run's function workloads as a table, and their exceptions and lost writes in words.
import { formatCount, formatList } from "@kvorum/base";
import { NOT_MEASURED, resultText } from "./cells.ts";
import type { Citations } from "./citations.ts";
import type { FunctionMetrics } from "./function-schema.ts";
import { PERCENTILE_SAMPLES_MIN } from "./limits.ts";
import { comparedPhasesOf } from "./medians.ts";
import type { Percentile } from "./metrics.ts";
import type { Report } from "./report.ts";
import { findResult } from "./results.ts";

interface FunctionsTable {
  readonly head: readonly string[];
  /** The number of leading columns that are labels: the name, the region, and the phase if the run has several. */
  readonly labels: number;
  readonly rows: readonly (readonly string[])[];
}

/** Null without function workloads. A run with several phases has a row for each, since one for the whole run would hide what changed. */
export function functionsTable(report: Report): FunctionsTable | null {
  const { functions = [] } = report;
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
  const head = [...labels, "operations", "p50", tail, "failed", "round trips"];
  return functions.length === 0 ? null : { head, labels: labels.length, rows };
}

/** One line per function and kind of exception, with the first that occurred in any region. */
export function exceptionLines({ functions = [] }: Report): readonly string[] {
  const all = functions.flatMap(({ name, region, exceptions }) => exceptions.map((it) => ({ ...it, name, region })));
  return [...Map.groupBy(all, ({ name, kind, place }) => JSON.stringify([name, kind, place])).values()].flatMap(
    (same) => {
      const [first] = same.toSorted((a, b) => a.firstAtMs - b.firstAtMs);
      const counts = same.map(({ region, count }) => `${formatCount(count, "time")} in ${region}`);
      return first === undefined
        ? []
        : `${first.name} failed ${formatList(counts)}${first.place === null ? "" : ` at ${first.place}`}: ${first.text}`;
    },
  );
}

/** Such as `8 acknowledged checkout operations (orders.ts:31)`; empty if no function lost a write. */
export function lostFunctionsText({ functions = [] }: Report, cite: Citations): string {
  const losing = functions.filter(({ lost }) => lost > 0);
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
  { name, region, functionMs, failed, roundTrips }: FunctionMetrics,
  { phase, tail }: { readonly phase: string; readonly tail: Percentile },
  report: Report,
): readonly string[] {
  const percentiles = ["p50", tail].map((it) =>
    findResult(report, `functionMs.${it}`, { region, phase, subject: name }),
  );
  const most = roundTrips !== null && roundTrips.max > roundTrips.p50 ? ` (max ${roundTrips.max})` : "";
  return [
    (functionMs.count + failed).toLocaleString("en-US"),
    ...percentiles.map(resultText),
    failed.toLocaleString("en-US"),
    roundTrips === null ? NOT_MEASURED : `${roundTrips.p50}${most}`,
  ];
}
