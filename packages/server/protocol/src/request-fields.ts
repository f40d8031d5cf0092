// Fields common to most Kv requests. Defaults for absent fields are applied here.
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";

export function timeoutMsFromMessage({ timeoutMs }: { readonly timeoutMs: number }): number {
  return timeoutMs === 0 ? TIMEOUT_MS_DEFAULT : timeoutMs;
}

/** An operation's `database` field, which is omitted for the default database. */
export function databaseFromMessage({ database }: { readonly database: string }): { readonly database?: string } {
  return database === "" ? {} : { database };
}
