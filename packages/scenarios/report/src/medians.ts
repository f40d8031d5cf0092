// The table that a report shows first: medians, which are reliable even with few samples. A run with several phases has a
// column for each, since a median of the whole run would hide what changed. Lag also has its p99, which objectives usually bound.

import { describeRoundTrips, placeOf } from "@kvorum/wan";
import { legendOf } from "./caveats.ts";
import { markedText, NOT_MEASURED } from "./cells.ts";
import { columnsFor } from "./region-metrics.ts";
import type { PhaseRow, Report } from "./report.ts";
import { findResult, type Result } from "./results.ts";

interface MediansTable {
  /** The headings of the labels, then those of the results. */
  readonly head: readonly string[];
  /** The first label is a region. */
  readonly rows: readonly { readonly labels: readonly string[]; readonly results: readonly (Result | undefined)[] }[];
  /** Empty unless the medians pool both sides of a failover, or the machine has distorted them. */
  readonly note: string;
}

/** With more rows of medians, the table by phase does not fit a screen together with the answer. */
const PHASE_ROWS_MAX = 18;

const LAG_P99 = { name: "replicationLagMs.p99", heading: "lag p99" };

/** The metrics that a run measured, with their headings. */
export function mediansOf(report: Report): readonly { readonly name: string; readonly heading: string }[] {
  const isAbove0 = (name: string): boolean =>
    report.regions.some(({ region }) => findResult(report, name, { region })?.high);
  return [
    ...columnsFor(report.regions).map(({ name, heading }) => ({ name: `${name}.p50`, heading })),
    ...(isAbove0("staleReads.reads") ? [{ name: "staleReads.percent", heading: "stale reads" }] : []),
    ...(isAbove0("operations.failed") ? [{ name: "operations.failedPercent", heading: "failed operations" }] : []),
  ];
}

/** The recorded phases; empty if the scenario wrote only one. The phase that the visibility probe adds has the same load. */
export function comparedPhasesOf({ phases }: Report): readonly PhaseRow[] {
  const recorded = phases.filter((phase) => phase.recorded);
  return recorded.filter(({ name }) => name !== "probe").length > 1 ? recorded : [];
}

export function mediansTable(report: Report): MediansTable {
  const medians = mediansOf(report);
  const phases = comparedPhasesOf(report).map(({ name }) => name);
  const byPhase = report.regions
    .flatMap(({ region }) =>
      medians.map(({ name, heading }) => ({
        labels: [region, heading],
        results: phases.map((phase) => findResult(report, name, { region, phase })),
      })),
    )
    .filter(({ results }) =>
      results.some((it) => it !== undefined && (it.high > 0 || !it.name.startsWith("operations."))),
    );
  if (phases.length > 1 && byPhase.length <= PHASE_ROWS_MAX) {
    return { head: ["medians by phase", "", ...phases], rows: byPhase, note: noiseNote(report, byPhase) };
  }
  // Here it is a column. By phase it would add a row per region, so only the details have it.
  const metrics = medians.flatMap((it) => (it.name === "replicationLagMs.p50" ? [it, LAG_P99] : it));
  const rows = report.regions
    .map(({ region }) => ({
      labels: [region],
      results: metrics.map(({ name }) => findResult(report, name, { region })),
    }))
    .filter(({ results }) => results.some((result) => result !== undefined));
  const pooled = report.failovers.length === 0 ? "" : "These medians cover the time before and after the failover.";
  return {
    head: ["medians", ...metrics.map(({ heading }) => heading)],
    rows,
    note: `${pooled} ${noiseNote(report, rows)}`.trim(),
  };
}

/** Sentences name places, and tables name regions. Empty if all regions are custom ones. */
export function regionKey({ regions }: Report): string {
  const names = regions.flatMap(({ region }) => (placeOf(region) === region ? [] : `${region} is ${placeOf(region)}`));
  return names.length === 0 ? "" : `${names.join(", ")}.`;
}

/** Where the round trips come from, and how accurate they are; empty if there are none. */
export function roundTripsNote({ roundTrips = [] }: Report): string {
  return describeRoundTrips(roundTrips);
}

function noiseNote({ busy }: Report, rows: MediansTable["rows"]): string {
  const isNoisy = rows.some(({ results }) => results.some((it) => it?.samples?.caveats.includes("scheduling")));
  const notes = [
    ...(isNoisy ? ["A noisy median is mostly scheduling delay on this machine; --on sim has none."] : []),
    ...(busy === undefined ? [] : [`Timings may be inflated: ${busy}.`]),
  ];
  return notes.join(" ");
}

/** For the details: p50 / p99 with their marks, of the whole run and of each phase. Each row starts with its region and metric. */
export function percentilesTable(report: Report): {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly legend: string;
} {
  const recorded = report.phases.filter((phase) => phase.recorded).map(({ name }) => name);
  const phases = recorded.length > 1 ? recorded : [];
  const rows = report.regions.flatMap((row) =>
    columnsFor([row]).map(({ name, heading }) => ({
      labels: [row.region, heading],
      pairs: ["", ...phases].map((phase) =>
        ["p50", "p99"].map((it) => findResult(report, `${name}.${it}`, { region: row.region, phase })),
      ),
    })),
  );
  return {
    head: ["p50 / p99", "", "whole run", ...phases],
    rows: rows.map(({ labels, pairs }) => [
      ...labels,
      ...pairs.map((pair) => (pair[0] ? pair.map(markedText).join(" / ") : NOT_MEASURED)),
    ]),
    legend: legendOf(rows.flatMap(({ pairs }) => pairs.flat())),
  };
}
