// The leader's outgoing messages: appends within each follower's window, heartbeats, and commit notices when no other
// message carries the commit index (Raft §5.3).
import { addMs, createLogIndex, type DatacenterId, type InstantMs, type LogIndex, type Term } from "@kvorum/base";
import { isJoint } from "./configuration.ts";
import type { Entry } from "./entry.ts";
import type { FollowerProgress } from "./follower-progress.ts";
import { APPEND_BYTES_MAX, FOLLOWER_BATCH_INTERVAL_MS, IDLE_HEARTBEATS_PER_ELECTION_TIMEOUT } from "./limits.ts";
import { COMMIT_NOTICE_ROUND } from "./message.ts";
import { majorityOf } from "./quorum.ts";
import type { LeaderRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/**
 * Minimum interval between commit-index-only messages to one follower, in ms. A lone write's commit is sent at once;
 * under load the next append carries it, and this limits the extra messages to 200 per second.
 */
const COMMIT_NOTICE_INTERVAL_MS = 5;
/** A follower that responds to heartbeats but acknowledges nothing for this many heartbeat intervals is probed. */
const STALL_HEARTBEATS = 2;

/** Sends each follower what its window allows. Called once per takeReady, so entries proposed together are batched. */
export function replicate(state: RaftState, role: LeaderRole): void {
  for (const [follower, progress] of role.progress) {
    if (state.now < progress.batchAtMs && isSpare(state, role, progress)) {
      continue;
    }
    const { sentCommitIndex, nextIndex } = progress;
    sendEntries(state, follower, progress);
    if (progress.nextIndex > nextIndex) {
      progress.batchAtMs = addMs(state.now, FOLLOWER_BATCH_INTERVAL_MS);
    }
    if (isNoticeOwed(state, progress) && state.now >= progress.noticeAtMs) {
      sendHeartbeat(state, follower, progress, COMMIT_NOTICE_ROUND);
      progress.noticeAtMs = addMs(state.now, COMMIT_NOTICE_INTERVAL_MS);
    } else if (progress.acceptsBatches && progress.sentCommitIndex > sentCommitIndex) {
      // An append that carries a new commit index counts as a notice, so a stream of writes needs none.
      progress.noticeAtMs = addMs(state.now, COMMIT_NOTICE_INTERVAL_MS);
    }
  }
}

/** When the next batch or commit notice is due; infinite if nothing is held back. */
export function sendDueAtMs(state: RaftState, role: LeaderRole): number {
  let dueAtMs = Number.POSITIVE_INFINITY;
  for (const progress of role.progress.values()) {
    if (progress.nextIndex <= state.log.lastIndex && progress.state === "replicate" && progress.windowBytes > 0) {
      dueAtMs = Math.min(dueAtMs, progress.batchAtMs);
    } else if (isNoticeOwed(state, progress)) {
      const fromMs = isSpare(state, role, progress) ? progress.batchAtMs : Number.NEGATIVE_INFINITY;
      dueAtMs = Math.min(dueAtMs, Math.max(fromMs, progress.noticeAtMs));
    }
  }
  return dueAtMs;
}

/**
 * Whether the next commit can do without this follower (a thrifty quorum): enough others had the last one before it. One that
 * falls behind or fails loses its place to the follower whose batch is committed first.
 */
function isSpare(state: RaftState, role: LeaderRole, progress: FollowerProgress): boolean {
  const { configuration, log } = state;
  const isSteady = !isJoint(configuration) && role.transfer === null && role.departing.size === 0 && state.isVoter;
  if (!progress.acceptsBatches || progress.state !== "replicate" || !isSteady) {
    return false;
  }
  let ahead = 0;
  for (const other of role.progress.values()) {
    const isBefore =
      !other.acceptsBatches || progress.matchIndex < log.commitIndex || other.heardAtMs < progress.heardAtMs;
    ahead += other !== progress && other.matchIndex >= log.commitIndex && isBefore ? 1 : 0;
  }
  return 1 + ahead >= majorityOf(configuration.voters);
}

/** Broadcasts the heartbeat of the latest round, which asserts and confirms leadership. */
export function broadcastHeartbeat(state: RaftState, role: LeaderRole): void {
  for (const [follower, progress] of role.progress) {
    sendHeartbeat(state, follower, progress, state.rounds.round);
  }
  const { heartbeatIntervalMs, electionTimeoutMs } = state.timing;
  const idleIntervalMs = role.isIdle ? electionTimeoutMs / IDLE_HEARTBEATS_PER_ELECTION_TIMEOUT : 0;
  role.heartbeatAtMs = addMs(state.now, Math.max(heartbeatIntervalMs, idleIntervalMs));
}

/**
 * Probes a follower that responds to heartbeats but not to appends. In `replicate`, sends an empty append after those
 * in flight: a follower that has them all acknowledges after its flush; one that lost an append rejects, and only the
 * missing entries are resent. In `snapshot`, resends the notice.
 */
export function askStalled(state: RaftState, follower: DatacenterId, progress: FollowerProgress): void {
  if (!progress.takeStall(state.now, stallAtMs(state)) || progress.state === "probe") {
    return;
  }
  const prevIndex = createLogIndex(progress.nextIndex - 1);
  const prevTerm = state.log.termAt(prevIndex);
  if (progress.state === "snapshot" || prevTerm === undefined) {
    sendSnapshotNotice(state, follower, progress);
  } else {
    sendAppend(state, follower, { prevIndex, prevTerm, entries: [] });
  }
}

/** When to probe a follower that does not respond to an append sent now. */
export function stallAtMs(state: RaftState): InstantMs {
  return addMs(state.now, STALL_HEARTBEATS * state.timing.heartbeatIntervalMs);
}

function sendEntries(state: RaftState, follower: DatacenterId, progress: FollowerProgress): void {
  const { log } = state;
  while (progress.windowBytes > 0 && (progress.nextIndex <= log.lastIndex || progress.state === "probe")) {
    const prevIndex = createLogIndex(progress.nextIndex - 1);
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === undefined) {
      sendSnapshotNotice(state, follower, progress);
      return;
    }
    const bytesMax = Math.min(APPEND_BYTES_MAX, progress.windowBytes);
    const entries = log.entries(progress.nextIndex, log.lastIndex, bytesMax);
    const lastIndex = createLogIndex(prevIndex + entries.length);
    sendAppend(state, follower, { prevIndex, prevTerm, entries });
    progress.recordSentCommit(log.commitIndex, lastIndex);
    progress.sent(lastIndex, bytesOf(entries), stallAtMs(state));
  }
}

