// Groups stale reads for a report by first key part and reader region, with the worst examples in full.
import type { ClientId } from "@kvorum/base";
import { createVersionstamp, versionstampToHex } from "@kvorum/keyspace";
import { DurationHistogram } from "@kvorum/measurements";
import type { AuditExample, AuditGroupTotals, NodeAudit } from "@kvorum/protocol";
import type { StaleExample, StaleGroup } from "@kvorum/report";
import { PROBE_KEY_PART, STALE_EXAMPLES_MAX } from "../limits.ts";

/** The violations of session guarantees that the clients of one region saw. */
export interface RegionViolations {
  readonly region: string;
  readonly readYourWrites: number;
  readonly monotonicReads: number;
}

export interface StaleReadsOptions {
  /** The results of one audit, from every node that responded. */
  readonly audits: readonly NodeAudit[];
  /** The start of the load in wall-clock time, which audits use. */
  readonly originWallMs: number;
  /** The name of a client; undefined if it does not belong to the run. */
  readonly clientNameOf: (id: ClientId) => string | undefined;
}

/** Groups with most stale reads first, equal ones by their names; those of probes, which are stale by design, are left out. */
export function staleGroupsFrom(options: StaleReadsOptions): readonly StaleGroup[] {
  const grouped = Map.groupBy(groupsOf(options.audits), ({ group }) => nameOf(group));
  return [...grouped]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, parts]) => staleGroup(parts, options))
    .sort((a, b) => b.stale - a.stale || b.reads - a.reads);
}

/** Per client region. */
export function violationsFrom(audits: readonly NodeAudit[]): readonly RegionViolations[] {
  const byRegion = Map.groupBy(groupsOf(audits), ({ group }) => group.clientRegion);
  return [...byRegion].map(([region, groups]) => ({
    region,
    readYourWrites: groups.reduce((sum, { readYourWrites }) => sum + readYourWrites, 0),
    monotonicReads: groups.reduce((sum, { monotonicReads }) => sum + monotonicReads, 0),
  }));
}

function groupsOf(audits: readonly NodeAudit[]): readonly AuditGroupTotals[] {
  return audits.flatMap(({ groups }) => groups).filter(({ group }) => !isProbe(group));
}

/** A script's probe reads the key of the script's write beside its own. */
function isProbe({ keyPrefix }: { readonly keyPrefix: string }): boolean {
  return keyPrefix.includes(JSON.stringify([PROBE_KEY_PART]));
}

function nameOf({ keyPrefix, clientRegion }: AuditGroupTotals["group"]): string {
  return `${clientRegion} ${keyPrefix}`;
}

function staleGroup(parts: readonly AuditGroupTotals[], options: StaleReadsOptions): StaleGroup {
  const { keyPrefix = "", clientRegion = "" } = parts[0]?.group ?? {};
  const staleness = new DurationHistogram();
  for (const part of parts) {
    staleness.addEncoded(part.staleness);
  }
  return {
    keyPrefix,
    region: clientRegion,
    reads: parts.reduce((sum, { reads }) => sum + reads, 0),
    stale: parts.reduce((sum, { stale }) => sum + stale, 0),
    stalenessMsP50: staleness.percentileMs(50),
    stalenessMsMax: staleness.percentileMs(100),
    examples: options.audits
      .flatMap((audit) =>
        audit.examples
          .filter(({ group }) => group.keyPrefix === keyPrefix && group.clientRegion === clientRegion)
          .map((example) => staleExample(example, audit, options)),
      )
      .sort(worstFirst)
      .slice(0, STALE_EXAMPLES_MAX),
  };
}

/** A violated guarantee ranks above an old value. */
export function worstFirst(a: StaleExample, b: StaleExample): number {
  const rank = ({ violation }: StaleExample): number => (violation === null ? 1 : 0);
  return rank(a) - rank(b) || b.stalenessMs - a.stalenessMs;
}

function staleExample(
  example: AuditExample,
  { datacenter }: NodeAudit,
  { originWallMs, clientNameOf }: StaleReadsOptions,
): StaleExample {
  const { group, readEpoch: epoch, readIndex: index, writer } = example;
  const sinceStartMs = (atMs: number): number => atMs - originWallMs;
  return {
    key: example.key,
    clientRegion: group.clientRegion,
    reader: group.clientName || shortId(example.clientId) || "unknown",
    datacenter,
    readAtMs: sinceStartMs(example.readAtMs),
    readAtVersionstamp: versionstampToHex(createVersionstamp({ epoch, index, position: 0 })),
    newerVersionstamp: versionstampToHex(example.versionstamp),
    committedAtMs: sinceStartMs(example.committedAtMs),
    writer: writer === null ? null : (clientNameOf(writer) ?? shortId(writer)),
    stalenessMs: example.stalenessMs,
    versionsMissed: example.versionsMissed,
    violation: VIOLATIONS[example.kind],
  };
}

const VIOLATIONS = {
  stale: null,
  read_your_writes: "read-your-writes",
  monotonic_reads: "monotonic-reads",
} as const satisfies Record<AuditExample["kind"], StaleExample["violation"]>;

/** Enough of it to tell clients apart. */
function shortId(id: ClientId | null): string | null {
  return id === null ? null : id.slice(0, SHORT_ID_LENGTH);
}

const SHORT_ID_LENGTH = 8;
