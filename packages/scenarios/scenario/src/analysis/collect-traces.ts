// Collects a run's traces: the path of a write, and the writes that stale reads missed. Nodes are queried once they are
// quiescent after the load: late enough for pending stale-read checks, and early enough that they still have the traces
// of recent entries.

import { type Cluster, ClusterPoller } from "@kvorum/cluster";
import type { SpaceTime, SpaceTimeStep } from "@kvorum/drawing";
import type { AuditGroup, NodeTraces } from "@kvorum/protocol";
import type { StaleExample, StaleGroup } from "@kvorum/report";
import { STALE_SPACE_TIMES_MAX, VIOLATION_SPACE_TIMES_MAX } from "../limits.ts";
import { type AcknowledgedWrites, type Acknowledgement, indexOf } from "../recording/acknowledged-writes.ts";
import type { PlacedPhase } from "../run-plan.ts";
import {
  type DrawnWrite,
  isBetterKnown,
  roundedMs,
  type SpaceTimeContext,
  spaceTimeOf,
  stepsKnown,
  tracesOf,
} from "./space-time.ts";
import {
  type RegionViolations,
  type StaleReadsOptions,
  staleGroupsFrom,
  violationsFrom,
  worstFirst,
} from "./stale-reads.ts";
import { typicalWrites } from "./typical-writes.ts";

export interface Traces {
  /** A typical write, then the write missed by each kind of violation, then the worst other stale reads. */
  readonly spaceTimes: readonly SpaceTime[];
  readonly staleGroups: readonly StaleGroup[];
  readonly breaches: readonly RegionViolations[];
  /** The datacenters that store a quarantined branch. */
  readonly quarantinedIn: readonly string[];
}

export interface TracesOptions {
  readonly writes: AcknowledgedWrites;
  readonly plan: { readonly phases: readonly PlacedPhase[] };
  /** The start of the load, by the cluster's clock. */
  readonly originAtMs: number;
  readonly clientNameOf: StaleReadsOptions["clientNameOf"];
  /** The audit also counts the reads of an application and of other runs. */
  readonly isOfRun: (group: AuditGroup) => boolean;
}

/** Queries the nodes that respond. Never rejects. */
export async function collectTraces(cluster: Cluster, options: TracesOptions): Promise<Traces> {
  const { clock, nodes, topology } = cluster;
  const { originAtMs, clientNameOf, isOfRun } = options;
  const audits = (await answersOf(nodes.map((node) => node.takeAudit()))).map((audit) => ({
    ...audit,
    groups: audit.groups.filter(({ group }) => isOfRun(group)),
    examples: audit.examples.filter(({ group }) => isOfRun(group)),
  }));
  const originWallMs = clock.wallMs() - (clock.nowMs() - originAtMs);
  const staleGroups = staleGroupsFrom({ audits, originWallMs, clientNameOf });
  const { voters } = await new ClusterPoller(cluster).poll();
  const context: SpaceTimeContext = { topology, voters, originAtMs };
  return {
    spaceTimes: [
      ...(await typicalWrite(cluster, options, context)),
      ...(await missedWrites(cluster, { ...options, staleGroups }, context)),
    ],
    staleGroups,
    breaches: violationsFrom(audits),
    quarantinedIn: (
      await answersOf(nodes.map(async (node) => ((await node.listBranches()).length > 0 ? [node.datacenter] : [])))
    ).flat(),
  };
}

/** The typical write with the most complete trace; none if no node has one. */
async function typicalWrite(
  { nodes }: Cluster,
  options: TracesOptions,
  context: SpaceTimeContext,
): Promise<readonly SpaceTime[]> {
  const candidates = typicalWrites(options);
  const traces = await tracesFrom(nodes, candidates);
  const drawn = candidates.map((write) => ({ write, traces: tracesOf(traces, indexOf(write.versionstamp)) }));
  const best = drawn.reduce<DrawnWrite | null>(
    (found, one) => (found === null || isBetterKnown(one.traces, found.traces) ? one : found),
    null,
  );
  return best === null || stepsKnown(best.traces) === 0 ? [] : [spaceTimeOf(best, context)];
}

/**
 * The writes missed by violations and the worst stale reads, if a client of the run made them and a node has their
 * trace.
 */
async function missedWrites(
  { nodes }: Cluster,
  { writes, staleGroups }: TracesOptions & { readonly staleGroups: readonly StaleGroup[] },
  context: SpaceTimeContext,
): Promise<readonly SpaceTime[]> {
  const byVersionstamp = new Map(writes.all.map((write) => [write.versionstamp, write]));
  const worst = staleGroups.flatMap(({ examples }) => examples).sort(worstFirst);
  const missed = worst.flatMap((example) => {
    const write = byVersionstamp.get(example.newerVersionstamp);
    return write === undefined ? [] : [{ example, write }];
  });
  const drawn = [
    ...missed.filter(({ example }) => example.violation !== null).slice(0, VIOLATION_SPACE_TIMES_MAX),
    ...missed.filter(({ example }) => example.violation === null).slice(0, STALE_SPACE_TIMES_MAX),
  ];
  const traces = await tracesFrom(
    nodes,
    drawn.map(({ write }) => write),
  );
  return drawn.flatMap(({ example, write }) => {
    const known = tracesOf(traces, indexOf(write.versionstamp));
    return stepsKnown(known) === 0 ? [] : [staleSpaceTimeOf(example, { write, traces: known }, context)];
  });
}

async function tracesFrom(nodes: Cluster["nodes"], writes: readonly Acknowledgement[]): Promise<readonly NodeTraces[]> {
  // Several stale reads may have missed one write.
  const indexes = [...new Set(writes.map(({ versionstamp }) => indexOf(versionstamp)))];
  return indexes.length === 0 ? [] : await answersOf(nodes.map((node) => node.traceEntries(indexes)));
}

async function answersOf<T>(asked: readonly Promise<T>[]): Promise<readonly T[]> {
  const answers = await Promise.allSettled(asked);
  return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
}

/**
 * The diagram of a stale read and the in-flight write that it missed.
 * The trace of the missed write, with the read added.
 */
function staleSpaceTimeOf(example: StaleExample, missed: DrawnWrite, context: SpaceTimeContext): SpaceTime {
  const way = spaceTimeOf(missed, context);
  const reader = `reader in ${example.clientRegion}: ${example.reader}`;
  const read: SpaceTimeStep = { place: example.datacenter, what: "read", atMs: roundedMs(example.readAtMs) };
  const answered: SpaceTimeStep = { place: reader, what: "answered", atMs: roundedMs(example.readAtMs) };
  // Appended, so that the step indexes in the write's arrows stay valid.
  const steps = [...way.steps, read, answered];
  return {
    title: titleOf(example),
    sentence: sentenceOf(example),
    places: [...way.places, reader],
    steps,
    arrows: [...way.arrows, [steps.length - 2, steps.length - 1]],
  };
}

function titleOf({ violation, key }: StaleExample): string {
  switch (violation) {
    case null:
      return `A stale read of ${key}`;
    case "read-your-writes":
      return `A client did not read its own write to ${key}`;
    case "monotonic-reads":
      return `A client read ${key} older than it had read before`;
  }
}

function sentenceOf(example: StaleExample): string {
  const { reader, clientRegion, datacenter, versionsMissed, stalenessMs, writer } = example;
  const missed = versionsMissed === 1 ? "a version" : `${versionsMissed} versions, the first of them`;
  const by = writer === null ? "" : ` by ${writer}`;
  return `${reader} in ${clientRegion} was answered by ${datacenter} without ${missed} committed${by} ${Math.round(stalenessMs)} ms before.`;
}
