// Session guarantees: read-your-writes and monotonic reads.
import { createEpoch, createLogIndex } from "@kvorum/base";
import { createVersionstamp, versionstampToHex } from "@kvorum/keyspace";
import { type CommittedHistory, decidableReads } from "./committed-history.ts";
import { type CompletedOperation, describeOperation } from "./completed-operation.ts";
import type { BookmarkRecord } from "./history.ts";
import { sweepInRealTime } from "./real-time-sweep.ts";
import { findBranch } from "./replicated-log.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

/**
 * Checks every session read that records a session or bookmark against the commits, strong reads and session reads that
 * its session completed earlier. It uses the state that served the read if known, and otherwise the values read.
 */
export function checkSessions(history: CommittedHistory): Verdict {
  const builder = new VerdictBuilder("session");
  const sessions = new Map<string, CompletedOperation[]>();
  for (const operation of history.operations) {
    const isSubject = operation.outcome === "ok" && (operation.level === "session" || operation.level === "strong");
    if (operation.session !== null && isSubject) {
      sessions.getOrInsertComputed(operation.session, () => []).push(operation);
    }
    if (operation.level === "session" && operation.outcome === "ok") {
      checkBookmark(operation, history, builder);
      if (operation.session !== null || operation.bookmark !== null) {
        builder.countChecked();
      } else {
        builder.countInconclusive();
      }
    }
  }
  for (const operations of sessions.values()) {
    const session = new SessionChecker(history, builder);
    sweepInRealTime(operations, {
      invoked: (operation) => session.place(operation),
      completed: (operation) => session.raiseFloor(operation),
    });
  }
  return builder.verdict();
}

function checkBookmark(operation: CompletedOperation, history: CommittedHistory, builder: VerdictBuilder): void {
  const { bookmark, provenance } = operation;
  if (bookmark === null || provenance === null) {
    return;
  }
  const seen = firstVersionstampOf(bookmark);
  const served = provenance.versionstamp;
  if (served < seen) {
    builder.violate(
      `${describeOperation(operation)} carried bookmark ${seen} and was served from ${served}`,
      operation,
    );
    return;
  }
  const branch = findBranch(history.log, seen);
  if (branch !== null && findBranch(history.log, served) !== branch) {
    builder.violate(
      `${describeOperation(operation)} carried bookmark ${seen} of an abandoned branch, and was served from ${served} instead of failing`,
      operation,
    );
  }
}

/** The lowest versionstamp of a bookmark's entry: no replica serves from the middle of an entry. */
function firstVersionstampOf({ epoch, index }: BookmarkRecord): string {
  const first = createVersionstamp({ epoch: createEpoch(epoch), index: createLogIndex(index), position: 0 });
  return versionstampToHex(first);
}

interface Floor {
  readonly position: number;
  readonly owner: CompletedOperation | null;
}

class SessionChecker {
  readonly #history: CommittedHistory;
  readonly #builder: VerdictBuilder;
  readonly #positions = new Map<CompletedOperation, number>();
  #floor: Floor = { position: 0, owner: null };

  constructor(history: CommittedHistory, builder: VerdictBuilder) {
    this.#history = history;
    this.#builder = builder;
  }

  place(operation: CompletedOperation): void {
    const position = this.#positionOf(operation);
    if (position !== null) {
      this.#positions.set(operation, position);
    }
    if (operation.level !== "session") {
      return;
    }
    const { owner } = this.#floor;
    if (position === null || position < this.#floor.position) {
      const promise = owner?.kind === "commit" ? "its own write" : "what it had read";
      this.#builder.violate(
        `${describeOperation(operation)} of session ${operation.session} ${describeServed(operation)}, which is older than ${promise}: ${owner === null ? "nothing" : describeOperation(owner)}`,
        operation,
        owner,
      );
    } else if (owner !== null && this.#hasLeftBranch(operation, owner)) {
      this.#builder.violate(
        `${describeOperation(operation)} of session ${operation.session} ${describeServed(operation)}, although the session had seen an abandoned branch: ${describeOperation(owner)}`,
        operation,
        owner,
      );
    }
  }

  raiseFloor(operation: CompletedOperation): void {
    const position = this.#positions.get(operation);
    if (position !== undefined && position > this.#floor.position) {
      this.#floor = { position, owner: operation };
    }
  }

  /** Null if no state at or after the floor matches the read. */
  #positionOf(operation: CompletedOperation): number | null {
    const { kind, level, versionstamp, provenance } = operation;
    const { timeline } = this.#history;
    if (kind === "commit") {
      return versionstamp === null ? null : (timeline.findPosition(versionstamp) ?? null);
    }
    if (provenance !== null && level === "session") {
      return timeline.positionAt(provenance.versionstamp);
    }
    return timeline.earliestPosition(decidableReads(this.#history, operation), this.#floor.position);
  }

  #hasLeftBranch(operation: CompletedOperation, owner: CompletedOperation): boolean {
    const from = owner.versionstamp ?? owner.provenance?.versionstamp ?? null;
    const to = operation.provenance?.versionstamp ?? null;
    if (from === null || to === null) {
      return false;
    }
    const branch = findBranch(this.#history.log, from);
    return branch !== null && branch !== findBranch(this.#history.log, to);
  }
}

function describeServed({ provenance, reads }: CompletedOperation): string {
  return provenance === null
    ? `saw ${JSON.stringify(reads.map(({ key, value }) => [key, value]))}`
    : `was served from ${provenance.versionstamp} by ${provenance.datacenter}`;
}
