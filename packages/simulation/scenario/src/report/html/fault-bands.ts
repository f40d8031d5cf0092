// The faults of a run as numbered bands behind its charts, and their legend.
import { type FaultBand, formatMoment, type Markup, markup } from "@kvorum/drawing";
import type { Report } from "../report.ts";
import type { FaultRow } from "../trace-schema.ts";
import { moment } from "./metric.ts";

/** The time of the last event in the charts. */
export function endOfRunMs({ phases, faults, series }: Report): number {
  const pointsOf = (rows: readonly { readonly points: readonly { readonly atMs: number }[] }[]): readonly number[] =>
    rows.map(({ points }) => points.at(-1)?.atMs ?? 0);
  return Math.max(
    1,
    ...phases.map(({ toMs }) => toMs),
    ...faults.map(({ atMs, endedAtMs }) => endedAtMs ?? atMs),
    ...pointsOf(series.clients).map((atMs) => atMs + series.bucketMs),
    ...pointsOf(series.replicas),
    ...pointsOf(series.exposure),
  );
}

/** A failed injection has no band; an instantaneous or never healed fault is a line. */
export function faultBands(report: Report): readonly FaultBand[] {
  return report.faults.flatMap((fault, i) =>
    fault.failure === null
      ? [{ number: i + 1, title: titleOf(fault), fromMs: fault.atMs, toMs: fault.endedAtMs ?? fault.atMs }]
      : [],
  );
}

/** Null without faults. */
export function faultList({ faults }: Report): Markup | null {
  return faults.length === 0 ? null : markup`<ol class="faults">${faults.map(faultItem)}</ol>`;
}

function faultItem(fault: FaultRow, i: number): Markup {
  const { atMs, endedAtMs, detail, failure } = fault;
  const until = endedAtMs === null ? null : markup` to ${moment(`faults[${i}].endedAtMs`, endedAtMs)}`;
  return markup`<li><strong>${nameOf(fault)}</strong>, ${moment(`faults[${i}].atMs`, atMs)}${until}${detail === "" ? "" : `: ${detail}`}${failure === null ? null : markup` <span class="bad">(not done: ${failure})</span>`}</li>`;
}

function titleOf(fault: FaultRow): string {
  return `${nameOf(fault)}, from ${formatMoment(fault.atMs)}`;
}

function nameOf({ kind, target, name }: FaultRow): string {
  return `${kind} ${target}${name === null ? "" : ` (${name})`}`;
}
