// One voter's view of what would be lost if the primary region failed now (docs/reference/measurements.md,
// rpoExposure): per other region, the committed entries not known to be durable there.
//
// A learner reports its durable index to its source with each credit, and to the other voters at their heartbeats.
// The value outlives its subscription, so the exposure of a partitioned region grows.
// Bytes come from running totals, without reading the log.
import { createLogIndex, type DatacenterId, type InstantMs, type LogIndex, type Region } from "@kvorum/base";
import type { Entry, Raft } from "@kvorum/raft";
import type { Membership } from "../cluster/membership.ts";
import { FRAME_TOTALS_KEPT } from "../limits.ts";
import type { CommitTimes } from "../log/commit-times.ts";
import { IndexRing } from "../log/index-ring.ts";

export interface RegionExposure {
  readonly region: Region;
  readonly entries: number;
  /**
   * An upper bound on the bytes in the log: a region that lags beyond the retained totals is assumed to have less than
   * it does.
   */
  readonly bytes: number;
  /** Age of the oldest such commit; 0 if there is none, null if its commit time is unknown here. */
  readonly ageMs: number | null;
}

export interface RpoLedgerOptions {
  readonly membership: Pick<Membership, "findRegion" | "region">;
  readonly commitTimes: CommitTimes;
}

/** The durable log position of one datacenter in another region. */
interface Shipped {
  durableIndex: LogIndex;
  /** Total frame bytes up to that index; up to an earlier index while `isSettled` is false. */
  bytesUpTo: number;
  isSettled: boolean;
  /** Commit time of the next entry, once it is committed; NaN if unknown. */
  oldestAtMs: number;
}

export class RpoLedger {
  readonly #options: RpoLedgerOptions;
  readonly #shipped = new Map<DatacenterId, Shipped>();
  /** Null until this replica has been a voter: a learner never needs them. */
  #totals: FrameTotals | null = null;

  constructor(options: RpoLedgerOptions) {
    this.#options = options;
  }

  /** This replica has become a voter with this log. Discards data from earlier roles and epochs. */
  begin(log: { readonly lastIndex: LogIndex; readonly sizeBytes: number }): void {
    this.#shipped.clear();
    this.#totals = new FrameTotals(log);
  }

  /** Records entries appended to this voter's log, which may overwrite others. */
  appended(entries: readonly Entry[]): void {
    for (const { index, frame } of entries) {
      this.#totals?.add(index, frame.length);
    }
  }

  /** A learner pulls from `fromIndex`. If it had reported more, its disk was wiped and those entries are gone. */
  pulled(learner: DatacenterId, fromIndex: LogIndex): void {
    const durableIndex = createLogIndex(fromIndex - 1);
    const known = this.#shipped.get(learner);
    if (known !== undefined && known.durableIndex > durableIndex) {
      this.#shipped.delete(learner);
    }
  }

  /** Records a datacenter's durable index. */
  durable(datacenter: DatacenterId, durableIndex: LogIndex): void {
    const { membership } = this.#options;
    const known = this.#shipped.get(datacenter);
    if (known?.durableIndex === durableIndex || membership.findRegion(datacenter) === membership.region) {
      return;
    }
    const bytesUpTo = this.#totals?.find(durableIndex);
    this.#shipped.set(datacenter, {
      durableIndex,
      bytesUpTo: bytesUpTo ?? known?.bytesUpTo ?? 0,
      isSettled: bytesUpTo !== undefined,
      oldestAtMs: Number.NaN,
    });
  }

  /**
   * Captures byte totals and commit times before they are evicted. Precondition: called on every iteration of a voter.
   */
  tick(raft: Pick<Raft, "commitIndex" | "forEachMatch">): void {
    raft.forEachMatch((voter, matchIndex) => this.durable(voter, matchIndex));
    for (const shipped of this.#shipped.values()) {
      this.#settle(shipped, raft.commitIndex);
    }
  }

  /** Exposure of the regions that have reported to this voter, by name. */
  exposures(commitIndex: LogIndex, now: InstantMs): readonly RegionExposure[] {
    const furthest = new Map<Region, Shipped>();
    for (const [datacenter, shipped] of this.#shipped) {
      const region = this.#options.membership.findRegion(datacenter);
      const known = region === undefined ? undefined : furthest.get(region);
      if (region !== undefined && (known === undefined || shipped.durableIndex > known.durableIndex)) {
        furthest.set(region, shipped);
      }
    }
    return [...furthest]
      .map(([region, shipped]) => this.#exposure({ region, shipped, commitIndex, now }))
      .sort((a, b) => (a.region < b.region ? -1 : 1));
  }

  #exposure(given: {
    readonly region: Region;
    readonly shipped: Shipped;
    readonly commitIndex: LogIndex;
    readonly now: InstantMs;
  }): RegionExposure {
    const { region, shipped, commitIndex, now } = given;
    const entries = Math.max(0, commitIndex - shipped.durableIndex);
    if (entries === 0) {
      return { region, entries, bytes: 0, ageMs: 0 };
    }
    this.#settle(shipped, commitIndex);
    const { bytesUpTo, oldestAtMs } = shipped;
    return {
      region,
      entries,
      bytes: (this.#totals?.find(commitIndex) ?? this.#totals?.total ?? bytesUpTo) - bytesUpTo,
      ageMs: Number.isNaN(oldestAtMs) ? null : Math.max(0, now - oldestAtMs),
    };
  }

  #settle(shipped: Shipped, commitIndex: LogIndex): void {
    if (!shipped.isSettled) {
      const bytesUpTo = this.#totals?.find(shipped.durableIndex);
      shipped.bytesUpTo = bytesUpTo ?? shipped.bytesUpTo;
      shipped.isSettled = bytesUpTo !== undefined;
    }
    if (Number.isNaN(shipped.oldestAtMs) && shipped.durableIndex < commitIndex) {
      shipped.oldestAtMs = this.#options.commitTimes.at(createLogIndex(shipped.durableIndex + 1));
    }
  }
}

/** Cumulative frame bytes at each recent index, counted from the initial start of the log. */
class FrameTotals extends IndexRing<number> {
  #total: number;

  constructor({ lastIndex, sizeBytes }: { readonly lastIndex: LogIndex; readonly sizeBytes: number }) {
    super(FRAME_TOTALS_KEPT);
    this.#total = sizeBytes;
    // A datacenter with an empty log reports index 0, however long this log is.
    this.set(createLogIndex(0), 0);
    this.set(lastIndex, sizeBytes);
  }

  /** The total at the last index. */
  get total(): number {
    return this.#total;
  }

  /** Replaces any earlier entry at this index. */
  add(index: LogIndex, frameBytes: number): void {
    this.#total = (this.find(createLogIndex(index - 1)) ?? this.#total) + frameBytes;
    this.set(index, this.#total);
  }
}
