// Divides a run into periods with the same phase, faults and leader. A window stands only for skipped time of its own period.
//
//     steady ── a fault, or an election or expiring lease soon after one ──▶ reacting ── the time to settle ──▶ steady
import type { PolledStatus } from "@kvorum/cluster";
import { REGION_LEASE_RENEWAL_SHARE } from "@kvorum/replica";
import type { PlacedPhase, Timeline } from "@kvorum/scenario/internals";
import { FAULT_EFFECT_MS_MAX, FAULT_SETTLE_MS, LEAD_IN_MS } from "./limits.ts";
import type { Gap } from "./sample.ts";

export class Periods {
  /** The number of the current period. */
  current = 0;
  /** Until then, the cluster reacts to a fault. */
  reactsUntilMs = 0;
  /** No window of the current period begins before this. */
  steadyFromMs = 0;
  readonly #timeline: Timeline;
  readonly #leaseMs: number;
  #conditions = { phase: "", faults: 0, leader: "" };
  #faultAtMs = Number.NEGATIVE_INFINITY;

  constructor(timeline: Timeline, regionLeaseMs: number) {
    this.#timeline = timeline;
    this.#leaseMs = regionLeaseMs;
  }

  changeSince(gap: Gap | undefined): "nothing" | "phase" | "fault" {
    if (gap?.period === this.current) {
      return "nothing";
    }
    return gap !== undefined && this.reactsUntilMs <= gap.fromMs ? "phase" : "fault";
  }

  /** Call after each block. */
  observe(nowMs: number, phase: PlacedPhase, { leader }: PolledStatus): void {
    const conditions = {
      phase: phase.name,
      faults: this.#timeline.changes,
      leader: `${leader?.epoch} ${leader?.term} ${leader?.lease?.held}`,
    };
    if (conditions.faults !== this.#conditions.faults || this.#timeline.isInjecting) {
      this.#faultAtMs = nowMs;
      // After a fault, the lease needs two renewals to show whether it will expire.
      this.reactsUntilMs = nowMs + Math.max(FAULT_SETTLE_MS, this.#twoRenewalsMs);
      this.#startPeriod(phase);
    } else if (
      this.#followsFault(nowMs) &&
      (conditions.leader !== this.#conditions.leader || this.#mayExpire(leader))
    ) {
      this.reactsUntilMs = nowMs + FAULT_SETTLE_MS;
      this.#startPeriod(phase);
    } else if (conditions.phase !== this.#conditions.phase) {
      this.#startPeriod(phase);
    }
    this.#conditions = conditions;
  }

  get #twoRenewalsMs(): number {
    return 2 * REGION_LEASE_RENEWAL_SHARE * this.#leaseMs;
  }

  /** Whether the last fault can still cause an election, or the expiry of a lease. */
  #followsFault(nowMs: number): boolean {
    return nowMs - this.#faultAtMs < FAULT_EFFECT_MS_MAX + this.#leaseMs;
  }

  /** Whether the leader's lease has missed two renewals. */
  #mayExpire(leader: PolledStatus["leader"]): boolean {
    return leader?.lease?.held === true && leader.lease.expiresInMs < this.#leaseMs - this.#twoRenewalsMs;
  }

  #startPeriod(phase: PlacedPhase): void {
    this.current += 1;
    this.steadyFromMs = Math.max(this.steadyFromMs, this.reactsUntilMs, phase.fromMs + LEAD_IN_MS);
  }
}
