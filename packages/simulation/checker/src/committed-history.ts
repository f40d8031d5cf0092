// A history combined with the log that it is checked against. Computed once and shared by all checkers.
import type { CompletedOperation } from "./completed-operation.ts";
import type { KeyObservation, MutationRecord } from "./history.ts";
import { type InferredLog, inferLog } from "./inferred-log.ts";
import { acknowledgedAtNs, type LogicalCommit, logCommitOf, logicalCommitsOf } from "./logical-commit.ts";
import { commitIdToText, type LogCommit, type ReplicatedLog, sortCommits } from "./replicated-log.ts";
import { StateTimeline } from "./timeline.ts";

export interface CommittedHistory {
  /** In the order of invocation. */
  readonly operations: readonly CompletedOperation[];
  readonly commits: readonly LogicalCommit[];
  /** The log as the cluster has it; null when only the history is known. */
  readonly givenLog: ReplicatedLog | null;
  /** The given log, plus any other commits that the history shows. */
  readonly log: ReplicatedLog;
  readonly timeline: StateTimeline;
  /** The history's commits by versionstamp. */
  readonly commitByVersionstamp: ReadonlyMap<string, LogicalCommit>;
  /** Commits that may have been applied at an unknown position: empty when the log is given, since it shows them. */
  readonly unplaced: readonly LogicalCommit[];
  /** The same by each key that they would change. */
  readonly unplacedByKey: ReadonlyMap<string, readonly LogicalCommit[]>;
  /** Versionstamps that were seen and that no commit explains. */
  readonly unexplained: InferredLog["unexplained"];
}

/**
 * Puts a history and a log together.
 * @param givenLog null: the log is inferred from the history, and what cannot be inferred stays inconclusive
 * @param trusted what the inference starts from
 */
export function createCommittedHistory(
  operations: readonly CompletedOperation[],
  givenLog: ReplicatedLog | null,
  trusted: ReplicatedLog = { commits: [], branches: [] },
): CommittedHistory {
  const commits = logicalCommitsOf(operations);
  const commitByVersionstamp = new Map<string, LogicalCommit>();
  for (const commit of commits) {
    if (commit.versionstamp !== null) {
      commitByVersionstamp.set(commit.versionstamp, commit);
    }
  }
  const base = { operations, commits, givenLog, commitByVersionstamp };
  if (givenLog === null) {
    const { log, placed, unplaced, unexplained } = inferLog(operations, commits, trusted);
    for (const [versionstamp, commit] of placed) {
      commitByVersionstamp.set(versionstamp, commit);
    }
    return {
      ...base,
      log,
      timeline: new StateTimeline(log),
      unplaced,
      unplacedByKey: indexByKey(unplaced),
      unexplained,
    };
  }
  placeById(givenLog, commits, commitByVersionstamp);
  const log = withAcknowledged(givenLog, commitByVersionstamp);
  return { ...base, log, timeline: new StateTimeline(log), unplaced: [], unplacedByKey: new Map(), unexplained: [] };
}

/** Whether an unplaced commit may have changed a key, optionally in a given way, before an operation completed. */
export function mayHaveChanged(
  { unplacedByKey }: CommittedHistory,
  { completedOrder }: CompletedOperation,
  key: string,
  kind?: MutationRecord["kind"],
): boolean {
  const commits = unplacedByKey.get(key) ?? [];
  return commits.some(
    ({ invokedOrder, mutations }) =>
      invokedOrder < completedOrder &&
      mutations.some((mutation) => mutation.key === key && (kind ?? mutation.kind) === mutation.kind),
  );
}

/** A read's observations, without absences that an unplaced delete may explain. */
export function decidableReads(history: CommittedHistory, operation: CompletedOperation): readonly KeyObservation[] {
  return history.unplacedByKey.size === 0
    ? operation.reads
    : operation.reads.filter(({ key, value }) => value !== null || !mayHaveChanged(history, operation, key, "delete"));
}

function indexByKey(commits: readonly LogicalCommit[]): ReadonlyMap<string, readonly LogicalCommit[]> {
  const index = new Map<string, LogicalCommit[]>();
  for (const commit of commits) {
    for (const key of new Set(commit.mutations.map((mutation) => mutation.key))) {
      index.getOrInsertComputed(key, () => []).push(commit);
    }
  }
  return index;
}

/** Commits of unknown outcome are found in the log by their id. */
function placeById(
  log: ReplicatedLog,
  commits: readonly LogicalCommit[],
  commitByVersionstamp: Map<string, LogicalCommit>,
): void {
  const unknownById = new Map<string, LogicalCommit>();
  for (const commit of commits) {
    const { commitId } = commit.operation;
    if (commit.outcome === "unknown" && commitId !== null) {
      unknownById.set(commitIdToText(commitId), commit);
    }
  }
  for (const { versionstamp, commitId } of commitsOf(log)) {
    const commit = commitId === null ? undefined : unknownById.get(commitIdToText(commitId));
    if (commit !== undefined && !commitByVersionstamp.has(versionstamp)) {
      commitByVersionstamp.set(versionstamp, commit);
    }
  }
}

/** The commits of all lineages. */
export function commitsOf(log: ReplicatedLog): readonly LogCommit[] {
  return log.branches.length === 0
    ? log.commits
    : [...log.commits, ...log.branches.flatMap((branch) => branch.commits)];
}

/**
 * Adds acknowledged commits that the log has lost, at their versionstamps, since clients may rely on them. If the log
 * has no commit time, the acknowledgement is its upper bound.
 */
function withAcknowledged(log: ReplicatedLog, commitByVersionstamp: ReadonlyMap<string, LogicalCommit>): ReplicatedLog {
  const dated = log.commits.map((commit) => {
    const acknowledgement = commitByVersionstamp.get(commit.versionstamp);
    return commit.committedAtNs === null && acknowledgement !== undefined
      ? { ...commit, committedAtNs: acknowledgedAtNs(acknowledgement) }
      : commit;
  });
  const present = new Set(commitsOf(log).map(({ versionstamp }) => versionstamp));
  const missing: LogCommit[] = [];
  for (const [versionstamp, commit] of commitByVersionstamp) {
    if (!present.has(versionstamp)) {
      missing.push(logCommitOf(commit, versionstamp));
    }
  }
  const commits = missing.length === 0 ? dated : sortCommits([...dated, ...missing]);
  return { ...log, commits };
}
