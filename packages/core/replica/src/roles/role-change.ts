// The durable steps of a role change, ordered so that a crash between any two is safe. The caller ensures that no other
// write is in flight or starts meanwhile.
import { createLogIndex, createTerm, type Epoch, type LogIndex, type WallMs } from "@kvorum/base";
import {
  type Configuration,
  createEntry,
  type Entry,
  encodeConfiguration,
  type HardState,
  type LogBase,
} from "@kvorum/raft";
import { BRANCH_SLICE_BYTES } from "../limits.ts";
import { hardStateAt, isMarkedLost, markedLost } from "../log/hard-state.ts";
import { currentEpoch, forkIndexOf, isFrozen } from "../log/lineage.ts";
import type { SerialLog } from "../log/serial-log.ts";
import type { Branch, BranchStore } from "../ports/branch-store.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { Lineage } from "../ports/peer-transport.ts";
import type { StateStore } from "../ports/state-store.ts";
import { clearStores } from "./clear-stores.ts";

export interface RoleChangeStores {
  readonly log: LogStore;
  readonly serialLog: SerialLog;
  readonly state: StateStore;
  readonly branches: BranchStore;
}

/**
 * A demoted voter keeps only entries known to be committed, as a learner must. One demoted for a later epoch may hold
 * commits that it can no longer learn of, so those entries become a quarantined branch.
 */
export async function prepareLearner(stores: RoleChangeStores, former: FormerPosition): Promise<Branch | null> {
  const { log, serialLog } = stores;
  const { commitIndex } = former;
  const branch = isFrozen(log.lineage) ? await quarantine(stores, commitIndex, former) : null;
  await serialLog.append(() => ({ hardState: undefined, entries: [], truncateAfter: commitIndex }));
  return branch;
}

/** A replica's position when it learns that its epoch has ended. */
export interface FormerPosition {
  readonly lineage: Lineage;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly wallNowMs: WallMs;
}

export interface Rejoined {
  /** The quarantined branch; null if the log was part of the new lineage. */
  readonly branch: Branch | null;
  /** The state was emptied with the log: entries of the branch had been applied. */
  readonly stateGivenUp: boolean;
}

/**
 * Leaves an ended epoch and joins the last one of `lineage` as a learner. Entries after the fork are saved durably as a
 * quarantined branch before anything is dropped. A state that applied them cannot roll back: it is discarded, with the
 * log, for a snapshot of the new lineage.
 *
 * A later epoch has its own terms, and a replica with an earlier log cannot have voted in it. An empty disk may belong
 * to one of its voters, and is marked as lost. Within an epoch, where only an invalid log is replaced, term and vote
 * are kept.
 */
export async function rejoin(stores: RoleChangeStores, lineage: Lineage, former: FormerPosition): Promise<Rejoined> {
  const { log, serialLog } = stores;
  const epoch = currentEpoch(lineage);
  const forkIndex = forkIndexOf(lineage, { lineage: former.lineage, lastIndex: log.lastIndex });
  const branch = forkIndex === null ? null : await quarantine(stores, forkIndex, former);
  const keptIndex = createLogIndex(Math.min(forkIndex ?? log.lastIndex, former.commitIndex));
  const stateGivenUp = keptIndex < former.appliedIndex;
  await serialLog.append(() => ({
    hardState: hardStateInEpoch(log, epoch, stateGivenUp ? createLogIndex(0) : keptIndex),
    entries: [],
    ...(stateGivenUp ? {} : { truncateAfter: keptIndex }),
    lineage: { epoch, promised: promisedAfter(log, epoch), resetting: stateGivenUp },
  }));
  if (stateGivenUp) {
    await clearStores(stores);
  }
  return { branch, stateGivenUp };
}

function hardStateInEpoch(log: LogStore, epoch: Epoch, keptIndex: LogIndex): HardState {
  const { hardState, lineage } = log;
  if (epoch === lineage.epoch) {
    return { ...hardState, commitIndex: isMarkedLost(hardState) ? hardState.commitIndex : keptIndex };
  }
  if (hardState.term > 0) {
    return { term: log.termAt(keptIndex) ?? createTerm(0), vote: null, commitIndex: keptIndex };
  }
  return log.lastIndex === 0 ? markedLost(hardState) : { ...hardState, commitIndex: keptIndex };
}

