// What the queue messages that were still waiting at the end of a run mean for its checks and its warnings.
import { counted, formatExactMs, sumOf } from "@kvorum/base";
import type { WaitingMessages } from "@kvorum/report";

/**
 * A message that has timed out or awaits a retry already counts as failed. A timer may enqueue at any instant, so a message that it sent
 * after the load would make the verdict depend on when the run happened to end. A recurring job always has a next message.
 */
const UNDECIDED_REASONS: readonly WaitingMessages["reason"][] = ["not_due", "not_delivered", "unfinished"];

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;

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
