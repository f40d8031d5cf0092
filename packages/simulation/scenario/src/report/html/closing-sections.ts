// The last sections of the page: durability, workload counts, and how to reproduce the run.
import { formatMs, type Markup, markup } from "@kvorum/drawing";
import type { Report } from "../report.ts";
import type { WorkloadRow } from "../trace-schema.ts";
import { count, member, metricValue } from "./metric.ts";

/** The durability guarantee, and whether it was met. */
export function durabilitySection({ durability }: Report): Markup {
  const { acknowledged, lost, lostUncertified, datacentersDurableAtAckMin } = durability;
  return markup`<p class="note">After the run, every acknowledged write was looked up in the leader's log. Writes that a forced failover discarded count as lost, and are listed in its certificate.</p>
<dl class="numbers">
<div><dt>acknowledged</dt><dd>${count("durability.acknowledged", acknowledged)}</dd></div>
<div><dt>lost</dt><dd class="${lost > 0 ? "bad" : "good"}">${count("durability.lost", lost)}</dd></div>
<div><dt>lost and uncertified</dt><dd class="${lostUncertified > 0 ? "bad" : "good"}">${count("durability.lostUncertified", lostUncertified)}</dd></div>
<div><dt>minimum durable copies at acknowledgement</dt><dd>${count("durability.datacentersDurableAtAckMin", datacentersDurableAtAckMin)}</dd></div>
</dl>`;
}

/** Null without workloads. */
export function workloadsSection({ workloads }: Report): Markup | null {
  return workloads.length === 0
    ? null
    : markup`<ul class="workloads">${workloads.map((workload, i) => workloadItem(workload, `workloads[${i}]`))}</ul>`;
}

function workloadItem({ name, kind, region, counts }: WorkloadRow, path: string): Markup {
  const numbers = Object.entries(counts).map(
    ([what, value]) =>
      markup`<div><dt>${what}</dt><dd>${metricValue({ path: member(`${path}.counts`, what), value, text: value.toLocaleString("en-US") })}</dd></div>`,
  );
  return markup`<li><strong>${name}</strong> <small>${kind}, in ${region}</small><dl class="counts">${numbers}</dl></li>`;
}

/** How to reproduce the run. */
export function reproductionSection(report: Report): Markup {
  return markup`<pre>${report.command}</pre>
<p class="note">Seed ${metricValue({ path: "seed", value: report.seed, text: String(report.seed) })} fixes the schedule, the keys and the emulated links; ${report.mode === "live" ? "real processes add their own timing" : "virtual time repeats exactly"}.</p>`;
}

/** What it was made of. */
export function footer(report: Report): Markup {
  return markup`<footer>${report.scenario} · topology ${report.topology.name} · started ${report.startedAt} · ${metricValue({ path: "durationMs", value: report.durationMs, text: formatMs(report.durationMs) })} recorded · kvorum ${report.versions.kvorum} · Node ${report.versions.node}</footer>`;
}
