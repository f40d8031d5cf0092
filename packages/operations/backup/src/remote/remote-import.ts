// The records of a KV Connect source as the input of an import. The protocol carries no expiry times, so the user gives them by prefix.
import { bytesToHex, createWallMs, hexToBytes, successorOf } from "@kvorum/base";
import { encodeKey, type Key, prefixRange, versionstampToHex } from "@kvorum/keyspace";
import type { DenoPosition } from "../records/deno-source.ts";
import type { SourcedRecord } from "../records/import-records.ts";
import { ALL_KEYS, type DatabaseReader, readBatches } from "../records/read-batches.ts";
import { differencesIn } from "./compare-records.ts";
import { hasPrefix, type PrefixCount, PrefixCounts } from "./prefix-counts.ts";
import type { RemoteDatabase } from "./remote-database.ts";

export interface ExpiryRule {
  readonly prefix: Key;
  readonly expireAtMs: number;
}

export interface RemotePosition extends DenoPosition {
  /** The records that were given no expiry, and so must still be in the target. */
  readonly permanent: number;
}

/** The prefixes that are neither a key of the source nor the beginning of one. @throws as RemoteDatabase */
export async function findUnusedPrefixes(remote: RemoteDatabase, prefixes: readonly Key[]): Promise<readonly Key[]> {
  const unused: Key[] = [];
  for (const prefix of prefixes) {
    const start = encodeKey(prefix);
    if (!(await remote.hasRecords({ start, end: prefixRange(start).end }))) {
      unused.push(prefix);
    }
  }
  return unused;
}

export class RemoteImport {
  readonly #remote: RemoteDatabase;
  readonly #from: RemotePosition;
  /** The longest prefix first, since it decides. */
  readonly #rules: readonly (ExpiryRule & { readonly encoded: Uint8Array })[];
  readonly #counts = new PrefixCounts();

  constructor(remote: RemoteDatabase, rules: readonly ExpiryRule[], from: RemotePosition) {
    this.#remote = remote;
    this.#from = from;
    this.#rules = rules
      .map((rule) => ({ ...rule, encoded: encodeKey(rule.prefix) }))
      .toSorted((a, b) => b.encoded.length - a.encoded.length);
  }

  /** Complete once all records were read. */
  get prefixes(): readonly PrefixCount[] {
    return this.#counts.list();
  }

  hasExpired(key: Uint8Array): boolean {
    const rule = this.#rules.find(({ encoded }) => hasPrefix(key, encoded));
    return rule !== undefined && rule.expireAtMs <= Date.now();
  }

  /**
   * Whether the target holds what the interrupted run wrote, and nothing else. Call it before `records`, which it counts too.
   * @param lastCommit that run's commit at the saved position, in hex
   * @throws KvorumError of a read; the signal's reason
   */
  async canResume(target: DatabaseReader, lastCommit: string, signal: AbortSignal): Promise<boolean> {
    const { start } = this.#rangeLeft();
    let permanent = 0;
    for await (const entries of readBatches(target, { start: ALL_KEYS.start, end: start })) {
      signal.throwIfAborted();
      if (entries.some(({ versionstamp }) => versionstampToHex(versionstamp) > lastCommit)) {
        return false;
      }
      permanent += entries.filter(({ key }) => this.#count(key) === undefined).length;
    }
    if (permanent !== this.#from.permanent) {
      return false;
    }
    // A killed run has written a few batches after the position that it saved.
    let end: Uint8Array | undefined;
    for await (const entries of readBatches(target, this.#rangeLeft())) {
      signal.throwIfAborted();
      const last = entries.at(-1);
      end = last === undefined ? end : successorOf(last.key);
    }
    const comparison = { remote: this.#remote, target, hasExpired: (key: Uint8Array) => this.hasExpired(key) };
    return end === undefined || (await differencesIn({ start, end }, comparison).next()).done === true;
  }

  /** Those after the position, in the order of the keys. @throws as RemoteDatabase */
  async *records(): AsyncGenerator<SourcedRecord<RemotePosition>> {
    let { records, permanent } = this.#from;
    for await (const page of this.#remote.pages(this.#rangeLeft())) {
      for (const { key, value, versionstamp } of page) {
        const expireAtMs = this.#count(key);
        records += 1;
        permanent += expireAtMs === undefined ? 1 : 0;
        const record = expireAtMs === undefined ? { key, value } : { key, value, expireAtMs: createWallMs(expireAtMs) };
        yield { record, versionstamp, position: { after: bytesToHex(key), records, permanent } };
      }
    }
  }

  #rangeLeft(): typeof ALL_KEYS {
    return { start: successorOf(hexToBytes(this.#from.after)), end: ALL_KEYS.end };
  }

  /** @returns the key's expiry */
  #count(key: Uint8Array): number | undefined {
    const rule = this.#rules.find(({ encoded }) => hasPrefix(key, encoded));
    this.#counts.add(key, { isExpiring: rule !== undefined });
    return rule?.expireAtMs;
  }
}
