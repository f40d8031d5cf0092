// What a leader proposes in an iteration: client commands, takes whose message is due, and sweeps.
import { createWallMs, type InstantMs, type WallMs } from "@kvorum/base";
import { isLeaseOver, queueReadyAtMs } from "@kvorum/kv";
import type { Applier } from "../apply/applier.ts";
import type { Clock } from "../ports/clock.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type { StateStore } from "../ports/state-store.ts";
import type { Propose } from "../requests/command-queue.ts";
import type { LeaderView, Router } from "../requests/router.ts";
import { Sweeper } from "../requests/sweeper.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { FullDiskHandler } from "./full-disk-handler.ts";

export interface LeaderWorkOptions {
  readonly clock: Clock;
  readonly state: StateStore;
  readonly applier: Applier;
  readonly router: Router;
  readonly disk: FullDiskHandler;
  readonly capacity: DiskCapacity;
}

export class LeaderWork {
  readonly #options: LeaderWorkOptions;
  readonly #sweeper = new Sweeper();
  /**
   * As of the last iteration. While false, nothing is due: gaining the region lease or disk space triggers an
   * iteration.
   */
  #mayServe = false;

  constructor(options: LeaderWorkOptions) {
    this.#options = options;
  }

  /** When a message or a sweep becomes due; infinite when none is known to. */
  wakeAtMs(now: InstantMs): number {
    const { router, clock } = this.#options;
    if (!this.#mayServe) {
      return Number.POSITIVE_INFINITY;
    }
    return Math.min(this.#sweeper.wakeAtMs, router.takesWakeAtMs(clock.wallNow(), now));
  }

  /** On a voter that is not the leader, pending proposals are rerouted to the leader. */
  propose(role: VoterRole, view: LeaderView, now: InstantMs): void {
    const { clock, router, applier, disk } = this.#options;
    const wallNow = clock.wallNow();
    this.#mayServe = view.mayServe && (!view.isLeader || disk.clearWay(role, now) === null);
    const append: Propose = (payload) => this.#append(role, payload, wallNow, now);
    if (this.#mayServe) {
      router.takeDue((database) => this.#options.state.read((reader) => queueReadyAtMs(reader, database)), wallNow);
    }
    router.propose(append, view, now);
    if (view.isLeader) {
      const { appliedIndex, sweepDueAtMs } = applier;
      const endsLeases = (): boolean => this.#endsLeases(wallNow);
      this.#sweeper.tick(
        { mayServe: this.#mayServe, term: role.term, appliedIndex, sweepDueAtMs, endsLeases, wallNow, now },
        append,
      );
    } else {
      this.#sweeper.rest();
    }
  }

  #append(role: VoterRole, payload: Uint8Array, wallNow: WallMs, now: InstantMs): ReturnType<Propose> {
    const { disk, capacity, router } = this.#options;
    const full = disk.clearWay(role, now);
    if (full !== null) {
      return { ok: false, reason: "disk_full", full };
    }
    const proposal = role.propose(payload, wallNow, now);
    if (proposal.ok) {
      capacity.expect(router.proposedBytes + payload.length);
    }
    return proposal;
  }

  /** Whether a sweep now would take messages from listeners. Leader time is ahead of a clock that was set back. */
  #endsLeases(wallNow: WallMs): boolean {
    const { state, applier } = this.#options;
    const leaderTimeMs = createWallMs(Math.max(wallNow, applier.base.leaderTimeMs));
    return state.read((reader) => isLeaseOver(reader, leaderTimeMs));
  }
}
