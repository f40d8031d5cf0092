// Emits events for campaigns and for changes of role, leader and epoch. Polls once per iteration, so that roles need
// not emit them; a change that is reverted within one iteration is not reported.
import type { DatacenterId, Epoch, InstantMs, Term } from "@kvorum/base";
import type { EpochCoordinator } from "../failover/epoch-coordinator.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { ReplicaStatus } from "../operator/status.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { VoterRole } from "../roles/voter-role.ts";

export interface LeadershipEventsOptions {
  readonly self: DatacenterId;
  readonly observer: Pick<ReplicaObserver, "event">;
  readonly epochs: Pick<EpochCoordinator, "mayServe">;
}

type WatchedRole =
  | Pick<LearnerRole, "kind" | "term" | "epoch" | "leader">
  | Pick<VoterRole, "kind" | "term" | "epoch" | "leader" | "raftRole">;

interface LeadershipState {
  readonly role: ReplicaStatus["role"];
  readonly term: Term;
  readonly epoch: Epoch;
  readonly leader: DatacenterId | null;
  /** The replica is the leader, and may acknowledge writes and serve strong reads. */
  readonly mayServe: boolean;
}

export class LeadershipEvents {
  readonly #options: LeadershipEventsOptions;
  #before: LeadershipState | null = null;

  constructor(options: LeadershipEventsOptions) {
    this.#options = options;
  }

  /** Precondition: called at the end of every iteration. */
  reportChanges(role: WatchedRole, now: InstantMs): void {
    const state = this.#stateOf(role, now);
    const before = this.#before;
    if (before !== null && isSame(before, state)) {
      return;
    }
    this.#before = state;
    this.#reportEpoch(before, state);
    this.#reportLeadership(before, state);
    this.#reportLeaderChange(before, state);
    this.#reportServing(before, state);
  }

  #stateOf(role: WatchedRole, now: InstantMs): LeadershipState {
    const { term, epoch, leader } = role;
    if (role.kind === "learner") {
      return { role: role.kind, term, epoch, leader, mayServe: false };
    }
    const { raftRole } = role;
    const mayServe = raftRole === "leader" && this.#options.epochs.mayServe(true, now);
    return { role: raftRole, term, epoch, leader, mayServe };
  }

  #reportEpoch(before: LeadershipState | null, { epoch, leader }: LeadershipState): void {
    if (before !== null && before.epoch !== epoch) {
      this.#options.observer.event("epoch_begun", { epoch, leader });
    }
  }

  #reportLeadership(before: LeadershipState | null, { role, term }: LeadershipState): void {
    const isNew = before === null || before.role !== role || before.term !== term;
    if (before?.role === "leader" && isNew) {
      this.#options.observer.event("leadership_lost", { term: before.term });
    }
    if (role === "leader" && isNew) {
      this.#options.observer.event("leadership_won", { term });
    }
    if ((role === "candidate" || role === "pre_candidate") && isNew) {
      this.#options.observer.event("campaign_begun", { role, term });
    }
  }

  #reportLeaderChange(before: LeadershipState | null, { role, leader, term }: LeadershipState): void {
    if (leader === (before?.leader ?? null)) {
      return;
    }
    // A newly promoted voter has yet to hear from the leader.
    if (leader === null && role !== "learner" && before?.role !== "learner") {
      this.#options.observer.event("leader_missed", { term });
    } else if (leader !== null && leader !== this.#options.self) {
      this.#options.observer.event("leader_seen", { leader, term });
    }
  }

  #reportServing(before: LeadershipState | null, { mayServe, term }: LeadershipState): void {
    if (mayServe !== (before?.mayServe ?? false)) {
      this.#options.observer.event(mayServe ? "serving_begun" : "serving_ended", { term });
    }
  }
}

function isSame(a: LeadershipState, b: LeadershipState): boolean {
  return (
    a.role === b.role && a.term === b.term && a.epoch === b.epoch && a.leader === b.leader && a.mayServe === b.mayServe
  );
}
