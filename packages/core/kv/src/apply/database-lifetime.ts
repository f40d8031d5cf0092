// Database lifecycle: created by its first write, dropped by name or, if ephemeral, when idle.
import { createWallMs, type WallMs } from "@kvorum/base";
import { EPHEMERAL_DATABASE_PREFIX, EPHEMERAL_IDLE_MS } from "../limits.ts";
import type { Database } from "../state/database-stage.ts";
import { putTimer } from "../state/timers.ts";
import type { ApplyContext } from "./apply-context.ts";

/** The database to write to, created if missing. The caller has checked that this is allowed. */
export function useDatabase({ databases, writer, nowMs }: ApplyContext, name: string): Database {
  if (!name.startsWith(EPHEMERAL_DATABASE_PREFIX)) {
    return databases.use(name);
  }
  const isNew = databases.find(name) === undefined;
  const database = databases.use(name);
  database.usedAtMs = nowMs;
  if (isNew) {
    putTimer(writer, { kind: "idle", dueAtMs: idleAtMs(database), ...timerOwner(database) });
  }
  return database;
}

/** When an ephemeral database expires, unless it is written to first. */
export function idleAtMs(database: Database): WallMs {
  return createWallMs(database.usedAtMs + EPHEMERAL_IDLE_MS);
}

/** Removes a database's name immediately; sweeps remove its rows later. A no-op if it does not exist. */
export function dropDatabase({ databases, writer, changes, nowMs }: ApplyContext, name: string): void {
  const database = databases.find(name);
  if (database !== undefined) {
    databases.drop(name);
    putTimer(writer, { kind: "leftovers", dueAtMs: nowMs, ...timerOwner(database) });
    changes.droppedDatabases.push(name);
  }
}

/** The fields that identify a timer's database. */
export function timerOwner({ number, name }: Database): {
  readonly databaseNumber: number;
  readonly databaseName: string;
} {
  return { databaseNumber: number, databaseName: name };
}
