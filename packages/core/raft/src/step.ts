// Message dispatch: compares terms first, then calls the handler for the message's kind.
import { createTerm } from "@kvorum/base";
import { handleTimeoutNow, handleVoteResponse } from "./candidate.ts";
import { becomeFollower, followLeader, handleAppend, handleHeartbeat, refuseStaleLeader } from "./follower.ts";
import { forgetAcknowledged, handleLeaderResponse } from "./leader.ts";
import { startRound } from "./leader-reads.ts";
import type { RaftMessage } from "./message.ts";
import { answerRecovery, handleRecoveryResponse, hearWhileAsking } from "./recovery.ts";
import { handleSnapshotNotice } from "./snapshot.ts";
import type { RaftState } from "./state.ts";
import { handleVoteRequest } from "./vote.ts";

type RecoveryMessage = Extract<RaftMessage, { readonly kind: "recovery_request" | "recovery_response" }>;
type TermMessage = Exclude<RaftMessage, RecoveryMessage>;

/**
 * Dispatches a message to its handler. The sender may be unknown: a leader or candidate of a configuration that has not
 * arrived yet. A voter in the asking phase of recovery takes part in nothing else.
 */
export function handleMessage(state: RaftState, message: RaftMessage): void {
  const { recovery, role } = state;
  if (message.kind === "recovery_request" && role.role === "leader") {
    answerRecovery(state, message, forgetAcknowledged(state, role, message.from));
    startRound(state, role); // the requester counts again once it has responded to this round
  } else if (message.kind === "recovery_request") {
    answerRecovery(state, message, false);
  } else if (message.kind === "recovery_response") {
    handleRecoveryResponse(state, message);
  } else if (recovery?.phase !== "asking") {
    handleTermMessage(state, message);
  } else if (isFromLeader(message) || message.kind === "vote_request") {
    hearWhileAsking(state, recovery, message.from);
  }
}

function handleTermMessage(state: RaftState, message: TermMessage): void {
  if (isFromUntrackedNode(state, message) || !admitTerm(state, message)) {
    return;
  }
  if (isFromLeader(message) && state.leader !== null && state.leader !== message.from) {
    // A voter whose disk was rolled back or cloned has voted twice in this term. The next term deposes both leaders.
    becomeFollower(state, { term: createTerm(state.term + 1), leader: null });
    return;
  }
  switch (message.kind) {
    case "vote_request":
      handleVoteRequest(state, message);
      break;
    case "vote_response":
      handleVoteResponse(state, message);
      break;
    case "append":
      followLeader(state, message.from);
      handleAppend(state, message);
      break;
    case "heartbeat":
      followLeader(state, message.from);
      handleHeartbeat(state, message);
      break;
    case "snapshot_notice":
      followLeader(state, message.from);
      handleSnapshotNotice(state, message);
      break;
    case "timeout_now":
      handleTimeoutNow(state, message.from);
      break;
    case "append_response":
    case "heartbeat_response":
      handleLeaderResponse(state, message);
      break;
  }
}

/**
 * Compares terms (Raft §5.1): adopts a later one; drops a message of an earlier one and notifies its leader. Vote
 * requests handle terms themselves, and a granted pre-vote is for a term that no node has entered yet.
 * @returns whether to handle the message
 */
function admitTerm(state: RaftState, message: TermMessage): boolean {
  if (message.kind === "vote_request" || (message.kind === "vote_response" && message.preVote && message.granted)) {
    return true;
  }
  if (message.term > state.term) {
    becomeFollower(state, { term: message.term, leader: isFromLeader(message) ? message.from : null });
  } else if (message.term < state.term && isFromLeader(message)) {
    refuseStaleLeader(state, message.from);
  }
  return message.term === state.term;
}

function isFromLeader(message: TermMessage): boolean {
  return message.kind === "append" || message.kind === "heartbeat" || message.kind === "snapshot_notice";
}

/** Whether the sender is a node that this leader does not track: a removed voter, in any term. */
function isFromUntrackedNode({ role }: RaftState, message: TermMessage): boolean {
  const isAnswer = message.kind === "append_response" || message.kind === "heartbeat_response";
  return isAnswer && role.role === "leader" && !role.progress.has(message.from);
}
