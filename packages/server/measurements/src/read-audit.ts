// Audits eventual reads at one replica (docs/guides/audit.md): keys, origin, call site, staleness and violated session
// guarantees. Reads served during the audit are counted once they have a verdict.
//
// For clients that send no context (KV Connect), it also records this node's responses. Other nodes' responses are only
// known after merging (merge-audits.ts), so stale reads that may be violations stay open.
//
// Nothing is stored outside an audit. Memory is bounded, and overflow is counted.
import {
  createInstantMs,
  createWallMs,
  type DatacenterId,
  type InstantMs,
  type Region,
  type WallMs,
} from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import type { AuditMetadata } from "@kvorum/kv";
import type { AuditGroup, AuditPlan, AuditResponse, NodeAudit } from "@kvorum/protocol";
import type { Clock } from "@kvorum/replica";
import { prefixText } from "./audit-key-text.ts";
import { AuditedGroup } from "./audited-group.ts";
import { AUDIT_GROUPS_MAX } from "./limits.ts";
import { violationsThenStalest } from "./merge-audits.ts";
import type { ReadVerdict } from "./read-verdict.ts";
import { RememberedClients } from "./remembered-clients.ts";

export interface ReadAuditOptions {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly clock: Pick<Clock, "now" | "wallNow">;
}

/** The replica's counts of reads without a verdict. */
export interface ReadsAtReplica {
  /** When the oldest read awaiting a verdict was served; null if there is none. */
  readonly awaitingSinceMs: InstantMs | null;
  /** Reads left undecided since the replica started. */
  readonly unjudged: number;
}

interface Audit {
  readonly plan: AuditPlan;
  readonly startedAtMs: InstantMs;
  readonly startedAtWallMs: WallMs;
  readonly uncheckedBefore: number;
  readonly groups: Map<string, AuditedGroup>;
  readonly clients: RememberedClients;
  /** Later reads are not counted. Infinity while the audit runs. */
  stoppedAtMs: number;
  readsUngrouped: number;
  /** Stale reads whose client sent no context and is not tracked, so a violation cannot be detected. */
  staleWithoutContext: number;
}

export class ReadAudit {
  readonly #options: ReadAuditOptions;
  #audit: Audit | null = null;

  constructor(options: ReadAuditOptions) {
    this.#options = options;
  }

