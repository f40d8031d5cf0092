// One voter: dispatches every input to its current role, and collects the effects. The roles are implemented in
// follower.ts, candidate.ts and leader.ts.
import {
  assert,
  type ByteSource,
  broken,
  createInstantMs,
  createLogIndex,
  type DatacenterId,
  type InstantMs,
  type LogIndex,
  type WallMs,
} from "@kvorum/base";
import { campaign, handlePersistedVote, leave } from "./candidate.ts";
import { type Configuration, createConfiguration, type Membership } from "./configuration.ts";
import { loadConfigurations } from "./configuration-history.ts";
import type { Entry } from "./entry.ts";
import { followLeader } from "./follower.ts";
import { advanceCommit, durableIndexOf, flushLeader, heartbeatDueAtMs, setLeaderIdle, tickLeader } from "./leader.ts";
import { appendEntry, isOverloaded } from "./leader-append.ts";
import { askRead, isCommitIndexKnown, isReadRoundDue } from "./leader-reads.ts";
import { beginTransfer, continueTransfer } from "./leadership-transfer.ts";
import type { RaftMessage } from "./message.ts";
import type { RaftOptions } from "./options.ts";
import { votersAtLeast } from "./quorum.ts";
import type { Proposal, Raft, ReadTicket, Transfer } from "./raft.ts";
import { RaftLog } from "./raft-log.ts";
import type { LogBase, Ready } from "./ready.ts";
import { beginChange, isChangePossible } from "./reconfiguration.ts";
import { beginRecoveryIfLost, endRecoveryIfCaughtUp, tickRecovery } from "./recovery.ts";
import { sendDueAtMs } from "./replication.ts";
import { installSnapshot, isSnapshotAcceptable } from "./snapshot.ts";
import { RaftState } from "./state.ts";
import type { RaftStatus } from "./status.ts";
import { handleMessage } from "./step.ts";

/**
 * Starts a voter as a follower, from its state on disk.
 * @throws KvorumError invariant_broken — the disk contents or the options are inconsistent
 */
export function createRaft(options: RaftOptions): Raft {
  const { id, timing, epoch, hardState, random, now, appliedIndex } = options;
  assert(
    timing.heartbeatIntervalMs * 3 <= timing.electionTimeoutMs,
    `an election timeout of ${timing.electionTimeoutMs} ms must span three heartbeats of ${timing.heartbeatIntervalMs} ms`,
  );
  const { base, lastIndex } = options.log;
  assert(appliedIndex >= base.index, `the log starts after ${base.index}, applied was up to ${appliedIndex}`);
  // A commit index past the end of the log is the data-loss marker (recovery.ts).
  const knownIndex = hardState.commitIndex <= lastIndex ? hardState.commitIndex : base.index;
  const log = new RaftLog(options.log, createLogIndex(Math.max(knownIndex, appliedIndex)));
  const configuration = createConfiguration(options.configuration);
  const configurations = loadConfigurations(log, { index: appliedIndex, configuration });
  const readConfirmation = options.reads;
  const state = new RaftState({
    id,
    configurations,
    timing,
    readConfirmation,
    epoch,
    random,
    log,
    hardState,
    now,
    firstPayload: options.firstPayload,
    mayLead: options.mayLead,
  });
  beginRecoveryIfLost(state, hardState);
  return new RaftVoter(state);
}

class RaftVoter implements Raft {
  readonly #state: RaftState;
  #status: RaftStatus | undefined;

  constructor(state: RaftState) {
    this.#state = state;
  }

  /** Cheap accessors for `status` fields that are read on every loop iteration. */
  get role(): RaftStatus["role"] {
    return this.#state.role.role;
  }

  get term(): RaftStatus["term"] {
    return this.#state.term;
  }

  get leader(): RaftStatus["leader"] {
    return this.#state.leader;
  }

  get commitIndex(): LogIndex {
    return this.#state.log.commitIndex;
  }

  get lastIndex(): LogIndex {
    return this.#state.log.lastIndex;
  }

  get persistedIndex(): LogIndex {
    return this.#state.log.persistedIndex;
  }

