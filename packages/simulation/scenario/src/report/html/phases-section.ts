// The same metrics per phase: the effect of a fault, and the recovery.
import { type Markup, markup } from "@kvorum/drawing";
import type { PhaseRow, Report } from "../report.ts";
import { moment } from "./metric.ts";
import { metricsTable } from "./regions-section.ts";

/** Null for a single phase, whose metrics are those of the run. */
export function phasesSection(report: Report): Markup | null {
  if (report.phases.filter(({ recorded }) => recorded).length < 2) {
    return null;
  }
  return markup`<p class="note">Milliseconds, p50 and p99. Lag counts in the phase of the commit, and a stale read in the phase of the read.</p>
${report.phases.map((phase, i) => phaseTable(report, phase, i))}`;
}

function phaseTable(report: Report, phase: PhaseRow, i: number): Markup {
  const { name, fromMs, toMs, recorded, regions } = phase;
  const title = markup`<h3>${name} <small>${moment(`phases[${i}].fromMs`, fromMs)} to ${moment(`phases[${i}].toMs`, toMs)}${recorded ? "" : ", not recorded"}</small></h3>`;
  return markup`<div class="phase">${title}${recorded ? metricsTable(report, { name: `Metrics of phase ${i + 1}, ${name}`, rows: regions, path: `phases[${i}].regions` }) : null}</div>`;
}
