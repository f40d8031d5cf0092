// The log that a history is checked against: everything that was committed, in every lineage.
//
// Versionstamps give a total order: a branch abandoned by a forced failover sorts between the shared prefix and the
// first commit of the next epoch, since its entries have the old epoch and higher indexes.
import type { CommitIdRecord, MutationRecord } from "./history.ts";

export interface LogCommit {
  /** 20 hex digits. */
  readonly versionstamp: string;
  /** The applied mutations: empty for a commit with only checks. */
  readonly mutations: readonly MutationRecord[];
  readonly commitId: CommitIdRecord | null;
  /** On the history's clock; null where it is not known. */
  readonly committedAtNs: number | null;
  /** Only some of its mutations are known, and not which operation made it. */
  readonly isPartial?: boolean;
}

/** The part of an older lineage that a forced failover abandoned. */
export interface LogBranch {
  /** The last versionstamp (its entry's index counts) that the branch shares with the log that continued. */
  readonly after: string;
  /** The last position of the branch: no versionstamp on it is higher. */
  readonly until: string;
  /** Every commit after `after`, ascending. */
  readonly commits: readonly LogCommit[];
}

export interface ReplicatedLog {
  /** Every commit of the surviving lineage, ascending by versionstamp. Excludes commits whose checks failed. */
  readonly commits: readonly LogCommit[];
  readonly branches: readonly LogBranch[];
}

/** The branch that a versionstamp is on; null for the surviving lineage. */
export function findBranch<Branch extends Pick<LogBranch, "after" | "until">>(
  log: { readonly branches: readonly Branch[] },
  versionstamp: string,
): Branch | null {
  return log.branches.find(({ after, until }) => after < versionstamp && versionstamp <= until) ?? null;
}

/** A commit id as a map's key. */
export function commitIdToText({ clientId, sequence }: CommitIdRecord): string {
  return `${clientId}/${sequence}`;
}

/** Ascending by versionstamp. */
export function sortCommits(commits: readonly LogCommit[]): readonly LogCommit[] {
  return commits.toSorted((a, b) => (a.versionstamp < b.versionstamp ? -1 : 1));
}
