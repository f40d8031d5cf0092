// How a leader confirms its leadership for reads (thesis §6.4): by a heartbeat round, or by a lease from earlier
// rounds.
import type { ConfirmedRead } from "./ready.ts";
import { broadcastHeartbeat, sendHeartbeat } from "./replication.ts";
import type { LeaderRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/** Registers a read. @returns its sequence, reported in a later Ready */
export function askRead(state: RaftState, role: LeaderRole): number {
  const { rounds, log } = state;
  if (rounds.isReadWaiting || !hasLease(state, role)) {
    return rounds.gather();
  }
  const read: ConfirmedRead = { readSequence: rounds.nextReadSequence(), index: log.commitIndex };
  state.outbox.confirm(read);
  return read.readSequence;
}

/** Whether any waiting reads could be confirmed by a new round. */
export function isReadRoundDue(state: RaftState, role: LeaderRole): boolean {
  return state.rounds.isReadWaiting && isCommitIndexKnown(state, role);
}

/** Broadcasts a heartbeat round, which covers the waiting reads. */
export function startRound(state: RaftState, role: LeaderRole): void {
  state.rounds.start(state.now, isCommitIndexKnown(state, role) ? state.log.commitIndex : null, "broadcast");
  broadcastHeartbeat(state, role);
  confirmReads(state);
}

/** Starts a round for the waiting reads: a thrifty one shortly after a broadcast. Precondition: isReadRoundDue. */
export function startReadRound(state: RaftState, role: LeaderRole): void {
  const { rounds, now } = state;
  const quorum = rounds.thrifty.findQuorum(now, state.configuration, state.id);
  if (quorum === undefined) {
    startRound(state, role);
    return;
  }
  rounds.start(now, state.log.commitIndex, "thrifty");
  for (const [follower, progress] of role.progress) {
    if (quorum.has(follower)) {
      sendHeartbeat(state, follower, progress, rounds.round);
    }
  }
  confirmReads(state);
}

/** Emits the reads of the rounds that a majority has echoed. */
export function confirmReads(state: RaftState): void {
  for (const read of state.rounds.takeConfirmed(state.configuration, state.id)) {
    state.outbox.confirm(read);
  }
}

/** A new leader does not know the commit index until an entry of its own term is committed. */
export function isCommitIndexKnown(state: RaftState, role: LeaderRole): boolean {
  return state.log.commitIndex >= role.termStartIndex;
}

/**
 * Whether no other leader can have been elected yet (thesis §6.4.1): a majority received this leader's heartbeat at
 * `confirmedAtMs` or later, and grants no vote for an election timeout by their own clocks. See options.ts for the
 * assumptions.
 */
function hasLease(state: RaftState, role: LeaderRole): boolean {
  const { readConfirmation, rounds, timing, now } = state;
  // A leader that is being removed may leave a sole voter, which campaigns as soon as it restarts.
  if (!state.isVoter) {
    return false;
  }
  if (readConfirmation.kind !== "lease" || role.isTakeoverInvited || !isCommitIndexKnown(state, role)) {
    return false;
  }
  return now < rounds.confirmedAtMs + timing.electionTimeoutMs * (1 - readConfirmation.clockDriftShareMax);
}
