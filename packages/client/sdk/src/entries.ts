// Converts stored records to the entries that the Kv API returns.

import { decodeKey, decodeValue, type Key, versionstampToHex } from "@kvorum/keyspace";
import type { Provenance, KvEntry as StoredEntry } from "@kvorum/kv";
import type { KvEntry, KvEntryMaybe, KvKey, KvProvenance } from "./kv-types.ts";
import { UndecodableValue } from "./values/undecodable-value.ts";
import { v8Serializer } from "./values/v8-serializer.ts";

/** A list entry. As in Deno, the stored value is not checked against T. */
export function entryFromStored<T>(stored: StoredEntry, provenance: KvProvenance): KvEntry<T> {
  const key = decodeKey(stored.key);
  try {
    return entryOf<T>(key, stored, provenance);
  } catch (error) {
    if (!(error instanceof UndecodableValue)) {
      throw error;
    }
    return { key, value: error as T, versionstamp: versionstampToHex(stored.versionstamp), provenance };
  }
}

/** The entry for a requested key. Value and versionstamp are null if it does not exist. */
export function entryOfKey<T>(key: KvKey, stored: StoredEntry | undefined, provenance: KvProvenance): KvEntryMaybe<T> {
  // As in Deno, a found entry has plain Uint8Arrays in its key, whatever views the caller passed.
  // A key that could be read has no symbol.
  const copy = stored !== undefined && key.some(ArrayBuffer.isView) ? decodeKey(stored.key) : ([...key] as Key);
  return stored === undefined
    ? { key: copy, value: null, versionstamp: null, provenance }
    : entryOf<T>(copy, stored, provenance);
}

export function provenanceFrom(provenance: Provenance): KvProvenance {
  const { region, datacenter, strong } = provenance;
  // Null would pass for fresh: `null > 5000` is false.
  const ageMs = provenance.ageMs ?? Number.POSITIVE_INFINITY;
  return { region, datacenter, versionstamp: versionstampToHex(provenance.versionstamp), ageMs, strong };
}

function entryOf<T>(key: Key, stored: StoredEntry, provenance: KvProvenance): KvEntry<T> {
  const value = decodeValue(stored.value, v8Serializer) as T;
  return { key, value, versionstamp: versionstampToHex(stored.versionstamp), provenance };
}
