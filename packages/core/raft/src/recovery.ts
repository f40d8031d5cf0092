// Recovery of a voter that lost its disk, and with it any votes and acknowledgements. Before it participates again, it
// must find a term in which it cannot have voted differently, and obtain every entry that it may have helped commit.
// While asking, it neither votes nor acknowledges anything.
//
// Asking. It queries every other voter of the newest configuration that it learns of. There are three outcomes:
// - The leader reports that this voter was added in its own term and has never acknowledged or asked anything. The
//   voter is new, and gives its vote of that term to the leader.
// - A majority of the voters, itself included, have taken part in no election, and no entry is known to be committed.
//   The cluster or its epoch is new, and there is nothing to recover. (A majority that lacks committed entries is
//   outside Raft's fault model, whether disks were lost, or a voter of a running cluster first starts while another has
//   lost its disk.)
// - All others have responded with their durable terms. All are needed: a vote in term t went to a candidate that had
//   made t durable before asking, and that candidate must be among the responders. So T, the highest term reported, is
//   at least t. The voter adopts T and votes for itself, so it cannot vote twice in any term up to T. Likewise, any
//   leader whose entries it acknowledged had a term of at most T. (If that candidate also lost its disk, its election
//   is void, unless others had entered the term.)
//
// Catching up. It accepts and acknowledges entries, which are durable again, but an election must not rely on its log,
// which may lack entries committed with its lost acknowledgements. So it votes only in terms after T, and for
// candidates whose logs are as up to date as every responder's: each entry that it helped commit is in one of those
// logs, so such a candidate has it (Raft §5.4.3). It campaigns under the same rule: its log may be the longest, and then no
// other voter can get its vote. It has caught up once it is elected, or once the entry at its commit index is of the current
// term t, and
//  - t > T: the leader of t was elected without its vote, by voters that hold everything committed before (Raft
//    §5.4.3), and whatever that log held at the start of t precedes any entry of t; or
//  - t = T, its leader responded while or before it led T, and the commit index has reached the highest one reported.
//    When queried, a leader discards the requester's acknowledgements, and counts no more until it has answered a later
//    heartbeat round. Later commits thus rely on the new disk, provided that the transport delivers no message of the
//    previous process after that answer.
//
// Crashes. Nothing is written while asking, so it starts over. While catching up, the hard state has a commit index
// past the end of any log (persistence.ts), and a voter whose log ends before its commit index asks again. A log
// truncated by its disk is recovered in the same way, and so is one that ends before the commit index of a heartbeat.
//
// A replica with an empty log that is not a voter in its own configuration may be one in a later configuration. It asks
// as soon as it hears a leader or candidate, and uses the configuration in the response.
import { addMs, createLogIndex, createTerm, type DatacenterId } from "@kvorum/base";
import { isVoter, votersOf } from "./configuration.ts";
import type { RecoveryRequest, RecoveryResponse, VoteRequest } from "./message.ts";
import { voteResultOf } from "./quorum.ts";
import { isLogEndCovered, type LogEnd } from "./raft-log.ts";
import type { HardState } from "./ready.ts";
import type { Asking, RaftState, Recovery } from "./state.ts";

/**
 * Starts recovery if this disk may have lost data. A disk without a term may be new or wiped, even if it has entries
 * again: a promoted learner may have been a voter before, in a configuration that it does not have yet. The exception
 * is an epoch of which it has no entry: there is no vote to forget (epoch-claim.ts of replica).
 */
export function beginRecoveryIfLost(state: RaftState, hardState: HardState): void {
  const { log, persistence } = state;
  const isCutShort = hardState.commitIndex > log.lastIndex;
  const mayHaveVoted = state.isVoter || log.lastIndex === 0 || log.epochAt(log.lastIndex) === state.epoch;
  const isLost = isCutShort || (persistence.isBlank && mayHaveVoted);
  const hasOthers = votersOf(state.configuration).some((voter) => voter !== state.id);
  // If this voter knows of no other voter, its configuration may be long obsolete, unless its disk is as new as its
  // cluster.
  if (isLost && (hasOthers || isCutShort)) {
    beginRecovery(state);
  }
}

/** Precondition: this voter is a follower. */
export function beginRecovery(state: RaftState, leader: DatacenterId | null = null): void {
  state.recovery = {
    phase: "asking",
    configurationAt: state.configurationAt,
    leader,
    answers: new Map(),
    askAtMs: state.now,
  };
  tickRecovery(state, state.recovery);
}

/** Whether this voter has asked only the voters on its own disk, and not this leader, which still counts its lost acknowledgements. */
export function hasMissedLeader({ recovery, configurationAt }: RaftState, leader: DatacenterId): boolean {
  const isUnlisted = !isVoter(configurationAt.configuration, leader);
  return isUnlisted && recovery?.phase === "catching_up" && !recovery.leadersOfTerm.has(leader);
}

/** Sends or resends the request to the voters that have not responded. */
export function tickRecovery(state: RaftState, asking: Asking): void {
  if (state.now < asking.askAtMs) {
    return;
  }
  asking.askAtMs = addMs(state.now, state.timing.heartbeatIntervalMs);
  for (const voter of othersToAsk(state, asking)) {
    if (!asking.answers.has(voter)) {
      ask(state, voter);
    }
  }
}

/**
 * A leader or candidate may know a configuration that this replica does not. A candidate may need this vote, so no
 * leader is elected until it has been queried.
 */
export function hearWhileAsking(state: RaftState, asking: Asking, voter: DatacenterId): void {
  if (!asking.answers.has(voter) || !isVoter(asking.configurationAt.configuration, state.id)) {
    ask(state, voter);
  }
}

