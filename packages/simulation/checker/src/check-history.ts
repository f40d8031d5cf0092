// Runs all checkers over one history.
//
// A checker with nothing to check has proved nothing: it is reported as skipped, with the reason, and never as passed.

import { checkBoundedStaleness, checkReportedAges } from "./check-bounded-staleness.ts";
import { checkConsistentPrefix } from "./check-consistent-prefix.ts";
import { checkDurability } from "./check-durability.ts";
import { checkExactlyOnce } from "./check-exactly-once.ts";
import { checkSessions } from "./check-session.ts";
import { checkStrictSerializability } from "./check-strict-serializability.ts";
import { type CommittedHistory, createCommittedHistory } from "./committed-history.ts";
import { pairOperations } from "./completed-operation.ts";
import type { HistoryEvent } from "./history.ts";
import type { ReplicatedLog } from "./replicated-log.ts";
import type { CheckerName, Verdict, Violation } from "./verdict.ts";

/** What is known besides the history itself. */
export interface CheckContext {
  /** The cluster's final log; null if it could not be read. */
  readonly log: ReplicatedLog | null;
  /** Versionstamps on the lost-write certificates of all forced failovers. */
  readonly certificate: ReadonlySet<string>;
  /** The maximum clock skew between two clients, in ms: 0 with a single clock. */
  readonly clockErrorMs: number;
  /** If set, the ages that reads report are checked too. It is how much slower than the history's clock a replica's may run. */
  readonly replicaDriftShareMax?: number;
}

export interface CheckerReport {
  readonly checker: CheckerName;
  readonly status: "passed" | "violated" | "skipped";
  readonly checked: number;
  readonly inconclusive: number;
  readonly violationsFound: number;
  /** Why it was skipped. */
  readonly reason: string | null;
}

export interface CheckResult {
  /** No checker found a violation. Not the same as proof: see the reports. */
  readonly ok: boolean;
  readonly reports: readonly CheckerReport[];
  readonly violations: readonly Violation[];
}

/**
 * Runs every applicable checker on a history.
 * @throws KvorumError invalid_argument — the events do not pair up (see pairOperations)
 */
export function checkHistory(events: readonly HistoryEvent[], context: CheckContext): CheckResult {
  return checkCommitted(createCommittedHistory(pairOperations(events), context.log), context);
}

/** The same for a history that is already combined with its log. */
export function checkCommitted(history: CommittedHistory, context: CheckContext): CheckResult {
  const { log, certificate, clockErrorMs, replicaDriftShareMax } = context;
  const cases: readonly { readonly checker: CheckerName; readonly result: Verdict | string }[] = [
    { checker: "strict-serializability", result: checkStrictSerializability(history) },
    {
      checker: "durability",
      result: log === null ? "the log of the cluster is not known" : checkDurability({ history, log, certificate }),
    },
    { checker: "exactly-once", result: checkExactlyOnce(history) },
    { checker: "session", result: checkSessions(history) },
    { checker: "consistent-prefix", result: checkConsistentPrefix(history) },
    { checker: "bounded-staleness", result: checkBoundedStaleness(history, { clockErrorMs }) },
    ...(replicaDriftShareMax === undefined
      ? []
      : [{ checker: "reported-age" as const, result: checkReportedAges(history, replicaDriftShareMax) }]),
  ];
  return {
    ok: cases.every(({ result }) => typeof result === "string" || result.violationsFound === 0),
    reports: cases.map(({ checker, result }) => reportOf(checker, result)),
    violations: cases.flatMap(({ result }) => (typeof result === "string" ? [] : result.violations)),
  };
}

function reportOf(checker: CheckerName, result: Verdict | string): CheckerReport {
  if (typeof result === "string") {
    return { checker, status: "skipped", checked: 0, inconclusive: 0, violationsFound: 0, reason: result };
  }
  const { checked, inconclusive, violationsFound } = result;
  const counts = { checker, checked, inconclusive, violationsFound };
  if (violationsFound > 0) {
    return { ...counts, status: "violated", reason: null };
  }
  return checked > 0
    ? { ...counts, status: "passed", reason: null }
    : { ...counts, status: "skipped", reason: "the history has no operations for this check" };
}
