// The follower: appends the leader's entries, and reports where the logs diverge (Raft §5.3).
import { broken, createLogIndex, type DatacenterId, type LogIndex, type Term } from "@kvorum/base";
import type { Entry } from "./entry.ts";
import { type Append, COMMIT_NOTICE_ROUND, type Heartbeat } from "./message.ts";
import { beginRecovery, endRecoveryIfCaughtUp, hasMissedLeader } from "./recovery.ts";
import type { FollowerRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/** Follows `leader`, or waits for one, in the current term or a later one. A leader that steps down abandons its reads. */
export function becomeFollower(
  state: RaftState,
  { term, leader }: { readonly term: Term; readonly leader: DatacenterId | null },
): FollowerRole {
  if (term > state.term) {
    state.persistence.adoptTerm(term);
  }
  for (const readSequence of state.rounds.abandon()) {
    state.outbox.abandon(readSequence);
  }
  const role: FollowerRole = {
    role: "follower",
    leader,
    electionAtMs: state.drawElectionAtMs(),
  };
  state.role = role;
  return role;
}

/** On a message from this term's leader, becomes its follower, whatever the previous role (Raft §5.2). */
export function followLeader(state: RaftState, leader: DatacenterId): void {
  const { role } = state;
  state.leaderHeardAtMs = state.now;
  if (role.role === "leader") {
    broken(`${leader} claims to lead term ${state.term}, which ${state.id} leads`);
  }
  if (role.role !== "follower" || role.leader === null) {
    becomeFollower(state, { term: state.term, leader });
    notifyIfLeaving(state, leader);
    return;
  }
  if (role.leader !== leader) {
    broken(`${leader} claims to lead term ${state.term}, which ${role.leader} leads`);
  }
  role.electionAtMs = state.drawElectionAtMs();
}

/** Appends matching entries, or rejects with a hint of where the logs may match. Acknowledges entries once durable. */
export function handleAppend(state: RaftState, message: Append): void {
  const { log } = state;
  if (message.prevIndex < log.commitIndex) {
    acknowledge(state, message.from, log.commitIndex);
    return;
  }
  if (log.termAt(message.prevIndex) !== message.prevTerm) {
    reject(state, message);
    return;
  }
  state.append(message.entries.slice(countPresent(state, message.entries)));
  const matchIndex = createLogIndex(message.prevIndex + message.entries.length);
  log.commitTo(createLogIndex(Math.min(message.commitIndex, matchIndex)));
  acknowledge(state, message.from, matchIndex);
  endRecoveryIfCaughtUp(state);
}

/** Learns the commit index, which the leader caps at what this log is known to hold, and echoes the round. */
export function handleHeartbeat(state: RaftState, message: Heartbeat): void {
  if (message.commitIndex <= state.log.lastIndex) {
    state.log.commitTo(message.commitIndex);
    endRecoveryIfCaughtUp(state);
  } else if (state.recovery === undefined || hasMissedLeader(state, message.from)) {
    // The leader counts entries that this log lacks: a demoted voter drops its uncommitted tail.
    becomeFollower(state, { term: state.term, leader: null });
    beginRecovery(state, message.from);
    return;
  }
  if (message.round !== COMMIT_NOTICE_ROUND) {
    answerHeartbeat(state, message.from, message.round);
  }
}

/** If this voter is shutting down, notifies the leader so that it does not transfer leadership here. */
export function notifyIfLeaving(state: RaftState, leader: DatacenterId): void {
  if (state.isLeaving) {
    answerHeartbeat(state, leader, 0);
  }
}

/** Rejects a leader of an earlier term (Raft §5.1), which reads only the response's term. */
export function refuseStaleLeader(state: RaftState, leader: DatacenterId): void {
  answerHeartbeat(state, leader, 0);
}

/**
 * Counts the leading entries that are already in the log. Only a conflict may truncate the log; a delayed append must
 * not.
 */
function countPresent(state: RaftState, entries: readonly Entry[]): number {
  const missing = entries.findIndex((entry) => state.log.termAt(entry.index) !== entry.term);
  return missing === -1 ? entries.length : missing;
}

/** The log matches the leader's up to `matchIndex`; acknowledges that once it is durable. */
export function acknowledge(state: RaftState, leader: DatacenterId, matchIndex: LogIndex): void {
  state.sendDurably(
    { kind: "append_response", from: state.id, to: leader, term: state.term, ok: true, matchIndex },
    matchIndex,
  );
}

function reject(state: RaftState, message: Append): void {
  const hintIndex = state.log.agreementIndex(message.prevIndex, message.prevTerm);
  state.sendDurably(
    {
      kind: "append_response",
      from: state.id,
      to: message.from,
      term: state.term,
      ok: false,
      rejectedIndex: message.prevIndex,
      hintIndex,
      hintTerm: state.log.mustTermAt(hintIndex),
    },
    createLogIndex(0),
  );
}

function answerHeartbeat(state: RaftState, leader: DatacenterId, round: number): void {
  const { id: from, term, isLeaving } = state;
  state.sendDurably({ kind: "heartbeat_response", from, to: leader, term, round, isLeaving }, createLogIndex(0));
}
