// Checks a history of any length without the cluster's log, in memory proportional to one window plus the number of keys.
//
// The checkers run on overlapping windows. The end of a window needs no care, since a prefix of a history is a history. What
// precedes it is summarized as the newest version of each key up to a versionstamp, the horizon. States below the horizon and on
// abandoned branches are only partly known: a version read there is trusted to have existed and must still be the newest one known,
// but absent keys and checks are not examined. Data that predates the history is below the first horizon.

import { checkCommitted } from "./check-history.ts";
import { type CommittedHistory, createCommittedHistory } from "./committed-history.ts";
import { type CompletedOperation, pairOperations } from "./completed-operation.ts";
import type { HistoryEvent, MutationRecord } from "./history.ts";
import { WINDOW_OVERLAP_SHARE, WINDOW_SIZE } from "./limits.ts";
import { findBranch, type LogBranch, type LogCommit, type ReplicatedLog } from "./replicated-log.ts";
import type { Violation } from "./verdict.ts";

export interface StreamOptions {
  /** Everything committed before the history began has this versionstamp or a lower one. */
  readonly startVersionstamp: string;
  /** Ranges of versionstamps that forced failovers abandoned. */
  readonly branches: readonly Pick<LogBranch, "after" | "until">[];
  /** Adds what was learned later, such as the outcome of a commit that timed out. */
  readonly amend?: (operation: CompletedOperation) => CompletedOperation;
  /** Called once for each completed operation, with the part of it that the checkers could decide. */
  readonly onChecked?: (operation: CompletedOperation) => void;
  readonly windowSize?: number;
}

/** The violations of the first window that has any. @param events in the order of time */
export function checkStream(events: Iterable<HistoryEvent>, options: StreamOptions): readonly Violation[] {
  const { windowSize = WINDOW_SIZE } = options;
  const checker = new WindowChecker({ ...options, windowSize });
  let added: HistoryEvent[] = [];
  let size = 0;
  for (const event of events) {
    added.push(event);
    size += 1 + (event.reads?.length ?? 0) + (event.mutations?.length ?? 0);
    if (size >= windowSize) {
      const violations = checker.check(added);
      if (violations.length > 0) {
        return violations;
      }
      [added, size] = [[], 0];
    }
  }
  return checker.check(added);
}

interface Version {
  readonly versionstamp: string;
  readonly mutation: MutationRecord;
}

class WindowChecker {
  readonly #options: StreamOptions & { readonly windowSize: number };
  readonly #newestAtHorizon = new Map<string, Version>();
  /** When a key was first written or read from the leader. Before that it may hold data that predates the history. */
  readonly #knownSinceNs = new Map<string, number>();
  /** Keys that a commit of unknown outcome may change, where there were too many such commits to keep. */
  readonly #excludedKeys = new Set<string>();
  #horizon: string;
  /** The last completion that was dropped from the window. */
  #cutAtNs = -1;
  #retained: readonly HistoryEvent[] = [];

  constructor(options: StreamOptions & { readonly windowSize: number }) {
    this.#options = options;
    this.#horizon = options.startVersionstamp;
  }

