// Operator requests in flight at this replica. Each is started once, and answered when the cluster reaches the
// requested state.
import {
  addMs,
  assertNever,
  type DatacenterId,
  type InstantMs,
  KvorumError,
  type Region,
  VOTERS_MAX,
} from "@kvorum/base";
import { findConfigurationProblem, isJoint, isVoter, votersOf } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import { REGION_LEASE_MS_MAX } from "../defaults.ts";
import type { EpochCoordinator } from "../failover/epoch-coordinator.ts";
import type { PeerReports } from "../history/peer-reports.ts";
import { CONTROL_MS_MAX, LEADER_MISSED_MS_MAX, MEMBER_ANSWER_MS_MAX } from "../limits.ts";
import type { PeerTransport } from "../ports/peer-transport.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { ControlRequest, ControlResult } from "./control.ts";
import { MemberCheck } from "./member-check.ts";
import { hasSameRoles } from "./region-move.ts";

export interface ControlHandlerOptions {
  readonly self: DatacenterId;
  readonly membership: Membership;
  readonly epochs: EpochCoordinator;
  readonly transport: Pick<PeerTransport, "send">;
  readonly reports: Pick<PeerReports, "forget"> | undefined;
}

/** The replica's current state. */
export interface ControlView {
  readonly role: VoterRole | LearnerRole;
  /** Whether this voter has long been without a leader that can serve. */
  readonly isLeaderless: boolean;
  /** A role change is in progress: the request must wait. */
  readonly isChangeRequested: boolean;
  readonly now: InstantMs;
}

type Answer = ControlResult | KvorumError;

interface Pending {
  readonly request: ControlRequest;
  readonly submittedAtMs: InstantMs;
  readonly deadlineAtMs: InstantMs;
  readonly settle: (answer: Answer) => void;
  /** Only a change of the configuration uses it. */
  readonly check: MemberCheck;
  /** Polls for completion; null until the request has started. */
  isDone: ((view: ControlView) => Answer | null) | null;
}

export class ControlHandler {
  readonly #options: ControlHandlerOptions;
  #pending: Pending[] = [];

  constructor(options: ControlHandlerOptions) {
    this.#options = options;
  }

