// Turns the SDK's operations into tasks of the scheduler, and injects faults when they are performed.
import { assert } from "@kvorum/base";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import { type Delivery, failedOutcome, type Operation, type Outcome } from "@kvorum/kv";
import type { KvCall } from "@kvorum/sdk";
import { PARTITION_CALLS_MAX } from "../limits.ts";
import { footprintOf } from "../model/footprint.ts";
import type { Decide, Deviation, Store } from "../model/store.ts";
import type { Actor } from "./actor.ts";
import { NO_DEVIATION, type Scheduler } from "./scheduler.ts";
import { isToPrimary, type Step, siteOf } from "./trace.ts";

export const FAULTS = ["resend", "unknown", "crash", "failover"] as const;
export type Fault = (typeof FAULTS)[number];

export interface Request {
  readonly actor: Actor;
  readonly operation: Operation;
  readonly call: KvCall | undefined;
  readonly stack: (() => string) | undefined;
  readonly signal: AbortSignal | undefined;
  readonly answer: (outcome: Outcome) => void;
}

/** A deviation that is decided before a run, and is not a choice of its schedule. */
export type PlannedDeviation = StaleLine | FailedCall;

/** The reads of one line are served by a replica that has the log up to `index`. */
export interface StaleLine {
  readonly kind: "stale-line";
  readonly site: string;
  readonly index: number;
}

export interface FailedCall {
  readonly kind: "failed-call";
  readonly taskId: string;
  /** In a partition the request is lost, as are the actor's later ones to the primary region. */
  readonly fault: "lost-request" | "partition" | "lost-response" | "resend";
}

export const CLOSED = failedOutcome("closed", "the handle was closed");
const UNKNOWN = failedOutcome("outcome_unknown", "the commit was sent, and no response arrived (injected by explore)");
const UNREACHABLE = failedOutcome("unreachable", "the read got no response (injected by explore)");

const COMMIT_FAULTS: Readonly<Record<Fault, readonly Deviation[]>> = {
  resend: [{ kind: "resend" }],
  unknown: [{ kind: "lost-request" }, { kind: "lost-response" }],
  crash: [{ kind: "crash" }, { kind: "crash-after" }],
  failover: [],
};

export class Gateway {
  /** At most one per run. */
  injected: { readonly fault: Fault; readonly actor: string } | null = null;
  /** Deliveries whose handlers the SDK is about to start, in order. */
  readonly deliveries: { readonly delivery: Delivery; readonly isRedelivery: boolean }[] = [];
  /** Those that the application has read from its sessions. */
  readonly bookmarks = new Set<string>();
  readonly #store: Store;
  readonly #scheduler: Scheduler;
  readonly #faults: readonly Fault[];
  /** Watches and queue listeners that wait. */
  readonly #polls = new Set<Request>();
  /** The actor of each commit as it was then, by log index. */
  readonly #writers: Pick<Actor, "aheadMs" | "origin">[] = [];
  /** By database, a redelivery that waits for a listener with a free handler. */
  readonly #deferred = new Map<string, Delivery>();
  #planned: PlannedDeviation | undefined;
  #partition: { readonly actor: Actor; callsLeft: number } | undefined;
  #messages = 0;
  #hasRedelivered = false;

  constructor(store: Store, scheduler: Scheduler, faults: readonly Fault[], planned?: PlannedDeviation) {
    this.#planned = planned;
    this.#store = store;
    this.#scheduler = scheduler;
    this.#faults = faults;
  }

  get polls(): ReadonlySet<Request> {
    return this.#polls;
  }

