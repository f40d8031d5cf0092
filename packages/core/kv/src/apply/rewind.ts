// Corrects deadlines when leader time goes back, after a clock that was ahead has been set right.
//
// Leases, backoffs, idle timeouts and the cleanup of dropped databases were computed from the wrong time. Each becomes at most as
// long as if it had started now. Expiries and delays stay, since it may be the new time that is wrong. Only a message that was
// already due stays due, if it would otherwise wait longer than any delay allows.
//
// A rewind reads all queued messages and the timers of the skipped period in one entry, which is acceptable only because it is rare.
import { createWallMs, mustExist, type WallMs } from "@kvorum/base";
import { QUEUE_DELAY_MS_MAX } from "@kvorum/keyspace";
import { EPHEMERAL_IDLE_MS, QUEUE_LEASE_MS, QUEUE_SCAN_BATCH_ROWS } from "../limits.ts";
import { listDatabases } from "../state/list-databases.ts";
import type { MessageId } from "../state/message-id.ts";
import {
  findMessage,
  type MessageStatus,
  putStatus,
  putWaiting,
  removeWaiting,
  statusesAfter,
} from "../state/queue-rows.ts";
import { putTimer, removeTimer, timersBetween } from "../state/timers.ts";
import type { ApplyContext } from "./apply-context.ts";

type RewindContext = Omit<ApplyContext, "versionstamp">;

interface Owner {
  readonly databaseName: string;
  readonly databaseNumber: number;
}

interface Rewind {
  /** The leader time of the previous entry. */
  readonly fromMs: WallMs;
  readonly clusterVersion: number;
}

/** Before this cluster version, a message that was not yet due kept only the rest of its delay. */
const NEVER_EARLY_VERSION = 3;

/** Precondition: the staged databases are written. */
export function rewind(context: RewindContext, from: Rewind): void {
  const { fromMs } = from;
  const { writer, databases, nowMs } = context;
  const lastMs = createWallMs(fromMs + EPHEMERAL_IDLE_MS);
  for (const timer of timersBetween(writer, nowMs, lastMs)) {
    // An idle timer that fires early reschedules itself.
    if (timer.kind === "leftovers" || timer.kind === "idle") {
      removeTimer(writer, timer);
      putTimer(writer, { ...timer, dueAtMs: nowMs });
    }
  }
  for (const { name } of listDatabases(writer)) {
    const { number, usedAtMs } = mustExist(databases.find(name), "a listed database");
    if (usedAtMs > nowMs) {
      databases.use(name).usedAtMs = nowMs;
    }
    rewindQueue(context, { databaseName: name, databaseNumber: number }, from);
  }
}

function rewindQueue(context: RewindContext, owner: Owner, from: Rewind): void {
  let last: MessageId | undefined;
  do {
    const batch = statusesAfter(context.writer, owner.databaseNumber, last, QUEUE_SCAN_BATCH_ROWS);
    for (const message of batch) {
      rewindMessage(context, owner, message, from);
    }
    last = batch[QUEUE_SCAN_BATCH_ROWS - 1]?.id;
  } while (last !== undefined);
}

function rewindMessage(
  { writer, changes, nowMs }: RewindContext,
  owner: Owner,
  { id, status }: { readonly id: MessageId; readonly status: MessageStatus },
  from: Rewind,
): void {
  const { databaseNumber, databaseName } = owner;
  const { state } = status;
  if (state.kind === "leased") {
    const untilMs = createWallMs(nowMs + QUEUE_LEASE_MS);
    if (untilMs < state.untilMs) {
      removeTimer(writer, { kind: "lease", dueAtMs: state.untilMs, messageId: id, ...owner });
      putTimer(writer, { kind: "lease", dueAtMs: untilMs, messageId: id, ...owner });
      putStatus(writer, databaseNumber, id, { ...status, state: { ...state, untilMs } });
    }
    return;
  }
  const waitMs =
    status.deliveries === 0
      ? remainingDelayMs(state.dueAtMs, from, nowMs)
      : (mustExist(findMessage(writer, databaseNumber, id), "a message with a status").backoffMs[status.failures - 1] ??
        0);
  const dueAtMs = createWallMs(nowMs + waitMs);
  if (dueAtMs < state.dueAtMs) {
    removeWaiting(writer, databaseNumber, id, state.dueAtMs);
    putWaiting(writer, databaseNumber, id, dueAtMs);
    putStatus(writer, databaseNumber, id, { ...status, state: { kind: "waiting", dueAtMs } });
    changes.queuesChanged.add(databaseName);
  }
}

function remainingDelayMs(dueAtMs: WallMs, { fromMs, clusterVersion }: Rewind, nowMs: WallMs): number {
  const isBeyondAnyDelay = Math.min(dueAtMs, fromMs) - nowMs > QUEUE_DELAY_MS_MAX;
  const isMoved = isBeyondAnyDelay && (dueAtMs <= fromMs || clusterVersion < NEVER_EARLY_VERSION);
  return Math.max(0, dueAtMs - (isMoved ? fromMs : nowMs));
}
