// Answers operations from the log. Wherever the consistency model allows several answers, a `Decide` picks one.
import { assert, createWallMs, parseDatacenterId, parseRegion } from "@kvorum/base";
import { createVersionstamp, isSameVersion, singleKeyRange, versionstampToHex } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  type Consistency,
  type Delivery,
  type DeliveryId,
  dueTimers,
  failedOutcome,
  type KvEntry,
  listDatabases,
  type Operation,
  type Outcome,
  type QueueStep,
  queueReadyAtMs,
  type ReadRange,
  readRanges,
  SWEEP_ROWS_MAX,
  type WatchOperation,
} from "@kvorum/kv";
import { LOST_COMMITS_MAX } from "../limits.ts";
import { covers, footprintOf } from "./footprint.ts";
import type { Log, Snapshot } from "./log.ts";

/** How long a late expiry is postponed. */
const EXPIRY_DELAY_MS = 60_000;

/** A departure from the default answer. */
export type Deviation =
  | { readonly kind: "stale" | "skip" | "failover"; readonly count: number }
  | { readonly kind: "late" | "resend" | "lost-request" | "lost-response" | "crash" | "crash-after" };

/** Returns one of the deviations, or undefined for the default. */
export type Decide = (deviations: readonly Deviation[]) => Deviation | undefined;

type ReadOperation = Extract<Operation, { kind: "read" }>;

/** The oldest snapshot that gives these entries. */
interface Answer {
  readonly snapshot: Snapshot;
  readonly ranges: readonly (readonly KvEntry[])[];
}

const REGION = parseRegion("explore");
export const LEADER = parseDatacenterId("explore-leader");
const NEVER = Number.POSITIVE_INFINITY;

export class Store {
  readonly log: Log;
  /** Virtual time since 1970. */
  nowMs: number;
  /** Every replica has the log up to here. Infinity: all of it, as outside together(). */
  replicatedIndex = NEVER;
  #sweepNotBeforeMs = 0;
  /** Messages whose handlers are running. */
  readonly #leases = new Map<string, { readonly database: string; readonly delivery: DeliveryId }>();

  constructor(log: Log, nowMs: number) {
    this.log = log;
    this.nowMs = nowMs;
  }

