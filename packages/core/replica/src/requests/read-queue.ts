// Pending reads: local ones wait for this iteration, session reads also for apply, and strong reads for leadership
// confirmation and then apply.
import { addMs, type Epoch, type InstantMs, type LogIndex } from "@kvorum/base";
import type { ConfirmedRead, ReadTicket } from "@kvorum/raft";
import { SESSION_WAIT_MS_MAX } from "../limits.ts";
import { type ReadContext, type ReadOperation, verifyConfirmedRead, verifyLocalRead } from "./read-context.ts";
import type { Request } from "./request.ts";

/** A read request. */
export interface Read {
  readonly request: Request;
  readonly operation: ReadOperation;
}

/** A read whose result is linearizable once everything up to `index` is applied. */
export interface ConfirmedAt extends Read {
  readonly index: LogIndex;
}

/** Reads that a state may serve. */
export interface DueReads {
  readonly local: readonly Read[];
  readonly strong: readonly ConfirmedAt[];
}

interface WaitingSession extends Read {
  readonly untilMs: InstantMs;
}

export class ReadQueue {
  #local: Read[] = [];
  #sessions: WaitingSession[] = [];
  /** The state against which waiting session reads were last checked, to skip redundant checks. */
  #sessionsSeen: { readonly index: LogIndex; readonly epoch: Epoch } | null = null;
  #unconfirmed: Read[] = [];
  /** Strong reads, by the read sequence of the heartbeat round that will confirm them. */
  readonly #confirming = new Map<number, Read[]>();
  #confirmed: ConfirmedAt[] = [];
  /** Some due reads exceeded their iteration's budget. */
  #isAnyPutOff = false;

  /** Whether another iteration can advance a read without further input. */
  get needsIteration(): boolean {
    return this.#unconfirmed.length > 0 || this.#local.length > 0 || (this.#isAnyPutOff && this.#confirmed.length > 0);
  }

  /** Whether no read is waiting to be evaluated against the state. */
  get hasNoneToServe(): boolean {
    return this.#local.length + this.#sessions.length + this.#confirmed.length === 0;
  }

  get isEmpty(): boolean {
    return this.hasNoneToServe && this.#unconfirmed.length + this.#confirming.size === 0;
  }

  /** Queues a read of any level but strong, to be evaluated in `takeDue`. */
  addLocal(read: Read): void {
    this.#local.push(read);
  }

  /** Queues a read that needs this leader's leadership confirmation. */
  addStrong(read: Read): void {
    this.#unconfirmed.push(read);
  }

  /**
   * Requests one ReadIndex round for all waiting strong reads, starting after they arrived. If not the leader, returns
   * them for rerouting.
   */
  confirm(readIndex: () => ReadTicket): readonly Read[] {
    if (this.#unconfirmed.length === 0) {
      return [];
    }
    const reads = this.#unconfirmed;
    this.#unconfirmed = [];
    const ticket = readIndex();
    if (!ticket.ok) {
      return reads;
    }
    for (const { request } of reads) {
      request.stage = { kind: "confirming" };
    }
    this.#confirming.set(ticket.readSequence, [...(this.#confirming.get(ticket.readSequence) ?? []), ...reads]);
    return [];
  }

  confirmed(round: ConfirmedRead): void {
    for (const read of this.#confirming.get(round.readSequence) ?? []) {
      this.#confirmed.push({ request: read.request, operation: read.operation, index: round.index });
    }
    this.#confirming.delete(round.readSequence);
  }

  /** Leadership was lost before the round ended: returns the reads to reroute. */
  abandoned(readSequence: number): readonly Read[] {
    const reads = this.#confirming.get(readSequence) ?? [];
    this.#confirming.delete(readSequence);
    return reads;
  }

