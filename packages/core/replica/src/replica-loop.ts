// The loop that drives a replica's components.
//
// Inputs (messages, operations, completed disk writes, timers) are queued and processed in one batch per loop iteration, so work that
// arrives together shares one entry, one flush and one snapshot. An iteration is a step of the data path, followed by a tick of
// loop/housekeeping.ts only when that is due.
//
// A replica changes its role while it runs (roles.ts). During such a change the loop touches neither log nor state.
import { addMs, createInstantMs, type DatacenterId, type InstantMs } from "@kvorum/base";
import type { Membership } from "./cluster/membership.ts";
import { dispatchMessage, type Received, type Submission } from "./dispatch-message.ts";
import { SHIP_HEARTBEAT_INTERVAL_MS } from "./limits.ts";
import { checkBookmark } from "./log/lineage.ts";
import { WakeTimer } from "./loop/wake-timer.ts";
import { findReadObstacle } from "./operator/status.ts";
import type { Clock } from "./ports/clock.ts";
import type { MessagePart, PeerMessage } from "./ports/peer-transport.ts";
import type { ReplicaOptions } from "./replica-options.ts";
import { createReplicaParts, type ReplicaParts } from "./replica-parts.ts";
import type { ReadContext } from "./requests/read-context.ts";
import { Request } from "./requests/request.ts";
import type { LeaderView } from "./requests/router.ts";
import type { LearnerRole } from "./roles/learner-role.ts";
import type { VoterRole } from "./roles/voter-role.ts";
import { findRefusal } from "./service-state.ts";

const NEVER = Number.POSITIVE_INFINITY;

export class ReplicaLoop {
  readonly parts: ReplicaParts;
  readonly #options: ReplicaOptions;
  readonly #clock: Clock;
  readonly #timer: WakeTimer;
  #inbox: Received[] = [];
  #submitted: Request[] = [];
  #isIterationDue = false;
  /** The earliest wake-up that needs a tick. Those of a leader's Raft do not: in a stream of writes they are frequent. */
  #tickAtMs = NEVER;

  constructor(options: ReplicaOptions, membership: Membership) {
    const { clock } = options.ports;
    this.#options = options;
    this.#clock = clock;
    this.parts = createReplicaParts(options, membership, {
      requestStep: () => this.requestIteration(),
      requestTick: () => this.requestTick(),
      leaderView: (now) => this.leaderView(now),
    });
    this.#timer = new WakeTimer(clock, () => this.requestIteration());
    this.requestIteration();
  }

