// A cluster-wide audit: started and stopped on all nodes, and collected once the reads so far have a verdict.
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { Answered } from "@kvorum/launchers";
import type { AdminConnection, AuditPlan, NodeAudit, NodeStatus } from "@kvorum/protocol";
import { allowForDelay } from "@kvorum/wan";
import { AUDIT_EXAMPLES_DEFAULT, AUDIT_LATE_START_MS, AUDIT_VERDICTS_MS_MAX } from "../../limits.ts";

/** Poll interval while a report waits for the last verdicts. */
const AUDIT_POLL_INTERVAL_MS = 100;

export type AuditCalls = Pick<AdminConnection, "startAudit" | "stopAudit" | "takeAudit">;

/** A subset of ClusterConnections. */
export interface AuditConnections {
  of(datacenter: DatacenterId): Pick<AuditCalls, "startAudit">;
  askAll<Answer>(call: (node: AuditCalls) => Promise<Answer>): Promise<readonly Answered<Answer>[]>;
  statuses(): Promise<readonly Pick<NodeStatus, "datacenter" | "replicationDelayMs" | "adversaryBoundMs">[]>;
}

/** The nodes' results for the most recent audit. */
export interface ClusterAudit {
  readonly plan: AuditPlan;
  readonly status: "running" | "stopped";
  readonly audits: readonly NodeAudit[];
  /** Unresponsive nodes: their reads are missing. */
  readonly silent: readonly DatacenterId[];
  /** Nodes that restarted during the audit: their earlier reads are missing. The audit is resumed on them. */
  readonly restarted: readonly DatacenterId[];
  /** Nodes with reads that have no verdict yet, because they lack the latest writes. */
  readonly waiting: readonly DatacenterId[];
}

/** The result of starting or stopping an audit. */
export interface AuditOrder {
  /** An audit was running before the call. */
  readonly wasRunning: boolean;
  /** Unresponsive nodes, which missed the request. */
  readonly silent: readonly DatacenterId[];
}

/** Starts an audit on all nodes, replacing any running one. @throws KvorumError unreachable — no node responds */
export async function startAudit(
  connections: AuditConnections,
  { prefixParts }: Pick<AuditPlan, "prefixParts">,
): Promise<AuditOrder> {
  const before = await findAudit(connections, 0);
  const plan = { auditId: randomUUID(), prefixParts, examplesMax: AUDIT_EXAMPLES_DEFAULT };
  const silent = silentAmong(await connections.askAll((node) => node.startAudit(plan)));
  return { wasRunning: before?.status === "running", silent };
}

/** @throws KvorumError invalid_argument — no audit was started. unreachable — no node responds */
export async function stopAudit(connections: AuditConnections): Promise<AuditOrder> {
  const { status } = await mustFindAudit(connections, 0);
  const silent = silentAmong(await connections.askAll((node) => node.stopAudit()));
  return { wasRunning: status === "running", silent };
}

/**
 * Waits until every read served before the call has a verdict, for up to AUDIT_VERDICTS_MS_MAX more than a node holds writes back.
 * @param onLongWait is told the timeout if it is longer than that
 * @throws KvorumError invalid_argument — no audit was started. unreachable — no node responds
 */
export async function takeAudit(
  connections: AuditConnections,
  signal: AbortSignal,
  onLongWait?: (timeoutMs: number) => void,
): Promise<ClusterAudit> {
  const askedAtMs = performance.now();
  let timeoutMs: number | undefined;
  for (;;) {
    const waitedMs = performance.now() - askedAtMs;
    const found = await mustFindAudit(connections, waitedMs);
    if (found.waiting.length === 0 || waitedMs >= (timeoutMs ?? Infinity)) {
      await resumeAudit(connections, found);
      return found;
    }
    if (timeoutMs === undefined) {
      timeoutMs = await findVerdictTimeoutMs(connections, found.waiting);
      if (timeoutMs > AUDIT_VERDICTS_MS_MAX) {
        onLongWait?.(timeoutMs);
      }
    }
    await delay(AUDIT_POLL_INTERVAL_MS, undefined, { signal });
  }
}

/** A node checks a read only once it shows the writes that its delay or the adversary hid from that read. */
async function findVerdictTimeoutMs(connections: AuditConnections, waiting: readonly DatacenterId[]): Promise<number> {
  const statuses = (await connections.statuses()).filter(({ datacenter }) => waiting.includes(datacenter));
  const adversaryMs = Math.max(0, ...statuses.map(({ adversaryBoundMs }) => adversaryBoundMs ?? 0));
  return allowForDelay(AUDIT_VERDICTS_MS_MAX + adversaryMs, statuses);
}

async function mustFindAudit(connections: AuditConnections, waitedMs: number): Promise<ClusterAudit> {
  const found = await findAudit(connections, waitedMs);
  if (found === null) {
    throw new KvorumError("invalid_argument", "no audit was started on this cluster: run `kvorum audit start`");
  }
  return found;
}

/** Null if no audit was started. @param waitedMs time since the first request */
async function findAudit(connections: AuditConnections, waitedMs: number): Promise<ClusterAudit | null> {
  const answers = await connections.askAll((node) => node.takeAudit());
  const silent = silentAmong(answers);
  const audits = answers.flatMap(({ answer }) => (answer === null ? [] : [answer]));
  const newest = audits.reduce<NodeAudit | null>(
    (best, audit) => (audit.plan !== null && audit.startedAtMs > (best?.startedAtMs ?? 0) ? audit : best),
    null,
  );
  const plan = newest?.plan ?? null;
  if (plan === null) {
    return null;
  }
  const own = audits.filter((audit) => audit.plan?.auditId === plan.auditId);
  const startedAtMs = Math.min(...own.map((audit) => audit.startedAtMs));
  return {
    plan,
    status: own.some(({ status }) => status === "running") ? "running" : "stopped",
    audits: own,
    silent,
    restarted: audits
      .filter((audit) => !own.includes(audit) || audit.startedAtMs > startedAtMs + AUDIT_LATE_START_MS)
      .map(({ datacenter }) => datacenter),
    // Do not wait for reads served after the first request.
    waiting: own
      .filter(({ openForMs }) => openForMs !== null && openForMs >= waitedMs)
      .map(({ datacenter }) => datacenter),
  };
}

/** Resumes the running audit on restarted nodes. */
async function resumeAudit(
  connections: AuditConnections,
  { plan, status, audits, restarted }: ClusterAudit,
): Promise<void> {
  const knows = new Set(audits.map(({ datacenter }) => datacenter));
  const forgetful = status === "running" ? restarted.filter((datacenter) => !knows.has(datacenter)) : [];
  await Promise.allSettled(forgetful.map((datacenter) => connections.of(datacenter).startAudit(plan)));
}

/** @throws KvorumError unreachable — no node responds */
function silentAmong(answers: readonly Answered<unknown>[]): readonly DatacenterId[] {
  const silent = answers.filter(({ answered }) => !answered).map(({ datacenter }) => datacenter);
  if (silent.length === answers.length) {
    throw new KvorumError("unreachable", `none of the ${answers.length} datacenters answers`);
  }
  return silent;
}
