// The queue messages that a script's code enqueued, and that were still waiting when its run ended. A gate that passes does not cover
// them, so the report names the lines that enqueued them. They are known from the script's own calls, which works in every kind of store.
import { counted, formatExactMs, sumOf } from "@kvorum/base";
import type { WaitingMessages } from "@kvorum/report";
import type { AttemptResult } from "./job-runner.ts";

export interface EnqueuedMessage {
  /** Of its commit on the cluster; null in a private store. */
  readonly versionstamp: string | null;
  readonly place: string | null;
  /** On the run's clock. */
  readonly dueAtMs: number;
  readonly attemptsMax: number;
  /** Whether the application's background code sent it, and not an operation or a job. */
  readonly isBackground: boolean;
  /** Whether a queue handler sent it. */
  readonly isFromHandler: boolean;
}

interface Message {
  /** Undefined until its commit is acknowledged, which may follow its delivery. */
  enqueued: (EnqueuedMessage & { readonly isLate: boolean }) | undefined;
  failures: number;
  hasStarted: boolean;
  /** Of the latest attempt that has one. */
  result: AttemptResult | undefined;
  hasSucceeded: boolean;
}

/**
 * A message that has timed out or awaits a retry already counts as failed. A timer may enqueue at any instant, so a message that it sent
 * after the load would make the verdict depend on when the run happened to end. A recurring job always has a next message.
 */
const UNDECIDED_REASONS: readonly WaitingMessages["reason"][] = ["not_due", "not_delivered", "unfinished"];

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;

export class MessageLedger {
  /** By the id of the job. Those that are acknowledged are in that order. */
  readonly #messages = new Map<string, Message>();
  #hasLoadEnded = false;
  /** Null while handlers still run. */
  #endAtMs: number | null = null;

  /** For an acknowledged commit. */
  enqueued(id: string, message: EnqueuedMessage): void {
    const isLate = this.#endAtMs !== null || (this.#hasLoadEnded && message.isBackground);
    const known = this.#messageOf(id);
    known.enqueued = { ...message, isLate };
    this.#messages.delete(id);
    this.#messages.set(id, known);
  }

  /** @returns a function that takes the result of this attempt */
  started(id: string): (result: AttemptResult) => void {
    const message = this.#messageOf(id);
    message.hasStarted = true;
    return (result) => {
      message.result = result;
      message.hasSucceeded ||= result === "succeeded";
      message.failures += Number(result === "failed");
    };
  }

  endLoad(): void {
    this.#hasLoadEnded = true;
  }

  /** Call it when no further handler has a result, except the teardown's. */
  finish(nowMs: number): void {
    this.#endAtMs = nowMs;
  }

  /** One row per line and reason. @param lostVersionstamps of the commits that a failover lost, whose messages are in no queue */
  findWaiting(lostVersionstamps: readonly string[]): readonly WaitingMessages[] {
    const lost = new Set<string | null>(lostVersionstamps);
    const endAtMs = this.#endAtMs ?? Number.POSITIVE_INFINITY;
    const rows = new Map<string, WaitingMessages>();
    const handledPlaces = new Set<string | null>();
    for (const message of this.#messages.values()) {
      const { enqueued, failures, hasSucceeded } = message;
      if (enqueued === undefined) {
        continue;
      }
      const { place, dueAtMs } = enqueued;
      if (hasSucceeded) {
        handledPlaces.add(place);
      } else if (failures < enqueued.attemptsMax && !lost.has(enqueued.versionstamp)) {
        const isRecurring = enqueued.isFromHandler && place !== null && handledPlaces.has(place);
        const reason = reasonOf(message, { isDueLater: dueAtMs > endAtMs, isRecurring });
        const row = rows.get(`${reason} ${place}`);
        const dueInMs = reason === "not_due" ? Math.max(row?.dueInMs ?? 0, dueAtMs - endAtMs) : null;
        rows.set(`${reason} ${place}`, { place, reason, count: (row?.count ?? 0) + 1, dueInMs });
      }
    }
    return [...rows.values()];
  }

  #messageOf(id: string): Message {
    const message = this.#messages.get(id) ?? {
      enqueued: undefined,
      failures: 0,
      hasStarted: false,
      result: undefined,
      hasSucceeded: false,
    };
    this.#messages.set(id, message);
    return message;
  }
}

function reasonOf(
  { enqueued, failures, hasStarted, result }: Message,
  { isDueLater, isRecurring }: Readonly<Record<"isDueLater" | "isRecurring", boolean>>,
): WaitingMessages["reason"] {
  if (result === "overdue") {
    return "timed_out";
  }
  if (failures > 0) {
    return "awaits_retry";
  }
  if (enqueued?.isLate) {
    return "enqueued_late";
  }
  if (isRecurring) {
    return "recurring";
  }
  if (hasStarted) {
    return "unfinished";
  }
  return isDueLater ? "not_due" : "not_delivered";
}

/** The messages that may yet have failed. */
export function countUndecided(rows: readonly WaitingMessages[]): number {
  return sumOf(rows, ({ reason, count }) => (UNDECIDED_REASONS.includes(reason) ? count : 0));
}

export function waitingMessagesWarning({ place, reason, count, dueInMs }: WaitingMessages): string {
  const isOne = count === 1;
  const extend = "A play that waits with until() extends the run.";
  const texts: Readonly<Record<WaitingMessages["reason"], string>> = {
    not_due: `${isOne ? "it" : "the last"} was due within ${formatRoundedUp(dueInMs ?? 0)}. ${extend}`,
    not_delivered: `${isOne ? "it was" : "they were"} due, but reached no handler. Check that the application calls listenQueue on that store.`,
    unfinished: `the handler had not returned. ${extend}`,
    timed_out: `the handler had not returned within the time limit, which counts as a failure. ${extend}`,
    awaits_retry: `the handler had failed, and its retry had no result yet. ${extend}`,
    enqueued_late: `${isOne ? "it was" : "they were"} enqueued after the load, by the teardown or by background code.`,
    recurring: `a queue handler enqueued ${isOne ? "it" : "them"}, and an earlier message from that line was handled, so no bound counts ${isOne ? "it" : "them"}.`,
  };
  const subject = `${counted(count, "queue message")}${place === null ? "" : ` from ${place}`}`;
  return `${subject} ${isOne ? "was" : "were"} still waiting when the run ended: ${texts[reason]}`;
}

function formatRoundedUp(durationMs: number): string {
  const stepMs = durationMs > MINUTE_MS ? MINUTE_MS : SECOND_MS;
  return formatExactMs(Math.ceil(durationMs / stepMs) * stepMs);
}
