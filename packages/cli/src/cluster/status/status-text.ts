// The cluster status as text.

import { counted, formatBytes, formatRoughMs, type Region } from "@kvorum/base";
import {
  type ClusterStatus,
  clusterAdvice,
  type DatacenterStatus,
  mergeProblems,
  nodeProblems,
  regionsCutOff,
  type Situation,
} from "@kvorum/cluster";
import type { RpoExposure } from "@kvorum/protocol";
import type { Column } from "@kvorum/report/table";
import { describeDelays } from "@kvorum/wan";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";

const COLUMNS: readonly Column[] = [
  { title: "datacenter", align: "left" },
  { title: "role", align: "left" },
  { title: "last", align: "right" },
  { title: "commit", align: "right" },
  { title: "applied", align: "right" },
  { title: "behind", align: "right" },
  { title: "age at most", align: "right" },
  { title: "replicates from", align: "left" },
];

/** A summary, a table of the datacenters, anomalies and advice; ends with a newline. */
export function formatStatus(situation: Situation, paint: Paint): string {
  if (situation.noRoute !== undefined) {
    return `${paint.warning(clusterAdvice(situation).join("\n  "))}\n`;
  }
  const found = situation.status;
  const cutOff = silentRegions(situation);
  const rows = found.datacenters.map((datacenter) => formatRow(datacenter, found, cutOff, paint));
  const nodes = found.datacenters.flatMap(({ node }) => node ?? []);
  const summary = `${formatLeaders(found, paint)} · term ${found.term} · epoch ${found.epoch} · primary region ${found.primaryRegion} · ${formatCounts(found)}`;
  const notes = [
    ...describeDelays(nodes).map((sentence) => `${sentence}\n`),
    ...[...formatSlow(found), ...clusterAdvice(situation), ...formatChange(found)].map(
      (note) => `${paint.warning(note)}\n`,
    ),
    ...mergeProblems(nodeProblems(nodes, situation.clusterFlag)).map(
      ({ where, what, remedy }) => `${paint.warning(`${where}: ${what}`)}\n  ${paint.faint(remedy)}\n`,
    ),
  ];
  const asides = [formatLease(found), formatExposures(found, cutOff)].filter((line) => line !== null);
  const faint = asides.map((line) => `${paint.faint(line)}\n`).join("");
  return `${summary}\n${faint}\n${formatTable(COLUMNS, rows, paint)}${notes.join("")}`;
}

function leadersOf({ datacenters }: ClusterStatus): readonly string[] {
  return datacenters.filter(({ node }) => node?.role === "leader").map(({ datacenter }) => datacenter);
}

function formatLeaders(status: ClusterStatus, paint: Paint): string {
  const leaders = leadersOf(status);
  if (leaders.length > 1) {
    return paint.bad(`✗ ${leaders.length} leaders: ${leaders.join(", ")}`);
  }
  if (status.leader === null && status.datacenters.some((it) => isTooSlow(it) && !it.learner)) {
    return `leader ${paint.warning("unknown")}`;
  }
  return `leader ${status.leader === null ? paint.bad("none") : paint.good(status.leader)}`;
}

function isTooSlow({ node, isSlow = false }: DatacenterStatus): boolean {
  return isSlow && node === null;
}

function formatCounts({ datacenters }: ClusterStatus): string {
  const up = datacenters.filter(({ node }) => node !== null).length;
  const slow = datacenters.filter(isTooSlow).length;
  if (slow === 0) {
    return `${up} of ${datacenters.length} datacenters up`;
  }
  const counts = Object.entries({ up, slow, down: datacenters.length - up - slow }).filter(([, count]) => count > 0);
  return `${counted(datacenters.length, "datacenter")}: ${counts.map(([state, count]) => `${count} ${state}`).join(", ")}`;
}

function formatSlow({ datacenters }: ClusterStatus): readonly string[] {
  const names = datacenters.filter(({ isSlow }) => isSlow).map(({ datacenter }) => datacenter);
  return names.length === 0
    ? []
    : [
        `running, but slow to answer: ${names.join(", ")}; the machine may be overloaded, and clients may still be served`,
      ];
}

function formatChange({ configuration: { voters, outgoing } }: ClusterStatus): readonly string[] {
  return outgoing.length === 0
    ? []
    : [`membership change in progress: voters ${outgoing.join(", ")} become ${voters.join(", ")}`];
}

