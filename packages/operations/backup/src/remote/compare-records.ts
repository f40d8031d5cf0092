// Compares a KV Connect source with the target that it was imported into, by scanning both in the order of their keys.
import { compareBytes, equalBytes } from "@kvorum/base";
import type { EncodedValue, KeyRange } from "@kvorum/keyspace";
import { ALL_KEYS, type DatabaseReader, readBatches } from "../records/read-batches.ts";
import { type PrefixCount, PrefixCounts } from "./prefix-counts.ts";
import type { RemoteDatabase } from "./remote-database.ts";

export interface Comparison {
  readonly remote: RemoteDatabase;
  readonly target: DatabaseReader;
  /** Whether the expiry that the import gave this key has passed, so that the target may lack it. */
  readonly hasExpired: (key: Uint8Array) => boolean;
  /** The highest versionstamp that was imported, in hex. A record above it was written since, perhaps with the same value. */
  readonly highest?: string;
  /** Called with the number of the source's records that were read. */
  readonly onProgress?: (records: number) => void;
}

/** Numbers of records. */
export interface Differences {
  readonly onlyInSource: number;
  readonly onlyInTarget: number;
  readonly changed: number;
  /** Where they are. */
  readonly prefixes: readonly PrefixCount[];
}

interface Difference {
  readonly kind: Exclude<keyof Differences, "prefixes">;
  readonly key: Uint8Array;
}

/** Null if they are equal. @throws KvorumError of a read; the reason of the source's signal */
export async function compareWithSource(comparison: Comparison): Promise<Differences | null> {
  const counts = { onlyInSource: 0, onlyInTarget: 0, changed: 0 };
  const places = new PrefixCounts();
  for await (const { kind, key } of differencesIn(ALL_KEYS, comparison)) {
    counts[kind] += 1;
    places.add(key, { isExpiring: false });
  }
  const prefixes = places.list();
  return prefixes.length === 0 ? null : { ...counts, prefixes };
}

/** In the order of the keys. @throws as compareWithSource */
export async function* differencesIn(range: KeyRange, comparison: Comparison): AsyncGenerator<Difference, void> {
  const { remote, target, hasExpired, highest, onProgress } = comparison;
  const copies = oneByOne(readBatches(target, range));
  let copy = (await copies.next()).value;
  let records = 0;
  for await (const page of remote.pages(range)) {
    for (const { key, value, versionstamp } of page) {
      for (; copy !== undefined && compareBytes(copy.key, key) < 0; copy = (await copies.next()).value) {
        yield { kind: "onlyInTarget", key: copy.key };
      }
      const isNewer = highest !== undefined && versionstamp > highest;
      if (copy !== undefined && equalBytes(copy.key, key)) {
        if (isNewer || !isSameValue(copy.value, value)) {
          yield { kind: "changed", key };
        }
        copy = (await copies.next()).value;
      } else if (isNewer || !hasExpired(key)) {
        yield { kind: "onlyInSource", key };
      }
    }
    records += page.length;
    onProgress?.(records);
  }
  for (; copy !== undefined; copy = (await copies.next()).value) {
    yield { kind: "onlyInTarget", key: copy.key };
  }
}

async function* oneByOne<Item>(batches: AsyncIterable<readonly Item[]>): AsyncGenerator<Item, undefined> {
  for await (const batch of batches) {
    yield* batch;
  }
}

function isSameValue(one: EncodedValue, other: EncodedValue): boolean {
  return one.encoding === other.encoding && equalBytes(one.data, other.data);
}
