// A commit with all its attempts: a client that does not know the outcome retries with the same commit id, and the
// final result applies to all attempts.
import { mustExist } from "@kvorum/base";
import type { CompletedOperation, OperationOutcome } from "./completed-operation.ts";
import type { CheckRecord, MutationRecord } from "./history.ts";
import { commitIdToText, type LogCommit } from "./replicated-log.ts";

export interface LogicalCommit {
  /** In the order of invocation; at least one. */
  readonly attempts: readonly CompletedOperation[];
  /** The attempt with the most definite outcome. */
  readonly operation: CompletedOperation;
  readonly outcome: OperationOutcome;
  readonly versionstamp: string | null;
  readonly checks: readonly CheckRecord[];
  readonly mutations: readonly MutationRecord[];
  readonly failedChecks: readonly number[] | null;
  /** Of the first attempt: the earliest that it may have taken effect. */
  readonly invokedOrder: number;
  readonly invokedAtNs: number;
  /** Of the first attempt with a known outcome; Infinity if there is none. */
  readonly completedOrder: number;
  readonly completedAtNs: number;
}

/** Precedence of outcomes: an acknowledgement, then a failed check, then an unknown outcome. */
const OUTCOMES_BY_WEIGHT: readonly OperationOutcome[] = ["ok", "check_failed", "unknown", "refused"];

/** The commits of a history, in the order of their first invocation. */
export function logicalCommitsOf(operations: readonly CompletedOperation[]): readonly LogicalCommit[] {
  const attemptsById = new Map<string, CompletedOperation[]>();
  const attempts: CompletedOperation[][] = [];
  for (const operation of operations) {
    if (operation.kind !== "commit") {
      continue;
    }
    const id = operation.commitId === null ? null : commitIdToText(operation.commitId);
    const known = id === null ? undefined : attemptsById.get(id);
    if (known !== undefined) {
      known.push(operation);
      continue;
    }
    const list = [operation];
    attempts.push(list);
    if (id !== null) {
      attemptsById.set(id, list);
    }
  }
  return attempts.map(logicalCommitOf);
}

/** The commit as the log would have it at a versionstamp. */
export function logCommitOf(commit: LogicalCommit, versionstamp: string): LogCommit {
  const { mutations, operation } = commit;
  return { versionstamp, mutations, commitId: operation.commitId, committedAtNs: acknowledgedAtNs(commit) };
}

/** Null if it was never acknowledged. */
export function acknowledgedAtNs({ completedAtNs }: LogicalCommit): number | null {
  return Number.isFinite(completedAtNs) ? completedAtNs : null;
}

function logicalCommitOf(attempts: readonly CompletedOperation[]): LogicalCommit {
  const operation = mustExist(decisiveOf(attempts), "an attempt");
  const first = mustExist(attempts[0], "the first attempt");
  return {
    attempts,
    operation,
    outcome: operation.outcome,
    versionstamp: operation.versionstamp,
    checks: operation.checks,
    mutations: operation.mutations,
    failedChecks: operation.failedChecks,
    invokedOrder: first.invokedOrder,
    invokedAtNs: first.invokedAtNs,
    completedOrder: operation.completedOrder,
    completedAtNs: operation.completedAtNs,
  };
}

function decisiveOf(attempts: readonly CompletedOperation[]): CompletedOperation | undefined {
  for (const outcome of OUTCOMES_BY_WEIGHT) {
    const [earliest] = attempts
      .filter((attempt) => attempt.outcome === outcome)
      .toSorted((a, b) => a.completedOrder - b.completedOrder || a.id - b.id);
    if (earliest !== undefined) {
      return earliest;
    }
  }
  return undefined;
}