  check(added: readonly HistoryEvent[]): readonly Violation[] {
    const events = [...this.#retained, ...added];
    const paired = pairOperations(events).map(this.#options.amend ?? ((operation) => operation));
    this.#learnKeys(paired);
    const newest = paired.map(positionOf).reduce(later, this.#horizon);
    const hasBranch = this.#options.branches.some(({ after, until }) => after < newest && until >= this.#horizon);
    const operations = paired.map((operation) => this.#decidablePart(operation, hasBranch));
    for (const operation of operations) {
      if (operation.completion !== null && operation.completedOrder >= this.#retained.length) {
        this.#options.onChecked?.(operation);
      }
    }
    const history = createCommittedHistory(operations, null, this.#trustedLog(operations));
    const { violations } = checkCommitted(history, {
      log: null,
      certificate: new Set(),
      clockErrorMs: 0,
    });
    this.#advance(history, events, events.length - Math.ceil(added.length * WINDOW_OVERLAP_SHARE));
    return violations;
  }

  #learnKeys(operations: readonly CompletedOperation[]): void {
    for (const { level, outcome, reads, mutations, completedAtNs } of operations) {
      for (const { key } of level === "strong" && outcome === "ok" ? [...reads, ...mutations] : []) {
        this.#knownSinceNs.set(key, Math.min(completedAtNs, this.#knownSinceNs.get(key) ?? Infinity));
      }
    }
  }

  #decidablePart(operation: CompletedOperation, hasBranch: boolean): CompletedOperation {
    const position = positionOf(operation);
    if (operation.kind === "read") {
      const predates = position < this.#options.startVersionstamp && operation.level !== "strong";
      const isExact = position >= this.#horizon && !this.#isAbandoned(position);
      const reads = operation.reads.filter(
        ({ key, value }) => !predates && !this.#excludedKeys.has(key) && (isExact || value !== null),
      );
      return reads.length === operation.reads.length ? operation : { ...operation, reads };
    }
    const { checks, invokedAtNs } = operation;
    const isExact = position === "" ? !hasBranch && invokedAtNs > this.#cutAtNs : !this.#isPartlyKnown(position);
    const isKnown = (key: string): boolean =>
      (this.#knownSinceNs.get(key) ?? Infinity) <= invokedAtNs && !this.#excludedKeys.has(key);
    return checks.every(({ key }) => isExact && isKnown(key)) ? operation : { ...operation, checks: [] };
  }

  #trustedLog(operations: readonly CompletedOperation[]): ReplicatedLog {
    const commits = new Map<string, Map<string, MutationRecord>>();
    const add = (version: Version | undefined): void => {
      if (version !== undefined) {
        const { versionstamp, mutation } = version;
        commits.getOrInsertComputed(versionstamp, () => new Map()).set(mutation.key, mutation);
      }
    };
    for (const { reads, checks } of operations) {
      for (const { key, value, versionstamp } of reads) {
        if (value !== null && versionstamp !== null && this.#isPartlyKnown(versionstamp)) {
          add({ versionstamp, mutation: { kind: "set", key, value } });
        }
      }
      for (const { key } of [...reads, ...checks]) {
        add(this.#newestAtHorizon.get(key));
      }
    }
    return {
      commits: [...commits].map(
        ([versionstamp, mutations]): LogCommit => ({
          versionstamp,
          mutations: [...mutations.values()],
          commitId: null,
          committedAtNs: null,
          isPartial: true,
        }),
      ),
      branches: this.#options.branches.map((branch) => ({ ...branch, commits: [] })),
    };
  }

  /** Drops the operations that ended before `cutOrder`, except commits that may still show up above the new horizon. */
  #advance(history: CommittedHistory, events: readonly HistoryEvent[], cutOrder: number): void {
    const dropped = history.operations.filter(({ completedOrder }) => completedOrder < cutOrder);
    this.#horizon = dropped.map(positionOf).reduce(later, this.#horizon);
    this.#cutAtNs = events[cutOrder - 1]?.timeNs ?? this.#cutAtNs;
    for (const { versionstamp, mutations } of history.log.commits.filter(
      (commit) => commit.versionstamp <= this.#horizon,
    )) {
      for (const mutation of mutations) {
        if (versionstamp >= (this.#newestAtHorizon.get(mutation.key)?.versionstamp ?? "")) {
          this.#newestAtHorizon.set(mutation.key, { versionstamp, mutation });
        }
      }
    }
    const timedOut = history.operations.filter(({ completion }) => completion?.type === "info");
    const resolved = timedOut.filter(
      (operation) => operation.outcome !== "unknown" && positionOf(operation) <= this.#horizon,
    );
    const excess = timedOut.filter(({ outcome }) => outcome === "unknown").slice(0, -this.#options.windowSize);
    for (const { key } of excess.flatMap(({ mutations }) => mutations)) {
      this.#excludedKeys.add(key);
    }
    const gone = new Set(
      [...dropped, ...resolved, ...excess].flatMap(({ invocation, completion }) => [invocation, completion]),
    );
    this.#retained = events.filter((event) => !gone.has(event));
  }

  #isPartlyKnown(versionstamp: string): boolean {
    return versionstamp <= this.#horizon || this.#isAbandoned(versionstamp);
  }

  #isAbandoned(versionstamp: string): boolean {
    return findBranch(this.#options, versionstamp) !== null;
  }
}

/** The versionstamp at which it was committed or served; "" if not recorded. */
function positionOf({ versionstamp, provenance }: CompletedOperation): string {
  return versionstamp ?? provenance?.versionstamp ?? "";
}

function later(a: string, b: string): string {
  return a > b ? a : b;
}
