// Counts records by the first part of their key, in bounded memory. Applications use that part for the kind of record.
import { compareBytes } from "@kvorum/base";
import { AFTER_EVERY_PART, decodeLeadingParts, encodeKey, type Key } from "@kvorum/keyspace";
import { IMPORT_PREFIXES_MAX } from "../limits.ts";

export interface PrefixCount {
  /** One part. Null: the smallest groups together, and keys that are not tuples. */
  readonly prefix: Key | null;
  readonly records: number;
  /** Those that were given an expiry. */
  readonly expiring: number;
}

interface Group {
  readonly prefix: Key | null;
  readonly encoded: Uint8Array;
  records: number;
  expiring: number;
}

/** Whether the key is the prefix, or extends it by whole parts. After a string or bytes, ff continues the same part. */
export function hasPrefix(key: Uint8Array, prefix: Uint8Array): boolean {
  return key[prefix.length] !== AFTER_EVERY_PART && prefix.every((byte, i) => key[i] === byte);
}

export class PrefixCounts {
  /** Only the last one can still grow. */
  readonly #groups: Group[] = [];
  readonly #rest: Group = { prefix: null, encoded: new Uint8Array(0), records: 0, expiring: 0 };

  /** Precondition: keys are added in ascending order. */
  add(key: Uint8Array, { isExpiring }: { readonly isExpiring: boolean }): void {
    const last = this.#groups.at(-1);
    const group = last !== undefined && hasPrefix(key, last.encoded) ? last : this.#beginGroup(key);
    group.records += 1;
    group.expiring += isExpiring ? 1 : 0;
  }

  /** The largest groups in the order of their keys, then the rest. */
  list(): readonly PrefixCount[] {
    this.#keepLargest();
    return [...this.#groups, this.#rest]
      .filter(({ records }) => records > 0)
      .map(({ prefix, records, expiring }) => ({ prefix, records, expiring }));
  }

  #beginGroup(key: Uint8Array): Group {
    const prefix = decodeLeadingParts(key, 1);
    if (prefix.length === 0) {
      return this.#rest;
    }
    if (this.#groups.length >= 2 * IMPORT_PREFIXES_MAX) {
      this.#keepLargest();
    }
    const group = { prefix, encoded: encodeKey(prefix), records: 0, expiring: 0 };
    this.#groups.push(group);
    return group;
  }

  #keepLargest(): void {
    for (const { records, expiring } of this.#groups
      .sort((a, b) => b.records - a.records)
      .splice(IMPORT_PREFIXES_MAX)) {
      this.#rest.records += records;
      this.#rest.expiring += expiring;
    }
    this.#groups.sort((a, b) => compareBytes(a.encoded, b.encoded));
  }
}