  /** When a waiting listener gets its next message. */
  get messageDueAtMs(): number {
    let atMs = Number.POSITIVE_INFINITY;
    for (const { operation } of this.#polls) {
      atMs = operation.kind === "queue" ? Math.min(atMs, this.#store.messageDueAtMs(operation.database)) : atMs;
    }
    return atMs;
  }

  /** When an expiry may wake a watch. */
  get expiryDueAtMs(): number {
    const isWatched = this.#polls.size > 0 && [...this.#polls].some(({ operation }) => operation.kind === "watch");
    return isWatched ? this.#store.expiryDueAtMs : Number.POSITIVE_INFINITY;
  }

  submit(request: Request, isImmediate: boolean): void {
    const { operation } = request;
    if (operation.kind === "queue" && operation.step.kind === "take") {
      this.#polls.add(request);
    } else if (operation.kind === "watch" && !(isImmediate && this.#store.hasChanged(operation))) {
      this.#polls.add(request);
      this.#schedule(request, () => this.#polls.has(request) && this.#store.hasChanged(operation));
    } else if (isImmediate || operation.kind === "queue") {
      this.#answer(request, this.#store.execute(operation, NO_DEVIATION));
    } else {
      this.#schedule(request, undefined);
    }
  }

  /**
   * Ends cancelled polls, and hands due messages to listeners. That needs no choice: the start of each handler is a task.
   * @returns whether it answered anything
   */
  servePolls(): boolean {
    let hasAnswered = false;
    for (const request of this.#polls) {
      const { operation, signal } = request;
      const isDue =
        operation.kind === "queue" &&
        (this.#deferred.has(operation.database ?? "") ||
          this.#store.messageDueAtMs(operation.database) <= this.#store.nowMs);
      if (signal?.aborted || isDue) {
        this.#polls.delete(request);
        this.#scheduler.remove(({ action }) => action.kind === "call" && action.operation === operation);
        request.answer(signal?.aborted ? CLOSED : this.#take(operation));
        hasAnswered = true;
      }
    }
    return hasAnswered;
  }

  #take(operation: Operation): Outcome {
    assert(operation.kind === "queue" && operation.step.kind === "take", "only a take gets messages");
    const deferred = this.#deferred.get(operation.database ?? "");
    if (deferred !== undefined) {
      this.#deferred.delete(operation.database ?? "");
      this.deliveries.push({ delivery: deferred, isRedelivery: true });
      return { kind: "queue", deliveries: [deferred] };
    }
    const outcome = this.#store.execute(operation, NO_DEVIATION);
    if (outcome.kind !== "queue") {
      return outcome;
    }
    const hasFreeHandler = outcome.deliveries.length < operation.step.messagesMax;
    const handedOut = outcome.deliveries.flatMap((delivery) => {
      const isTwice = !this.#hasRedelivered && this.#scheduler.offer(`message${++this.#messages}:redeliver`);
      this.#hasRedelivered ||= isTwice;
      if (isTwice && !hasFreeHandler) {
        this.#deferred.set(operation.database ?? "", { ...delivery });
      }
      const first = { delivery, isRedelivery: false };
      return isTwice && hasFreeHandler ? [first, { delivery: { ...delivery }, isRedelivery: true }] : [first];
    });
    this.deliveries.push(...handedOut);
    return { kind: "queue", deliveries: handedOut.map(({ delivery }) => delivery) };
  }

  /** Advances an actor's clock past the commit with that versionstamp. */
  observe(actor: Actor, { versionstamp }: Pick<Delivery, "versionstamp">): void {
    actor.observe(this.#writers[partsOfVersionstamp(versionstamp).index]?.aheadMs ?? 0);
  }

  /** The origin of the actor that enqueued the message. */
  originOf({ versionstamp }: Delivery): Actor["origin"] {
    return this.#writers[partsOfVersionstamp(versionstamp).index]?.origin;
  }

  #schedule(request: Request, isEnabled: (() => boolean) | undefined): void {
    const { actor, operation, call, stack } = request;
    this.#scheduler.add({
      id: actor.nextTaskId(),
      actor: actor.id,
      owner: actor,
      action: { kind: "call", operation, call, stack },
      footprint: footprintOf(operation),
      sinceStep: this.#scheduler.steps.length,
      isLate: actor.hasResponded,
      deferral: actor.deferral,
      sinceMs: isEnabled === undefined ? this.#store.nowMs : Number.POSITIVE_INFINITY,
      isEnabled,
      perform: (step) => this.#perform(request, step),
    });
  }

  #perform(request: Request, step: Step): void {
    const { actor, operation } = request;
    const decide = this.#scheduler.decider(step);
    const isChosen = operation.kind === "commit" && this.#faults.length > 0;
    const fault = isChosen ? this.#chooseCommitFault(actor, decide) : this.#plannedFault(actor, step);
    const staleLine = this.#planned?.kind === "stale-line" ? this.#planned : undefined;
    this.#polls.delete(request);
    if (operation.kind === "read" && staleLine !== undefined && staleLine.site === siteOf(step)) {
      step.outcome = this.#store.readAt(operation, staleLine.index);
      step.deviations.push({ kind: "stale", count: 1 });
    } else if (fault !== "crash" && fault !== "lost-request") {
      step.outcome = this.#store.execute(operation, decide);
    }
    if (staleLine !== undefined && step.outcome?.kind === "check_failed" && step.isRepeat) {
      this.#planned = undefined; // the replica catches up, so that a retry loop ends
    }
    if (fault === "resend") {
      step.outcome = this.#store.execute(operation, NO_DEVIATION);
    }
    if (fault === "crash" || fault === "crash-after") {
      actor.status = "crashed";
      this.#scheduler.remove(({ owner }) => owner === actor);
      actor.onCrash?.();
      return;
    }
    const error = operation.kind === "commit" ? UNKNOWN : UNREACHABLE;
    this.#answer(request, step.outcome === undefined || fault === "lost-response" ? error : step.outcome);
    if (this.injected === null && this.#faults.includes("failover")) {
      this.#store.offerFailover(decide);
      this.injected = step.deviations.at(-1)?.kind === "failover" ? { fault: "failover", actor: actor.id } : null;
    }
  }

