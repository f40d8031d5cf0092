// Strict serializability of the strong operations: one order explains all responses, and an operation that completed
// before another was invoked comes first.
//
// No search is needed: commits are ordered by versionstamp, and only reads and failed checks may be placed at any state
// that they match. In real-time order, each takes the earliest such position that does not precede a completed
// operation. This greedy placement succeeds if any does: a position is only a lower bound for later operations, so a
// smaller one never hurts.
import { type CommittedHistory, decidableReads, mayHaveChanged } from "./committed-history.ts";
import { type CompletedOperation, describeOperation } from "./completed-operation.ts";
import type { CheckRecord, KeyObservation } from "./history.ts";
import { KEYS_REPORTED_MAX } from "./limits.ts";
import type { LogicalCommit } from "./logical-commit.ts";
import { sweepInRealTime } from "./real-time-sweep.ts";
import type { StateTimeline } from "./timeline.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

type Subject = { readonly invokedOrder: number; readonly completedOrder: number } & (
  | { readonly kind: "read"; readonly operation: CompletedOperation }
  | { readonly kind: "commit"; readonly operation: CompletedOperation; readonly commit: LogicalCommit }
);

/** Checks every strong read, every commit that took place, and every failed check. */
export function checkStrictSerializability(history: CommittedHistory): Verdict {
  const checker = new StrictSerializabilityChecker(history);
  sweepInRealTime(subjectsOf(history), {
    invoked: (subject) => checker.place(subject),
    completed: (subject) => checker.raiseFloor(subject.operation),
  });
  return checker.verdict();
}

function subjectsOf({ operations, commitByVersionstamp, commits }: CommittedHistory): readonly Subject[] {
  const reads = operations
    .filter(
      ({ kind, level, outcome, reads }) =>
        kind === "read" && level === "strong" && outcome === "ok" && reads.length > 0,
    )
    .map((operation): Subject => {
      const { invokedOrder, completedOrder } = operation;
      return { kind: "read", operation, invokedOrder, completedOrder };
    });
  const happened = new Set([
    ...commitByVersionstamp.values(),
    ...commits.filter(({ outcome }) => outcome === "check_failed"),
  ]);
  const placed = [...happened].map((commit): Subject => {
    const { operation, invokedOrder, completedOrder } = commit;
    return { kind: "commit", operation, commit, invokedOrder, completedOrder };
  });
  return [...reads, ...placed];
}

/** The highest position returned so far, and the operation that returned it. */
interface Floor {
  readonly position: number;
  readonly owner: CompletedOperation | null;
}

class StrictSerializabilityChecker {
  readonly #history: CommittedHistory;
  readonly #timeline: StateTimeline;
  readonly #versionstampOf = new Map<LogicalCommit, string>();
  readonly #positions = new Map<CompletedOperation, number>();
  readonly #builder = new VerdictBuilder("strict-serializability");
  #floor: Floor = { position: 0, owner: null };

