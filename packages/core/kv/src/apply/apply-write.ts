// Applies one atomic write: all checks, then all mutations and messages in order, or nothing.

import { bytesToHex, successorOf, type WallMs } from "@kvorum/base";
import { type Versionstamp, versionstampedKey } from "@kvorum/keyspace";
import { DATABASES_MAX } from "../limits.ts";
import type { AtomicWrite, Check, CommandResult, EncodedValue, Mutation } from "../operations/command.ts";
import { decodeRecord, recordIsAt, recordKey } from "../state/record-codec.ts";
import type { StateReader } from "../state/state-access.ts";
import type { ApplyContext } from "./apply-context.ts";
import { type Arithmetic, arithmeticResult } from "./arithmetic.ts";
import { useDatabase } from "./database-lifetime.ts";
import { enqueueMessage } from "./queue.ts";
import { putRecord, removeRecord } from "./records.ts";

/** The value to write under a key; null deletes the record. */
type Effect =
  | { readonly key: Uint8Array; readonly value: EncodedValue; readonly expireAtMs: WallMs | null }
  | { readonly key: Uint8Array; readonly value: null };

type Resolution =
  { readonly ok: true; readonly effects: readonly Effect[] } | { readonly ok: false; readonly message: string };

/** Reads the value that a key has before the write. */
type ReadValue = (key: Uint8Array) => EncodedValue | undefined;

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

/**
 * Returns one effect per mutation, in order; each mutation sees the earlier ones. Reads values only for arithmetic.
 * Writes nothing: an invalid sum rejects the whole write, and earlier mutations must leave no trace.
 */
function resolveMutations(
  mutations: readonly Mutation[],
  versionstamp: Versionstamp,
  readValue: ReadValue,
): Resolution {
  const effects: Effect[] = [];
  const overlay = mutations.length > 1 && mutations.some(isArithmetic) ? new Map<string, Effect>() : undefined;
  for (const mutation of mutations) {
    const effect = isArithmetic(mutation)
      ? effectOfArithmetic(mutation, currentValue(mutation.key, overlay, readValue))
      : effectOfPlain(mutation, versionstamp);
    if (typeof effect === "string") {
      return { ok: false, message: effect };
    }
    effects.push(effect);
    overlay?.set(bytesToHex(effect.key), effect);
  }
  return { ok: true, effects };
}

function isArithmetic(mutation: Mutation): mutation is Arithmetic {
  return mutation.kind === "sum" || mutation.kind === "min" || mutation.kind === "max";
}

function currentValue(
  key: Uint8Array,
  overlay: ReadonlyMap<string, Effect> | undefined,
  readValue: ReadValue,
): EncodedValue | undefined {
  const earlier = overlay?.get(bytesToHex(key));
  return earlier === undefined ? readValue(key) : (earlier.value ?? undefined);
}

/** Returns the effect, or an error message. */
function effectOfArithmetic(mutation: Arithmetic, current: EncodedValue | undefined): Effect | string {
  const result = arithmeticResult(mutation, current);
  return result.ok ? { key: mutation.key, value: result.value, expireAtMs: null } : result.message;
}

function effectOfPlain(mutation: Exclude<Mutation, Arithmetic>, versionstamp: Versionstamp): Effect {
  switch (mutation.kind) {
    case "set":
      return { key: mutation.key, value: mutation.value, expireAtMs: mutation.expireAtMs ?? null };
    case "set_versionstamped": {
      const key = versionstampedKey(mutation.key, versionstamp);
      return { key, value: mutation.value, expireAtMs: mutation.expireAtMs ?? null };
    }
    case "delete":
      return { key: mutation.key, value: null };
  }
}
