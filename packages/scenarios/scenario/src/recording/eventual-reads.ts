// The eventual reads of a run's clients: what each covered, and which state it saw. Other reads are only counted.
import type { DatacenterId, Region } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { isSingleKeyRange, partsOfVersionstamp } from "@kvorum/keyspace";
import type { Operation, Outcome } from "@kvorum/kv";
import { journalKeyOf, readFingerprintOf } from "@kvorum/measurements";
import { coveredRange } from "@kvorum/replica";
import type { KvObserver } from "@kvorum/sdk";

export interface EventualRead {
  readonly region: Region;
  readonly datacenter: DatacenterId;
  readonly sentAtMs: number;
  readonly answeredAtMs: number;
  readonly epoch: number;
  readonly index: number;
  readonly fingerprint: number;
  readonly database: string;
  /** A key, or a range without its end, as keyTextOf gives them. */
  readonly covered: readonly (string | readonly [start: string, end: string])[];
}

export class EventualReads {
  /** In the order of their responses. */
  readonly all: EventualRead[] = [];
  /** By the region of the replica. */
  readonly served = new Map<Region, { region: Region; reads: number; eventualOfScript: number }>();
  readonly #clock: ClusterClock;

  constructor(clock: ClusterClock) {
    this.#clock = clock;
  }

  /** The observer, which now records its client's reads too. */
  recording(
    { region, isOfScript }: { readonly region: Region; readonly isOfScript: boolean },
    observer: KvObserver,
  ): KvObserver {
    return {
      ...observer,
      roundTrip: (operation, call, send) =>
        observer.roundTrip(operation, call, async (sent) => {
          const sentAtMs = this.#clock.nowMs();
          const outcome = await send(sent);
          this.#count(sent, outcome, isOfScript);
          this.#add(sent, outcome, { region, sentAtMs });
          return outcome;
        }),
    };
  }

  #count(operation: Operation, outcome: Outcome, isOfScript: boolean): void {
    if (outcome.kind !== "read") {
      return;
    }
    const { region } = outcome.provenance;
    const counts = this.served.get(region) ?? { region, reads: 0, eventualOfScript: 0 };
    counts.reads += 1;
    const isEventual = "consistency" in operation && operation.consistency.level === "eventual";
    counts.eventualOfScript += Number(isOfScript && isEventual);
    this.served.set(region, counts);
  }

  #add(operation: Operation, outcome: Outcome, { region, sentAtMs }: Pick<EventualRead, "region" | "sentAtMs">): void {
    if (operation.kind !== "read" || operation.consistency.level !== "eventual" || outcome.kind !== "read") {
      return;
    }
    const { database = "" } = operation;
    const { epoch, index } = partsOfVersionstamp(outcome.provenance.versionstamp);
    const ranges = operation.ranges.map((range, i) => coveredRange(range, outcome.ranges[i] ?? []));
    const textOf = (key: Uint8Array): string => keyTextOf(journalKeyOf(database, key));
    this.all.push({
      region,
      datacenter: outcome.provenance.datacenter,
      sentAtMs,
      answeredAtMs: this.#clock.nowMs(),
      epoch,
      index,
      fingerprint: readFingerprintOf({ clientRegion: region, position: { epoch, index }, ranges }),
      database,
      covered: ranges.map((range) =>
        isSingleKeyRange(range) ? textOf(range.start) : [textOf(range.start), textOf(range.end)],
      ),
    });
  }
}

/** A key of a journal with one character per byte, so that texts compare as the keys do. */
export function keyTextOf(key: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, null, key);
}
