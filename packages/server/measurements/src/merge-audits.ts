// Merges the audit results of all nodes, since any node may serve a client. For clients that send no context, one
// node's responses are checked against the reads that another served.
import { type ClientId, type DatacenterId, mustExist, sumOf } from "@kvorum/base";
import { versionstampToHex } from "@kvorum/keyspace";
import type { AuditExample, AuditGroup, AuditGroupTotals, AuditMissedVersion, NodeAudit } from "@kvorum/protocol";
import { DeliveredResponses, findViolations } from "./delivered-responses.ts";
import { DurationHistogram } from "./duration-histogram.ts";

export interface AuditTotals {
  readonly reads: number;
  readonly stale: number;
  readonly readYourWrites: number;
  readonly monotonicReads: number;
}

export interface AuditedReads extends AuditTotals {
  readonly group: AuditGroup;
  /** The datacenters that served these reads, sorted by name. */
  readonly datacenters: readonly DatacenterId[];
  /** Covers only the stale reads. */
  readonly staleness: DurationHistogram;
  readonly versionsMissedMax: number;
}

export interface FoundExample extends AuditExample {
  readonly datacenter: DatacenterId;
  /** The name of the client that wrote the missed version; null if unknown. */
  readonly writerName: string | null;
}

export interface AuditFindings {
  /** Groups with violations first, then by number of stale reads. */
  readonly groups: readonly AuditedReads[];
  /** Violations first, then the stalest. */
  readonly examples: readonly FoundExample[];
  /** Summed over all groups. */
  readonly totals: AuditTotals;
  /** Reads that were checked, but are in no group and no total because a node reached its limit of groups. */
  readonly readsUngrouped: number;
  /** Reads that a node did not check, so it is unknown whether they were stale. */
  readonly readsUnjudged: number;
  /** Stale reads that were not compared with all that their client had seen, so a violation may be missing from the totals. */
  readonly readsUncompared: number;
}

/** @param audits from different nodes, or from restarts of one node */
export function mergeAudits(audits: readonly NodeAudit[]): AuditFindings {
  const merged = new Map<string, MutableReads>();
  for (const { datacenter, groups } of audits) {
    for (const totals of groups) {
      const name = JSON.stringify(totals.group);
      merged.getOrInsertComputed(name, () => new MutableReads(totals.group)).add(datacenter, totals);
    }
  }
  const crossNode = crossNodeViolations(audits);
  for (const { kind, group } of crossNode) {
    merged.get(JSON.stringify(group))?.addViolation(kind);
  }
  const groups = [...merged.values()].sort(byFindings);
  return {
    groups,
    examples: examplesOf(audits, crossNode),
    totals: {
      reads: sumOf(groups, ({ reads }) => reads),
      stale: sumOf(groups, ({ stale }) => stale),
      readYourWrites: sumOf(groups, ({ readYourWrites }) => readYourWrites),
      monotonicReads: sumOf(groups, ({ monotonicReads }) => monotonicReads),
    },
    readsUngrouped: sumOf(audits, ({ readsUngrouped }) => readsUngrouped),
    readsUnjudged: sumOf(audits, ({ readsUnjudged }) => readsUnjudged),
    readsUncompared: sumOf(audits, ({ readsUncompared }) => readsUncompared),
  };
}

type PlacedExample = AuditExample & Pick<FoundExample, "datacenter">;

/** The violations that only another node's responses reveal. Those that the serving node has counted are skipped. */
function crossNodeViolations(audits: readonly NodeAudit[]): readonly PlacedExample[] {
  const nodes = audits.map(({ told: responses }) => new DeliveredResponses(responses));
  return audits.flatMap(({ datacenter, groups, openReads }) =>
    openReads.flatMap((read) => {
      const violated = findViolations(read, nodes);
      const { readAtMs, readEpoch, readIndex, stalenessMs, versionsMissed } = read;
      const { group } = mustExist(groups[read.group], "the group of an open read");
      const common = { group, datacenter, clientId: null, readAtMs, readEpoch, readIndex, stalenessMs, versionsMissed };
      const example = (kind: AuditExample["kind"], missed: AuditMissedVersion | null): PlacedExample[] =>
        missed === null ? [] : [{ kind, ...common, ...missed }];
      return [
        ...example("read_your_writes", read.readYourWrites ? null : violated.readYourWrites),
        ...example("monotonic_reads", read.monotonicReads ? null : violated.monotonicReads),
      ];
    }),
  );
}

/** One example per group and kind of violation is enough. */
function examplesOf(audits: readonly NodeAudit[], crossNode: readonly PlacedExample[]): readonly FoundExample[] {
  const examples = new Map<string, PlacedExample>();
  const ofNodes = audits.flatMap(({ datacenter, examples: kept }) => kept.map((each) => ({ ...each, datacenter })));
  for (const example of [...ofNodes, ...crossNode]) {
    const name = JSON.stringify([example.datacenter, example.kind, example.group]);
    examples.set(name, examples.get(name) ?? example);
  }
  const writerNameOf = writerNames(audits);
  return [...examples.values()]
    .map((example) => ({ ...example, writerName: writerNameOf(example) }))
    .sort(violationsThenStalest);
}

/** A client's name is user-supplied, or recorded by the node that acknowledged its commit. */
function writerNames(audits: readonly NodeAudit[]): (missed: AuditMissedVersion) => string | null {
  const byClient = new Map<ClientId, string>();
  for (const { clientId, group } of audits.flatMap(({ examples }) => examples)) {
    if (clientId !== null && group.clientName !== "") {
      byClient.set(clientId, group.clientName);
    }
  }
  const byCommit = new Map<string, string>();
  for (const { kind, client, versionstamp } of audits.flatMap(({ told: responses }) => responses)) {
    if (kind === "acknowledged") {
      byCommit.set(versionstampToHex(versionstamp), client);
    }
  }
  return ({ writer, versionstamp }) =>
    byCommit.get(versionstampToHex(versionstamp)) ?? (writer === null ? null : (byClient.get(writer) ?? null));
}

class MutableReads implements AuditedReads {
  readonly group: AuditGroup;
  readonly staleness = new DurationHistogram();
  datacenters: readonly DatacenterId[] = [];
  reads = 0;
  stale = 0;
  versionsMissedMax = 0;
  readYourWrites = 0;
  monotonicReads = 0;

  constructor(group: AuditGroup) {
    this.group = group;
  }

  add(datacenter: DatacenterId, totals: AuditGroupTotals): void {
    this.datacenters = [...new Set([...this.datacenters, datacenter])].sort();
    this.staleness.addEncoded(totals.staleness);
    this.reads += totals.reads;
    this.stale += totals.stale;
    this.versionsMissedMax = Math.max(this.versionsMissedMax, totals.versionsMissedMax);
    this.readYourWrites += totals.readYourWrites;
    this.monotonicReads += totals.monotonicReads;
  }

  addViolation(kind: AuditExample["kind"]): void {
    this.readYourWrites += Number(kind === "read_your_writes");
    this.monotonicReads += Number(kind === "monotonic_reads");
  }
}

function byFindings(one: AuditedReads, other: AuditedReads): number {
  const violations = (reads: AuditedReads): number => reads.readYourWrites + reads.monotonicReads;
  return violations(other) - violations(one) || other.stale - one.stale || other.reads - one.reads;
}

/** Sorts violations of a session guarantee before reads that are only stale, and within each, the stalest read first. */
export function violationsThenStalest(one: AuditExample, other: AuditExample): number {
  return Number(one.kind === "stale") - Number(other.kind === "stale") || other.stalenessMs - one.stalenessMs;
}
