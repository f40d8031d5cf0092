// The findings of `kvorum audit report`, filtered by its options.

import { formatDuration } from "@kvorum/base";
import { versionstampToHex } from "@kvorum/keyspace";
import { type AuditedReads, type AuditFindings, type FoundExample, mergeAudits } from "@kvorum/measurements";
import type { CommandReport } from "../../frame/run-command.ts";
import type { Paint } from "../../output/paint.ts";
import type { ProgressLine } from "../../output/progress-line.ts";
import { formatAudit } from "./audit-text.ts";
import { type AuditConnections, type ClusterAudit, takeAudit } from "./cluster-audit.ts";

export interface ReportAuditOptions {
  /** Groups and examples below this age are omitted; the totals still count them. */
  readonly minAge: number;
  /** The condition that gives exit code 1. */
  readonly failOn?: "stale" | "violations";
  readonly paint: Paint;
  readonly signal: AbortSignal;
  readonly progress?: ProgressLine;
}

const NO_READS_ADVICE = `Run the application after \`kvorum audit start\`. Strong, session and bounded reads are not audited.
Deno sends no consistency level over KV Connect: run a Deno program with \`kvorum dev\` or kvorum/register.
`;

export async function reportAudit(
  connections: AuditConnections,
  { minAge, failOn, paint, signal, progress }: ReportAuditOptions,
): Promise<CommandReport> {
  const audit = await takeAudit(connections, signal, (timeoutMs) =>
    progress?.show(`waiting up to ${formatDuration(timeoutMs)} for replicas that hold writes back on purpose`),
  );
  const all = mergeAudits(audit.audits);
  const shown = olderThan(all, minAge);
  const document = auditDocument(audit, shown);
  const text = formatAudit(audit, shown, paint);
  if (failOn !== undefined && all.totals.reads === 0) {
    const failure = `--fail-on ${failOn} fails because no eventual read was checked`;
    return {
      document: { ...document, failure },
      text: `${text}${paint.warning(failure)}\n${NO_READS_ADVICE}`,
      exitCode: 1,
    };
  }
  const isFound = failOn !== undefined && findingsOf(shown, failOn) > 0;
  if (failOn !== undefined && !isFound && isIncomplete(audit, all, failOn)) {
    const failure = `--fail-on ${failOn} fails because some reads were not checked`;
    return { document: { ...document, failure }, text: `${text}${paint.warning(failure)}\n`, exitCode: 1 };
  }
  return { document, text, exitCode: isFound ? 1 : 0 };
}

function isIncomplete(
  { silent, restarted, waiting }: ClusterAudit,
  findings: AuditFindings,
  finding: "stale" | "violations",
): boolean {
  const { readsUngrouped, readsUnjudged, readsUncompared } = findings;
  const reads = readsUngrouped + readsUnjudged + (finding === "violations" ? readsUncompared : 0);
  return reads + silent.length + restarted.length + waiting.length > 0;
}

function olderThan(findings: AuditFindings, minAgeMs: number): AuditFindings {
  return minAgeMs === 0
    ? findings
    : {
        ...findings,
        groups: findings.groups.filter(({ staleness }) => staleness.percentileMs(100) >= minAgeMs),
        examples: findings.examples.filter(({ stalenessMs }) => stalenessMs >= minAgeMs),
      };
}

function findingsOf({ groups }: AuditFindings, finding: "stale" | "violations"): number {
  return groups.reduce(
    (sum, { stale, readYourWrites, monotonicReads }) =>
      sum + (finding === "stale" ? stale : readYourWrites + monotonicReads),
    0,
  );
}

/** An audit's findings for scripts. */
function auditDocument(audit: ClusterAudit, findings: AuditFindings): object {
  const { plan, status, audits, silent, restarted, waiting } = audit;
  const { groups, examples, totals, readsUngrouped, readsUnjudged, readsUncompared } = findings;
  return {
    auditId: plan.auditId,
    status,
    startedAt: new Date(Math.min(...audits.map(({ startedAtMs }) => startedAtMs))).toISOString(),
    prefixParts: plan.prefixParts,
    silent,
    restarted,
    waiting,
    readsUngrouped,
    readsUnjudged,
    readsUncompared,
    ...totals,
    groups: groups.map(groupDocument),
    examples: examples.map(exampleDocument),
  };
}

function groupDocument({ group, staleness, ...counts }: AuditedReads): object {
  const { datacenters, reads, stale, versionsMissedMax, readYourWrites, monotonicReads } = counts;
  return {
    ...group,
    datacenters,
    reads,
    stale,
    stalenessMs: staleness.distribution(),
    versionsMissedMax,
    readYourWrites,
    monotonicReads,
  };
}

function exampleDocument({ kind, group, datacenter, clientId, writerName, ...read }: FoundExample): object {
  const { readAtMs, readEpoch, readIndex, stalenessMs, versionsMissed, ...missed } = read;
  return {
    kind,
    ...group,
    datacenter,
    clientId,
    readAt: new Date(readAtMs).toISOString(),
    readAtEntry: { epoch: readEpoch, index: readIndex },
    stalenessMs,
    versionsMissed,
    missed: {
      key: missed.key,
      versionstamp: versionstampToHex(missed.versionstamp),
      committedAt: new Date(missed.committedAtMs).toISOString(),
      writer: missed.writer,
      writerName,
    },
  };
}
