// The wall time that a leader uses: the median of the voters' clocks, so one wrong clock, even the leader's, has no effect.
//
// Voters report their clocks in heartbeats. While one has never reported and the others disagree, the median is known only within
// a range. Things fall due by its earliest time and durations count from its latest, so nothing is early.
import { createWallMs, type DatacenterId, type InstantMs, type WallMs } from "@kvorum/base";
import { CLOCK_TOLERANCE_MS } from "../limits.ts";

/** A voter's clock report counts for this long, in ms: five idle heartbeats. */
const CLOCK_REPORT_TTL_MS = 10_000;

interface ClockReport {
  /** The voter's wall clock minus the local monotonic clock. */
  readonly offsetMs: number;
  readonly heardAtMs: InstantMs;
}

/** The range of offsets within which the local clock agrees with the majority. */
interface OffsetRange {
  readonly minMs: number;
  readonly maxMs: number;
}

/** The clock offsets for the latest time that a majority has reached, and the earliest that a majority has not passed. */
type Ranges = Readonly<Record<"earliest" | "latest", OffsetRange>>;

const ANY_OFFSET: OffsetRange = { minMs: Number.NEGATIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY };

export class QuorumClock {
  readonly #self: DatacenterId;
  readonly #reports = new Map<DatacenterId, ClockReport>();
  #voters: readonly DatacenterId[] = [];
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  /** Null: too few voters have reported. */
  #ranges: Ranges | null = null;
  /** A report that arrives before this may predate a simulator's jump. Its time would make new keys expire early. */
  #outdatedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(self: DatacenterId) {
    this.#self = self;
  }

  /** If false, `read` returns the local clock, and nothing may expire by it. */
  get isConfirmed(): boolean {
    return this.#ranges !== null;
  }

  /** Returns the local clock if it is within the tolerance, since it is more precise. */
  read(ownMs: WallMs, now: InstantMs, end: keyof Ranges = "earliest"): WallMs {
    const { minMs, maxMs } = this.#ranges?.[end] ?? ANY_OFFSET;
    const majorityMs = Math.min(now + maxMs, Math.max(now + minMs, ownMs));
    return Math.abs(majorityMs - ownMs) <= CLOCK_TOLERANCE_MS ? ownMs : createWallMs(Math.floor(majorityMs));
  }

  heard(voter: DatacenterId, wallAtMs: WallMs, now: InstantMs): void {
    const kept = now < this.#outdatedUntilMs ? this.#reports.get(voter) : undefined;
    this.#reports.set(voter, { offsetMs: kept?.offsetMs ?? wallAtMs - now, heardAtMs: now });
    this.#compare(now);
  }

  /** A simulator has moved every voter's wall clock. Reports in flight, for up to `transitMs`, still have the old time. */
  jumped(lengthMs: number, transitMs: number, now: InstantMs): void {
    for (const [voter, report] of this.#reports) {
      this.#reports.set(voter, { ...report, offsetMs: report.offsetMs + lengthMs });
    }
    this.#outdatedUntilMs = now + transitMs;
    this.#compare(now);
  }

  update(voters: readonly DatacenterId[], now: InstantMs): void {
    if (voters !== this.#voters || this.#ranges === null || now >= this.#comparedAtMs + CLOCK_TOLERANCE_MS) {
      this.#voters = voters;
      this.#compare(now);
    }
  }

  #compare(now: InstantMs): void {
    const voters = this.#voters;
    this.#comparedAtMs = now;
    // The voters are unknown before the first configuration, and at a learner.
    if (voters.length === 0) {
      this.#ranges = null;
      return;
    }
    const others = voters.filter((voter) => voter !== this.#self);
    const reports = others.map((voter) => this.#reports.get(voter)).filter((report) => report !== undefined);
    const othersNeeded = Math.floor(voters.length / 2);
    if (reports.filter(({ heardAtMs }) => now - heardAtMs <= CLOCK_REPORT_TTL_MS).length < othersNeeded) {
      this.#ranges = null;
      return;
    }
    // An old report still counts: it can only choose a time between those of the voters that are up.
    const rising = reports.map(({ offsetMs }) => offsetMs).sort((a, b) => a - b);
    const falling = rising.toReversed();
    const rangeOf = (minMs = ANY_OFFSET.minMs, maxMs = ANY_OFFSET.maxMs): OffsetRange => ({ minMs, maxMs });
    const earliest = rangeOf(falling[othersNeeded], falling[othersNeeded - 1]);
    const latest = rangeOf(rising[othersNeeded - 1], rising[othersNeeded]);
    this.#ranges = { earliest, latest };
  }
}
