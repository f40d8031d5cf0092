// A replica's measurements (docs/reference/measurements.md): distributions, verdicts and events since the last reset,
// running totals, and the step times of recent entries. Used by nodes, embedded clusters and simulated clusters.
import type { InstantMs, LogIndex } from "@kvorum/base";
import type { EntryTrace, NodeEvent, NodeMeasurements } from "@kvorum/protocol";
import type { EntryStep, ReplicaEventName } from "@kvorum/replica";
import { DurationHistogram } from "./duration-histogram.ts";
import { EntryTraces } from "./entry-traces.ts";
import { Journal } from "./journal.ts";
import { EVENTS_KEPT_MAX } from "./limits.ts";
import type { ReadVerdict, VerdictObserver } from "./read-verdict.ts";
import { StaleReads } from "./stale-reads.ts";

/** A replica's timestamped events since the last reset. Bounded: the oldest are dropped and counted. */
class EventLog {
  #events: NodeEvent[] = [];
  #dropped = 0;

  /** In chronological order. */
  get events(): readonly NodeEvent[] {
    return this.#events.slice(-EVENTS_KEPT_MAX);
  }

  get dropped(): number {
    return this.#dropped + Math.max(0, this.#events.length - EVENTS_KEPT_MAX);
  }

  add(event: NodeEvent): void {
    this.#events.push(event);
    if (this.#events.length >= 2 * EVENTS_KEPT_MAX) {
      // Drop half at a time: shifting the array for every event would be too costly.
      this.#dropped += this.#events.length - EVENTS_KEPT_MAX;
      this.#events = this.#events.slice(-EVENTS_KEPT_MAX);
    }
  }
}

/** Totals since the replica started. */
export interface Totals {
  /** Applied by a learner. */
  entriesWithoutCommitTime: number;
  commitsAcknowledged: number;
}

export interface MeasurementsOptions {
  /** The replica's own clock. */
  readonly now: () => InstantMs;
}

export class Measurements implements VerdictObserver {
  readonly totals: Totals = { entriesWithoutCommitTime: 0, commitsAcknowledged: 0 };
  readonly journal: Journal;
  readonly #now: () => InstantMs;
  readonly #traces = new EntryTraces();
  #window: Window;

  constructor({ now }: MeasurementsOptions) {
    this.#now = now;
    this.journal = new Journal({ now });
    this.#window = createWindow(now());
  }

  quorum(durationMs: number): void {
    this.#window.quorum.record(durationMs);
    this.journal.quorum(durationMs);
  }

  shipLag(lagMs: number): void {
    this.#window.shipLag.record(lagMs);
  }

  durableLag(lagMs: number): void {
    this.#window.durableLag.record(lagMs);
  }

  replicationLag(lagMs: number): void {
    this.#window.replicationLag.record(lagMs);
    this.#window.entriesApplied += 1;
  }

  lagUnknown(entries: number, lagMsMax: number): void {
    const window = this.#window;
    window.entriesApplied += entries;
    window.entriesWithoutCommitTime += entries;
    this.totals.entriesWithoutCommitTime += entries;
    for (const lag of Number.isNaN(lagMsMax) ? [] : [window.shipLag, window.durableLag, window.replicationLag]) {
      lag.record(lagMsMax, entries);
    }
  }

  acknowledged(datacentersDurable: number): void {
    const { datacentersDurableAtAckMin: min } = this.#window;
    this.#window.datacentersDurableAtAckMin = min === 0 ? datacentersDurable : Math.min(min, datacentersDurable);
    this.#window.commitsAcknowledged += 1;
    this.totals.commitsAcknowledged += 1;
  }

  /** Watches and reads at other levels may be equally stale, but do not count as eventual reads. */
  readChecked(verdict: ReadVerdict): void {
    if (verdict.level === "eventual" && verdict.kind !== "watch") {
      this.#window.staleReads.add(verdict);
    }
  }

  entryStep(step: EntryStep, index: LogIndex, atMs: InstantMs): void {
    this.#traces.record(step, index, atMs);
  }

  event(name: ReplicaEventName, details: Readonly<Record<string, unknown>>): void {
    this.#window.events.add({ atMs: this.#now(), name, details });
  }

  /** Returns the measurements since the last reset. `reset` starts a new window. */
  take({ reset }: { readonly reset: boolean }): Omit<NodeMeasurements, "datacenter" | "region" | "inboundLinks"> {
    const window = this.#window;
    if (reset) {
      this.#window = createWindow(this.#now());
    }
    return {
      replicationLag: window.replicationLag.encoded(),
      shipLag: window.shipLag.encoded(),
      durableLag: window.durableLag.encoded(),
      quorum: window.quorum.encoded(),
      entriesApplied: window.entriesApplied,
      entriesWithoutCommitTime: window.entriesWithoutCommitTime,
      datacentersDurableAtAckMin: window.datacentersDurableAtAckMin,
      commitsAcknowledged: window.commitsAcknowledged,
      staleReads: window.staleReads.counts(),
      events: window.events.events,
      eventsDropped: window.events.dropped,
      windowStartedAtMs: window.startedAtMs,
    };
  }

  /** This replica's step times for these entries, in the given order. Unaffected by resets. */
  trace(indexes: readonly number[]): readonly EntryTrace[] {
    return indexes.map((index) => this.#traces.at(index));
  }
}

interface Window {
  readonly startedAtMs: InstantMs;
  readonly quorum: DurationHistogram;
  readonly shipLag: DurationHistogram;
  readonly durableLag: DurationHistogram;
  readonly replicationLag: DurationHistogram;
  readonly staleReads: StaleReads;
  readonly events: EventLog;
  entriesApplied: number;
  entriesWithoutCommitTime: number;
  datacentersDurableAtAckMin: number;
  commitsAcknowledged: number;
}

function createWindow(startedAtMs: InstantMs): Window {
  return {
    startedAtMs,
    quorum: new DurationHistogram(),
    shipLag: new DurationHistogram(),
    durableLag: new DurationHistogram(),
    replicationLag: new DurationHistogram(),
    staleReads: new StaleReads(),
    events: new EventLog(),
    entriesApplied: 0,
    entriesWithoutCommitTime: 0,
    datacentersDurableAtAckMin: 0,
    commitsAcknowledged: 0,
  };
}