  execute(operation: Operation, decide: Decide): Outcome {
    this.sweep(decide);
    switch (operation.kind) {
      case "commit":
        return this.#commit(operation.write);
      case "read":
        return this.#read(operation, decide);
      case "watch":
        return this.#watch(operation, decide);
      case "queue":
        return { kind: "queue", deliveries: this.#queueStep(operation.database ?? "", operation.step) };
      case "list_databases":
        return { kind: "databases", databases: listDatabases(this.log.newest) };
      case "drop_database":
        this.log.append({ kind: "drop_database", database: operation.database }, this.nowMs);
        return { kind: "database_dropped" };
    }
  }

  /** Answers as a replica that has the log up to `index`. */
  readAt({ ranges, database }: ReadOperation, index: number): Outcome {
    const snapshot = this.log.snapshots[index] ?? this.log.newest;
    return this.#outcomeOf({ snapshot, ranges: readRanges(snapshot, ranges, database) }, { level: "eventual" });
  }

  /** Whether a watch has something to report. */
  hasChanged(watch: WatchOperation): boolean {
    const { seen, consistency } = watch;
    return (
      seen === null ||
      this.#isLost(consistency) ||
      this.#watchAnswers(watch).some((answer) => differsFromSeen(answer, seen))
    );
  }

  /** When a listener of that database gets its next message. */
  messageDueAtMs(database = ""): number {
    // A failover can leave a lease without a handler.
    const orphanedAtMs = this.#leases.size === 0 ? this.#timerDueAtMs("lease") : NEVER;
    return Math.min(queueReadyAtMs(this.log.newest, database) ?? NEVER, Math.max(orphanedAtMs, this.#sweepNotBeforeMs));
  }

  get expiryDueAtMs(): number {
    return Math.max(this.#timerDueAtMs("expiry"), this.#sweepNotBeforeMs);
  }

  /** Removes what has expired, unless `decide` postpones that. */
  sweep(decide: Decide): void {
    const isPostponed = this.nowMs < this.#sweepNotBeforeMs && this.replicatedIndex !== NEVER;
    if (this.log.newest.sweepDueAtMs > this.nowMs || isPostponed) {
      return;
    }
    if (this.#timerDueAtMs("expiry") <= this.nowMs && decide([{ kind: "late" }]) !== undefined) {
      this.#sweepNotBeforeMs = this.nowMs + EXPIRY_DELAY_MS;
      return;
    }
    for (const { database, delivery } of this.#leases.values()) {
      this.#queueStep(database, { kind: "keep", deliveries: [delivery] });
    }
    while (this.log.newest.sweepDueAtMs <= this.nowMs) {
      this.log.append({ kind: "sweep" }, this.nowMs);
    }
  }

  /** Offers a forced failover that loses the last commits that are not yet replicated. */
  offerFailover(decide: Decide): void {
    const commits = this.log.snapshots
      .slice(this.replicatedIndex + 1)
      .filter(({ applied }) => applied?.result.kind === "committed")
      .slice(-LOST_COMMITS_MAX);
    const chosen = decide(commits.map((_, i) => ({ kind: "failover", count: i + 1 })));
    const firstLost = chosen?.kind === "failover" ? commits.at(-chosen.count) : undefined;
    if (firstLost !== undefined) {
      this.log.failOver(firstLost.index - 1, this.nowMs);
    }
  }

  #commit(write: AtomicWrite): Outcome {
    const result = this.log.append({ kind: "write", write }, this.nowMs);
    if (result.kind === "invalid") {
      return failedOutcome("invalid_argument", result.message);
    }
    assert(result.kind === "committed" || result.kind === "check_failed", "a write commits or fails a check");
    return result.kind === "committed"
      ? { kind: "committed", versionstamp: result.versionstamp, datacentersDurable: 2 }
      : result;
  }

  #read(read: ReadOperation, decide: Decide): Outcome {
    if (this.#isLost(read.consistency)) {
      return BOOKMARK_LOST;
    }
    const oldest = this.#oldestAllowed(read.consistency);
    const snapshot = this.log.newest;
    if (oldest === snapshot.index) {
      return this.#outcomeOf({ snapshot, ranges: readRanges(snapshot, read.ranges, read.database) }, read.consistency);
    }
    const answers = this.#answers(read, read.ranges, oldest);
    return this.#outcomeOf(pick(answers.reverse(), "stale", decide), read.consistency);
  }

  #watch(watch: WatchOperation, decide: Decide): Outcome {
    const { seen, consistency } = watch;
    if (this.#isLost(consistency)) {
      return BOOKMARK_LOST;
    }
    const answers = this.#watchAnswers(watch);
    if (seen === null) {
      return this.#outcomeOf(pick(answers.reverse(), "stale", decide), consistency);
    }
    const first = answers.findIndex((answer) => differsFromSeen(answer, seen));
    return this.#outcomeOf(pick(answers.slice(first), "skip", decide), consistency);
  }

  #watchAnswers(watch: WatchOperation): Answer[] {
    const ranges = watch.keys.map((key) => ({ ...singleKeyRange(key), limit: 1, reverse: false }));
    const { consistency, seen } = watch;
    // A watch that is running reports every state since its last one, also those that are replicated by now.
    const isRunning = seen !== null && consistency.level === "session";
    const oldest = isRunning ? consistency.bookmark.index : this.#oldestAllowed(consistency);
    return this.#answers(watch, ranges, Math.min(oldest, this.log.newest.index));
  }

