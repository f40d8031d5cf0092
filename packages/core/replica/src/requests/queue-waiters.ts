// Takes that wait at the leader for a message to become due. Waiting is not logged: a take becomes a command only once
// the applied state has a due message.
//
// A take that loses a race returns empty and keeps waiting. So only a few waiters are proposed at once; otherwise all
// but the first would return empty. A disconnected client's take is dropped: its messages would be stuck until their
// leases expire.
import { addMs, type InstantMs, type WallMs } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import { TAKES_PROPOSED_MAX } from "../limits.ts";
import { failIfAbandoned, type Request } from "./request.ts";

export type TakeOperation = Extract<Operation, { readonly kind: "queue" }>;

/** When the first message of a database's queue is due, according to the applied state; null if none is waiting. */
export type FindReadyAtMs = (database: string) => WallMs | null;

interface Queue {
  readonly waiting: Set<Request>;
  /** Takes in the log that have not been answered. */
  readonly proposed: Set<Request>;
  /** Cached from the last read of the state; undefined if it may have changed since. */
  readyAtMs: WallMs | null | undefined;
}

export class QueueWaiters {
  readonly #queues = new Map<string, Queue>();

  /** Parks a take, either new or after it returned empty. Precondition: the request is a take. */
  add(request: Request, { database = "" }: TakeOperation): void {
    const queue = this.#queues.getOrInsertComputed(database, () => ({
      waiting: new Set(),
      proposed: new Set(),
      readyAtMs: undefined,
    }));
    request.stage = { kind: "parked" };
    queue.proposed.delete(request);
    queue.waiting.add(request);
    queue.readyAtMs = undefined;
  }

  /** Removes an answered take, if present. */
  remove(request: Request): void {
    const { operation } = request;
    const database = operation.kind === "queue" ? (operation.database ?? "") : "";
    const queue = this.#queues.get(database);
    if (queue === undefined) {
      return;
    }
    queue.waiting.delete(request);
    if (queue.proposed.delete(request)) {
      // The messages that it took are no longer at the head of the queue.
      queue.readyAtMs = undefined;
    }
    if (queue.waiting.size + queue.proposed.size === 0) {
      this.#queues.delete(database);
    }
  }

  /** These queues may have messages that were not due before. */
  changed(databases: readonly string[]): void {
    for (const database of databases) {
      const queue = this.#queues.get(database);
      if (queue !== undefined) {
        queue.readyAtMs = undefined;
      }
    }
  }

  /** The takes to propose now, oldest first; each is re-added or removed once it is applied. */
  takeReady(findReadyAtMs: FindReadyAtMs, wallNow: WallMs): readonly Request[] {
    const ready: Request[] = [];
    for (const [database, queue] of this.#queues) {
      if (queue.waiting.size === 0) {
        continue;
      }
      queue.readyAtMs = queue.readyAtMs === undefined ? findReadyAtMs(database) : queue.readyAtMs;
      if (queue.readyAtMs !== null && queue.readyAtMs <= wallNow) {
        ready.push(...takeFirst(queue));
      }
    }
    return ready;
  }

  /** Removes all takes on loss of leadership, to be rerouted to the new leader. */
  takeAll(): readonly Request[] {
    if (this.#queues.size === 0) {
      return [];
    }
    const requests = [...this.#queues.values()].flatMap(({ waiting }) => [...waiting]);
    this.#queues.clear();
    return requests;
  }

  /** When `takeReady` next returns a take, absent other events; infinite if nothing is waiting. */
  wakeAtMs(wallNow: WallMs, now: InstantMs): number {
    let wakeAtMs = Number.POSITIVE_INFINITY;
    for (const { waiting, proposed, readyAtMs } of this.#queues.values()) {
      if (waiting.size > 0 && proposed.size < TAKES_PROPOSED_MAX && readyAtMs !== null) {
        const inMs = readyAtMs === undefined ? 0 : Math.max(0, readyAtMs - wallNow);
        wakeAtMs = Math.min(wakeAtMs, addMs(now, inMs));
      }
    }
    return wakeAtMs;
  }
}

function takeFirst({ waiting, proposed }: Queue): readonly Request[] {
  for (const request of [...waiting].filter(failIfAbandoned)) {
    waiting.delete(request);
  }
  const taken = [...waiting].slice(0, Math.max(0, TAKES_PROPOSED_MAX - proposed.size));
  for (const request of taken) {
    waiting.delete(request);
    proposed.add(request);
  }
  return taken;
}
