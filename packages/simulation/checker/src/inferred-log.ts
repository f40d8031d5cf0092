// Infers the log from a history, for when the cluster's log cannot be read.
//
// Acknowledged commits have versionstamps. A commit with an unknown outcome was applied if it was observed: a
// versionstamp from a read or a passed check that no acknowledged commit has is assigned to the earliest such commit
// with matching writes. With unique values there is only one candidate. A versionstamp that appears only in a check and
// has several candidates stays unassigned.
import type { CompletedOperation } from "./completed-operation.ts";
import type { MutationRecord } from "./history.ts";
import { type LogicalCommit, logCommitOf } from "./logical-commit.ts";
import { findBranch, type LogCommit, type ReplicatedLog, sortCommits } from "./replicated-log.ts";

/** A versionstamp that was seen, and that no commit of the history can have. */
interface UnexplainedObservation {
  readonly versionstamp: string;
  readonly key: string;
  readonly seenBy: CompletedOperation;
}

export interface InferredLog {
  readonly log: ReplicatedLog;
  /** Commits of unknown outcome by the versionstamp that they turned out to have. */
  readonly placed: ReadonlyMap<string, LogicalCommit>;
  /** Commits of unknown outcome that were never observed: applied at any time after their invocation, or never. */
  readonly unplaced: readonly LogicalCommit[];
  readonly unexplained: readonly UnexplainedObservation[];
}

/** All observations of one versionstamp. */
interface Observation {
  readonly versionstamp: string;
  readonly seenBy: CompletedOperation;
  /** Value by key; undefined where only a check named the key. */
  readonly values: Map<string, string | undefined>;
}

export function inferLog(
  operations: readonly CompletedOperation[],
  commits: readonly LogicalCommit[],
  trusted: ReplicatedLog,
): InferredLog {
  const known = new Map<string, LogCommit>();
  for (const commit of commits) {
    const { outcome, versionstamp } = commit;
    if (outcome === "ok" && versionstamp !== null && !known.has(versionstamp)) {
      known.set(versionstamp, logCommitOf(commit, versionstamp));
    }
  }
  for (const commit of trusted.commits) {
    known.set(commit.versionstamp, known.get(commit.versionstamp) ?? commit);
  }
  const unplaced = new Set(commits.filter(({ outcome }) => outcome === "unknown"));
  const unplacedByKey = indexByKey(unplaced);
  const placed = new Map<string, LogicalCommit>();
  const unexplained: UnexplainedObservation[] = [];
  for (const observation of observationsOf(operations, known)) {
    const { versionstamp, seenBy } = observation;
    const candidates = candidatesOf(observation, unplacedByKey).filter(
      (commit) => unplaced.has(commit) && explains(commit.mutations, observation),
    );
    const source = candidates[0];
    const seen = { versionstamp, mutations: seenMutations(observation), commitId: null, committedAtNs: null };
    if (source === undefined) {
      unexplained.push({ versionstamp, seenBy, key: [...observation.values.keys()][0] ?? "" });
      known.set(versionstamp, seen);
    } else if (hasValue(observation) && !areInterchangeable(candidates)) {
      known.set(versionstamp, { ...seen, isPartial: true });
    } else if (hasValue(observation) || candidates.length === 1) {
      unplaced.delete(source);
      placed.set(versionstamp, source);
      known.set(versionstamp, logCommitOf(source, versionstamp));
    }
  }
  const byBranch = Map.groupBy(sortCommits([...known.values()]), ({ versionstamp }) =>
    findBranch(trusted, versionstamp),
  );
  const branches = trusted.branches.map((branch) => ({ ...branch, commits: byBranch.get(branch) ?? [] }));
  return { log: { commits: byBranch.get(null) ?? [], branches }, placed, unplaced: [...unplaced], unexplained };
}

/** Two transfers may write the same balance to one account and differ in the other. */
function areInterchangeable(commits: readonly LogicalCommit[]): boolean {
  return new Set(commits.map(({ checks, mutations }) => JSON.stringify([checks, mutations]))).size === 1;
}

/**
 * Observations of versionstamps that no acknowledged commit has. Those with a value come first, as the most specific.
 */
function observationsOf(
  operations: readonly CompletedOperation[],
  known: ReadonlyMap<string, LogCommit>,
): readonly Observation[] {
  const observations = new Map<string, Observation>();
  const see = (seenBy: CompletedOperation, versionstamp: string | null, key: string, value?: string): void => {
    if (versionstamp === null || known.has(versionstamp)) {
      return;
    }
    const observation = observations.getOrInsertComputed(versionstamp, () => ({
      versionstamp,
      seenBy,
      values: new Map(),
    }));
    observation.values.set(key, value ?? observation.values.get(key));
  };
  for (const operation of operations) {
    for (const { key, value, versionstamp } of operation.reads) {
      see(operation, versionstamp, key, value ?? undefined);
    }
    for (const { key, versionstamp } of operation.outcome === "ok" ? operation.checks : []) {
      see(operation, versionstamp, key);
    }
  }
  const ordered = [...observations.values()].sort((a, b) => (a.versionstamp < b.versionstamp ? -1 : 1));
  return [...ordered.filter(hasValue), ...ordered.filter((observation) => !hasValue(observation))];
}

function hasValue({ values }: Observation): boolean {
  return [...values.values()].some((value) => value !== undefined);
}

/** In the order of invocation: commits by each key, and by each key and value, that they set. */
function indexByKey(commits: Iterable<LogicalCommit>): ReadonlyMap<string, readonly LogicalCommit[]> {
  const index = new Map<string, LogicalCommit[]>();
  for (const commit of commits) {
    for (const mutation of commit.mutations) {
      for (const name of mutation.kind === "set" ? [nameOf(mutation.key), nameOf(mutation.key, mutation.value)] : []) {
        index.getOrInsertComputed(name, () => []).push(commit);
      }
    }
  }
  return index;
}

/** Values are looked up first: they leave the fewest candidates. */
function candidatesOf(
  { values }: Observation,
  index: ReadonlyMap<string, readonly LogicalCommit[]>,
): readonly LogicalCommit[] {
  const [best] = [...values].toSorted(([, a], [, b]) => Number(a === undefined) - Number(b === undefined));
  return best === undefined ? [] : (index.get(nameOf(...best)) ?? []);
}

function nameOf(key: string, value?: string): string {
  return JSON.stringify(value === undefined ? [key] : [key, value]);
}

function explains(mutations: readonly MutationRecord[], { values }: Observation): boolean {
  return [...values].every(([key, value]) => {
    const last = mutations.findLast((mutation) => mutation.key === key);
    return last?.kind === "set" && (value === undefined || last.value === value);
  });
}

function seenMutations({ values }: Observation): readonly MutationRecord[] {
  return [...values].flatMap(([key, value]) => (value === undefined ? [] : [{ kind: "set" as const, key, value }]));
}
