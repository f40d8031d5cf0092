// The leader: opens its term with a no-op, appends, commits what a majority has, confirms reads, and steps down when it
// loses its quorum (Raft §5.3, §5.4.2, §8; thesis §6.2, §6.4).
import { addMs, createLogIndex, type DatacenterId, type LogIndex } from "@kvorum/base";
import { votersOf } from "./configuration.ts";
import { becomeFollower } from "./follower.ts";
import { FollowerProgress } from "./follower-progress.ts";
import { appendEntry } from "./leader-append.ts";
import { confirmReads, isReadRoundDue, startReadRound, startRound } from "./leader-reads.ts";
import { abortTransferOnTimeout, continueTransfer, endTransferTo } from "./leadership-transfer.ts";
import type { AppendResponse, HeartbeatResponse } from "./message.ts";
import { majorityValue } from "./quorum.ts";
import { advanceChange, followVoters, untrackRemoved } from "./reconfiguration.ts";
import { askStalled, replicate, stallAtMs } from "./replication.ts";
import type { LeaderRole } from "./role.ts";
import type { RaftState } from "./state.ts";

const EMPTY_PAYLOAD = new Uint8Array(0);

/**
 * Called when a majority has voted for this candidate. The no-op commits entries of earlier terms (Raft §5.4.2, §8).
 * The first leader appends the initial configuration in its place, so that no log has an entry without having the voters.
 */
export function becomeLeader(state: RaftState): void {
  const nextIndex = createLogIndex(state.log.lastIndex + 1);
  const role: LeaderRole = {
    role: "leader",
    progress: new Map(),
    departing: new Set(),
    removed: new Set(),
    votersBefore: new Set(votersOf(state.configuration)),
    askers: new Set(),
    termStartIndex: nextIndex,
    heartbeatAtMs: addMs(state.now, state.timing.heartbeatIntervalMs),
    quorumCheckAtMs: addMs(state.now, state.timing.electionTimeoutMs),
    transfer: null,
    isTakeoverInvited: false,
    isSendDue: true,
    isIdle: false,
  };
  state.role = role;
  followVoters(state, role, nextIndex);
  const content =
    nextIndex === 1 && state.firstPayload !== undefined
      ? ({ kind: "configuration", payload: state.firstPayload } as const)
      : ({ kind: "noop", payload: EMPTY_PAYLOAD } as const);
  // Raft has no clock: the no-op repeats the last entry's time, which keeps leader time from decreasing.
  appendEntry(state, role, { ...content, leaderTimeMs: state.log.lastLeaderTimeMs });
}

/** Sends due heartbeats and runs check-quorum (thesis §6.2). */
export function tickLeader(state: RaftState, role: LeaderRole): void {
  if (state.isVetoed || (state.now >= role.quorumCheckAtMs && !checkQuorum(state, role))) {
    becomeFollower(state, { term: state.term, leader: null });
    return;
  }
  if (state.now >= heartbeatDueAtMs(state, role)) {
    startRound(state, role);
    untrackRemoved(state, role);
  }
  abortTransferOnTimeout(state, role);
  role.isSendDue = true;
}

/** When the next broadcast is due: the periodic one, or an earlier one because a thrifty round got no quorum. */
export function heartbeatDueAtMs(state: RaftState, role: LeaderRole): number {
  return Math.min(role.heartbeatAtMs, state.rounds.broadcastDueAtMs);
}

/** Leaving the idle state starts a heartbeat round at once. */
export function setLeaderIdle(state: RaftState, role: LeaderRole, isIdle: boolean): void {
  if (role.isIdle && !isIdle) {
    role.heartbeatAtMs = state.now;
  }
  role.isIdle = isIdle;
}

/** Sends what has accumulated since the last takeReady: a read round, if reads are waiting, and entries. */
export function flushLeader(state: RaftState, role: LeaderRole): void {
  if (isReadRoundDue(state, role)) {
    startReadRound(state, role);
    // A read's round postpones the periodic heartbeat, so with steady reads tickLeader never gets to do this.
    untrackRemoved(state, role);
  }
  if (role.isSendDue) {
    role.isSendDue = false;
    replicate(state, role);
  }
}

