// Resolves a write's mutations before any is written: an invalid sum rejects the whole write, and earlier mutations
// must leave no trace.
import { bytesToHex, type WallMs } from "@kvorum/base";
import { type Versionstamp, versionstampedKey } from "@kvorum/keyspace";
import type { EncodedValue, Mutation } from "../operations/command.ts";
import { type Arithmetic, arithmeticResult } from "./arithmetic.ts";

/** The value to write under a key; null deletes the record. */
type Effect =
  | { readonly key: Uint8Array; readonly value: EncodedValue; readonly expireAtMs: WallMs | null }
  | { readonly key: Uint8Array; readonly value: null };

export type Resolution =
  | { readonly ok: true; readonly effects: readonly Effect[] }
  | { readonly ok: false; readonly message: string };

/** Reads the value that a key has before the write. */
type ReadValue = (key: Uint8Array) => EncodedValue | undefined;

/** Returns one effect per mutation, in order; each mutation sees the earlier ones. Reads values only for arithmetic. */
export function resolveMutations(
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
