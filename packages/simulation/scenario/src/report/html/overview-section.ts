// The summary at the top: each region's latency, replication lag and stale-read rate. The farthest region comes first,
// since it is the most memorable.

import { formatMs } from "@kvorum/base";
import { type Markup, markup, regionClass } from "@kvorum/drawing";
import { placeOf } from "@kvorum/wan";
import { isAmongFailures } from "../caveats.ts";
import { stalePercentText } from "../cells.ts";
import { isMeasured } from "../metrics.ts";
import type { RegionRow } from "../region-schema.ts";
import type { Report } from "../report.ts";
import { withMargin } from "../uncertainty.ts";
import { coloredRegions } from "./colored-regions.ts";
import { count, duration, moment } from "./metric.ts";

/** A metric with its label in the chart, which shows only medians. */
interface OverviewMetric {
  readonly name: "strongReadMs" | "writeMs" | "transactionMs" | "eventualReadMs" | "replicationLagMs";
  readonly label: string;
}

/** Operations served by the leader. One is chosen for all regions, so that they are comparable. */
const LEADER_METRICS = [
  { name: "strongReadMs", label: "strong read" },
  { name: "writeMs", label: "write" },
  { name: "transactionMs", label: "transaction" },
] as const satisfies readonly OverviewMetric[];
type LeaderMetric = (typeof LEADER_METRICS)[number];

const EVENTUAL_READ: OverviewMetric = { name: "eventualReadMs", label: "eventual read" };
const REPLICATION_LAG: OverviewMetric = { name: "replicationLagMs", label: "replication lag" };

/** More could not be read at a glance; the metrics table has them all. */
const REGIONS_MAX = 6;

/** A client region, with its path in report.json. */
interface PlacedRegion {
  readonly row: RegionRow;
  readonly path: string;
}

/** Null when no client read or wrote anything, and nothing went wrong. */
export function overviewSection(report: Report): Markup | null {
  const leaderMetric = leaderMetricOf(report);
  const regions = report.regions
    .map((row, i) => ({ row, path: `regions[${i}]` }))
    .filter(({ row }) => hasMedian(row, leaderMetric) || hasMedian(row, EVENTUAL_READ))
    .sort((a, b) => b.row[leaderMetric.name].p50 - a.row[leaderMetric.name].p50);
  const [farthest] = regions;
  const sentences = [
    ...outageSentence(report),
    ...lossSentence(report),
    ...(farthest === undefined ? [] : [farthestSentence(farthest, leaderMetric)]),
  ];
  return sentences.length === 0
    ? null
    : markup`<section id="answer">
<h2>${sentences}</h2>
${regions.length === 0 ? null : picture(report, regions.slice(0, REGIONS_MAX), [leaderMetric, EVENTUAL_READ, REPLICATION_LAG])}
</section>`;
}

function hasMedian(row: RegionRow, { name }: OverviewMetric): boolean {
  return isMeasured(row[name]) && !isAmongFailures(row, name, "p50");
}

/** The one that most regions measured. */
function leaderMetricOf({ regions }: Report): LeaderMetric {
  const regionsWith = ({ name }: LeaderMetric): number => regions.filter((row) => isMeasured(row[name])).length;
  return LEADER_METRICS.reduce<LeaderMetric>(
    (best, one) => (regionsWith(one) > regionsWith(best) ? one : best),
    LEADER_METRICS[0],
  );
}

/** Describes the longest outage; one that never ended is longer than any other. */
function outageSentence({ outages }: Report): readonly Markup[] {
  const [longest] = outages
    .map(({ atMs, rtoMs }, i) => ({ atMs, rtoMs, path: `outages[${i}]` }))
    .sort((a, b) => (b.rtoMs ?? Number.MAX_VALUE) - (a.rtoMs ?? Number.MAX_VALUE));
  if (longest === undefined) {
    return [];
  }
  const { atMs, rtoMs, path } = longest;
  return rtoMs === null
    ? [markup`Writes were unavailable from ${moment(`${path}.atMs`, atMs)} until the end. `]
    : [markup`Writes were unavailable for ${duration(`${path}.rtoMs`, rtoMs)}. `];
}

function lossSentence({ durability: { lost, lostUncertified } }: Report): readonly Markup[] {
  const what = lost === 1 ? "acknowledged write was" : "acknowledged writes were";
  const named =
    lostUncertified === 0
      ? markup`listed in a certificate`
      : markup`${count("durability.lostUncertified", lostUncertified)} of them uncertified`;
  return lost === 0 ? [] : [markup`${count("durability.lost", lost)} ${what} lost, ${named}. `];
}

function farthestSentence({ row, path }: PlacedRegion, leaderMetric: LeaderMetric): Markup {
  const { stale } = row.staleReads;
  const toLeader = hasMedian(row, leaderMetric)
    ? markup`, a ${leaderMetric.label} takes ${duration(`${path}.${leaderMetric.name}.p50`, row[leaderMetric.name].p50)}`
    : null;
  const nextDoor = hasMedian(row, EVENTUAL_READ)
    ? markup`, an eventual read ${toLeader === null ? "takes " : ""}${duration(`${path}.eventualReadMs.p50`, row.eventualReadMs.p50)}`
    : null;
  const staleness = stale === 0 ? null : markup`; ${stalePercentText(row)} of those are stale`;
  return markup`From ${placeOf(row.region)}${toLeader}${nextDoor}${staleness}.`;
}

function picture(report: Report, regions: readonly PlacedRegion[], metrics: readonly OverviewMetric[]): Markup {
  const longestMs = Math.max(
    ...regions.flatMap(({ row }) => metrics.map((it) => (hasMedian(row, it) ? (row[it.name]?.p50 ?? 0) : 0))),
  );
  return markup`<ul class="answer">${regions.map(
    ({ row, path }) => markup`<li class="${regionClass(coloredRegions(report), row.region)}">
<h3>${placeOf(row.region)} <small>${row.region}</small></h3>
<dl>${metrics.flatMap((metricValue) => bar({ row, path }, metricValue, longestMs))}</dl>
${staleShare(row)}
</li>`,
  )}</ul>
<p class="note">Medians. Replication lag: from a commit until a datacenter there has applied it.</p>`;
}

function bar({ row, path }: PlacedRegion, { name, label }: OverviewMetric, longestMs: number): readonly Markup[] {
  const distribution = row[name];
  if (isAmongFailures(row, name, "p50")) {
    return [markup`<div class="${name}"><dt>${label}</dt><dd style="--share:0">most failed</dd></div>`];
  }
  if (!isMeasured(distribution)) {
    return [];
  }
  const share = (distribution.p50 / longestMs).toFixed(3);
  return [
    markup`<div class="${name}"><dt>${label}</dt><dd style="--share:${share}">${duration(`${path}.${name}.p50`, distribution.p50)}</dd></div>`,
  ];
}

function staleShare(row: RegionRow): Markup | null {
  const { reads, stale, stalenessMs } = row.staleReads;
  const age =
    stale === 0
      ? null
      : markup`, up to ${withMargin(row, "staleReads.stalenessMs.max", stalenessMs.max, formatMs)} old`;
  return reads === 0 ? null : markup`<p><strong>${stalePercentText(row)}</strong> stale${age}</p>`;
}