  /** Rejects with the reason if the request fails or times out (CONTROL_MS_MAX). */
  submit(request: ControlRequest, now: InstantMs): Promise<ControlResult> {
    return new Promise((resolve, reject) => {
      const settle = (answer: Answer): void => (answer instanceof KvorumError ? reject(answer) : resolve(answer));
      const deadlineAtMs = addMs(now, CONTROL_MS_MAX);
      this.#pending.push({
        request,
        submittedAtMs: now,
        deadlineAtMs,
        settle,
        check: new MemberCheck(this.#options, now),
        isDone: null,
      });
    });
  }

  /** Whether requests are in flight and need periodic polling. */
  get isBusy(): boolean {
    return this.#pending.length > 0;
  }

  answered(from: DatacenterId, answer: Parameters<MemberCheck["answered"]>[1]): void {
    for (const { check } of this.#pending) {
      check.answered(from, answer);
    }
  }

  tick(view: ControlView): void {
    for (const pending of this.#pending) {
      const answer = this.#advance(pending, view);
      if (answer !== null) {
        this.#pending = this.#pending.filter((other) => other !== pending);
        pending.settle(answer);
      }
    }
  }

  #advance(pending: Pending, view: ControlView): Answer | null {
    if (view.now >= pending.deadlineAtMs) {
      return new KvorumError("deadline_exceeded", `${pending.request.kind}: not done within ${CONTROL_MS_MAX} ms`);
    }
    if (view.isChangeRequested) {
      return null;
    }
    if (pending.isDone === null) {
      if (mayBeLeaderless(pending, view)) {
        return null;
      }
      const begun = this.#begin(pending, view);
      if (begun === null || begun instanceof KvorumError) {
        return begun;
      }
      pending.isDone = begun;
    }
    return pending.isDone(view);
  }

  /** @returns null if the request must wait before it starts */
  #begin(pending: Pending, view: ControlView): KvorumError | Pending["isDone"] {
    const { request } = pending;
    switch (request.kind) {
      case "change_configuration":
        return this.#changeConfiguration(request, pending, view);
      case "transfer_leadership":
        return this.#transfer(request.to, view);
      case "begin_epoch":
        return this.#beginEpoch(request, view);
      case "fence": {
        // A replica that has joined a later epoch meanwhile has left the one that was meant.
        const { epoch } = view.role;
        return ({ role }) =>
          role.epoch > epoch || this.#options.epochs.fence(request.claimant) ? resultOf(role) : null;
      }
      case "add_member":
        return this.#addMember(request);
      default:
        return assertNever(request);
    }
  }

  #changeConfiguration(
    { voters, learners, from, regionLeaseMs = null }: Extract<ControlRequest, { kind: "change_configuration" }>,
    { check, submittedAtMs }: Pending,
    { role, now }: ControlView,
  ): KvorumError | Pending["isDone"] {
    const { membership } = this.#options;
    // A learner that is missing from this node's settings may stay, so that several of them can be removed one by one.
    const needed = [...voters, ...learners.filter((id) => !membership.isMember(id))];
    const unknown = needed.filter((id) => !membership.hasAddress(id));
    if (unknown.length > 0) {
      return new KvorumError("invalid_argument", `unknown datacenter ${unknown.join(", ")}`);
    }
    const problem = findConfigurationProblem({ voters, outgoing: [], learners });
    if (problem !== undefined) {
      return new KvorumError("invalid_argument", `change the voters: a configuration ${problem}`, {
        remedy: `name 1 to ${VOTERS_MAX} voters, and each datacenter once`,
      });
    }
    if (role.kind === "learner" || !role.isLeader) {
      return this.#notLeader(role.leader);
    }
    const latest = role.configuration;
    if (from && !hasSameRoles(latest, from)) {
      return new KvorumError("change_in_flight", "change the members: another change came first");
    }
    if (
      regionLeaseMs !== null &&
      !(latest.regionLeaseMs !== undefined && regionLeaseMs >= 0 && regionLeaseMs <= REGION_LEASE_MS_MAX)
    ) {
      return new KvorumError(
        "invalid_argument",
        `change the region lease to ${regionLeaseMs} ms: it must be 0 to ${REGION_LEASE_MS_MAX} ms, and the log must have a lease already`,
      );
    }
    check.tick(now);
    const hasTimedOut = now >= submittedAtMs + MEMBER_ANSWER_MS_MAX;
    const next = { voters, outgoing: [], learners };
    const objection =
      check.findObjection(role, next, hasTimedOut) ??
      (regionLeaseMs === null ? null : check.findLeaseObjection(role, next));
    if (objection !== null) {
      const remedy =
        "start those datacenters or restore their links, and run the command again; if one is lost for good, remove that one first";
      return hasTimedOut
        ? new KvorumError("expectation_failed", `the change of members was refused: ${objection}`, { remedy })
        : null;
    }
    const members = latest.members && membership.place([...votersOf(latest), ...voters, ...learners], latest);
    const proposal = role.changeConfiguration(
      { voters, learners, members, ...(regionLeaseMs === null ? {} : { regionLeaseMs }) },
      now,
    );
    if (!proposal.ok) {
      return proposal.reason === "not_leader"
        ? this.#notLeader(proposal.leader)
        : new KvorumError(
            proposal.reason === "overloaded" ? "resource_exhausted" : "change_in_flight",
            "the configuration cannot change now: another change or a transfer is in flight, or this leader is too new",
          );
    }
    return (later) => this.#isConfigured(voters, later);
  }

  #isConfigured(voters: readonly DatacenterId[], { role }: ControlView): Answer | null {
    if (role.kind === "learner") {
      return this.#options.membership.configuration.voters.includes(this.#options.self) ? null : resultOf(role);
    }
    const { configuration, configurationIndex, commitIndex } = role.status;
    const isSame = voters.length === configuration.voters.length && voters.every((id) => isVoter(configuration, id));
    if (!isJoint(configuration) && configurationIndex <= commitIndex) {
      return isSame
        ? resultOf(role)
        : new KvorumError(
            "change_in_flight",
            `the configuration changed concurrently: ${configuration.voters.join(", ")}`,
          );
    }
    return null;
  }

  #transfer(to: DatacenterId, { role, now }: ControlView): KvorumError | ((view: ControlView) => Answer | null) {
    if (role.kind === "learner") {
      return this.#notLeader(role.leader);
    }
    const transfer = role.transferLeadership(to, now);
    if (!transfer.ok) {
      switch (transfer.reason) {
        case "not_leader":
          return this.#notLeader(role.leader);
        case "not_voter":
          return new KvorumError("invalid_argument", `${to} is not a voter, so it cannot be the leader`);
        case "change_in_flight":
          return new KvorumError("change_in_flight", `leadership cannot go to ${to} while another change is in flight`);
      }
    }
    return (later) => {
      if (!later.role.isLeader) {
        return resultOf(later.role);
      }
      const isGivenUp = later.role.kind === "voter" && later.role.status.transferTo === null;
      return isGivenUp
        ? new KvorumError(
            "change_in_flight",
            `${to} did not take over, or is shutting down; this replica remains the leader`,
          )
        : null;
    };
  }

  #beginEpoch(
    request: Extract<ControlRequest, { kind: "begin_epoch" }>,
    { role, isLeaderless, now }: ControlView,
  ): KvorumError | ((view: ControlView) => Answer | null) {
    const { self, epochs } = this.#options;
    if (role.kind === "voter" && !isLeaderless) {
      return new KvorumError(
        "invalid_argument",
        `${self} is a voter of the current epoch, which ${role.leader ?? "a voter that it has just heard from"} leads: it cannot begin another`,
      );
    }
    if (!request.voters.includes(self)) {
      return new KvorumError("invalid_argument", `${self} must be among the voters of the epoch that it begins`);
    }
    let begun: Answer | null = null;
    let forkResult: ControlResult | null = null;
    epochs.begin(request, now).then(
      ({ epoch, forkIndex, ended }) => {
        forkResult = { epoch, index: forkIndex, ended };
      },
      (error: unknown) => {
        begun = KvorumError.from(error);
      },
    );
    return ({ role: later }) => {
      const leads = forkResult !== null && later.isLeader && later.commitIndex > forkResult.index;
      return begun ?? (leads ? forkResult : null);
    };
  }

  #addMember({
    datacenter,
    region,
  }: {
    readonly datacenter: DatacenterId;
    readonly region: Region;
  }): (view: ControlView) => Answer {
    this.#options.membership.addPeer({ datacenter, region });
    this.#options.reports?.forget(datacenter);
    return ({ role }) => resultOf(role);
  }

  #notLeader(leader: DatacenterId | null): KvorumError {
    return new KvorumError("not_leader", `${this.#options.self} does not lead`, { details: { leader } });
  }
}

/**
 * A region may fail during a planned failover, when the target's datacenters are already voters. They take a while to
 * detect that they have no leader, and a takeover request waits for that.
 */
function mayBeLeaderless({ request, submittedAtMs }: Pending, { role, isLeaderless, now }: ControlView): boolean {
  const isVoter = request.kind === "begin_epoch" && role.kind === "voter" && !isLeaderless;
  return isVoter && now < addMs(submittedAtMs, LEADER_MISSED_MS_MAX);
}

function resultOf(role: VoterRole | LearnerRole): ControlResult {
  return { epoch: role.epoch, index: role.commitIndex };
}