  /** The distinct answers from `oldest` on, in log order. */
  #answers(operation: ReadOperation | WatchOperation, ranges: readonly ReadRange[], oldest: number): Answer[] {
    const answerAt = (snapshot: Snapshot): Answer => ({
      snapshot,
      ranges: readRanges(snapshot, ranges, operation.database),
    });
    let last = answerAt(this.log.at(oldest));
    const answers = [last];
    const later = this.log.snapshots.slice(oldest + 1);
    const spans = later.length === 0 ? [] : footprintOf(operation).reads;
    for (const snapshot of later) {
      if (snapshot.written.some(({ id }) => covers(spans, id)) || snapshot.applied?.command.kind === "drop_database") {
        const answer = answerAt(snapshot);
        if (versionsOf(answer) !== versionsOf(last)) {
          answers.push(answer);
          last = answer;
        }
      }
    }
    return answers;
  }

  #oldestAllowed(consistency: Consistency): number {
    const { newest, snapshots } = this.log;
    const replicated = Math.min(this.replicatedIndex, newest.index);
    // After a failover, only a replica in the new epoch can confirm a bookmark or prove its age.
    const epochStart = newest.epoch === 0 ? 0 : snapshots.findIndex(({ epoch }) => epoch === newest.epoch);
    switch (consistency.level) {
      case "strong":
        return newest.index;
      case "eventual":
        return replicated;
      case "session":
        return Math.min(Math.max(replicated, epochStart, consistency.bookmark.index), newest.index);
      case "bounded": {
        const required = snapshots.findLastIndex(({ atMs }) => atMs + consistency.maxStalenessMs <= this.nowMs);
        return Math.max(replicated, epochStart, required);
      }
    }
  }

  #isLost(consistency: Consistency): boolean {
    return consistency.level === "session" && this.log.isLost(consistency.bookmark);
  }

  /** A replica never moves backwards, so each position is served by a replica of its own. */
  #outcomeOf({ snapshot, ranges }: Answer, { level }: Consistency): Outcome {
    const { epoch, index } = snapshot;
    const strong = level === "strong";
    const provenance = {
      region: REGION,
      datacenter: strong ? LEADER : parseDatacenterId(`explore-${epoch}-${index}`),
      versionstamp: createVersionstamp({ epoch, index, position: 0 }),
      ageMs: this.nowMs - (this.log.snapshots[index + 1]?.atMs ?? this.nowMs),
      strong,
    };
    return { kind: "read", ranges, provenance };
  }

  #queueStep(database: string, step: QueueStep): readonly Delivery[] {
    const result = this.log.append({ kind: "queue", database, step }, this.nowMs);
    assert(result.kind === "queue", "a queue step returns deliveries");
    for (const delivery of result.deliveries) {
      this.#leases.set(leaseId(delivery), { database, delivery });
    }
    for (const delivery of step.kind === "finish" ? step.deliveries : []) {
      this.#leases.delete(leaseId(delivery));
    }
    return result.deliveries;
  }

  #timerDueAtMs(kind: "expiry" | "lease"): number {
    const timers = dueTimers(this.log.newest, createWallMs(Number.MAX_SAFE_INTEGER), SWEEP_ROWS_MAX);
    return timers.find((timer) => timer.kind === kind)?.dueAtMs ?? NEVER;
  }
}

const BOOKMARK_LOST = failedOutcome("bookmark_lost", "the session has seen a write that a forced failover lost");

/** @param answers the default first */
function pick(answers: readonly Answer[], kind: "stale" | "skip", decide: Decide): Answer {
  const chosen = answers.length === 1 ? undefined : decide(answers.slice(1).map((_, i) => ({ kind, count: i + 1 })));
  const answer = answers[chosen?.kind === kind ? chosen.count : 0];
  assert(answer !== undefined, "every read has an answer");
  return answer;
}

function versionsOf({ ranges }: Answer): string {
  return ranges.map((entries) => entries.map(({ key, versionstamp }) => `${key}@${versionstamp}`)).join("|");
}

function differsFromSeen({ ranges }: Answer, seen: NonNullable<WatchOperation["seen"]>): boolean {
  return ranges.some(([entry], i) => !isSameVersion(entry?.versionstamp ?? null, seen[i] ?? null));
}

function leaseId({ versionstamp, position, delivery }: DeliveryId): string {
  return `${versionstampToHex(versionstamp)}.${position}.${delivery}`;
}
