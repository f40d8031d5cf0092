// Moves leadership away from a stalled disk (docs/reference/limits.md).
//
// A leader applies and acknowledges only entries that are on its own disk, and its heartbeats need no disk. So a leader
// whose flushes stall would block all writes without ever causing an election.
//
// A disk is stalled when it lacks an entry that was committed an election timeout ago. That does not show that the other
// disks are fast: they may have slowed down since, or their flushes may only have started earlier. So the leader appends
// a no-op as a probe, and transfers leadership only if the followers commit it quickly. A disk of constant speed cannot
// both stall and pass the probe, so leadership does not flap.
import type { InstantMs, LogIndex, Term } from "@kvorum/base";
import { DISK_PROBE_ELECTION_TIMEOUTS } from "../limits.ts";
import type { Router } from "../requests/router.ts";
import { type ShutdownTransferOptions, transferTargets } from "../roles/shutdown-transfer.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { FullDiskHandler } from "./full-disk-handler.ts";

export interface StalledDiskHandlerOptions extends ShutdownTransferOptions {
  readonly electionTimeoutMs: number;
  readonly router: Pick<Router, "abandonProposals">;
  readonly fullDisk: Pick<FullDiskHandler, "isFullAt">;
}

/** A committed entry that is not on the local disk yet. */
interface UnflushedCommit {
  readonly voter: VoterRole;
  readonly index: LogIndex;
  readonly seenAtMs: InstantMs;
  /** The latest probe during this wait. */
  probe: { readonly term: Term; readonly index: LogIndex; readonly sentAtMs: InstantMs } | null;
}

export class StalledDiskHandler {
  readonly #options: StalledDiskHandlerOptions;
  #unflushed: UnflushedCommit | null = null;

  constructor(options: StalledDiskHandlerOptions) {
    this.#options = options;
  }

  /** Called in every iteration of a voter. It needs no timer, since Raft's heartbeats cause iterations. */
  tick(voter: VoterRole, now: InstantMs): void {
    const { self, electionTimeoutMs, router, fullDisk } = this.#options;
    const { applicableIndex, commitIndex } = voter;
    if (this.#unflushed?.voter !== voter || this.#unflushed.index <= applicableIndex) {
      this.#unflushed =
        applicableIndex < commitIndex ? { voter, index: commitIndex, seenAtMs: now, probe: null } : null;
    }
    // FullDiskHandler handles a write that waits for free space.
    if (this.#unflushed === null || now - this.#unflushed.seenAtMs < electionTimeoutMs || fullDisk.isFullAt(self)) {
      return;
    }
    if (voter.isLeader) {
      this.#probeFollowers(this.#unflushed, now);
    } else if (voter.leader !== null) {
      // Clients would otherwise wait for this disk before they retry at the new leader.
      router.abandonProposals(`the disk of ${self} has stalled, and ${voter.leader} is now the leader`);
    }
  }

  /** At most one probe is in flight, and at most one is sent per election timeout. */
  #probeFollowers(unflushed: UnflushedCommit, now: InstantMs): void {
    const { electionTimeoutMs } = this.#options;
    const { voter: leader } = unflushed;
    const probe = unflushed.probe?.term === leader.term ? unflushed.probe : null;
    if (probe !== null && leader.commitIndex < probe.index) {
      return;
    }
    if (probe === null || now - probe.sentAtMs >= electionTimeoutMs) {
      const proposal = leader.proposeNoop(now);
      unflushed.probe = proposal.ok ? { term: proposal.term, index: proposal.index, sentAtMs: now } : null;
    } else if (now - probe.sentAtMs < DISK_PROBE_ELECTION_TIMEOUTS * electionTimeoutMs) {
      this.#transfer(leader, probe.index, now);
    }
  }

  #transfer(leader: VoterRole, probeIndex: LogIndex, now: InstantMs): void {
    const { observer, fullDisk } = this.#options;
    const { status } = leader;
    const fast = transferTargets(status, this.#options).filter(
      (voter) => (status.progress.get(voter)?.matchIndex ?? 0) >= probeIndex,
    );
    const to = fast.find((voter) => !fullDisk.isFullAt(voter)) ?? fast[0];
    if (to !== undefined && leader.transferLeadership(to, now).ok) {
      observer.event("disk_stalled", { unflushedEntries: status.lastIndex - status.persistedIndex });
      observer.event("hand_over", { to, term: status.term });
    }
  }
}
