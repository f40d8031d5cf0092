// Leadership transfer (thesis §3.10): the leader rejects proposals, catches the target up, and tells it to campaign at
// once. It first waits until its whole log is committed, so that it can still acknowledge those entries itself.
import { addMs, type DatacenterId } from "@kvorum/base";
import { isJoint } from "./configuration.ts";
import type { Transfer } from "./raft.ts";
import type { LeaderRole } from "./role.ts";
import type { RaftState } from "./state.ts";

/** Begins a transfer. A transfer to this leader itself completes immediately. */
export function beginTransfer(state: RaftState, role: LeaderRole, to: DatacenterId): Transfer {
  const { configuration, index } = state.configurationAt;
  if (!configuration.voters.includes(to)) {
    return { ok: false, reason: "not_voter" };
  }
  if (role.transfer !== null || isJoint(configuration) || index > state.log.commitIndex) {
    return { ok: false, reason: "change_in_flight" };
  }
  if (to !== state.id) {
    role.transfer = { to, giveUpAtMs: addMs(state.now, state.timing.electionTimeoutMs) };
    continueTransfer(state, role);
  }
  return { ok: true };
}

/**
 * Called on a follower's response or a local flush: sends timeout_now once the target has everything, and resends it in
 * case of loss.
 */
export function continueTransfer(state: RaftState, role: LeaderRole): void {
  const { transfer, progress } = role;
  const { commitIndex, lastIndex } = state.log;
  if (transfer !== null && commitIndex === lastIndex && progress.get(transfer.to)?.matchIndex === lastIndex) {
    sendTimeoutNow(state, role, transfer.to);
  }
}

/** Aborts a transfer to a follower that is itself shutting down. */
export function endTransferTo(role: LeaderRole, follower: DatacenterId): void {
  if (role.transfer?.to === follower) {
    role.transfer = null;
  }
}

/** Aborts a transfer that has not completed within an election timeout; this leader continues. */
export function abortTransferOnTimeout(state: RaftState, role: LeaderRole): void {
  if (role.transfer !== null && state.now >= role.transfer.giveUpAtMs) {
    role.transfer = null;
  }
}

/**
 * From here on, `to` may be elected even by voters in contact with this leader, so the lease is void for the rest of
 * the term.
 */
export function sendTimeoutNow(state: RaftState, role: LeaderRole, to: DatacenterId): void {
  role.isTakeoverInvited = true;
  state.send({ kind: "timeout_now", from: state.id, to, term: state.term });
}
