// What one datacenter's journal has told: how far the replica was at any time, and when it served reads.
import { countBefore, type DatacenterId, type Region } from "@kvorum/base";
import type { NodeClock } from "@kvorum/cluster";
import type { JournalPage, JournalStep } from "@kvorum/protocol";

export interface Position {
  readonly epoch: number;
  readonly index: number;
}

/** A time for which the journal was lost, with a process or because it was full. */
export interface Gap {
  readonly fromMs: number;
  /** The most that the replica can have had by its end. */
  readonly through: Position;
}

type StepList = "received" | "flushed" | "applied" | "furthest" | "snapshot";

const NOTHING: Position = { epoch: 0, index: 0 };
const EVERYTHING: Position = { epoch: Number.POSITIVE_INFINITY, index: Number.POSITIVE_INFINITY };

export function isBefore(a: Position, b: Position): boolean {
  return (a.epoch - b.epoch || a.index - b.index) < 0;
}

export class ReplicaRecord {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  /** Each in the order of time. What is flushed was received too. `furthest`: applied, without what is applied again. */
  readonly steps: Readonly<Record<StepList, JournalStep[]>> = {
    received: [],
    flushed: [],
    applied: [],
    furthest: [],
    snapshot: [],
  };
  /** How far its times can be from the runner's clock, at most. */
  clockErrorMs = 0;
  /** Whether all its times were converted like those of the other datacenters. */
  isClockShared = true;
  /** The largest change of its clock's offset between two pages that the error does not explain. */
  clockJumpMs = 0;
  #clock: NodeClock | null = null;
  readonly #gaps: Gap[] = [];
  #asOfMs = Number.NEGATIVE_INFINITY;
  /** The times of the reads, by fingerprint. */
  readonly #reads = new Map<number, { readonly atMs: number[]; readonly isTaken: boolean[] }>();

  constructor({ datacenter, region }: Pick<ReplicaRecord, "datacenter" | "region">) {
    this.datacenter = datacenter;
    this.region = region;
  }

  /** Whether the journal is known up to this time. */
  reaches(atMs: number): boolean {
    return this.#asOfMs + this.clockErrorMs >= atMs;
  }

  /** The gaps in the journal up to `atMs`. The time since the journal's last page counts as one. */
  gapsUntil(atMs: number): readonly Gap[] {
    return this.reaches(atMs) ? this.#gaps : [...this.#gaps, { fromMs: this.#asOfMs, through: EVERYTHING }];
  }

  add({ isContinuous, hasMore, asOfMs, steps, reads }: JournalPage): void {
    if (!isContinuous) {
      const through = steps.find(({ kind }) => kind === "flushed") ?? steps[0] ?? NOTHING;
      this.#gaps.push({ fromMs: this.#asOfMs, through });
    }
    this.#asOfMs = hasMore ? (steps.at(-1)?.atMs ?? this.#asOfMs) : asOfMs;
    for (const step of steps) {
      if (step.kind === "received" || step.kind === "flushed") {
        this.steps.received.push(step);
      }
      if (step.kind === "flushed" || step.kind === "applied" || step.kind === "snapshot") {
        this.steps[step.kind].push(step);
      }
      if (step.kind === "applied" && !isBefore(step, this.steps.furthest.at(-1) ?? NOTHING)) {
        this.steps.furthest.push(step);
      }
    }
    for (const { fingerprint, atMs } of reads) {
      const known = this.#reads.get(fingerprint) ?? { atMs: [], isTaken: [] };
      known.atMs.push(atMs);
      known.isTaken.push(false);
      this.#reads.set(fingerprint, known);
    }
  }

  /** @param clock by which a page was converted */
  noteClock(clock: NodeClock, { isContinuous }: JournalPage): void {
    // A host that has rebooted starts both a new journal and a new clock.
    const before = isContinuous ? (this.#clock ?? clock) : clock;
    const jumpMs = Math.abs(clock.monotonicMs - before.monotonicMs) - clock.errorMs - before.errorMs;
    this.clockJumpMs = Math.max(this.clockJumpMs, jumpMs);
    this.clockErrorMs = Math.max(this.clockErrorMs, clock.errorMs);
    this.isClockShared &&= clock.isShared;
    this.#clock = clock;
  }

  /** Where it was just before this time. */
  positionBefore(kind: StepList, atMs: number): Position {
    const steps = this.steps[kind];
    return steps[countBefore(steps, (step) => step.atMs < atMs) - 1] ?? steps[0] ?? NOTHING;
  }

  /** The steps after `fromMs`, up to and including `toMs`. */
  stepsBetween(kind: StepList, fromMs: number, toMs: number): readonly JournalStep[] {
    const steps = this.steps[kind];
    return steps.slice(...[fromMs, toMs].map((limitMs) => countBefore(steps, ({ atMs }) => atMs <= limitMs)));
  }

  /** When it served a read that a client had in flight during this time; each read is found once. */
  takeRead(fingerprint: number, fromMs: number, toMs: number): number | undefined {
    const { atMs = [], isTaken = [] } = this.#reads.get(fingerprint) ?? {};
    const i = isTaken.indexOf(
      false,
      countBefore(atMs, (servedAtMs) => servedAtMs < fromMs - this.clockErrorMs),
    );
    if (!((atMs[i] ?? Number.NaN) <= toMs + this.clockErrorMs)) {
      return undefined;
    }
    isTaken[i] = true;
    return atMs[i];
  }

  /** When it served such reads during this time whose responses no client used. Call once all reads are taken. */
  unusedReads(fingerprint: number, fromMs: number, toMs: number): readonly number[] {
    const { atMs = [], isTaken = [] } = this.#reads.get(fingerprint) ?? {};
    const from = countBefore(atMs, (servedAtMs) => servedAtMs < fromMs - this.clockErrorMs);
    const to = countBefore(atMs, (servedAtMs) => servedAtMs <= toMs + this.clockErrorMs);
    return atMs.slice(from, to).filter((_, i) => !isTaken[from + i]);
  }
}