  /** @param usedHistory the history that the client has used so far */
  submit(submission: Submission, usedHistory?: string): void {
    const { operation, clientRegion, source, isConnected, fromPeer, onOutcome } = submission;
    const deadlineAtMs = addMs(this.#clock.now(), operation.timeoutMs);
    const request = new Request({ operation, clientRegion, source, isConnected, fromPeer, onOutcome, deadlineAtMs });
    if (!this.#refuse(request) && !this.parts.conflict.refuse(request, usedHistory)) {
      this.#submitted.push(request);
      this.requestIteration();
    }
  }

  receive(from: DatacenterId, message: PeerMessage | MessagePart): void {
    const { probe, conflict } = this.parts;
    const refusal = findRefusal(this.parts, "loop");
    if (message.kind === "ping") {
      this.#options.ports.transport.send(from, { kind: "pong", pingId: message.pingId });
    } else if (message.kind === "pong") {
      probe.returned(from, message.pingId);
    } else if (refusal === null) {
      this.#inbox.push({ from, message });
      this.requestIteration();
    } else if (refusal.kind === "diverged") {
      conflict.notify(from);
    }
  }

  requestTick(): void {
    this.parts.housekeeping.request();
    this.requestIteration();
  }

  requestIteration(): void {
    if (!this.#isIterationDue) {
      this.#isIterationDue = true;
      this.#clock.callSoon(() => this.iterate());
    }
  }

  iterate(): void {
    const { roles, conflict, housekeeping, gracefulShutdown, participation, router, leadership, fullDisk } = this.parts;
    this.#isIterationDue = false;
    if (findRefusal(this.parts, "loop") !== null) {
      return;
    }
    try {
      const now = this.#clock.now();
      if (!roles.isChangeRunning && conflict.resolve(now)) {
        this.#takeSubmitted(now);
        housekeeping.stopServing();
        return;
      }
      if (now >= this.#tickAtMs) {
        this.#tickAtMs = NEVER;
        housekeeping.request();
      }
      this.#role.takePersisted(now);
      this.#takeInbox(now);
      if (gracefulShutdown.isInProgress) {
        gracefulShutdown.handOver(participation.isTicking ? this.#role : null, now);
      }
      if (!roles.isChangeRunning) {
        this.#step(now);
        housekeeping.tickIfDue(now);
        roles.startChangeIfIdle();
      }
      router.sweep(this.leaderView(now), now);
      leadership.reportChanges(this.#role, now);
      fullDisk.tick();
      this.#finishIteration(now);
    } catch (error) {
      this.stop();
      this.#options.onFatal(error);
    }
  }

  leaderView(now: InstantMs): LeaderView {
    const { roles, epochs, membership } = this.parts;
    const role = this.#role;
    const isReady = !roles.isChangeRequested && !(role.isLeader && epochs.isAcquiring(now));
    const isLeader = role.isLeader && isReady;
    return {
      self: this.#options.placement.datacenter,
      isLeader,
      mayServe: epochs.mayServe(isLeader, now),
      leader: isReady ? role.leader : null,
      guesses: role.kind === "learner" ? membership.configuration.voters : [],
    };
  }

  /** Fails the operations that are still queued, if the replica now refuses them. */
  refuseSubmitted(): void {
    for (const request of this.#submitted.splice(0)) {
      this.#refuse(request);
    }
  }

  /** No iteration runs after this. */
  stop(): void {
    const { gracefulShutdown, fullDisk, shipping } = this.parts;
    gracefulShutdown.stop();
    this.#timer.cancel();
    fullDisk.stop();
    shipping.closeSnapshots();
  }

  get #role(): VoterRole | LearnerRole {
    return this.parts.roles.role;
  }

  /** A replica that shuts down names the leader, at which the client or peer retries. @returns whether the request failed */
  #refuse(request: Request): boolean {
    const refusal = findRefusal(this.parts, "operation");
    if (refusal === null) {
      return false;
    }
    const message = `operation refused: ${refusal.reason}`;
    if (refusal.kind === "diverged") {
      request.fail(refusal.code, message);
    } else {
      const { leader } = this.#role;
      const hint = leader === this.#options.placement.datacenter ? null : leader;
      request.fail(request.fromPeer ? "not_leader" : refusal.code, message, hint);
    }
    return true;
  }

  /** The data path: route operations, persist and send, apply, respond, ship. */
  #step(now: InstantMs): void {
    const { messages, participation, visible, applier, membership, router, readServer, shipping } = this.parts;
    messages.takeHeld(now);
    if (participation.isTicking) {
      this.#role.tick(now);
    }
    this.#takeSubmitted(now);
    this.#iterateRole(now);
    const when = visible.whenToApply(this.#role, now);
    if (when === "next_iteration" || (when === "now" && visible.advance(this.#role))) {
      this.requestIteration();
    }
    this.#options.ports.histories?.learn(applier, now);
    this.#options.ports.histories?.reports.update(this.#role.applicableIndex, membership.regionLeaseMs, now);
    if (router.mayHaveReads) {
      const readAtMs = this.#clock.now();
      const view = this.leaderView(readAtMs);
      router.serveReads(readServer, () => this.#readContext(), view, readAtMs);
    }
    shipping.pump(now);
  }

  /**
   * During a role change, only responses to client operations are processed. Operations and a candidate's request wait;
   * other messages are resent by their senders.
   */
  #takeInbox(now: InstantMs): void {
    const { roles, messages } = this.parts;
    const inbox = this.#inbox;
    this.#inbox = [];
    for (const received of inbox) {
      const { from, message } = received;
      if (!roles.isChangeRunning || message.kind === "forward_response") {
        dispatchMessage(this, received, now);
      } else if (message.kind === "forward_request" || message.kind === "forward_inquiry") {
        this.#inbox.push(received);
      } else if (message.kind === "raft") {
        messages.hold(from, message, now);
      }
    }
  }

  #takeSubmitted(now: InstantMs): void {
    const { activity, applier, router } = this.parts;
    if (this.#submitted.length === 0) {
      return;
    }
    const view = this.leaderView(now);
    for (const request of this.#submitted.splice(0)) {
      activity.observeOperation(request.operation, now);
      request.acceptedAfter = applier.position;
      router.accept(request, view, now);
    }
  }

  #iterateRole(now: InstantMs): void {
    const { roles, work, router, catchUp } = this.parts;
    const role = this.#role;
    if (role.kind === "learner") {
      role.held.releaseDue(now);
      role.iterate();
      return;
    }
    const view = this.leaderView(now);
    if (!roles.isChangeRequested) {
      work.propose(role, view, now);
      router.confirmReads(() => role.readIndex(now), view, now);
    }
    const { confirmed, abandoned, snapshotFrom } = role.iterate(now);
    if (confirmed.length + abandoned.length > 0) {
      router.readsConfirmed(confirmed, abandoned, this.leaderView(now), now);
    }
    if (snapshotFrom !== null) {
      catchUp.ask(snapshotFrom, now);
    }
    if (role.isLeftBehind(now)) {
      roles.want({ kind: "learn" });
    }
  }

  #readContext(): ReadContext {
    const { applier, ages, epochs, membership } = this.parts;
    const now = this.#clock.now();
    const { position } = applier;
    const provenAsOfMs = ages.appliedAsOfMs(now);
    return {
      now,
      position,
      epoch: this.#role.epoch,
      ageMs: ages.ageMs(now),
      provenAgeMs: Number.isNaN(provenAsOfMs) ? null : now - provenAsOfMs,
      mayServe: epochs.mayServe(this.#role.isLeader, now),
      excludesLaterEpochs: () => epochs.excludesLaterEpochs,
      whyUnreadable: findReadObstacle(this.parts),
      checkBookmark: (bookmark) => {
        const place = checkBookmark(membership.lineage, bookmark, this.#role.lastIndex);
        return place.kind === "lost" ? { ok: false, message: place.message } : { ok: true };
      },
    };
  }

  #finishIteration(now: InstantMs): void {
    const { gracefulShutdown, participation } = this.parts;
    gracefulShutdown.endIfDrained();
    const roleWakeAtMs = participation.isTicking ? this.#role.wakeAtMs : NEVER;
    this.#tickAtMs = Math.min(
      this.#tickAtMs,
      this.#role.isLeader ? NEVER : roleWakeAtMs,
      nextDeadlineMs(this.parts, now),
    );
    this.#timer.fireBy(createInstantMs(Math.max(now, Math.min(roleWakeAtMs, this.#tickAtMs))));
    if (gracefulShutdown.mustStop) {
      this.stop();
    }
  }
}

