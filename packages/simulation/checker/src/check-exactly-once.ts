// Exactly once: however often a client retries a commit, the log has it once, and every attempt gets the same result.

import { signatureOf } from "./check-durability.ts";
import { type CommittedHistory, commitsOf } from "./committed-history.ts";
import { describeOperation } from "./completed-operation.ts";
import type { LogicalCommit } from "./logical-commit.ts";
import { commitIdToText, findBranch, type ReplicatedLog } from "./replicated-log.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

/**
 * Checks every commit that may have taken effect: its id, or without one its mutations, must appear in the log (given
 * or inferred) at most as often as it was submitted.
 */
export function checkExactlyOnce(history: CommittedHistory): Verdict {
  const builder = new VerdictBuilder("exactly-once");
  for (const commit of history.commits) {
    checkAnswers(commit, history.log, builder);
  }
  checkIds(history, builder);
  checkSignatures(history, builder);
  return builder.verdict();
}

/** All attempts with a known outcome have the same one. */
function checkAnswers({ attempts, operation }: LogicalCommit, log: ReplicatedLog, builder: VerdictBuilder): void {
  for (const attempt of attempts) {
    const isReported = attempt.outcome === "ok" || attempt.outcome === "check_failed";
    const isSame = attempt.outcome === operation.outcome && attempt.versionstamp === operation.versionstamp;
    if (isReported && !isSame && !isLost(log, operation.versionstamp) && !isLost(log, attempt.versionstamp)) {
      builder.violate(
        `one commit returned two outcomes: ${describeOperation(operation)} ${describePlace(operation.versionstamp)}, ${describeOperation(attempt)} ${describePlace(attempt.versionstamp)}`,
        attempt,
        operation,
      );
    }
  }
}

/** A commit of a lost branch may be retried in the next epoch. */
function isLost(log: ReplicatedLog, versionstamp: string | null): boolean {
  return versionstamp !== null && findBranch(log, versionstamp) !== null;
}

function describePlace(versionstamp: string | null): string {
  return versionstamp === null ? "without effect" : `at ${versionstamp}`;
}

function checkIds({ log, commits }: CommittedHistory, builder: VerdictBuilder): void {
  const byId = new Map<string, LogicalCommit>();
  for (const commit of commits) {
    const { commitId } = commit.operation;
    if (commitId !== null) {
      byId.set(commitIdToText(commitId), commit);
    }
  }
  for (const lineage of [log.commits, ...log.branches.map((branch) => branch.commits)]) {
    const firstById = new Map<string, string>();
    for (const { commitId, versionstamp } of lineage) {
      if (commitId === null) {
        continue;
      }
      const id = commitIdToText(commitId);
      const first = firstById.get(id);
      firstById.set(id, first ?? versionstamp);
      if (first !== undefined && first !== versionstamp) {
        builder.violate(
          `commit ${id} appears in the log twice, at ${first} and at ${versionstamp}`,
          byId.get(id)?.operation,
        );
      }
    }
  }
}

function checkSignatures(history: CommittedHistory, builder: VerdictBuilder): void {
  const asked = new Map<string, LogicalCommit[]>();
  for (const commit of history.commits) {
    if ((commit.outcome === "ok" || commit.outcome === "unknown") && commit.mutations.length > 0) {
      const signature = signatureOf(commit.mutations);
      asked.getOrInsertComputed(signature, () => []).push(commit);
    }
  }
  const found = new Map<string, string[]>();
  for (const { mutations, versionstamp } of commitsOf(history.log).filter(({ isPartial }) => !isPartial)) {
    const signature = signatureOf(mutations);
    const list = found.getOrInsertComputed(signature, () => []);
    if (!isLost(history.log, versionstamp)) {
      list.push(versionstamp);
    }
  }
  for (const [signature, commits] of asked) {
    builder.countChecked(commits.length);
    const versionstamps = found.get(signature) ?? [];
    if (versionstamps.length > commits.length) {
      builder.violate(
        `${signature} was requested ${commits.length} times and appears in the log ${versionstamps.length} times, at ${versionstamps.join(" and ")}`,
        ...commits.map(({ operation }) => operation),
      );
    }
  }
}
