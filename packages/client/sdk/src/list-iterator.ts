// The iterator of kv.list(). It fetches entries in batches, each from its own snapshot.
import { compareBytes, concatBytes, mustExist, successorOf } from "@kvorum/base";
import type { KvEntry as StoredEntry } from "@kvorum/kv";
import { entryFromStored } from "./entries.ts";
import type { KvEntry, KvListSelector, KvProvenance } from "./kv-types.ts";
import { type ListRange, rangeFromSelector } from "./list-selector.ts";

const BASE64URL_PATTERN = /^[A-Za-z0-9_-]*={0,2}$/;

/** One snapshot read of a part of the range: at most `batchSize` entries, fewer only at the end of the range. */
export interface ListBatch {
  readonly entries: readonly StoredEntry[];
  readonly provenance: KvProvenance;
}

export interface ListPlan {
  readonly selector: KvListSelector;
  readonly limit: number | undefined;
  readonly cursor: string | undefined;
  readonly reverse: boolean;
  readonly batchSize: number;
  readonly signal?: AbortSignal | undefined;
  readonly pullBatch: (range: ListRange) => Promise<ListBatch>;
  /** Called when the caller has read past the last entry of the range. */
  readonly onEnd?: () => void;
}

type Position = { readonly at: "start" } | { readonly at: "entry"; readonly key: Uint8Array } | { readonly at: "end" };

/** An async iterator of entries. `cursor` points at the last one yielded. If a batch fails, next() rejects. */
export class KvListIterator<T> implements AsyncIterableIterator<KvEntry<T>> {
  readonly #plan: ListPlan;
  #range: ListRange | null = null;
  #position: Position = { at: "start" };
  #batch: ListBatch | null = null;
  /** Invariant: 0 ≤ #batchOffset ≤ #batch.entries.length. */
  #batchOffset = 0;
  #yielded = 0;

  /** @internal Use Kv.list(). */
  constructor(plan: ListPlan) {
    this.#plan = plan;
  }

  /**
   * Resumes a later list of the same selector after the entry yielded last; "" once the list is exhausted.
   * @throws Error — nothing was yielded yet
   */
  get cursor(): string {
    if (this.#position.at === "end") {
      return "";
    }
    if (this.#position.at === "entry") {
      return encodeCursor(mustExist(this.#range ?? undefined, "the range of a list in flight"), this.#position.key);
    }
    if (!this.#plan.cursor) {
      throw new Error("Cannot get cursor before first iteration");
    }
    return this.#plan.cursor;
  }

  async next(): Promise<IteratorResult<KvEntry<T>, undefined>> {
    const { limit, signal } = this.#plan;
    if (this.#position.at === "end" || (limit !== undefined && this.#yielded >= limit)) {
      return { value: undefined, done: true };
    }
    if (signal?.aborted) {
      throw signal.reason;
    }
    const batch = this.#readyBatch ?? (await this.#nextBatch());
    const stored = batch?.entries[this.#batchOffset];
    if (batch === null || stored === undefined) {
      this.#position = { at: "end" };
      this.#plan.onEnd?.();
      return { value: undefined, done: true };
    }
    this.#batchOffset++;
    this.#yielded++;
    this.#position = { at: "entry", key: stored.key };
    return { value: entryFromStored<T>(stored, batch.provenance), done: false };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** The current batch, if it contains the next entry. This common case needs no await. */
  get #readyBatch(): ListBatch | null {
    return this.#batch !== null && this.#batchOffset < this.#batch.entries.length ? this.#batch : null;
  }

  /** Fetches the batch with the next entry in it; null when the range is exhausted. */
  async #nextBatch(): Promise<ListBatch | null> {
    if (this.#batch !== null && this.#batch.entries.length < this.#plan.batchSize) {
      return null;
    }
    const rest = this.#remainingRange();
    if (compareBytes(rest.start, rest.end) >= 0) {
      return null;
    }
    this.#batch = await this.#plan.pullBatch(rest);
    this.#batchOffset = 0;
    return this.#batch;
  }

  #remainingRange(): ListRange {
    const { selector, cursor, reverse } = this.#plan;
    this.#range ??= rangeFromSelector(selector);
    if (this.#position.at === "entry") {
      return rangeAfterKey(this.#range, this.#position.key, reverse);
    }
    return cursor ? rangeAfterCursor(this.#range, cursor, reverse) : this.#range;
  }
}

/**
 * The cursor that resumes after `key`, which lies in `range`. It has Deno's format: the key's bytes without the selector's common
 * prefix, in padded base64url. It is valid only for the selector and direction that produced it.
 */
function encodeCursor(range: ListRange, key: Uint8Array): string {
  return key.subarray(range.commonPrefix.length).toBase64({ alphabet: "base64url" });
}

/**
 * The rest of `range` after the cursor's key; empty (start ≥ end) if nothing remains.
 * @throws TypeError — "invalid cursor" if it cannot be decoded, "cursor out of bounds" as in rangeAfterKey
 */
function rangeAfterCursor(range: ListRange, cursor: string, reverse: boolean): ListRange {
  if (typeof cursor !== "string" || cursor.length % 4 !== 0 || !BASE64URL_PATTERN.test(cursor)) {
    throw new TypeError("invalid cursor");
  }
  const key = concatBytes([range.commonPrefix, Uint8Array.fromBase64(cursor, { alphabet: "base64url" })]);
  return rangeAfterKey(range, key, reverse);
}

/**
 * The rest of `range` after `key`. As in Deno, it is empty if `key` is past the far end.
 * @throws TypeError — "cursor out of bounds" if the result would exceed `range`
 */
function rangeAfterKey(range: ListRange, key: Uint8Array, reverse: boolean): ListRange {
  const next = reverse ? key : successorOf(key);
  const isOutOfBounds = reverse ? compareBytes(next, range.end) > 0 : compareBytes(next, range.start) < 0;
  if (isOutOfBounds) {
    throw new TypeError("cursor out of bounds");
  }
  return reverse ? { ...range, end: next } : { ...range, start: next };
}
