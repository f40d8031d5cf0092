// Membership changes at the leader: joint consensus (Raft §6), one change at a time.
import { addMs, createWallMs, type DatacenterId, type LogIndex, type WallMs } from "@kvorum/base";
import {
  type Configuration,
  configurationTowards,
  finalConfiguration,
  isJoint,
  isVoter,
  type Membership,
  votersOf,
} from "./configuration.ts";
import { encodeConfiguration } from "./configuration-codec.ts";
import type { Entry } from "./entry.ts";
import { becomeFollower } from "./follower.ts";
import { FollowerProgress } from "./follower-progress.ts";
import { appendEntry } from "./leader-append.ts";
import { sendTimeoutNow } from "./leadership-transfer.ts";
import { broadcastHeartbeat } from "./replication.ts";
import type { LeaderRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/**
 * Whether a change may start: the current configuration is committed and not joint, an entry of this term is committed,
 * and no leadership transfer is in flight.
 */
export function isChangePossible(state: RaftState, role: LeaderRole): boolean {
  const { configuration, index } = state.configurationAt;
  const { commitIndex } = state.log;
  return !isJoint(configuration) && commitIndex >= Math.max(index, role.termStartIndex) && role.transfer === null;
}

/** Appends the first entry of a change. Precondition: isChangePossible. */
export function beginChange(state: RaftState, role: LeaderRole, next: Membership, leaderTimeMs: WallMs): Entry {
  return appendConfiguration(
    state,
    role,
    configurationTowards(state.configuration, next),
    createWallMs(Math.max(leaderTimeMs, state.log.lastLeaderTimeMs)),
  );
}

/**
 * Called when the commit index advances in this term: takes the next step of a change whose configuration is committed.
 */
export function advanceChange(state: RaftState, role: LeaderRole): void {
  const { configuration, index } = state.configurationAt;
  if (state.log.commitIndex < index) {
    return;
  }
  if (isJoint(configuration)) {
    // Raft has no clock: the entry repeats the last one's time.
    appendConfiguration(state, role, finalConfiguration(configuration), state.log.lastLeaderTimeMs);
  } else if (!isVoter(configuration, state.id)) {
    stepDownRemoved(state, role);
  }
}

/** Tracks the progress of every current voter, and of removed voters until they learn of their removal. */
export function followVoters(state: RaftState, role: LeaderRole, nextIndex: LogIndex): void {
  const voters = votersOf(state.configuration).filter((voter) => voter !== state.id);
  for (const follower of role.progress.keys()) {
    if (!voters.includes(follower)) {
      role.departing.add(follower);
      role.removed.add(follower);
    }
  }
  for (const voter of voters) {
    role.departing.delete(voter);
    if (role.removed.delete(voter)) {
      // As a learner it may have dropped entries that it had acknowledged, and those acknowledgements may still be in flight.
      role.progress.set(voter, new FollowerProgress(nextIndex, state.now, { countsFromRound: state.rounds.round + 1 }));
    } else if (!role.progress.has(voter)) {
      role.progress.set(voter, new FollowerProgress(nextIndex, state.now));
    }
  }
}

/** Stops tracking removed voters that know their removal is committed, or are unresponsive. */
export function untrackRemoved(state: RaftState, role: LeaderRole): void {
  const silentAtMs = addMs(state.now, -state.timing.electionTimeoutMs);
  for (const follower of role.departing) {
    const progress = role.progress.get(follower);
    if (
      progress === undefined ||
      progress.sentCommitIndex >= state.configurationAt.index ||
      progress.heardAtMs <= silentAtMs
    ) {
      role.departing.delete(follower);
      role.progress.delete(follower);
    }
  }
}

function appendConfiguration(
  state: RaftState,
  role: LeaderRole,
  configuration: Configuration,
  leaderTimeMs: WallMs,
): Entry {
  const payload = encodeConfiguration(configuration);
  const entry = appendEntry(state, role, { kind: "configuration", payload, leaderTimeMs });
  followVoters(state, role, entry.index);
  return entry;
}

/**
 * A leader that was removed from the configuration steps down (thesis §4.2.2); the most up-to-date voter takes over at
 * once.
 */
function stepDownRemoved(state: RaftState, role: LeaderRole): void {
  broadcastHeartbeat(state, role);
  const matchOf = (voter: DatacenterId): number => role.progress.get(voter)?.matchIndex ?? 0;
  const [furthest] = state.configuration.voters.toSorted((left, right) => matchOf(right) - matchOf(left));
  if (furthest !== undefined) {
    sendTimeoutNow(state, role, furthest);
  }
  becomeFollower(state, { term: state.term, leader: null });
}
