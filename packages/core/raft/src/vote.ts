// The voter's side of an election: when to grant, reject or ignore a request.
import { createLogIndex, type Term } from "@kvorum/base";
import { becomeFollower } from "./follower.ts";
import type { VoteRequest } from "./message.ts";
import { mayVoteWhileRecovering } from "./recovery.ts";
import type { RaftState } from "./state.ts";

/**
 * Grants or rejects a vote (Raft §5.2, §5.4.1) or pre-vote (thesis §9.6). While the leader is alive, a request of a
 * later term is ignored unless that leader asked for the election, so that a rejoining or removed voter cannot disrupt
 * it (thesis §4.2.3). A recovering voter has further restrictions (recovery.ts).
 */
export function handleVoteRequest(state: RaftState, message: VoteRequest): void {
  const isAmnesiac = state.recovery !== undefined && !mayVoteWhileRecovering(state.recovery, message);
  const isVetoed = state.mayLead?.(message.from, message) === false;
  if (isAmnesiac || isVetoed || (message.term > state.term && !message.isTransfer && isLeaderAlive(state))) {
    return;
  }
  if (message.preVote) {
    const granted = message.term > state.term && state.log.isCovered(message);
    // A granted pre-vote carries the proposed term; a rejected one carries the current term, which the candidate may
    // have missed.
    answer(state, message, { granted, term: granted ? message.term : state.term });
    return;
  }
  if (message.term > state.term) {
    becomeFollower(state, { term: message.term, leader: null });
  }
  const granted = message.term === state.term && isVoteFree(state, message) && state.log.isCovered(message);
  if (granted) {
    becomeFollower(state, { term: state.term, leader: state.leader });
    state.persistence.castVote(message.from);
  }
  answer(state, message, { granted, term: state.term });
}

/**
 * Whether a leader's message arrived within the minimum election timeout. A leader counts itself, and relies on
 * check-quorum.
 */
function isLeaderAlive(state: RaftState): boolean {
  return state.role.role === "leader" || state.now < state.leaderHeardAtMs + state.timing.electionTimeoutMs;
}

function isVoteFree(state: RaftState, message: VoteRequest): boolean {
  const { vote } = state.persistence;
  return vote === message.from || (vote === null && state.leader === null);
}

function answer(
  state: RaftState,
  request: VoteRequest,
  result: { readonly granted: boolean; readonly term: Term },
): void {
  state.sendDurably(
    {
      kind: "vote_response",
      from: state.id,
      to: request.from,
      term: result.term,
      preVote: request.preVote,
      granted: result.granted,
    },
    createLogIndex(0),
  );
}