/** Responds only once the term and the vote are durable; an earlier response would be useless. */
export function answerRecovery(state: RaftState, request: RecoveryRequest, isNewVoter: boolean): void {
  const { role } = state.role;
  const { configuration, index: configurationIndex } = state.configurationAt;
  const { id: from, term, log } = state;
  state.sendDurably(
    {
      kind: "recovery_response",
      from,
      to: request.from,
      term,
      isBlank: state.persistence.isBlank,
      hasEpochCommit: log.commitIndex > 0 && log.epochAt(log.commitIndex) === state.epoch,
      isNewVoter,
      lastIndex: log.persistedIndex,
      lastTerm: log.termAt(log.persistedIndex) ?? createTerm(0),
      role,
      commitIndex: log.commitIndex,
      configuration,
      configurationIndex,
    },
    createLogIndex(0),
  );
}

export function handleRecoveryResponse(state: RaftState, message: RecoveryResponse): void {
  const { recovery } = state;
  if (recovery?.phase !== "asking") {
    return;
  }
  recovery.answers.set(message.from, message);
  if (message.configurationIndex > recovery.configurationAt.index) {
    recovery.configurationAt = { index: message.configurationIndex, configuration: message.configuration };
    recovery.askAtMs = state.now;
    tickRecovery(state, recovery);
  }
  if (!isVoter(recovery.configurationAt.configuration, state.id)) {
    return;
  }
  if (message.isNewVoter) {
    followFromNowOn(state, message);
  } else if (isClusterNew(state, recovery)) {
    forfeitVotes(state, recovery);
    endRecovery(state);
  } else if (othersToAsk(state, recovery).every((voter) => recovery.answers.has(voter))) {
    catchUp(state, recovery);
  }
}

/** Ends recovery once every entry that this voter may have helped commit is durable in its log again. */
export function endRecoveryIfCaughtUp(state: RaftState): void {
  const { recovery, log, term, leader } = state;
  if (
    recovery?.phase === "catching_up" &&
    (term > recovery.term || (leader !== null && recovery.leadersOfTerm.has(leader))) &&
    log.commitIndex >= recovery.commitIndexMin &&
    log.termAt(log.commitIndex) === term &&
    log.persistedIndex >= log.commitIndex
  ) {
    endRecovery(state);
  }
}

function isClusterNew(state: RaftState, { configurationAt, answers }: Asking): boolean {
  const blank = new Map([...answers].map(([voter, { isBlank }]) => [voter, isBlank]));
  blank.set(state.id, state.persistence.isBlank);
  const isEntryCommitted = [...answers.values()].some((answer) => answer.hasEpochCommit);
  return !isEntryCommitted && voteResultOf(configurationAt.configuration, blank) === "won";
}

/** Any lost vote was in a term up to the highest reported, so this voter casts no further vote in those terms. */
function forfeitVotes({ id, persistence }: RaftState, { answers }: Asking): void {
  const known = [...answers.values()].filter(({ isBlank }) => !isBlank);
  if (known.length === 0) {
    return;
  }
  const term = createTerm(Math.max(persistence.term, ...known.map((answer) => answer.term)));
  if (term > persistence.term) {
    persistence.adoptTerm(term);
  }
  if (persistence.vote === null) {
    persistence.castVote(id);
  }
}

/**
 * This leader added this voter and had received nothing from it before. So it cannot have voted yet, and votes for the
 * leader.
 */
function followFromNowOn(state: RaftState, { from: leader, term }: RecoveryResponse): void {
  const { persistence } = state;
  if (term > persistence.term) {
    persistence.adoptTerm(term);
  }
  if (term === persistence.term && persistence.vote === null) {
    persistence.castVote(leader);
  }
  endRecovery(state);
}

function catchUp(state: RaftState, asking: Asking): void {
  forfeitVotes(state, asking);
  const { log, term, persistence } = state;
  const answers = [...asking.answers.values()];
  // A voter that responded as a follower may have led this term earlier, and messages from then may still be in flight.
  const mayLead = answers.filter(
    (answer) => answer.term < term || answer.role === "leader" || answer.role === "candidate",
  );
  persistence.markLoss(true);
  state.recovery = {
    phase: "catching_up",
    term,
    leadersOfTerm: new Set(mayLead.map((answer) => answer.from)),
    commitIndexMin: createLogIndex(Math.max(log.commitIndex, ...answers.map((answer) => answer.commitIndex))),
    logEndMin: answers.reduce<LogEnd>((end, answer) => (isLogEndCovered(answer, end) ? end : answer), NO_LOG),
  };
}

/**
 * Whether a recovering voter may vote: only in a term in which it cannot have voted, and for a candidate whose log
 * covers those of all responders, and thus everything committed with the lost acknowledgements.
 */
export function mayVoteWhileRecovering(recovery: Recovery, request: Pick<VoteRequest, "term" | keyof LogEnd>): boolean {
  return (
    recovery.phase === "catching_up" && request.term > recovery.term && isLogEndCovered(recovery.logEndMin, request)
  );
}

const NO_LOG: LogEnd = { lastIndex: createLogIndex(0), lastTerm: createTerm(0) };

export function endRecovery(state: RaftState): void {
  state.recovery = undefined;
  state.persistence.markLoss(false);
}

function othersToAsk(state: RaftState, { configurationAt, leader }: Asking): readonly DatacenterId[] {
  // The voters that it knows may all be empty or rolled back, and then none of them knows the voters that were added since.
  const unlisted = configurationAt.index === state.configurationAt.index && leader !== null ? [leader] : [];
  return [...new Set([...votersOf(configurationAt.configuration), ...unlisted])].filter((voter) => voter !== state.id);
}

function ask(state: RaftState, voter: DatacenterId): void {
  state.send({ kind: "recovery_request", from: state.id, to: voter, term: state.term });
}
