// Recomputes every sum, min and max from the log, with a deduplication of its own, and compares the results with the final state.
// This is exact even where a client does not know whether its commit was applied. It assumes that no workload also sets such a key.
import { bytesToHex, type ClientId } from "@kvorum/base";
import { decodeKey, decodeValue, type EncodedValue, KvU64 } from "@kvorum/keyspace";
import type { AtomicWrite, StateReader } from "@kvorum/kv";
import { v8Serializer } from "@kvorum/sdk";
import { findRecord, type ReplayedEntry } from "./replay.ts";

const OPERATORS = { sum: (a: number, b: number) => a + b, min: Math.min, max: Math.max };

/** @returns a message per wrong key */
export function checkArithmetic(entries: readonly ReplayedEntry[], reader: StateReader): readonly string[] {
  const expected = new Map<string, { readonly key: Uint8Array; readonly value: number }>();
  for (const mutation of firstCopies(entries).flatMap(({ mutations, database }) => (database ? [] : mutations))) {
    if ("operand" in mutation) {
      const { key, kind, operand } = mutation;
      const before = expected.get(bytesToHex(key))?.value;
      expected.set(bytesToHex(key), {
        key,
        value: before === undefined ? numberOf(operand) : OPERATORS[kind](before, numberOf(operand)),
      });
    }
  }
  return [...expected.values()].flatMap(({ key, value }) => {
    const record = findRecord(reader, key);
    const found = record === undefined ? "absent" : numberOf(record.value);
    return found === value ? [] : [`${JSON.stringify(decodeKey(key))} is ${found}, but the log adds up to ${value}`];
  });
}

/** Without retries, and without commits that arrived after their client had declared them finished. */
function firstCopies(entries: readonly ReplayedEntry[]): readonly AtomicWrite[] {
  const floors = new Map<ClientId, number>();
  const seen = new Set<string>();
  return entries
    .flatMap(({ commands }) => commands)
    .flatMap((command) => {
      if (command.kind !== "write" || command.write.commitId === null) {
        return [];
      }
      const { clientId, sequence, finishedBelow } = command.write.commitId;
      const floor = Math.max(floors.get(clientId) ?? 1, finishedBelow);
      const isFirst = sequence >= floor && !seen.has(`${clientId}/${sequence}`);
      floors.set(clientId, floor);
      seen.add(`${clientId}/${sequence}`);
      return isFirst ? [command.write] : [];
    });
}

function numberOf(encoded: EncodedValue): number {
  const value = decodeValue(encoded, v8Serializer);
  return Number(value instanceof KvU64 ? value.value : value);
}