/** Regions that receive no new entries: a partitioned one, or all others if the primary is partitioned. */
function silentRegions(situation: Situation): readonly Region[] {
  const { primaryRegion, datacenters } = situation.status;
  const cutOff = regionsCutOff(situation);
  const others = datacenters.map(({ region }) => region).filter((region) => region !== primaryRegion);
  return cutOff.includes(primaryRegion) ? others : cutOff;
}

/** The region lease, as the leader reports it. */
function formatLease({ datacenters, leader }: ClusterStatus): string | null {
  const lease = datacenters.find(({ datacenter }) => datacenter === leader)?.node?.lease ?? null;
  if (lease === null) {
    return null;
  }
  return lease.held
    ? `region lease: held (${formatRoughMs(lease.expiresInMs)} left unless renewed)`
    : "region lease: not held, so the primary region rejects writes until a majority of regions is reachable";
}

/** The RPO exposure of every other region; null if there is no other region, or no leader to report it. */
function formatExposures(
  { rpoExposure, datacenters, primaryRegion, leader }: ClusterStatus,
  cutOff: readonly Region[],
): string | null {
  const regions = new Set(datacenters.map(({ region }) => region));
  regions.delete(primaryRegion);
  if (regions.size === 0 || leader === null) {
    return null;
  }
  const isUpToDate = (region: Region): boolean => rpoExposure.find((one) => one.region === region)?.entries === 0;
  return [...regions].every(isUpToDate)
    ? "replication: every commit is on disk in all regions"
    : `replication: ${[...regions].map((region) => formatExposure(region, rpoExposure, cutOff)).join(" · ")}`;
}

/** Voters have no data on a region that has been partitioned since they started. */
function formatExposure(region: Region, exposures: readonly RpoExposure[], cutOff: readonly Region[]): string {
  const exposure = exposures.find((candidate) => candidate.region === region);
  if (exposure === undefined) {
    return `${region} ${cutOff.includes(region) ? "is cut off" : "has not reported"}`;
  }
  const { entries, bytes, ageMs } = exposure;
  const age = ageMs === null ? "age unknown" : `oldest ${ageMs.toFixed(1)} ms`;
  return entries === 0
    ? `${region} has every commit`
    : `${region} has not confirmed ${counted(entries, "entry", "entries")} (${formatBytes(bytes)}, ${age})`;
}

function formatRow(
  { datacenter, region, process, node, lagEntries, learner, refusal, isSlow }: DatacenterStatus,
  status: ClusterStatus,
  cutOff: readonly Region[],
  paint: Paint,
): readonly string[] {
  if (node === null) {
    const silence = refusal === undefined ? "silent" : "no access";
    const running = isSlow ? paint.warning("slow") : paint.bad(silence);
    const state = { running, paused: paint.warning("paused"), gone: paint.bad("down") }[process];
    // A datacenter outside the configuration was removed, or is in the cluster file and has not been added yet.
    const nonVoter = status.configuration.learners.includes(datacenter) ? "learner" : "not a member,";
    return [datacenter, `${learner ? nonVoter : "voter"} ${state}`, "", "", "", "", "", ""];
  }
  if (node.diverged !== null || node.removal !== null || node.isDirectoryLost) {
    // Such a node follows no leader, so it has neither a lag nor an age.
    return [
      datacenter,
      paint.bad(node.removal === null ? "stopped" : "removed"),
      `${node.lastIndex}`,
      `${node.commitIndex}`,
      `${node.appliedIndex}`,
      "",
      "",
      "",
    ];
  }
  return [
    datacenter,
    node.role === "leader" ? paint[leadersOf(status).length > 1 ? "bad" : "good"](node.role) : node.role,
    `${node.lastIndex}`,
    `${node.commitIndex}`,
    `${node.appliedIndex}`,
    // Without a leader, a node cannot know that it lacks nothing.
    lagEntries === null || (lagEntries === 0 && status.leader === null)
      ? "unknown"
      : formatLag(lagEntries, node.lagBytes),
    formatAge(node.freshnessAgeMs, cutOff.includes(region)),
    node.shipSource ?? "",
  ];
}

function formatAge(ageMs: number | null, isCutOff: boolean): string {
  if (ageMs === null) {
    return isCutOff ? "cut off" : "unknown";
  }
  return `${isCutOff ? "cut off, " : ""}${Math.ceil(ageMs)} ms`;
}

/** Bytes count entries that were received and not yet applied, not those still to arrive. */
function formatLag(entries: number, bytes: number): string {
  const text = counted(entries, "entry", "entries");
  return bytes === 0 ? text : `${text}, ${formatBytes(bytes)}`;
}
