// Write outages with a breakdown of their duration, failovers with their cost, and recoveries.

import { formatBytes } from "@kvorum/base";
import { type Markup, markup, ScrollArea } from "@kvorum/drawing";
import { hasLostWrites } from "../episodes.ts";
import { outageLengthText } from "../outage-text.ts";
import type { Report } from "../report.ts";
import { faultTitle, notableRecoveries, WITH_LOST_WRITES } from "../summary.ts";
import type { FailoverRow, Outage, Recovery } from "../trace-schema.ts";
import { count, duration, metricValue, moment } from "./metric.ts";

/** In the bar's own units; the page scales it to its width. */
const BAR_WIDTH = 720;
const BAR_HEIGHT = 20;

const PARTS = [
  { name: "detectMs", className: "part-1", what: "until an election started" },
  { name: "electMs", className: "part-2", what: "until a leader was elected" },
  { name: "firstCommitMs", className: "part-3", what: "until a write was acknowledged" },
] as const;

/** Null if there was no outage. */
export function outagesSection(report: Report): Markup | null {
  const outages = (["outages", "otherOutages"] as const).flatMap((field) =>
    (report[field] ?? []).map((outage, i) => ({ outage, path: `${field}[${i}]` })),
  );
  if (outages.length === 0) {
    return null;
  }
  const longestMs = Math.max(1, ...outages.map(({ outage }) => (outage.unmeasured ? 0 : (outage.rtoMs ?? 0))));
  return markup`<p class="note">An outage lasts from the first failed write to the next acknowledged one, measured by a probe that writes at short intervals without retries, or else by the writes of a region's clients. It has three parts: until an election starts (detect), until a leader is elected or another region takes over (elect), and until a write commits (first commit).</p>
<ul class="legend">${PARTS.map(({ className, what }) => markup`<li class="${className}"><span class="dot"></span>${what}</li>`)}</ul>
<ol class="outages">${outages.map(({ outage, path }) => outageItem(outage, path, longestMs))}</ol>`;
}

function outageItem(outage: Outage, path: string, longestMs: number): Markup {
  const { region, atMs, rtoMs, fault, unmeasured } = outage;
  const length = outageLengthText(outage);
  const lasted =
    length === null
      ? markup`<strong class="bad">until the end</strong>`
      : markup`<strong>${rtoMs === null || unmeasured ? length : duration(`${path}.rtoMs`, rtoMs)}</strong>`;
  return markup`<li><p>${lasted} from ${moment(`${path}.atMs`, atMs)}, seen from ${region}${fault === null ? "" : `: ${fault}`}</p>
${bar(outage, longestMs)}
${partsLine(outage, path)}</li>`;
}

/** Draws an outage as one bar with a segment per stage. An outage without an election has a single segment, and one without an exact length no bar. */
function bar(outage: Outage, longestMs: number): Markup | null {
  if (outage.rtoMs === null || outage.unmeasured !== undefined) {
    return null;
  }
  const parts = PARTS.flatMap(({ name, className }) => {
    const partMs = outage[name];
    return partMs === null ? [] : [{ className, partMs }];
  });
  const drawn = parts.length === 0 ? [{ className: "part-0", partMs: outage.rtoMs }] : parts;
  let x = 0;
  return markup`<svg class="bar" viewBox="0 0 ${BAR_WIDTH} ${BAR_HEIGHT}" preserveAspectRatio="none" aria-hidden="true">${drawn.map(
    ({ className, partMs }) => {
      const from = x;
      x += (partMs / longestMs) * BAR_WIDTH;
      return markup`<rect class="${className}" x="${from.toFixed(1)}" y="0" width="${(x - from).toFixed(1)}" height="${BAR_HEIGHT}"/>`;
    },
  )}</svg>`;
}

function partsLine(outage: Outage, path: string): Markup | null {
  const parts = PARTS.flatMap(({ name, className, what }) => {
    const partMs = outage[name];
    return partMs === null
      ? []
      : [markup`<li class="${className}"><span class="dot"></span>${duration(`${path}.${name}`, partMs)} ${what}</li>`];
  });
  return parts.length === 0 ? null : markup`<ul class="legend">${parts}</ul>`;
}