  /** Removes all strong reads on loss of leadership, to be rerouted to the new leader. */
  takeStrong(): readonly Read[] {
    if (this.#unconfirmed.length + this.#confirming.size + this.#confirmed.length === 0) {
      return [];
    }
    const reads = [...this.#unconfirmed, ...[...this.#confirming.values()].flat(), ...this.#confirmed];
    this.#unconfirmed = [];
    this.#confirming.clear();
    this.#confirmed = [];
    return reads;
  }

  /**
   * Removes the reads that the state can serve. Rejects those it never can, passes leader-only reads to `askLeader`,
   * and keeps the rest waiting.
   */
  takeDue(context: ReadContext, askLeader: (read: Read) => void): DueReads {
    this.#isAnyPutOff = false;
    const local: Read[] = [];
    const arrived = this.#local;
    this.#local = [];
    for (const read of [...this.#takeSessions(context), ...arrived]) {
      this.#sortLocal(read, context, { serve: (due) => local.push(due), askLeader });
    }
    return { local, strong: this.#takeConfirmed(context) };
  }

  /** Requeues a due read that can no longer be answered, for the next `takeDue`. */
  requeue(read: Read | ConfirmedAt): void {
    if ("index" in read) {
      this.#confirmed.push(read);
    } else {
      this.#local.push(read);
    }
  }

  /** Defers a due read to the next iteration. */
  defer(read: Read | ConfirmedAt): void {
    this.#isAnyPutOff = true;
    this.requeue(read);
  }

  /** Removes session reads whose local wait has timed out. */
  takeTimedOutSessions(now: InstantMs): readonly Read[] {
    if (!this.#sessions.some(({ untilMs }) => untilMs <= now)) {
      return [];
    }
    const timedOut = this.#sessions.filter(({ untilMs }) => untilMs <= now);
    this.#sessions = this.#sessions.filter(({ untilMs }) => untilMs > now);
    return timedOut;
  }

  #sortLocal(
    read: Read,
    context: ReadContext,
    to: { readonly serve: (read: Read) => void; readonly askLeader: (read: Read) => void },
  ): void {
    const decision = verifyLocalRead(read.operation, context);
    switch (decision.kind) {
      case "serve":
        to.serve(read);
        break;
      case "ask_leader":
        to.askLeader(read);
        break;
      case "refuse":
        read.request.fail(decision.code, decision.message);
        break;
      case "wait":
        this.#sessions.push({ ...read, untilMs: waitUntil(read.request, context.now) });
        break;
    }
  }

  #takeSessions({ position, epoch, whyUnreadable }: ReadContext): readonly Read[] {
    const seen = this.#sessionsSeen;
    if (
      this.#sessions.length === 0 ||
      (whyUnreadable === null && seen?.index === position.index && seen.epoch === epoch)
    ) {
      return [];
    }
    this.#sessionsSeen = { index: position.index, epoch };
    const sessions = this.#sessions.filter(({ request }) => !request.answered);
    this.#sessions = [];
    return sessions;
  }

  #takeConfirmed(context: ReadContext): readonly ConfirmedAt[] {
    if (this.#confirmed.length === 0) {
      return [];
    }
    const due: ConfirmedAt[] = [];
    const rest: ConfirmedAt[] = [];
    for (const read of this.#confirmed) {
      const decision =
        read.index <= context.position.index ? verifyConfirmedRead(read.operation, context) : { kind: "wait" as const };
      if (decision.kind === "serve") {
        due.push(read);
      } else if (decision.kind === "refuse") {
        read.request.fail(decision.code, decision.message);
      } else if (!read.request.answered) {
        rest.push(read);
      }
    }
    this.#confirmed = rest;
    return due;
  }
}

/** Reserves half of the remaining time for forwarding to the leader. The limit is set once per read. */
function waitUntil(request: Request, now: InstantMs): InstantMs {
  request.waitsHereUntilMs ??= addMs(now, Math.min(SESSION_WAIT_MS_MAX, (request.deadlineAtMs - now) / 2));
  return request.waitsHereUntilMs;
}
