// The candidate: runs a pre-vote (thesis §9.6), then enters the next term and requests votes (Raft §5.2).
//
// An election takes two flushes in a row, the candidate's and a voter's, which together may exceed the election timeout. Three
// rules let it complete on slow disks: no voter campaigns while its vote is being flushed, a candidate allows the other disks as
// much time as its own took, and votes count until the candidate enters the next term.
import { addMs, createTerm, type DatacenterId, type Term } from "@kvorum/base";
import { isVoter, votersOf } from "./configuration.ts";
import { becomeFollower, notifyIfLeaving } from "./follower.ts";
import { becomeLeader } from "./leader.ts";
import { VOTE_FLUSH_ELECTION_TIMEOUTS_MAX } from "./limits.ts";
import type { VoteResponse } from "./message.ts";
import { voteResultOf } from "./quorum.ts";
import { endRecovery, mayVoteWhileRecovering } from "./recovery.ts";
import type { CandidateRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/**
 * Called on election timeout. Nothing visible to peers changes until a majority grants the pre-vote. A non-voter only
 * forgets the leader.
 */
export function campaign(state: RaftState): void {
  const { role: previous, persistence } = state;
  if (previous.role === "candidate" && !persistence.isHardStateDurable) {
    previous.electionAtMs = state.drawElectionAtMs();
    return;
  }
  if (!isElectable(state) || !persistence.isHardStateDurable) {
    becomeFollower(state, { term: state.term, leader: null });
    return;
  }
  const role = becomeCandidate(state, "pre_candidate", findElection(state));
  requestVotes(state, { preVote: true, isTransfer: false, term: createTerm(state.term + 1) });
  countVote(state, role, state.id, true);
}

/** Leadership transfer: the leader itself asked for the election, so the pre-vote is skipped (thesis §3.10). */
export function handleTimeoutNow(state: RaftState, leader: DatacenterId): void {
  notifyIfLeaving(state, leader);
  if (isElectable(state) && !state.isVetoed) {
    campaignInNextTerm(state, { isTransfer: true });
  }
}

/**
 * Stops campaigning permanently and notifies the leader. A leader continues until it has transferred leadership. So
 * does a voter that is being elected: the node that stepped down for it is waiting for a leader.
 */
export function leave(state: RaftState): void {
  state.isLeaving = true;
  const { role } = state;
  if (role.role === "follower" && role.leader !== null) {
    notifyIfLeaving(state, role.leader);
  } else if (role.role === "pre_candidate") {
    becomeFollower(state, { term: state.term, leader: null });
  }
}

/** This voter's own vote counts like any other: once it is durable. */
export function handlePersistedVote(state: RaftState): void {
  const { role } = state;
  if (role.role === "candidate" && !role.votes.has(state.id) && state.persistence.isHardStateDurable) {
    const flushMs = Math.min(
      state.now - role.beganAtMs,
      VOTE_FLUSH_ELECTION_TIMEOUTS_MAX * state.timing.electionTimeoutMs,
    );
    if (state.now + flushMs > role.electionAtMs) {
      role.electionAtMs = addMs(state.drawElectionAtMs(), flushMs);
    }
    countVote(state, role, state.id, true);
  }
}

/** A response counts only for its own election, and only while this voter is campaigning. */
export function handleVoteResponse(state: RaftState, message: VoteResponse): void {
  const { role } = state;
  const electionTerm = message.preVote && message.granted ? state.term + 1 : state.term;
  const preVote = role.role === "pre_candidate" ? role : null;
  const election = message.preVote ? preVote : findElection(state);
  // A late rejection must not end the pre-vote for the next term.
  if (election !== null && message.term === electionTerm && (election === role || message.granted)) {
    countVote(state, election, message.from, message.granted);
  }
}

/** This voter's undecided election of the current term. */
function findElection({ role }: RaftState): CandidateRole | null {
  if (role.role === "pre_candidate") {
    return role.timedOut;
  }
  return role.role === "candidate" ? role : null;
}

function countVote(state: RaftState, role: CandidateRole, voter: DatacenterId, granted: boolean): void {
  role.votes.set(voter, granted);
  const result = voteResultOf(state.configuration, role.votes);
  if (result === "lost") {
    becomeFollower(state, { term: state.term, leader: null });
  } else if (result === "won" && state.isVetoed) {
    // No other voter objects, so the election need not wait a whole timeout once the veto ends.
    becomeFollower(state, { term: state.term, leader: null }).electionAtMs = addMs(
      state.now,
      state.timing.heartbeatIntervalMs,
    );
  } else if (result === "won" && role.role === "candidate") {
    endRecovery(state);
    becomeLeader(state);
  } else if (result === "won") {
    campaignInNextTerm(state, { isTransfer: false });
  }
}

/**
 * Votes are requested only once the term, the self-vote and the whole log are durable, so that a crash cannot lose what
 * the request advertised.
 */
function campaignInNextTerm(state: RaftState, { isTransfer }: { readonly isTransfer: boolean }): void {
  state.persistence.adoptTerm(createTerm(state.term + 1));
  state.persistence.castVote(state.id);
  becomeCandidate(state, "candidate", null);
  requestVotes(state, { preVote: false, isTransfer, term: state.term });
}

function becomeCandidate(state: RaftState, role: CandidateRole["role"], timedOut: CandidateRole | null): CandidateRole {
  const candidate: CandidateRole = {
    role,
    votes: new Map(),
    beganAtMs: state.now,
    electionAtMs: state.drawElectionAtMs(),
    timedOut,
  };
  state.role = candidate;
  return candidate;
}

/**
 * A voter whose removal is not known to be committed may be needed to commit it: its log can be the longest (thesis §4.2.2).
 * Its own vote does not count then.
 */
function isElectable({ configurations, log, id, term, recovery, isLeaving }: RaftState): boolean {
  const isPossibleVoter = configurations.possibleAt(log.commitIndex).some((each) => isVoter(each, id));
  const candidacy = { term: createTerm(term + 1), lastIndex: log.lastIndex, lastTerm: log.lastTerm };
  return isPossibleVoter && !isLeaving && (recovery === undefined || mayVoteWhileRecovering(recovery, candidacy));
}

function requestVotes(
  state: RaftState,
  election: { readonly preVote: boolean; readonly isTransfer: boolean; readonly term: Term },
): void {
  const { lastIndex, lastTerm } = state.log;
  for (const voter of votersOf(state.configuration)) {
    if (voter === state.id) {
      continue;
    }
    const request = { kind: "vote_request", from: state.id, to: voter, ...election, lastIndex, lastTerm } as const;
    if (election.preVote) {
      state.send(request);
    } else {
      state.sendDurably(request, lastIndex);
    }
  }
}