/** Null when the primary region stayed where it was. */
export function failoversSection({ failovers }: Report): Markup | null {
  return failovers.length === 0
    ? null
    : markup`${failovers.map((failover, i) => failoverItem(failover, `failovers[${i}]`))}`;
}

function failoverItem(failover: FailoverRow, path: string): Markup {
  const { atMs, toRegion, forced, epoch, certificate } = failover;
  return markup`<div class="failover"><h3>${forced ? "Forced" : "Planned"}, to ${toRegion} <small>at ${moment(`${path}.atMs`, atMs)}, epoch ${count(`${path}.epoch`, epoch)}</small></h3>
${certificate === null ? markup`<p class="note">Nothing was lost: the region had every entry before it took over.</p>` : certificateOf(certificate, `${path}.certificate`)}</div>`;
}

function certificateOf(certificate: NonNullable<FailoverRow["certificate"]>, path: string): Markup {
  const { entries, commits, bytes, oldestAgeMs, spanMs, versionstamps } = certificate;
  const lost =
    commits === null
      ? markup`the contents of ${count(`${path}.entries`, entries)} entries that could not be read from any disk`
      : markup`${count(`${path}.commits`, commits)} commits in ${count(`${path}.entries`, entries)} entries`;
  const size = bytes === null ? null : markup`, ${count(`${path}.bytes`, bytes)} bytes`;
  const span = spanMs == null ? null : markup`, written within ${duration(`${path}.spanMs`, spanMs)}`;
  const age =
    oldestAgeMs === null
      ? null
      : markup`; the oldest was committed ${duration(`${path}.oldestAgeMs`, oldestAgeMs)} before the failover began`;
  return markup`<p>Lost-write certificate: ${lost}${size}${span}${age}.</p>
${versionstamps.length === 0 ? null : markup`<details><summary>Their versionstamps</summary><p class="versionstamps">${versionstamps.map((versionstamp) => markup`<code>${versionstamp}</code> `)}</p></details>`}`;
}

/** Null if no fault set a region back. */
export function recoveriesSection(report: Report): Markup | null {
  const recoveries = notableRecoveries(report);
  if (recoveries.length === 0) {
    return null;
  }
  const rows = recoveries.map((it) => recoveryRow(report, it, `recoveries[${report.recoveries?.indexOf(it)}]`));
  return markup`${ScrollArea({
    name: "Recovery by fault and region",
    children: markup`<table>
<thead><tr><th>Region</th><th>fault</th><th>time to catch up</th><th>peak lag${report.failovers.some(hasLostWrites) ? `, ${WITH_LOST_WRITES}` : ""}</th><th>entries lacked</th><th>data lacked</th><th>snapshot</th></tr></thead>
<tbody>${rows}</tbody>
</table>`,
  })}
<p class="note">The time to catch up counts from the end of the fault until the lag of the region's slowest datacenter is back to normal. Peak lag is the age of the oldest write that this datacenter lacked, even one that a failover then discarded. What the region lacked was committed and on none of its disks; another region may have had it.</p>`;
}

function catchUpCell(catchUpMs: number | null, path: string): Markup | string {
  if (catchUpMs === null) {
    return markup`<strong class="bad">still behind when the load ended</strong>`;
  }
  return catchUpMs === 0 ? "as soon as the fault ended" : duration(`${path}.catchUpMs`, catchUpMs);
}

function recoveryRow(report: Report, recovery: Recovery, path: string): Markup {
  const { region, catchUpMs, peakLagMs, peakExposure: risk, neededSnapshot } = recovery;
  const cells = [
    faultTitle(report, recovery),
    catchUpCell(catchUpMs, path),
    duration(`${path}.peakLagMs`, peakLagMs),
    risk === null ? "–" : count(`${path}.peakExposure.entries`, risk.entries),
    risk?.bytes == null
      ? "–"
      : metricValue({ path: `${path}.peakExposure.bytes`, value: risk.bytes, format: formatBytes }),
    neededSnapshot ? "yes" : "no",
  ];
  return markup`<tr><th scope="row">${region}</th>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>`;
}
