// Keeps apart the data of different histories. A cluster that is restored, or created again, keeps its name and its addresses, so a
// host with its earlier data may return at any time.
//
// The transport tells the sender's history for every message, and delivers only what this gate admits. A node without data adopts
// the first history that it hears of, so it cannot connect two. A node that hears from a later history which has committed
// something is superseded, and stops serving.
import { createLogIndex, type DatacenterId } from "@kvorum/base";
import { type ClusterState, readAppliedState, readClusterState } from "@kvorum/kv";
import { isMarkedLost } from "../log/hard-state.ts";
import { highestEpochOf, restoreIndexOf } from "../log/lineage.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { StateStore } from "../ports/state-store.ts";

export interface History {
  /** The random first index of its latest restore; 0 if it was never restored. */
  readonly id: number;
  /** When it was created or restored; null if that is not known here. */
  readonly startedAtMs: number | null;
  /** It has had a leader. A restored directory that was started by mistake has not, and supersedes nothing. */
  readonly isLive: boolean;
}

export class HistoryGate {
  readonly #log: LogStore;
  #own: History | null = null;
  #successor: { readonly datacenter: DatacenterId; readonly history: History } | null = null;
  #onSuperseded: () => void = () => undefined;

  constructor({ state, log }: { readonly state: Pick<StateStore, "read">; readonly log: LogStore }) {
    this.#log = log;
    state.read((reader) => this.learn(readClusterState(reader), readAppliedState(reader).position.index));
    this.#own ??= historyOfLog(log);
  }

  /** Null until it has data or has heard of a history. A new object whenever it changes. */
  get own(): History | null {
    return this.#own;
  }

  /** The peer whose history has superseded this one. */
  get successor(): { readonly datacenter: DatacenterId; readonly history: History } | null {
    return this.#successor;
  }

  onSuperseded(callback: () => void): void {
    this.#onSuperseded = callback;
  }

  learn({ lineage, startedAtMs }: ClusterState, appliedIndex: number): void {
    const own = this.#own;
    if (appliedIndex === 0 || (own?.isLive === true && own.startedAtMs !== null)) {
      return;
    }
    const id = restoreIndexOf(lineage);
    const next = { id, startedAtMs: startedAtMs ?? own?.startedAtMs ?? null, isLive: appliedIndex > id };
    const isSame = own?.id === next.id && own.startedAtMs === next.startedAtMs && own.isLive === next.isLive;
    this.#own = isSame ? own : next;
  }

  /** Whether to deliver a message. @param theirs null: the sender has none */
  admits(from: DatacenterId, theirs: History | null): boolean {
    const own = this.#own;
    if (theirs === null || own === null) {
      this.#own ??= theirs && { ...theirs, isLive: false };
      return true;
    }
    const laterByMs = (theirs.startedAtMs ?? Number.NaN) - (own.startedAtMs ?? Number.NaN);
    const order = laterByMs || theirs.id - own.id;
    if (order > 0 && this.#log.lastIndex === 0 && highestEpochOf(this.#log.lineage) === 0) {
      // It has taken nothing from the earlier history yet.
      this.#own = { ...theirs, isLive: false };
      return true;
    }
    if (order === 0 && own.startedAtMs === null && theirs.startedAtMs !== null) {
      this.#own = { ...own, startedAtMs: theirs.startedAtMs };
    } else if (order > 0 && theirs.isLive && this.#successor === null) {
      this.#successor = { datacenter: from, history: theirs };
      this.#onSuperseded();
    }
    return order === 0;
  }
}

/** A power failure may empty the state. A log that begins at the first index was never restored. */
function historyOfLog(log: LogStore): History | null {
  if (log.lastIndex === 0 || log.base.index > 0) {
    return null;
  }
  const committedIndex = isMarkedLost(log.hardState) ? 0 : log.hardState.commitIndex;
  for (let index = 1; index <= committedIndex; index++) {
    const entry = log.entryAt(createLogIndex(index));
    if (entry?.epoch !== 0 || entry.leaderTimeMs > 0) {
      return { id: 0, startedAtMs: entry?.epoch === 0 ? entry.leaderTimeMs : null, isLive: true };
    }
  }
  return { id: 0, startedAtMs: null, isLive: false };
}

export function describeHistory(history: History | null): string {
  const time = history?.startedAtMs == null ? "" : ` of ${new Date(history.startedAtMs).toISOString()}`;
  return history?.id ? `restore ${history.id}${time}` : `the cluster${time || " before any restore"}`;
}