  get confirmedAtMs(): InstantMs {
    return confirmedAtMsOf(this.#state);
  }

  get configuration(): Configuration {
    return this.#state.configuration;
  }

  forEachMatch(visit: (follower: DatacenterId, matchIndex: LogIndex) => void): void {
    const { role } = this.#state;
    if (role.role === "leader") {
      role.progress.forEach(({ matchIndex }, follower) => {
        visit(follower, matchIndex);
      });
    }
  }

  get status(): RaftStatus {
    this.#status ??= snapshotOf(this.#state);
    return this.#status;
  }

  get wakeAtMs(): InstantMs {
    const { role, recovery } = this.#state;
    if (recovery?.phase === "asking") {
      return recovery.askAtMs;
    }
    if (role.role !== "leader") {
      return role.electionAtMs;
    }
    const giveUpAtMs = role.transfer?.giveUpAtMs ?? Number.POSITIVE_INFINITY;
    const sendAtMs = sendDueAtMs(this.#state, role);
    return createInstantMs(Math.min(heartbeatDueAtMs(this.#state, role), role.quorumCheckAtMs, giveUpAtMs, sendAtMs));
  }

  tick(now: InstantMs): void {
    const state = this.#enter(now);
    if (state.recovery?.phase === "asking") {
      tickRecovery(state, state.recovery);
    } else if (state.role.role === "leader") {
      tickLeader(state, state.role);
    } else if (state.now >= state.role.electionAtMs) {
      campaign(state);
    }
  }

  step(message: RaftMessage, now: InstantMs): void {
    const state = this.#enter(now);
    if (message.to !== state.id) {
      broken(`a message to ${message.to} reached ${state.id}`);
    }
    handleMessage(state, message);
  }

  setIdle(isIdle: boolean): void {
    const { role } = this.#state;
    if (role.role === "leader") {
      setLeaderIdle(this.#state, role, isIdle);
    }
  }

  setBatching(follower: DatacenterId, acceptsBatches: boolean): void {
    const { role } = this.#state;
    const progress = role.role === "leader" ? role.progress.get(follower) : undefined;
    if (progress !== undefined) {
      progress.acceptsBatches = acceptsBatches;
    }
  }

  hearLeader(now: InstantMs): void {
    const state = this.#enter(now);
    if (state.role.role === "follower" && state.role.leader !== null) {
      followLeader(state, state.role.leader);
    }
  }

  get leaderTimeMs(): WallMs {
    return this.#state.log.lastLeaderTimeMs;
  }

  propose(payload: ByteSource, leaderTimeMs: WallMs, now: InstantMs): Proposal {
    return this.#propose({ kind: "commands", payload, leaderTimeMs }, now);
  }

  proposeNoop(now: InstantMs): Proposal {
    return this.#propose({ kind: "noop", payload: new Uint8Array(0), leaderTimeMs: this.leaderTimeMs }, now);
  }

  #propose(fields: Pick<Entry, "kind" | "leaderTimeMs"> & { readonly payload: ByteSource }, now: InstantMs): Proposal {
    const state = this.#enter(now);
    if (state.role.role !== "leader") {
      return { ok: false, reason: "not_leader", leader: state.leader };
    }
    if (state.role.transfer !== null) {
      return { ok: false, reason: "change_in_flight", leader: state.id };
    }
    if (isOverloaded(state, fields.payload.length)) {
      return { ok: false, reason: "overloaded", leader: state.id };
    }
    const entry = appendEntry(state, state.role, fields);
    return { ok: true, index: entry.index, term: entry.term };
  }

  changeConfiguration(next: Membership, leaderTimeMs: WallMs, now: InstantMs): Proposal {
    const state = this.#enter(now);
    if (state.role.role !== "leader") {
      return { ok: false, reason: "not_leader", leader: state.leader };
    }
    if (!isChangePossible(state, state.role)) {
      return { ok: false, reason: "change_in_flight", leader: state.id };
    }
    const entry = beginChange(state, state.role, next, leaderTimeMs);
    return { ok: true, index: entry.index, term: entry.term };
  }

  transferLeadership(to: DatacenterId, now: InstantMs): Transfer {
    const state = this.#enter(now);
    return state.role.role === "leader" ? beginTransfer(state, state.role, to) : { ok: false, reason: "not_leader" };
  }

  leave(now: InstantMs): void {
    leave(this.#enter(now));
  }

  readIndex(now: InstantMs): ReadTicket {
    const state = this.#enter(now);
    return state.role.role === "leader"
      ? { ok: true, readSequence: askRead(state, state.role) }
      : { ok: false, reason: "not_leader", leader: state.leader };
  }

  persisted(sequence: number, now: InstantMs): void {
    const state = this.#enter(now);
    for (const message of state.persistence.acknowledge(sequence)) {
      state.send(message);
    }
    endRecoveryIfCaughtUp(state);
    handlePersistedVote(state);
    if (state.role.role === "leader") {
      advanceCommit(state, state.role);
    }
    if (state.role.role === "leader") {
      continueTransfer(state, state.role);
    }
  }

  acceptsSnapshot(base: LogBase): boolean {
    return isSnapshotAcceptable(this.#state, base);
  }

  snapshotInstalled(base: LogBase, configuration: Configuration, now: InstantMs): void {
    installSnapshot(this.#enter(now), base, createConfiguration(configuration));
  }

  hasReady(): boolean {
    const { outbox, persistence, role } = this.#state;
    const isLeaderDue = role.role === "leader" && (role.isSendDue || isReadRoundDue(this.#state, role));
    return isLeaderDue || !outbox.isEmpty || persistence.hasRequest;
  }

  takeReady(): Ready {
    const { outbox, persistence, role } = this.#state;
    this.#status = undefined;
    if (role.role === "leader") {
      flushLeader(this.#state, role);
    }
    return outbox.take(persistence.takeRequest());
  }

  durableVoters(index: LogIndex): number {
    const { configuration, log, role } = this.#state;
    if (role.role !== "leader") {
      return log.persistedIndex >= index ? 1 : 0;
    }
    return votersAtLeast(configuration, index, (voter) => durableIndexOf(this.#state, role, voter));
  }

  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    return this.#state.log.entries(from, to, bytesMax);
  }

  evictUnneeded(findUnneededIndex: () => number): void {
    this.#state.log.evictUnneeded(findUnneededIndex);
  }

  assertInvariants(): void {
    const { log, term, role } = this.#state;
    log.assertInvariants();
    assert(log.lastTerm <= term, `the last entry's term ${log.lastTerm} ≤ the term ${term}`);
    if (role.role === "leader") {
      for (const progress of role.progress.values()) {
        progress.assertInvariants();
      }
    }
  }

  /** Called for every input: keeps the clock monotonic and invalidates the cached status. */
  #enter(now: InstantMs): RaftState {
    this.#state.now = createInstantMs(Math.max(this.#state.now, now));
    this.#status = undefined;
    return this.#state;
  }
}

function confirmedAtMsOf(state: RaftState): InstantMs {
  const isComplete = state.role.role === "leader" && isCommitIndexKnown(state, state.role);
  return isComplete ? state.rounds.confirmedAtMs : createInstantMs(Number.NaN);
}

function snapshotOf(state: RaftState): RaftStatus {
  const { log, role, timing, configurationAt } = state;
  const activeSinceMs = createInstantMs(state.now - timing.electionTimeoutMs);
  const followers = role.role === "leader" ? [...role.progress] : [];
  return {
    role: role.role,
    term: state.term,
    leader: state.leader,
    commitIndex: log.commitIndex,
    lastIndex: log.lastIndex,
    persistedIndex: log.persistedIndex,
    configuration: configurationAt.configuration,
    configurationIndex: configurationAt.index,
    confirmedAtMs: confirmedAtMsOf(state),
    isRecovering: state.recovery !== undefined,
    transferTo: role.role === "leader" ? (role.transfer?.to ?? null) : null,
    progress: new Map(followers.map(([follower, progress]) => [follower, progress.snapshot(activeSinceMs)])),
  };
}