  /** Discards the running audit, if any. */
  start(plan: AuditPlan, { unjudged }: Pick<ReadsAtReplica, "unjudged">): void {
    const { clock } = this.#options;
    this.#audit = {
      plan,
      startedAtMs: clock.now(),
      startedAtWallMs: clock.wallNow(),
      uncheckedBefore: unjudged,
      groups: new Map(),
      clients: new RememberedClients(),
      stoppedAtMs: Number.POSITIVE_INFINITY,
      readsUngrouped: 0,
      staleWithoutContext: 0,
    };
  }

  /** Reads already served are still counted when their verdict arrives. */
  stop(): void {
    if (this.#audit !== null) {
      this.#audit.stoppedAtMs = Math.min(this.#audit.stoppedAtMs, this.#options.clock.now());
    }
  }

  get isRunning(): boolean {
    return this.#audit?.stoppedAtMs === Number.POSITIVE_INFINITY;
  }

  /** Audit metadata for a read that a tracked client sends now. @param clientName the user-supplied name */
  auditMetadataOf(client: { readonly name: string; readonly clientName: string }): AuditMetadata {
    const { name, clientName } = client;
    const remembered = { name, askedAtMs: this.#options.clock.now() };
    return { clientId: null, clientName, callSite: "", acknowledged: [], seen: null, remembered };
  }

  /** Records a response delivered to a tracked client. Does nothing outside an audit. */
  told(client: string, kind: AuditResponse["kind"], versionstamp: Versionstamp): void {
    if (this.isRunning) {
      this.#audit?.clients.told({ client, kind, versionstamp, atMs: this.#options.clock.now() });
    }
  }

  /** Counts only eventual reads and watch updates, which are no fresher at any level except strong. */
  readChecked(verdict: ReadVerdict): void {
    const audit = this.#audit;
    // An undecided read is among the replica's `unjudged`, and counts here only if it is known to have been stale.
    if (audit === null || !isAudited(verdict, audit) || (verdict.isUndecided && verdict.missed === null)) {
      return;
    }
    const group = groupOf(verdict, audit.plan);
    const name = nameOf(group);
    const known = audit.groups.get(name);
    if (known !== undefined) {
      count(verdict, known, audit);
    } else if (audit.groups.size < AUDIT_GROUPS_MAX) {
      const added = new AuditedGroup(group, audit.groups.size, this.#options.clock);
      audit.groups.set(name, added);
      count(verdict, added, audit);
    } else {
      audit.readsUngrouped += 1;
    }
  }

  take(reads: ReadsAtReplica): NodeAudit {
    const { datacenter, region } = this.#options;
    const audit = this.#audit;
    if (audit === null) {
      return { datacenter, region, ...NOTHING };
    }
    const groups = [...audit.groups.values()];
    const { notes } = audit.clients;
    return {
      datacenter,
      region,
      status: audit.stoppedAtMs === Number.POSITIVE_INFINITY ? "running" : "stopped",
      plan: audit.plan,
      startedAtMs: audit.startedAtWallMs,
      openForMs: this.#openForMs(audit, reads),
      readsUngrouped: audit.readsUngrouped,
      readsUnjudged: reads.unjudged - audit.uncheckedBefore,
      groups: groups.map(({ totals }) => totals),
      examples: groups
        .flatMap(({ examples }) => examples)
        .sort(violationsThenStalest)
        .slice(0, audit.plan.examplesMax),
      ...notes,
      readsUncompared: notes.readsUncompared + audit.staleWithoutContext,
    };
  }

  /** Only the audit's own reads count, not those served before or after it. */
  #openForMs({ startedAtMs, stoppedAtMs }: Audit, { awaitingSinceMs }: ReadsAtReplica): number | null {
    if (awaitingSinceMs === null || awaitingSinceMs >= stoppedAtMs) {
      return null;
    }
    return this.#options.clock.now() - createInstantMs(Math.max(awaitingSinceMs, startedAtMs));
  }
}

const NOTHING = {
  status: "none",
  plan: null,
  startedAtMs: createWallMs(0),
  openForMs: null,
  readsUngrouped: 0,
  readsUnjudged: 0,
  groups: [],
  examples: [],
  told: [],
  openReads: [],
  readsUncompared: 0,
} as const;

function isAudited({ kind, level, readAtMs }: ReadVerdict, { startedAtMs, stoppedAtMs }: Audit): boolean {
  return (level === "eventual" || kind === "watch") && readAtMs >= startedAtMs && readAtMs < stoppedAtMs;
}

function count(verdict: ReadVerdict, group: AuditedGroup, audit: Audit): void {
  audit.staleWithoutContext += Number(verdict.missed !== null && verdict.audit === null);
  const remembered = verdict.missed === null ? undefined : verdict.audit?.remembered;
  group.add(verdict, remembered === undefined ? verdict : audit.clients.verify(verdict, remembered, group));
}

function groupOf(
  { kind, database, ranges, clientRegion, source, audit }: ReadVerdict,
  { prefixParts }: AuditPlan,
): AuditGroup {
  return {
    database,
    keyPrefix: prefixText(ranges, prefixParts),
    clientRegion,
    source,
    readKind: kind,
    clientName: audit?.clientName ?? "",
    callSite: audit?.callSite ?? "",
  };
}

function nameOf({ database, keyPrefix, clientRegion, source, readKind, clientName, callSite }: AuditGroup): string {
  return [database, clientRegion, source, readKind, clientName, callSite, keyPrefix].join("\n");
}