/** When the loop must run again without input: the earliest timeout of any component but the role. */
function nextDeadlineMs(parts: ReplicaParts, now: InstantMs): number {
  const { roles, router, epochs, gracefulShutdown, catchUp, adversary, shipping, work, controls } = parts;
  // A role change that holds the state schedules an iteration when it ends; an earlier wake-up would busy-loop.
  const isStateAvailable = !roles.isChangeRunning;
  // A learner has no leader work, even if some was pending when it was the leader.
  const mayPropose = roles.role.kind === "voter" && !roles.isChangeRequested;
  const needsPolling = controls.isBusy || roles.isChangeRequested;
  return Math.min(
    router.wakeAtMs(isStateAvailable) ?? NEVER,
    epochs.wakeAtMs,
    gracefulShutdown.wakeAtMs,
    catchUp.wakeAtMs,
    isStateAvailable ? Math.min(adversary.wakeAtMs, shipping.wakeAtMs, parts.guard.wakeAtMs) : NEVER,
    isStateAvailable && roles.role.kind === "learner" ? roles.role.held.wakeAtMs : NEVER,
    mayPropose ? work.wakeAtMs(now) : NEVER,
    needsPolling ? addMs(now, SHIP_HEARTBEAT_INTERVAL_MS) : NEVER,
  );
}
