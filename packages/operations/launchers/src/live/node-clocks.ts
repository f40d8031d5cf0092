// Tracks how far each node's clocks are from this process's. Even a container on this machine may run in a virtual machine.
//
// A node reads its clock between a request and its response, so every call bounds the offset from both sides (Cristian's algorithm).
// Nodes of one machine share one estimate while their bounds agree, so that its error cancels out of every time between two of them.
import { type DatacenterId, mustExist } from "@kvorum/base";
import type { ClockOffset, ClusterClock, NodeClock } from "@kvorum/cluster";
import type { AdminConnection } from "@kvorum/protocol";
import { CLOCK_OFFSET_AGE_MS_MAX, WALL_ROUNDING_MS } from "../limits.ts";

/** The calls that must bound a clock's offset before it is used, since the first includes connecting and others may meet load. */
const CLOCK_SAMPLES = 5;
/** The rates of two quartz clocks differ by less than this share. */
const CLOCK_DRIFT_SHARE = 100e-6;
/** An offset that is still possible is corrected only by at least this much, in ms. No report shows a smaller error. */
const CLOCK_CORRECTION_MS_MIN = 1;

type LocalClock = Pick<ClusterClock, "nowMs" | "wallMs">;

/** A node's clocks, as one of its responses has them. */
interface Reading {
  readonly monotonicAtMs: number;
  readonly wallAtMs: number;
}

/** The offset was in this range at `atMs`. */
interface Bounds {
  readonly lowMs: number;
  readonly highMs: number;
  readonly atMs: number;
}

/** Of a release that does not report its clocks. */
const UNKNOWN_CLOCK: NodeClock = { monotonicMs: 0, wallMs: 0, errorMs: Number.POSITIVE_INFINITY, isShared: false };

export class NodeClocks {
  readonly #local: LocalClock;
  readonly #isOneMachine: boolean;
  readonly #estimates = new Map<DatacenterId, OffsetEstimate>();
  /** The wall clock's offset minus the monotonic clock's, which does not depend on the duration of a call. */
  readonly #wallGapsMs = new Map<DatacenterId, number>();

  /** @param isOneMachine false for separate hosts, whose bounds are wide enough to agree by chance */
  constructor(local: LocalClock, { isOneMachine }: { readonly isOneMachine: boolean }) {
    this.#local = local;
    this.#isOneMachine = isOneMachine;
  }

  /** Null until the node has reported its clock. */
  findClock(datacenter: DatacenterId): NodeClock | null {
    const estimate = this.#estimates.get(datacenter);
    if (estimate === undefined) {
      return null;
    }
    const { monotonicMs, errorMs } = estimate.read();
    const wallMs = monotonicMs + mustExist(this.#wallGapsMs.get(datacenter), "its wall clock");
    const isShared = this.#isOneMachine && [...this.#estimates.values()].every((it) => it === estimate);
    return { monotonicMs, errorMs, wallMs: Math.abs(wallMs) <= errorMs + WALL_ROUNDING_MS ? 0 : wallMs, isShared };
  }

  /** Makes a call whose response has the node's clocks, and corrects the offset by it. */
  async track<T>(
    datacenter: DatacenterId,
    call: () => Promise<T>,
    read: (answer: T) => Reading | undefined,
  ): Promise<T> {
    const askedAtMs = this.#local.nowMs();
    const answer = await call();
    this.#add(datacenter, askedAtMs, read(answer));
    this.#estimates.get(datacenter)?.correct();
    return answer;
  }

  /**
   * Asks the node only if too few recent calls were tracked. It does not correct an offset that is in use, so that concurrent calls to
   * the nodes of one machine are converted alike.
   * @throws KvorumError unreachable, deadline_exceeded
   */
  async measure(datacenter: DatacenterId, admin: Pick<AdminConnection, "getStatus">): Promise<NodeClock> {
    const isKnown = (): boolean => this.#estimates.get(datacenter)?.isReadyAt(this.#local.nowMs()) === true;
    for (let sample = 0; sample < CLOCK_SAMPLES && !isKnown(); sample++) {
      const askedAtMs = this.#local.nowMs();
      const status = await admin.getStatus();
      this.#add(datacenter, askedAtMs, status.runtime);
    }
    return this.findClock(datacenter) ?? UNKNOWN_CLOCK;
  }

  #add(datacenter: DatacenterId, askedAtMs: number, reading: Reading | undefined): void {
    if (reading === undefined) {
      return;
    }
    const { monotonicAtMs, wallAtMs } = reading;
    const atMs = this.#local.nowMs();
    this.#wallGapsMs.set(datacenter, wallAtMs - monotonicAtMs - (this.#local.wallMs() - atMs));
    const bounds = { lowMs: monotonicAtMs - atMs, highMs: monotonicAtMs - askedAtMs, atMs };
    const candidates = [this.#estimates.get(datacenter), ...(this.#isOneMachine ? this.#estimates.values() : [])];
    // If none agrees, the node has a clock of its own, or its clock has jumped.
    const estimate = candidates.find((it) => it?.agreesWith(bounds)) ?? new OffsetEstimate(bounds);
    estimate.narrow(bounds);
    this.#estimates.set(datacenter, estimate);
  }
}

/** The offset of one monotonic clock. */
class OffsetEstimate {
  #bounds: Bounds;
  #samples = 0;
  /** Null until it is in use. */
  #offsetMs: number | null = null;

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  isReadyAt(nowMs: number): boolean {
    return this.#samples >= CLOCK_SAMPLES && this.#isRecentAt(nowMs);
  }

  agreesWith(sample: Bounds): boolean {
    const { lowMs, highMs } = this.#intersect(sample);
    return lowMs <= highMs && this.#isRecentAt(sample.atMs);
  }

  narrow(sample: Bounds): void {
    this.#bounds = this.#intersect(sample);
    this.#samples += 1;
  }

  /** A correction distorts every interval that spans it, so an offset that is possible and nearly the best one stays. */
  correct(): void {
    const offsetMs = this.#offsetMs ?? Number.NaN;
    if (!this.#allows(offsetMs) || Math.abs(offsetMs - this.#bestMs) >= CLOCK_CORRECTION_MS_MIN) {
      this.#offsetMs = null;
    }
  }

  read(): Omit<ClockOffset, "wallMs"> {
    const monotonicMs = this.#offsetMs ?? this.#bestMs;
    this.#offsetMs = this.#samples >= CLOCK_SAMPLES ? monotonicMs : null;
    const { lowMs, highMs } = this.#bounds;
    return { monotonicMs, errorMs: monotonicMs === 0 ? 0 : Math.max(monotonicMs - lowMs, highMs - monotonicMs) };
  }

  /** A clock counts from its machine's boot, so one that matches this process's in every call is the same clock. */
  get #bestMs(): number {
    return this.#allows(0) ? 0 : (this.#bounds.lowMs + this.#bounds.highMs) / 2;
  }

  #allows(offsetMs: number): boolean {
    return this.#bounds.lowMs <= offsetMs && offsetMs <= this.#bounds.highMs;
  }

  #isRecentAt(nowMs: number): boolean {
    return nowMs - this.#bounds.atMs <= CLOCK_OFFSET_AGE_MS_MAX;
  }

  #intersect({ lowMs, highMs, atMs }: Bounds): Bounds {
    const driftMs = CLOCK_DRIFT_SHARE * (atMs - this.#bounds.atMs);
    return {
      lowMs: Math.max(lowMs, this.#bounds.lowMs - driftMs),
      highMs: Math.min(highMs, this.#bounds.highMs + driftMs),
      atMs,
    };
  }
}