  constructor(history: CommittedHistory) {
    this.#history = history;
    this.#timeline = history.timeline;
    for (const [versionstamp, commit] of history.commitByVersionstamp) {
      this.#versionstampOf.set(commit, versionstamp);
    }
    for (const { versionstamp, key, seenBy } of history.unexplained) {
      this.#builder.violate(
        `${describeOperation(seenBy)} saw ${key} at versionstamp ${versionstamp}, which no commit of the history can have`,
        seenBy,
      );
    }
  }

  verdict(): Verdict {
    return this.#builder.verdict();
  }

  /** Places an operation at its invocation, when all that must precede it is known. */
  place(subject: Subject): void {
    if (subject.kind === "read") {
      this.#placeRead(subject.operation);
    } else if (subject.commit.outcome === "check_failed") {
      this.#placeFailedCheck(subject.commit);
    } else {
      this.#placeCommit(subject.commit);
    }
  }

  raiseFloor(operation: CompletedOperation): void {
    const position = this.#positions.get(operation);
    if (position !== undefined && position > this.#floor.position) {
      this.#floor = { position, owner: operation };
    }
  }

  #placeCommit(commit: LogicalCommit): void {
    const { operation } = commit;
    const versionstamp = this.#versionstampOf.get(commit) ?? "";
    const position = this.#timeline.findPosition(versionstamp);
    if (position === undefined) {
      this.#builder.countInconclusive();
      return;
    }
    this.#builder.countChecked();
    this.#positions.set(operation, position);
    if (this.#floor.position >= position) {
      this.#builder.violate(
        `${describeOperation(operation)} was committed at ${versionstamp}, before a state that ${this.#describeOwner()} had already observed`,
        operation,
        this.#floor.owner,
      );
    }
    this.#verifyChecks(commit, position - 1);
  }

  /** The checks of an applied commit must pass in the state that it changed. */
  #verifyChecks({ checks, operation }: LogicalCommit, position: number): void {
    for (const { key, versionstamp } of checks) {
      const found = this.#timeline.versionAt(key, position).versionstamp;
      if (found === versionstamp) {
        continue;
      }
      const isPlaced = versionstamp !== null && this.#timeline.findPosition(versionstamp) !== undefined;
      if (!isPlaced && mayHaveChanged(this.#history, operation, key, versionstamp === null ? "delete" : "set")) {
        this.#builder.countInconclusive();
        continue;
      }
      this.#builder.violate(
        `${describeOperation(operation)} was committed on the check that ${key} is at ${describeVersionstamp(versionstamp)}, but it was at ${describeVersionstamp(found)}`,
        operation,
        this.#writerOf(found),
      );
    }
  }

  #placeFailedCheck(commit: LogicalCommit): void {
    const { operation, checks } = commit;
    if (checks.length === 0) {
      this.#builder.countInconclusive();
      return;
    }
    const position = this.#earliestFailure(commit);
    const isOpen = checks.some(({ key }) => mayHaveChanged(this.#history, operation, key));
    if (isOpen && position !== this.#floor.position) {
      this.#builder.countInconclusive();
      return;
    }
    this.#builder.countChecked();
    if (position !== null) {
      this.#positions.set(operation, position);
      return;
    }
    const told = checks.map(({ key, versionstamp }) => `${key} at ${describeVersionstamp(versionstamp)}`);
    this.#builder.violate(
      `${describeOperation(operation)} was rejected, but its checks (${describeList(told)}) never failed as reported at any time after its invocation`,
      operation,
      this.#floor.owner,
    );
  }

  /** The first position at or after the floor at which exactly the reported checks fail. */
  #earliestFailure({ checks, failedChecks }: LogicalCommit): number | null {
    const isFailure = (position: number): boolean => {
      const failed = checks.map((check) => !this.#holds(check, position));
      return failedChecks === null
        ? failed.includes(true)
        : failed.every((isFailed, index) => isFailed === failedChecks.includes(index));
    };
    const keys = checks.map(({ key }) => key);
    let position: number | null = this.#floor.position;
    while (position !== null && !isFailure(position)) {
      position = this.#timeline.nextChange(keys, position);
    }
    return position;
  }

  #holds({ key, versionstamp }: CheckRecord, position: number): boolean {
    return this.#timeline.versionAt(key, position).versionstamp === versionstamp;
  }

  #placeRead(operation: CompletedOperation): void {
    const decidable = decidableReads(this.#history, operation);
    if (decidable.length === 0) {
      this.#builder.countInconclusive();
      return;
    }
    this.#builder.countChecked();
    const position = this.#timeline.earliestPosition(decidable, this.#floor.position);
    if (position === null) {
      this.#explainRead(operation, decidable);
    } else {
      this.#positions.set(operation, position);
    }
  }

  #explainRead(operation: CompletedOperation, reads: readonly KeyObservation[]): void {
    const never = reads.find((read) => this.#timeline.earliestPosition([read], 0) === null);
    if (never !== undefined) {
      this.#builder.violate(
        `${describeOperation(operation)} saw ${describeRead(never)}, which never existed`,
        operation,
      );
      return;
    }
    const { position } = this.#floor;
    const stale = reads.find((read) => this.#timeline.earliestPosition([read], position) === null);
    if (stale !== undefined) {
      const found = this.#timeline.versionAt(stale.key, position).versionstamp;
      this.#builder.violate(
        `${describeOperation(operation)} saw ${describeRead(stale)}, but before its invocation ${this.#describeOwner()} had already observed a state with ${stale.key} at ${describeVersionstamp(found)}`,
        operation,
        this.#writerOf(found),
        this.#floor.owner,
      );
      return;
    }
    const writers = reads.map(({ versionstamp }) => this.#writerOf(versionstamp));
    this.#builder.violate(
      `${describeOperation(operation)} saw ${describeList(reads.map(describeRead))}, which matches no single state after its invocation`,
      operation,
      ...writers,
    );
  }

  #writerOf(versionstamp: string | null): CompletedOperation | null {
    return versionstamp === null ? null : (this.#history.commitByVersionstamp.get(versionstamp)?.operation ?? null);
  }

  #describeOwner(): string {
    return this.#floor.owner === null ? "no operation" : describeOperation(this.#floor.owner);
  }
}

function describeVersionstamp(versionstamp: string | null): string {
  return versionstamp ?? "absent";
}

function describeRead({ key, value, versionstamp }: KeyObservation): string {
  return value === null ? `${key} absent` : `${key} = ${value} (${versionstamp ?? "version not reported"})`;
}

function describeList(parts: readonly string[]): string {
  const told = parts.slice(0, KEYS_REPORTED_MAX).join(", ");
  return parts.length > KEYS_REPORTED_MAX ? `${told} and ${parts.length - KEYS_REPORTED_MAX} more` : told;
}