function sendAppend(
  state: RaftState,
  follower: DatacenterId,
  {
    prevIndex,
    prevTerm,
    entries,
  }: { readonly prevIndex: LogIndex; readonly prevTerm: Term; readonly entries: readonly Entry[] },
): void {
  const { id: from, term, log } = state;
  state.send({ kind: "append", from, to: follower, term, prevIndex, prevTerm, entries, commitIndex: log.commitIndex });
}

/** The follower's next entry was compacted, so it must fetch a snapshot from elsewhere. */
function sendSnapshotNotice(state: RaftState, follower: DatacenterId, progress: FollowerProgress): void {
  const { index, term: indexTerm } = state.log.base;
  progress.awaitSnapshot(index, stallAtMs(state));
  state.send({ kind: "snapshot_notice", from: state.id, to: follower, term: state.term, index, indexTerm });
}

/** `round` is the number to echo, or COMMIT_NOTICE_ROUND. */
export function sendHeartbeat(
  state: RaftState,
  follower: DatacenterId,
  progress: FollowerProgress,
  round: number,
): void {
  const commitIndex = createLogIndex(Math.min(state.log.commitIndex, progress.matchIndex));
  progress.recordSentCommit(commitIndex, commitIndex);
  state.send({
    kind: "heartbeat",
    from: state.id,
    to: follower,
    term: state.term,
    commitIndex,
    round,
  });
}

/**
 * Only entries that the follower has durably need a notice: the appends in flight carry the commit index for the rest.
 */
function isNoticeOwed(state: RaftState, progress: FollowerProgress): boolean {
  return progress.sentCommitIndex < Math.min(state.log.commitIndex, progress.matchIndex);
}

function bytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) {
    bytes += entry.frame.length;
  }
  return bytes;
}
