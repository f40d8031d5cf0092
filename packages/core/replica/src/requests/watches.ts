// Watches parked at this replica: each has read its keys and found no change. When an entry that writes one of the keys
// becomes visible, the watch reads again. Nothing is applied between the read and parking, so no change is missed.
//
// This class only holds the waiting watches. A watch's consistency level decides which state may serve its reads
// (read-context.ts), and which node (router.ts).
import { isWatchChange, type Outcome, type WatchOperation, type WrittenKey } from "@kvorum/kv";
import { WATCHES_PARKED_MAX } from "../limits.ts";
import type { Request } from "./request.ts";

/** The changes made by an entry that has become visible to readers. */
export interface VisibleChanges {
  readonly writtenKeys: readonly WrittenKey[];
  readonly droppedDatabases: readonly string[];
}

/** Whether a response has anything that the client has not seen. A failure always does. */
export function hasChanges(operation: WatchOperation, outcome: Outcome): boolean {
  return outcome.kind !== "read" || isWatchChange(outcome, operation);
}

export class Watches {
  readonly #parked = new Map<Request, WatchOperation>();
  readonly #byDatabase = new Map<string, KeyIndex>();

  get size(): number {
    return this.#parked.size;
  }

  /** Rejects the watch if no more can be parked, and returns whether it did. */
  rejectIfFull(request: Request): boolean {
    const isFull = this.#parked.size >= WATCHES_PARKED_MAX;
    if (isFull) {
      request.fail("resource_exhausted", `watch refused: ${this.#parked.size} watches wait at this datacenter already`);
    }
    return isFull;
  }

  /** Parks the watch, or rejects it if there are too many. Its client then reads again after a pause, and so still sees changes. */
  park(request: Request, operation: WatchOperation): void {
    if (this.rejectIfFull(request)) {
      return;
    }
    request.stage = { kind: "parked" };
    this.#parked.set(request, operation);
    const database = operation.database ?? "";
    const index = this.#byDatabase.getOrInsertComputed(database, () => new KeyIndex());
    for (const key of operation.keys) {
      index.add(key, request);
    }
  }

  /** Removes a watch that was answered by another path, if present. */
  remove(request: Request): void {
    const operation = this.#parked.get(request);
    if (operation === undefined) {
      return;
    }
    this.#parked.delete(request);
    const database = operation.database ?? "";
    const index = this.#byDatabase.get(database);
    for (const key of operation.keys) {
      index?.remove(key, request);
    }
    if (index?.isEmpty === true) {
      this.#byDatabase.delete(database);
    }
  }

  /** Removes and returns the watches affected by an entry; each must read again. */
  takeTouched({ writtenKeys, droppedDatabases }: VisibleChanges): readonly Request[] {
    if (this.#parked.size === 0) {
      return [];
    }
    const touched = new Set<Request>();
    for (const { database, key } of writtenKeys) {
      for (const request of this.#byDatabase.get(database)?.requestsOf(key) ?? []) {
        touched.add(request);
      }
    }
    for (const database of droppedDatabases) {
      for (const request of this.#byDatabase.get(database)?.all ?? []) {
        touched.add(request);
      }
    }
    return this.#takeOut([...touched]);
  }

  /** Removes all watches, after the state was replaced. */
  takeAll(): readonly Request[] {
    return this.#takeOut([...this.#parked.keys()]);
  }

  /** Removes the watches that only a leader may hold. */
  takeStrong(): readonly Request[] {
    if (this.#parked.size === 0) {
      return [];
    }
    const strong = [...this.#parked].filter(([, { consistency }]) => consistency.level === "strong");
    return this.#takeOut(strong.map(([request]) => request));
  }

  #takeOut(requests: readonly Request[]): readonly Request[] {
    for (const request of requests) {
      this.remove(request);
    }
    return requests;
  }
}

/** The watches of one database, indexed by key. */
class KeyIndex {
  readonly #byKey = new Map<string, Set<Request>>();

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  get all(): readonly Request[] {
    return [...this.#byKey.values()].flatMap((requests) => [...requests]);
  }

  requestsOf(key: Uint8Array): Iterable<Request> {
    return this.#byKey.get(textOf(key)) ?? [];
  }

  add(key: Uint8Array, request: Request): void {
    const text = textOf(key);
    this.#byKey.getOrInsertComputed(text, () => new Set()).add(request);
  }

  remove(key: Uint8Array, request: Request): void {
    const text = textOf(key);
    const requests = this.#byKey.get(text);
    if (requests?.delete(request) === true && requests.size === 0) {
      this.#byKey.delete(text);
    }
  }
}

/** Encodes bytes as a string with one char code per byte, for use as a Map key. */
function textOf(key: Uint8Array): string {
  return String.fromCharCode(...key);
}
