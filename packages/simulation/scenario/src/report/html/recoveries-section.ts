// What each fault cost the regions that it set back.
import { formatBytes, type Markup, markup, ScrollArea } from "@kvorum/drawing";
import type { Report } from "../report.ts";
import { faultTitle, notableRecoveries } from "../summary.ts";
import type { Recovery } from "../trace-schema.ts";
import { count, duration, metricValue } from "./metric.ts";

/** Null if no fault set a region back. */
export function recoveriesSection(report: Report): Markup | null {
  const recoveries = notableRecoveries(report);
  if (recoveries.length === 0) {
    return null;
  }
  const rows = recoveries.map((it) => recoveryRow(report, it, `recoveries[${report.recoveries?.indexOf(it)}]`));
  return markup`<section id="recovery">
<h2>What the faults cost</h2>
${ScrollArea({
  name: "Recovery by fault and region",
  children: markup`<table>
<thead><tr><th>Region</th><th>after</th><th>caught up in</th><th>peak lag</th><th>entries at risk</th><th>data at risk</th><th>snapshot</th></tr></thead>
<tbody>${rows}</tbody>
</table>`,
})}
<p class="note">The time to catch up counts from the end of the fault until the region's lag is back to normal. Data at risk was committed and on no disk of the region.</p>
</section>`;
}

function recoveryRow(report: Report, recovery: Recovery, path: string): Markup {
  const { region, catchUpMs, peakLagMs, peakExposure: risk, neededSnapshot } = recovery;
  const cells = [
    faultTitle(report, recovery),
    catchUpMs === null ? markup`<strong class="bad">not under load</strong>` : duration(`${path}.catchUpMs`, catchUpMs),
    duration(`${path}.peakLagMs`, peakLagMs),
    risk === null ? "–" : count(`${path}.peakExposure.entries`, risk.entries),
    risk?.bytes == null
      ? "–"
      : metricValue({ path: `${path}.peakExposure.bytes`, value: risk.bytes, text: formatBytes(risk.bytes) }),
    neededSnapshot ? "yes" : "no",
  ];
  return markup`<tr><th scope="row">${region}</th>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>`;
}
