// Converts between the SDK's options, results and errors and Deno's, which lack kvorum's extensions.
import { DataCloneError, type KvKey, type KvReadOptions } from "@kvorum/sdk";

export interface Entry<Value, Versionstamp = string> {
  key: KvKey;
  value: Value;
  versionstamp: Versionstamp;
}

export type EntryMaybe<T> = Entry<T | null, string | null>;

export interface CommitResult {
  ok: true;
  versionstamp: string;
}

export interface ReadOptions {
  readonly consistency?: "strong" | "eventual" | undefined;
}

/** Drops `provenance`. */
export function plainEntry<T, V>({ key, value, versionstamp }: Entry<T, V>): Entry<T, V> {
  return { key, value, versionstamp };
}

/** Drops `datacentersDurable`. */
export function plainResult({ versionstamp }: CommitResult): CommitResult {
  return { ok: true, versionstamp };
}

/** @throws TypeError — a consistency level that Deno does not have */
export function parseReadOptions(options: ReadOptions | undefined): KvReadOptions {
  const consistency = options?.consistency ?? undefined;
  if (consistency !== undefined && consistency !== "strong" && consistency !== "eventual") {
    throw new TypeError(`unknown variant \`${consistency}\`, expected \`strong\` or \`eventual\``);
  }
  return { consistency };
}

/** Deno reports a value that cannot be cloned with a plain TypeError. */
export function rethrow(error: unknown): never {
  throw error instanceof DataCloneError ? new TypeError(error.message) : error;
}
