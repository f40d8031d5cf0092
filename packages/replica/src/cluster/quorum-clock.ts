// The wall time that a leader uses for expiry: the latest time that a majority of the voters' clocks have reached.
//
// So one wrong clock, even the leader's, neither expires keys early nor delays them. Voters report their clocks in
// heartbeats. A report is late by its transit time, which errs toward expiring later.
import { createWallMs, type DatacenterId, type InstantMs, type WallMs } from "@kvorum/base";
import { CLOCK_REPORT_TTL_MS, CLOCK_TOLERANCE_MS } from "../limits.ts";
import { type FindPeerVersion, PROTOCOL_VERSION_MIN } from "./cluster-version.ts";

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

const ANY_OFFSET: OffsetRange = { minMs: Number.NEGATIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY };

export class QuorumClock {
  readonly #self: DatacenterId;
  readonly #findVersion: FindPeerVersion;
  readonly #reports = new Map<DatacenterId, ClockReport>();
  #voters: readonly DatacenterId[] = [];
  #comparedAtMs = Number.NEGATIVE_INFINITY;
  /** Null: too few voters have reported. */
  #range: OffsetRange | null = null;

  constructor(self: DatacenterId, findVersion: FindPeerVersion) {
    this.#self = self;
    this.#findVersion = findVersion;
  }

  /** If false, `read` returns the local clock, and nothing may expire by it. */
  get isConfirmed(): boolean {
    return this.#range !== null;
  }

  /** Returns the local clock if it is within the tolerance, since it is more precise. */
  read(ownMs: WallMs, now: InstantMs): WallMs {
    const { minMs, maxMs } = this.#range ?? ANY_OFFSET;
    const majorityMs = Math.min(now + maxMs, Math.max(now + minMs, ownMs));
    return Math.abs(majorityMs - ownMs) <= CLOCK_TOLERANCE_MS ? ownMs : createWallMs(Math.floor(majorityMs));
  }

  heard(voter: DatacenterId, wallAtMs: WallMs, now: InstantMs): void {
    this.#reports.set(voter, { offsetMs: wallAtMs - now, heardAtMs: now });
    this.#compare(now);
  }

  update(voters: readonly DatacenterId[], now: InstantMs): void {
    if (voters !== this.#voters || this.#range === null || now >= this.#comparedAtMs + CLOCK_TOLERANCE_MS) {
      this.#voters = voters;
      this.#compare(now);
    }
  }

  #compare(now: InstantMs): void {
    const voters = this.#voters;
    this.#comparedAtMs = now;
    const others = voters.filter((voter) => voter !== this.#self);
    const offsetsMs = others
      .flatMap((voter) => this.#reports.get(voter) ?? [])
      .filter(({ heardAtMs }) => now - heardAtMs <= CLOCK_REPORT_TTL_MS)
      .map(({ offsetMs }) => offsetMs)
      .sort((a, b) => b - a);
    const othersNeeded = Math.floor(voters.length / 2);
    if (offsetsMs.length >= othersNeeded) {
      const [minMs = ANY_OFFSET.minMs, maxMs = ANY_OFFSET.maxMs] = [
        offsetsMs[othersNeeded],
        offsetsMs[othersNeeded - 1],
      ];
      // The voters are unknown before the first configuration.
      this.#range = voters.length === 0 ? null : { minMs, maxMs };
    } else {
      // Voters of the first protocol version never report.
      this.#range = others.some((voter) => this.#findVersion(voter) === PROTOCOL_VERSION_MIN) ? ANY_OFFSET : null;
    }
  }
}
