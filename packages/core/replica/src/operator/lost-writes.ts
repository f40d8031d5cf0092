// The lost-write certificate of a forced failover: writes that the old primary region acknowledged, or may have, and
// that the surviving lineage lacks. Computed from the old voters' readable disks.
//
// An acknowledged write was committed, so it is on a majority of the old voters' disks, and committed entries never
// leave a voter's log. The newest readable log by (last term, last index) decides: an entry of another log that is not
// in it was never committed (Raft §5.4.1, §5.4.3). One of its entries was certainly committed if a majority of all
// voters have it or some voter knew so, and possibly committed if the unreadable disks could complete a majority. The
// certificate lists the possible commits, and is exact if all are certain.
//
// The certificate lists committed writes, slightly more than the acknowledged ones: a response may have been in flight, or held back
// because the region lease had expired.

import { assert, createLogIndex, type DatacenterId, type Epoch, type LogIndex, type WallMs } from "@kvorum/base";
import type { Versionstamp } from "@kvorum/keyspace";
import { isJoint, type LogReader, majorityOf, votersOf } from "@kvorum/raft";
import { LOST_WRITES_SLICE_BYTES } from "../limits.ts";
import { configurationsIn } from "../log/configurations.ts";
import { LostCommits, type LostCommitsOptions } from "./lost-commits.ts";

/**
 * The log of one old voter, read from its disk or from its quarantined branch. A disk that was wiped, or whose log
 * continues in a later epoch, counts as unreadable.
 */
export interface VoterLog {
  readonly datacenter: DatacenterId;
  /** The voter's persisted commit index (HardState); may lag. */
  readonly commitIndex: LogIndex;
  readonly log: Pick<LogReader, "firstIndex" | "lastIndex" | "termAt" | "slice">;
}

export interface LostWritesInput extends LostCommitsOptions {
  /** The epoch that ended. */
  readonly epoch: Epoch;
  /** The last index of that epoch in the surviving lineage. */
  readonly forkIndex: LogIndex;
  /** The voters of that epoch. */
  readonly voters: readonly DatacenterId[];
  /** The voters come from several configurations. Also assumed if a log names other voters after the fork. */
  readonly wereVotersChanging?: boolean;
  /** The logs of the voters whose disks are readable. */
  readonly logs: readonly VoterLog[];
  /** When the primary region failed, or the next epoch began: the age of lost writes is relative to this time. */
  readonly endedAtMs: WallMs;
}

/** Lists are in log order. Null means unknown. */
export interface LostWrites {
  /** Entries that carried lost commits. */
  readonly entries: number;
  readonly commits: number | null;
  /** Total size of the lost commands. */
  readonly bytes: number | null;
  /** How long before the epoch's end the leader accepted the oldest lost commit, in ms; 0 if nothing was lost. */
  readonly oldestAgeMs: number | null;
  /** From the oldest lost commit to the newest, in ms. Unlike the age, it excludes the wait for the operator. */
  readonly spanMs: number | null;
  readonly versionstamps: readonly Versionstamp[];
  /** The keys that the lost commits wrote, each once. The default database has the name "". */
  readonly keys: readonly { readonly database: string; readonly key: Uint8Array }[];
  /** Databases whose drop was lost, each once: they still exist. */
  readonly databasesDropped: readonly string[];
  /** If false, the true loss may be smaller, or larger if `reason` states that. */
  readonly exact: boolean;
  /** A sentence that explains the evidence for these results. */
  readonly reason: string;
}

/** Bounds on the commit index. Invariant: certainIndex ≤ possibleIndex. */
interface CommitBounds {
  /** Every entry up to here was certainly committed. */
  readonly certainIndex: LogIndex;
  /** No entry after this one was committed. */
  readonly possibleIndex: LogIndex;
}