  #plannedFault(actor: Actor, step: Step): Deviation["kind"] | undefined {
    const planned =
      this.#planned?.kind === "failed-call" && this.#planned.taskId === step.task.id ? this.#planned.fault : undefined;
    const isCutOff = this.#partition?.actor === actor && isToPrimary(step) && this.#partition.callsLeft-- > 0;
    if (planned === "partition") {
      this.#partition = { actor, callsLeft: PARTITION_CALLS_MAX };
    }
    const kind = isCutOff || planned === "partition" ? "lost-request" : planned;
    step.deviations.push(...(kind === undefined ? [] : [{ kind }]));
    return kind;
  }

  #chooseCommitFault(actor: Actor, decide: Decide): Deviation["kind"] | undefined {
    const faults = this.#faults.filter(
      (fault) => this.injected === null && (fault !== "crash" || actor.onCrash !== undefined),
    );
    const chosen = decide(faults.flatMap((fault) => COMMIT_FAULTS[fault]));
    const fault = chosen && faults.find((candidate) => COMMIT_FAULTS[candidate].includes(chosen));
    this.injected ??= fault === undefined ? null : { fault, actor: actor.id };
    return chosen?.kind;
  }

  #answer({ actor, operation, answer }: Request, outcome: Outcome): void {
    if (outcome.kind === "committed") {
      this.#writers[partsOfVersionstamp(outcome.versionstamp).index] = {
        aheadMs: actor.aheadMs++,
        origin: actor.origin,
      };
    }
    if (outcome.kind === "committed" || outcome.kind === "check_failed") {
      actor.pinnedDraws = 0;
    }
    actor.pinnedDrawsByStack.clear();
    // The number of its calls does not identify one, since a cache may save some.
    const { reads, writes } = footprintOf(operation);
    actor.lastAnswer = `${outcome.kind} ${writes[0] ?? reads[0]?.[0]}`;
    for (const entries of outcome.kind === "read" ? outcome.ranges : []) {
      for (const entry of entries) {
        this.observe(actor, entry);
        actor.lastAnswer += ` ${partsOfVersionstamp(entry.versionstamp).index}`;
      }
    }
    answer(outcome);
  }
}
