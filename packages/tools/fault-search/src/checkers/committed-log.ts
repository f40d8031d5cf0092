// The simulator's record of every entry that any replica has applied. A replica that applies a different entry at the
// same index and epoch violates log matching, or has lost a committed entry (Raft §5.3, §5.4.3).
import { createLogIndex, type DatacenterId, type Epoch } from "@kvorum/base";
import { checksumOf, type Entry } from "@kvorum/raft";
import type { Lineage, LogStore } from "@kvorum/replica";
import type { OnViolation } from "../trace/violation.ts";

interface Seen {
  readonly entry: Entry;
  /** The first replica that was seen to apply it. */
  readonly by: DatacenterId;
}

/** How far a replica has been inspected, in its lineage at the time. */
interface Inspected {
  readonly epoch: Epoch;
  readonly throughIndex: number;
}

export class CommittedLog {
  readonly #onViolation: OnViolation;
  /** By epoch and index. */
  readonly #seen = new Map<Epoch, Map<number, Seen>>();
  readonly #inspected = new Map<DatacenterId, Inspected>();

  constructor(onViolation: OnViolation) {
    this.#onViolation = onViolation;
  }

  /**
   * The entries of a lineage from index 1 through `lastIndex`; null if some were compacted before they were inspected.
   */
  entries(lineage: Lineage, lastIndex: number): readonly Entry[] | null {
    const entries = lineage.flatMap(({ epoch, startIndex }, i) => {
      const end = Math.min(lastIndex, (lineage[i + 1]?.startIndex ?? lastIndex + 1) - 1);
      const seen = this.#seen.get(epoch);
      return Array.from({ length: Math.max(0, end - startIndex + 1) }, (_, at) => seen?.get(startIndex + at)?.entry);
    });
    const present = entries.filter((entry) => entry !== undefined);
    return present.length === lastIndex ? present : null;
  }

  /** Entries from..to of an epoch, except those compacted before they were inspected. */
  between(epoch: Epoch, from: number, to: number): readonly Entry[] {
    const seen = this.#seen.get(epoch);
    const entries = Array.from({ length: Math.max(0, to - from + 1) }, (_, at) => seen?.get(from + at)?.entry);
    return entries.filter((entry) => entry !== undefined);
  }

  /** The epochs in which an entry was applied. */
  get epochs(): readonly Epoch[] {
    return [...this.#seen.keys()];
  }

  /** All inspected entries of an epoch, in log order. */
  ofEpoch(epoch: Epoch): readonly Entry[] {
    return [...(this.#seen.get(epoch)?.values() ?? [])].map(({ entry }) => entry).sort((a, b) => a.index - b.index);
  }

  /** Inspects what a replica has applied since the last call. */
  inspect(by: DatacenterId, epoch: Epoch, log: LogStore, appliedIndex: number): void {
    const before = this.#inspected.get(by);
    const from = before?.epoch === epoch ? before.throughIndex : 0;
    for (let index = Math.max(from + 1, log.firstIndex); index <= appliedIndex; index++) {
      const entry = log.entryAt(createLogIndex(index));
      if (entry !== undefined) {
        this.#take(by, entry);
      }
    }
    this.#inspected.set(by, { epoch, throughIndex: Math.max(from, appliedIndex) });
  }

  /** The datacenter lost its disk: entries that it reapplies are inspected again. */
  forget(by: DatacenterId): void {
    this.#inspected.delete(by);
  }

  #take(by: DatacenterId, entry: Entry): void {
    const ofEpoch = this.#seen.getOrInsertComputed(entry.epoch, () => new Map<number, Seen>());
    const seen = ofEpoch.get(entry.index);
    if (seen === undefined) {
      ofEpoch.set(entry.index, { entry, by });
    } else if (checksumOf(seen.entry) !== checksumOf(entry)) {
      const say = (other: Entry): string => `an entry of epoch ${other.epoch}, term ${other.term} (${other.kind})`;
      this.#onViolation({
        judge: "committed-entry-changed",
        message: `index ${entry.index}: ${seen.by} applied ${say(seen.entry)}, ${by} applied ${say(entry)}`,
      });
    }
  }
}