export function lostWrites(given: LostWritesInput): LostWrites {
  // A wiped disk looks like an empty log of epoch 0, but is no evidence of what its voter had acknowledged.
  const input = { ...given, logs: given.logs.filter(({ log }) => log.lastIndex > 0) };
  const readable = input.logs.filter(({ log }) => log.lastIndex > input.forkIndex);
  const found = newestOf(readable);
  if (found === undefined) {
    return nothingFound(input);
  }
  const newest = withCompactedEntries(found, readable);
  const isChanging = input.wereVotersChanging === true || namesOtherVoters(newest, input);
  const commitBounds = isChanging ? reachWithoutQuorum(input, found) : reachOf(input, found);
  const firstIndex = Math.max(input.forkIndex + 1, newest.log.firstIndex);
  // Compacted entries may have written any key, so the state before the first remaining entry is unknown.
  const lost = new LostCommits(
    firstIndex === input.forkIndex + 1
      ? input
      : { commitsBeforeFork: { ...input.commitsBeforeFork, isComplete: false } },
  );
  for (let from = firstIndex; from <= commitBounds.possibleIndex;) {
    const entries = newest.log.slice(createLogIndex(from), commitBounds.possibleIndex, LOST_WRITES_SLICE_BYTES);
    assert(entries.length > 0, `the log of ${newest.datacenter} has entry ${from}`);
    for (const entry of entries) {
      lost.apply(entry);
    }
    from += entries.length;
  }
  const uncertainties = [
    ...(isChanging && input.logs.length < input.voters.length
      ? ["the voters were changing, so the others may hold more"]
      : []),
    ...uncertaintiesOf(input, { newest, commitBounds, lost }),
  ];
  return {
    entries: lost.entries,
    commits: lost.versionstamps.length,
    bytes: lost.bytes,
    oldestAgeMs: lost.oldestTimeMs === null ? 0 : Math.max(0, input.endedAtMs - lost.oldestTimeMs),
    spanMs: lost.spanMs,
    versionstamps: lost.versionstamps,
    keys: lost.keys,
    databasesDropped: lost.databasesDropped,
    exact: uncertainties.length === 0,
    reason: `${describeDisks(input)}${uncertainties.map((doubt) => `; ${doubt}`).join("")}`,
  };
}

/**
 * An estimate from the surviving side alone: entries that it knew to be committed and does not have.
 * @param knownCommitIndex the old leader's commit index in the last heartbeat received
 * @param silentMs how long before the end that was; null if unknown, as after a restart
 */
export function estimateLostWrites(heard: {
  readonly forkIndex: LogIndex;
  readonly knownCommitIndex: LogIndex;
  readonly silentMs: number | null;
}): LostWrites {
  const { forkIndex, knownCommitIndex, silentMs } = heard;
  const period =
    silentMs === null ? "after that, in a time of unknown length," : `in the last ${Math.round(silentMs)} ms`;
  return {
    entries: Math.max(0, knownCommitIndex - forkIndex),
    commits: null,
    bytes: null,
    oldestAgeMs: null,
    spanMs: null,
    versionstamps: [],
    keys: [],
    databasesDropped: [],
    exact: false,
    reason:
      `no log or branch of the old voters can be read; entries up to ${knownCommitIndex} were known to be committed, ` +
      `${forkIndex} is the last one here, and what was committed ${period} is not counted`,
  };
}

/** The voters of the configurations after the fork, whose logs may hold further commits. */
export function votersNamedAfter(logs: readonly VoterLog[], forkIndex: LogIndex): readonly DatacenterId[] {
  return logs.flatMap(({ log }) => configurationsIn(log, forkIndex).flatMap(votersOf));
}

function namesOtherVoters({ log }: VoterLog, { voters, forkIndex }: LostWritesInput): boolean {
  return configurationsIn(log, forkIndex).some(
    (it) => isJoint(it) || it.voters.length !== voters.length || it.voters.some((voter) => !voters.includes(voter)),
  );
}

/** With changing voters only a commit index is evidence. */
function reachWithoutQuorum({ logs, forkIndex }: LostWritesInput, { log }: VoterLog): CommitBounds {
  const known = logs.map((one) => Math.min(one.commitIndex, one.log.lastIndex, log.lastIndex));
  return { certainIndex: createLogIndex(Math.max(forkIndex, ...known)), possibleIndex: log.lastIndex };
}

function newestOf(logs: readonly VoterLog[]): VoterLog | undefined {
  const lastTermOf = ({ log }: VoterLog): number => log.termAt(log.lastIndex) ?? 0;
  const [newest] = [...logs].sort((a, b) => lastTermOf(b) - lastTermOf(a) || b.log.lastIndex - a.log.lastIndex);
  return newest;
}