/** Handles a follower's response; ignored if this node is no longer the leader. */
export function handleLeaderResponse(state: RaftState, message: AppendResponse | HeartbeatResponse): void {
  const { role } = state;
  const progress = role.role === "leader" ? role.progress.get(message.from) : undefined;
  if (role.role !== "leader" || progress === undefined) {
    return;
  }
  progress.heardAtMs = state.now;
  if (message.kind === "heartbeat_response") {
    handleHeartbeatResponse(state, role, progress, message);
  } else if (progress.isCounted) {
    handleAppendResponse(state, role, progress, message);
  }
  if (state.role === role) {
    continueTransfer(state, role);
  }
}

/**
 * Handles a recovery request. Discards the follower's acknowledgements, including any that arrive before it responds to
 * the next heartbeat round, which only its current incarnation can do.
 * @returns whether it cannot have lost anything: it became a voter in this term, and has sent neither an
 * acknowledgement nor a recovery request before
 */
export function forgetAcknowledged(state: RaftState, role: LeaderRole, follower: DatacenterId): boolean {
  const progress = role.progress.get(follower);
  const isNewVoter =
    !role.votersBefore.has(follower) &&
    !role.askers.has(follower) &&
    progress !== undefined &&
    progress.matchIndex === 0;
  role.askers.add(follower);
  if (role.departing.delete(follower)) {
    // A removed voter never ends its recovery, and would answer every heartbeat with another request.
    role.progress.delete(follower);
  } else if (progress !== undefined) {
    const countsFromRound = state.rounds.round + 1;
    const nextIndex = createLogIndex(state.log.lastIndex + 1);
    role.progress.set(follower, new FollowerProgress(nextIndex, state.now, { countsFromRound }));
  }
  return isNewVoter;
}

function handleAppendResponse(
  state: RaftState,
  role: LeaderRole,
  progress: FollowerProgress,
  message: AppendResponse,
): void {
  role.isSendDue = true;
  if (!message.ok) {
    progress.rejected(message.rejectedIndex, state.log.agreementIndex(message.hintIndex, message.hintTerm));
    return;
  }
  if (message.matchIndex > state.log.lastIndex) {
    // The follower has commits that this log lacks, so this leader was elected with a disk that had been rolled back.
    becomeFollower(state, { term: state.term, leader: null });
  } else if (progress.acknowledged(message.matchIndex, stallAtMs(state))) {
    advanceCommit(state, role);
  }
}

function handleHeartbeatResponse(
  state: RaftState,
  role: LeaderRole,
  progress: FollowerProgress,
  message: HeartbeatResponse,
): void {
  state.rounds.echo(message.from, message.round);
  progress.echoed(message.round);
  progress.isLeaving = message.isLeaving;
  if (message.isLeaving) {
    endTransferTo(role, message.from);
  }
  confirmReads(state);
  askStalled(state, message.from, progress);
  role.isSendDue ||= progress.state === "probe";
}

/**
 * Commits the entries that are durable on a majority, counting this voter's disk like any other. Only entries of the
 * current term commit directly; earlier ones commit with them (Raft §5.4.2).
 */
export function advanceCommit(state: RaftState, role: LeaderRole): void {
  const index = majorityValue(state.configuration, (voter) => durableIndexOf(state, role, voter));
  if (index >= role.termStartIndex && state.log.commitTo(index)) {
    role.isSendDue = true;
    advanceChange(state, role);
  }
}

/** The greatest index that a voter is known to hold durably. */
export function durableIndexOf(state: RaftState, role: LeaderRole, voter: DatacenterId): LogIndex {
  return role.progress.get(voter)?.matchIndex ?? state.log.persistedIndex;
}

/**
 * Whether a majority responded within an election timeout. Appends to a silent follower are not resent: on a slow link they are
 * still in flight, and askStalled finds a loss once the follower responds.
 */
function checkQuorum(state: RaftState, role: LeaderRole): boolean {
  const { electionTimeoutMs } = state.timing;
  const heardAtMs = majorityValue(state.configuration, (voter) => role.progress.get(voter)?.heardAtMs ?? state.now);
  const nextCheckAtMs = addMs(heardAtMs, electionTimeoutMs);
  // Compare the value that is stored: a sum and a difference may round differently, and the next check would always be
  // due.
  if (nextCheckAtMs <= state.now) {
    return false;
  }
  role.quorumCheckAtMs = nextCheckAtMs;
  return true;
}