/** Joining the promised epoch, or a later one, fulfills the promise. */
function promisedAfter({ lineage: { promised } }: LogStore, epoch: Epoch): LogStore["lineage"]["promised"] {
  return promised !== null && promised.epoch > epoch ? promised : null;
}

export interface EpochBeginning {
  readonly epoch: Epoch;
  readonly configuration: Configuration;
  /** The identity of the cluster, for an empty log: a no-op at index 1 must record it. */
  readonly origin: Uint8Array | undefined;
}

/**
 * Appends the first entry of an epoch, its initial configuration, to the end of the claimant's log. It commits like any
 * other entry, once a majority of the new voters holds it and one of them is the leader.
 */
export async function beginEpoch(
  { log, serialLog }: RoleChangeStores,
  { epoch, configuration, origin }: EpochBeginning,
): Promise<{ readonly hardState: HardState }> {
  const last = log.entryAt(log.lastIndex) ?? log.base;
  const term = createTerm(last.term + 1);
  const contents = [
    ...(log.lastIndex === 0 && origin !== undefined ? [{ kind: "noop", payload: origin } as const] : []),
    { kind: "configuration", payload: encodeConfiguration(configuration) } as const,
  ];
  const entries = contents.map((content, i) =>
    createEntry({
      ...content,
      epoch,
      term,
      index: createLogIndex(log.lastIndex + 1 + i),
      leaderTimeMs: last.leaderTimeMs,
    }),
  );
  const hardState: HardState = { term, vote: null, commitIndex: log.lastIndex };
  const promised = promisedAfter(log, epoch);
  await serialLog.append(() => ({ hardState, entries, lineage: { epoch, promised, resetting: false } }));
  return { hardState };
}

/** Resets the log to the base of a snapshot that the state store has installed. */
export async function startLogAfter({ log, serialLog }: RoleChangeStores, base: LogBase): Promise<void> {
  await serialLog.reset(base, { hardState: hardStateAt(log.hardState, base.index) });
}

/** Saves the entries after the fork as a branch; null if there are none, or they were already saved before a crash. */
async function quarantine(
  { log, branches }: RoleChangeStores,
  forkIndex: LogIndex,
  { lineage, commitIndex, wallNowMs }: FormerPosition,
): Promise<Branch | null> {
  const lastEpoch = currentEpoch(lineage);
  const afterIndex = createLogIndex(Math.max(forkIndex, log.base.index));
  const entries = entriesAfter(log, afterIndex);
  const last = entries.at(-1);
  const before = branches.list().filter((kept) => kept.epoch === lastEpoch && kept.forkIndex === forkIndex);
  // Log matching: logs with the same entry at an index are identical before it (Raft §5.3).
  const isKept = (kept: Branch): boolean =>
    last !== undefined &&
    branches.entries(kept.id, last.index, 1)[0]?.term === last.term &&
    kept.firstIndex <= afterIndex + 1;
  if (last === undefined || before.some(isKept)) {
    return null;
  }
  const name = `epoch-${lastEpoch}-after-${forkIndex}`;
  const branch: Branch = {
    id: before.length === 0 ? name : `${name}-${before.length + 1}`,
    epoch: lastEpoch,
    forkIndex,
    firstIndex: createLogIndex(afterIndex + 1),
    lastIndex: log.lastIndex,
    commitIndex,
    bytes: entries.reduce((sum, entry) => sum + entry.frame.length, 0),
    quarantinedAtMs: wallNowMs,
  };
  await branches.save(branch, entries);
  return branch;
}

function entriesAfter(log: LogStore, index: LogIndex): readonly Entry[] {
  const entries: Entry[] = [];
  for (let next = index + 1; next <= log.lastIndex; next = index + 1 + entries.length) {
    entries.push(...log.slice(createLogIndex(next), log.lastIndex, BRANCH_SLICE_BYTES));
  }
  return entries;
}