/** Voters compact at different times, so another log may still have the entries that precede this one. */
function withCompactedEntries(newest: VoterLog, logs: readonly VoterLog[]): VoterLog {
  const { log } = newest;
  const baseIndex = createLogIndex(log.firstIndex - 1);
  // The compacted entries were committed. Another log has the same ones if it knows that, or by log matching (Raft §5.3).
  const earlier = logs.find(({ commitIndex, log: other }) => {
    const matches = (index: LogIndex): boolean =>
      log.termAt(index) !== undefined && log.termAt(index) === other.termAt(index);
    const hasBase = other.firstIndex <= baseIndex && baseIndex <= other.lastIndex;
    return hasBase && (commitIndex >= baseIndex || matches(baseIndex) || matches(log.firstIndex));
  })?.log;
  if (earlier === undefined) {
    return newest;
  }
  const joined: VoterLog["log"] = {
    firstIndex: earlier.firstIndex,
    lastIndex: log.lastIndex,
    termAt: (index) => (index > baseIndex ? log : earlier).termAt(index),
    slice: (from, to, bytesMax) =>
      from > baseIndex
        ? log.slice(from, to, bytesMax)
        : earlier.slice(from, createLogIndex(Math.min(to, baseIndex)), bytesMax),
  };
  return withCompactedEntries({ ...newest, log: joined }, logs);
}

/** Both bounds only move backwards along the log: a voter that holds an entry holds all earlier ones. */
function reachOf(input: LostWritesInput, newest: VoterLog): CommitBounds {
  const { voters, logs, forkIndex } = input;
  const majority = majorityOf(voters);
  const unread = voters.length - logs.length;
  const known = logs.map((one) => Math.min(one.commitIndex, one.log.lastIndex));
  const certainWith = (holders: number): number => {
    for (let index = newest.log.lastIndex; index > forkIndex; index = createLogIndex(index - 1)) {
      if (holdersOf(input, newest, index) + holders >= majority) {
        return index;
      }
    }
    return forkIndex;
  };
  const certainIndex = Math.max(certainWith(0), ...known);
  return {
    certainIndex: createLogIndex(certainIndex),
    possibleIndex: createLogIndex(Math.max(certainIndex, certainWith(unread))),
  };
}

/**
 * Counts the disks that hold this entry of the newest log. A disk compacted past it counts: the entry was committed.
 */
function holdersOf({ logs }: LostWritesInput, newest: VoterLog, index: LogIndex): number {
  const term = newest.log.termAt(index);
  return logs.filter(({ log }) => index < log.firstIndex || log.termAt(index) === term).length;
}

function uncertaintiesOf(
  input: LostWritesInput,
  found: { readonly newest: VoterLog; readonly commitBounds: CommitBounds; readonly lost: LostCommits },
): readonly string[] {
  const { newest, commitBounds } = found;
  const { openCommits, possibleRetries } = found.lost;
  const uncertainties: string[] = [];
  if (commitBounds.possibleIndex > commitBounds.certainIndex) {
    uncertainties.push(`entries after ${commitBounds.certainIndex} may not have been committed`);
  }
  if (newest.log.firstIndex > input.forkIndex + 1) {
    uncertainties.push(
      `entries ${input.forkIndex + 1} to ${newest.log.firstIndex - 1} were compacted away and are not listed`,
    );
  }
  if (openCommits > 0) {
    uncertainties.push(
      `the checks or sums of ${openCommits} commits cannot be repeated; those commits may have been refused`,
    );
  }
  if (possibleRetries > 0) {
    uncertainties.push(
      `the log before them could not be read, so ${possibleRetries} commits may be retries of commits that survived`,
    );
  }
  return uncertainties;
}

/** No log extends past the fork. The result is exact if a majority of the disks was read. */
function nothingFound(input: LostWritesInput): LostWrites {
  const { logs, voters, wereVotersChanging } = input;
  const exact = wereVotersChanging ? logs.length === voters.length : 2 * logs.length > voters.length;
  return {
    entries: 0,
    commits: exact ? 0 : null,
    bytes: exact ? 0 : null,
    oldestAgeMs: exact ? 0 : null,
    spanMs: exact ? 0 : null,
    versionstamps: [],
    keys: [],
    databasesDropped: [],
    exact,
    reason: `${describeDisks(input)}${exact ? "" : "; what the others hold cannot be known"}`,
  };
}

function describeDisks({ logs, voters }: LostWritesInput): string {
  return `read from ${logs.length} of ${voters.length} disks of the old voters`;
}
