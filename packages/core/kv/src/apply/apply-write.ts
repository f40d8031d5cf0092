// Applies one atomic write: all checks, then all mutations and messages in order, or nothing.

import { successorOf } from "@kvorum/base";
import { DATABASES_MAX } from "../limits.ts";
import type { AtomicWrite, Check, CommandResult } from "../operations/command.ts";
import { decodeRecord, recordIsAt, recordKey } from "../state/record-codec.ts";
import type { StateReader } from "../state/state-access.ts";
import type { ApplyContext } from "./apply-context.ts";
import { useDatabase } from "./database-lifetime.ts";
import { enqueueMessage } from "./queue.ts";
import { putRecord, removeRecord } from "./records.ts";
import { resolveMutations } from "./resolve-mutations.ts";

/**
 * Sees the effects of everything applied before it in the same transaction. Validates before writing, so a rejected
 * write changes nothing. A write without mutations also commits and gets a versionstamp.
 */
export function applyWrite(context: ApplyContext, write: AtomicWrite): CommandResult {
  const { writer, databases, versionstamp } = context;
  const { checks, mutations, enqueues = [], database: name = "" } = write;
  const number = databases.find(name)?.number;
  const failedChecks = failedChecksOf(writer, number, checks);
  if (failedChecks.length > 0) {
    return { kind: "check_failed", failedChecks };
  }
  const resolution = resolveMutations(mutations, versionstamp, (key) => {
    const record = findRecord(writer, number, key);
    return record === undefined ? undefined : decodeRecord(record).value;
  });
  if (!resolution.ok) {
    return { kind: "invalid", message: resolution.message };
  }
  if (!databases.mayUse(name)) {
    return { kind: "invalid", message: `Too many databases (max ${DATABASES_MAX})` };
  }
  const database = useDatabase(context, name);
  for (const effect of resolution.effects) {
    if (effect.value === null) {
      removeRecord(context, database, effect.key);
    } else {
      putRecord(context, database, effect);
    }
  }
  for (const [position, enqueue] of enqueues.entries()) {
    enqueueMessage(context, database, { versionstamp, position }, enqueue);
  }
  return { kind: "committed", versionstamp };
}

function failedChecksOf(reader: StateReader, databaseNumber: number | undefined, checks: readonly Check[]): number[] {
  const failed: number[] = [];
  for (const [index, check] of checks.entries()) {
    if (!passes(reader, databaseNumber, check)) {
      failed.push(index);
    }
  }
  return failed;
}

function passes(reader: StateReader, databaseNumber: number | undefined, check: Check): boolean {
  const record = findRecord(reader, databaseNumber, check.key);
  if (record === undefined || check.versionstamp === null) {
    return record === undefined && check.versionstamp === null;
  }
  return recordIsAt(record, check.versionstamp);
}

/** A database without a number has no records. In a transaction only a range proves absence: a damaged key misleads `get`. */
function findRecord(reader: StateReader, databaseNumber: number | undefined, key: Uint8Array): Uint8Array | undefined {
  if (databaseNumber === undefined) {
    return undefined;
  }
  const start = recordKey(databaseNumber, key);
  return (
    reader.get("records", start) ??
    reader.range("records", { start, end: successorOf(start), limit: 1, reverse: false })[0]?.[1]
  );
}
