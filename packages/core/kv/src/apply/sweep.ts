// Processes the timers that are due by leader time, a bounded number per command. The log is the only clock, so every
// replica removes the same rows at the same entry.

import { SWEEP_ROWS_MAX } from "../limits.ts";
import type { LeaseRule } from "../operations/command.ts";
import type { Database } from "../state/database-stage.ts";
import { findStatusInRow } from "../state/queue-rows.ts";
import { clientKeyOf, recordKey, recordMetadata } from "../state/record-codec.ts";
import { dueTimers, isPending, putTimer, removeTimer, type Timer } from "../state/timers.ts";
import type { ApplyContext } from "./apply-context.ts";
import { dropDatabase, idleAtMs } from "./database-lifetime.ts";
import { endLease } from "./queue.ts";
import { removeRecord } from "./records.ts";

/** Stops after about SWEEP_ROWS_MAX changed rows; the remaining timers are due immediately. */
export function sweep(context: ApplyContext, leaseRule: LeaseRule | undefined): void {
  const rowsStart = context.writer.rowsChanged;
  for (const timer of dueTimers(context.writer, context.nowMs, SWEEP_ROWS_MAX)) {
    const rowsLeft = SWEEP_ROWS_MAX - (context.writer.rowsChanged - rowsStart);
    if (rowsLeft <= 0) {
      return;
    }
    if (isPending(context.writer, timer)) {
      fire(context, timer, rowsLeft, leaseRule);
    }
  }
}

function fire(context: ApplyContext, timer: Timer, rowsMax: number, leaseRule: LeaseRule | undefined): void {
  switch (timer.kind) {
    case "leftovers":
      removeLeftovers(context, timer, rowsMax);
      break;
    case "expiry":
      expire(context, timer);
      break;
    case "lease":
      removeTimer(context.writer, timer);
      withOwner(context, timer, (database) => endLease(context, database, timer.messageId, leaseRule));
      break;
    case "idle":
      removeTimer(context.writer, timer);
      withOwner(context, timer, (database) => endIdle(context, database, timer));
      break;
  }
}

/** The timer is removed with the record; a timer of a dropped database reports no change. */
function expire(context: ApplyContext, timer: Extract<Timer, { kind: "expiry" }>): void {
  const key = new Uint8Array(timer.key);
  const isOwned = withOwner(context, timer, (database) => removeRecord(context, database, key));
  if (!isOwned) {
    context.writer.remove("records", recordKey(timer.databaseNumber, key));
    removeTimer(context.writer, timer);
  }
}

function endIdle(context: ApplyContext, database: Database, timer: Timer): void {
  const dueAtMs = idleAtMs(database);
  if (dueAtMs > context.nowMs) {
    putTimer(context.writer, { ...timer, dueAtMs });
  } else {
    dropDatabase(context, database.name);
  }
}

/** Removes rows of a dropped database, at most `rowsMax` of each table; the timer stays while there may be more. */
function removeLeftovers(context: ApplyContext, timer: Timer, rowsMax: number): void {
  removeTimer(context.writer, timer);
  const isDone = [removeRecordsOf(context, timer, rowsMax), removeQueueOf(context, timer, rowsMax)].every(Boolean);
  if (!isDone) {
    putTimer(context.writer, { ...timer, dueAtMs: context.nowMs });
  }
}

/** Returns whether all records are removed. */
function removeRecordsOf({ writer }: ApplyContext, timer: Timer, rowsMax: number): boolean {
  const rows = writer.range("records", { ...boundsOf(timer), limit: rowsMax, reverse: false });
  for (const [key, record] of rows) {
    const { expireAtMs } = recordMetadata(record);
    if (expireAtMs !== null) {
      removeTimer(writer, { ...timer, kind: "expiry", dueAtMs: expireAtMs, key: clientKeyOf(key) });
    }
    writer.remove("records", key);
  }
  return rows.length < rowsMax;
}

/** Returns whether all queue rows are removed. */
function removeQueueOf({ writer }: ApplyContext, timer: Timer, rowsMax: number): boolean {
  const rows = writer.range("queue", { ...boundsOf(timer), limit: rowsMax, reverse: false });
  for (const [key, row] of rows) {
    const found = findStatusInRow(key, row);
    if (found?.status.state.kind === "leased") {
      removeTimer(writer, { ...timer, kind: "lease", dueAtMs: found.status.state.untilMs, messageId: found.id });
    }
    writer.remove("queue", key);
  }
  return rows.length < rowsMax;
}

/** The key range of all rows of the timer's database. */
function boundsOf({ databaseNumber }: Timer): { readonly start: Uint8Array; readonly end: Uint8Array } {
  return { start: recordKey(databaseNumber, new Uint8Array(0)), end: recordKey(databaseNumber + 1, new Uint8Array(0)) };
}

/** Runs `work` if the timer's database still exists, and returns whether it did. */
function withOwner(context: ApplyContext, timer: Timer, work: (database: Database) => void): boolean {
  const isOwned = context.databases.find(timer.databaseName)?.number === timer.databaseNumber;
  if (isOwned) {
    work(context.databases.use(timer.databaseName));
  }
  return isOwned;
}
