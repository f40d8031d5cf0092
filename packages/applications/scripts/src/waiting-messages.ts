// The queue messages that a script's code enqueued, and that were still waiting when its run ended. A gate that passes does not cover
// them, so the report names the lines that enqueued them. They are known from the script's own calls, which works in every kind of store.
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
    return this.#messages.getOrInsertComputed(id, () => ({
      enqueued: undefined,
      failures: 0,
      hasStarted: false,
      result: undefined,
      hasSucceeded: false,
    }));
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
