// Handles full disks, locally and on the other voters (docs/reference/limits.md).
//
// Writes need free space on the leader and on a majority of the voters. A leader with a full disk transfers leadership
// if the others form such a majority. Deletes, which free space, continue until the disks are exhausted.
//
// A voter reports a full disk in its heartbeats (peer-heartbeats.ts).
//
// A learner that runs out of space during a snapshot discards it, and asks again once it has more. A former voter that returns after a
// forced failover must first save its quarantined branch, so it serves nothing until it has the space.

import { addMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import { majorityOf, votersOf } from "@kvorum/raft";
import { LEADERSHIP_TRANSFER_MS_MAX } from "../limits.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type { Router } from "../requests/router.ts";
import { type ShutdownTransferOptions, transferTargets } from "../roles/shutdown-transfer.ts";
import type { VoterRole } from "../roles/voter-role.ts";

/** How long a voter's report of a full disk is valid, in ms: several may be lost or late, and writes resume soon after the last. */
const DISK_FULL_REPORT_TTL_MS = 1_000;

export interface FullDiskHandlerOptions extends ShutdownTransferOptions {
  readonly capacity: DiskCapacity;
  readonly router: Pick<Router, "proposedBytes">;
  readonly requestIteration: () => void;
}

export class FullDiskHandler {
  /** The replica has stopped: writes no longer wait for free space. */
  readonly stop: () => void;
  readonly #options: FullDiskHandlerOptions;
  /** Other voters that reported a full disk, and when each report expires. */
  readonly #reports = new Map<DatacenterId, { readonly untilMs: InstantMs; readonly acceptsDeletes: boolean }>();
  #wasFull = false;
  #handOverAtMs = Number.NEGATIVE_INFINITY;
  /** The commit index when a leadership transfer was last considered. */
  #committedBefore = 0;

  constructor(options: FullDiskHandlerOptions) {
    this.#options = options;
    this.stop = options.capacity.attend(options.requestIteration);
  }

  get isFull(): boolean {
    return this.#options.capacity.isFull;
  }

  isFullAt(voter: DatacenterId): boolean {
    return voter === this.#options.self ? this.isFull : this.#reports.has(voter);
  }

  heardFull(voter: DatacenterId, { acceptsDeletes }: { readonly acceptsDeletes: boolean }, now: InstantMs): void {
    this.#reports.set(voter, { untilMs: addMs(now, DISK_FULL_REPORT_TTL_MS), acceptsDeletes });
  }

  /** Whether the leader and a majority have space for commands that do not grow the data. */
  acceptsDeletes(leader: VoterRole): boolean {
    const isExhaustedAt = (voter: DatacenterId): boolean => this.#reports.get(voter)?.acceptsDeletes === false;
    return !this.#options.capacity.isExhausted && hasMajorityWithout(leader, isExhaustedAt);
  }

  /** Once per iteration. */
  tick(): void {
    this.#options.capacity.expect(this.#options.router.proposedBytes);
    if (this.isFull !== this.#wasFull) {
      this.#wasFull = this.isFull;
      this.#options.observer.event(this.isFull ? "disk_full_begun" : "disk_full_ended", {});
    }
  }

  /**
   * Transfers leadership if that helps; writes then wait for the next leader.
   * @returns the datacenters whose full disks block writes, or null
   */
  transferIfDiskFull(leader: VoterRole, now: InstantMs): readonly DatacenterId[] | null {
    if (!this.isFull && this.#reports.size === 0) {
      return null;
    }
    this.#dropExpiredReports(now);
    const full = votersOf(leader.status.configuration).filter((voter) => this.isFullAt(voter));
    if (!this.isFull) {
      return full.length === 0 || this.#hasMajorityWithSpace(leader) ? null : full;
    }
    if (now >= this.#handOverAtMs) {
      this.#handOverAtMs = addMs(now, LEADERSHIP_TRANSFER_MS_MAX);
      this.#handOver(leader, now);
    }
    return leader.status.transferTo === null ? full : null;
  }

  /**
   * A leader whose log cannot store committed entries serves no strong reads, so even a voter with a full disk is
   * better.
   */
  #handOver(leader: VoterRole, now: InstantMs): void {
    const { status } = leader;
    const isStuck = status.persistedIndex < this.#committedBefore;
    this.#committedBefore = status.commitIndex;
    const line = transferTargets(status, this.#options);
    const withSpace = this.#hasMajorityWithSpace(leader) ? line.find((voter) => !this.isFullAt(voter)) : undefined;
    const to = withSpace ?? (isStuck ? line[0] : undefined);
    if (to !== undefined && leader.transferLeadership(to, now).ok) {
      this.#options.observer.event("hand_over", { to, term: status.term });
    }
  }

  #hasMajorityWithSpace(leader: VoterRole): boolean {
    return hasMajorityWithout(leader, (voter) => this.isFullAt(voter));
  }

  #dropExpiredReports(now: InstantMs): void {
    for (const [voter, { untilMs }] of this.#reports) {
      if (untilMs <= now) {
        this.#reports.delete(voter);
      }
    }
  }
}

function hasMajorityWithout(
  { status: { configuration, progress } }: VoterRole,
  isExcluded: (voter: DatacenterId) => boolean,
): boolean {
  const canWrite = (voter: DatacenterId): boolean =>
    !isExcluded(voter) && progress.get(voter)?.recentlyActive !== false;
  return [configuration.voters, configuration.outgoing].every(
    (voters) => voters.length === 0 || voters.filter(canWrite).length >= majorityOf(voters),
  );
}
