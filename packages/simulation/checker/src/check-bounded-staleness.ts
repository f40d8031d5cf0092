// Bounded staleness: a read with bound b sees every write acknowledged at least b before its invocation. The age that a
// read reports is such a bound too.
import { countBefore } from "@kvorum/base";
import { type CommittedHistory, decidableReads } from "./committed-history.ts";
import { type CompletedOperation, describeOperation } from "./completed-operation.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

export interface BoundedStalenessOptions {
  /** The maximum clock skew between two clients, in ms: 0 with a single clock. */
  readonly clockErrorMs: number;
}

/** Checks every bounded read that records its bound. */
export function checkBoundedStaleness(history: CommittedHistory, { clockErrorMs }: BoundedStalenessOptions): Verdict {
  const builder = new VerdictBuilder("bounded-staleness");
  const acknowledged = new Acknowledgements(history);
  for (const operation of history.operations) {
    if (operation.level !== "bounded" || operation.outcome !== "ok") {
      continue;
    }
    const { maxStalenessMs } = operation;
    if (maxStalenessMs === null) {
      builder.countInconclusive();
      continue;
    }
    builder.countChecked();
    const horizonNs = operation.invokedAtNs - (maxStalenessMs + clockErrorMs) * 1e6;
    const newest = acknowledged.newestBefore(horizonNs);
    if (newest !== null && !shows(operation, newest.position, history)) {
      const ageMs = (operation.invokedAtNs - newest.commit.completedAtNs) / 1e6;
      builder.violate(
        `${describeOperation(operation)} with bound ${maxStalenessMs} ms missed ${describeOperation(newest.commit)}, which had been acknowledged ${ageMs.toFixed(3)} ms before`,
        operation,
        newest.commit,
      );
    }
  }
  return builder.verdict();
}

/**
 * Checks that no read reports a lower age than the time since the acknowledgement of a write that it missed. An unknown age claims
 * nothing. Precondition: the history has a single clock.
 * @param clockDriftShareMax how much slower than that clock a replica's may run
 */
export function checkReportedAges(history: CommittedHistory, clockDriftShareMax: number): Verdict {
  const builder = new VerdictBuilder("reported-age");
  const acknowledged = new Acknowledgements(history);
  for (const operation of history.operations) {
    const { provenance, level, invokedAtNs, servedAtNs } = operation;
    if (provenance?.ageMs == null || operation.outcome !== "ok") {
      continue;
    }
    builder.countChecked();
    // A read that the leader has confirmed reports 0, and may miss what was acknowledged while it was in flight.
    const atNs = provenance.ageMs === 0 && level !== "eventual" ? invokedAtNs : (servedAtNs ?? invokedAtNs);
    const newest = acknowledged.newestBefore(atNs - provenance.ageMs * (1 + clockDriftShareMax) * 1e6);
    if (newest !== null && !shows(operation, newest.position, history)) {
      const ageMs = (atNs - newest.commit.completedAtNs) / 1e6;
      builder.violate(
        `${describeOperation(operation)} at ${provenance.datacenter} reported an age of ${provenance.ageMs.toFixed(3)} ms, but missed ${describeOperation(newest.commit)}, which had been acknowledged ${ageMs.toFixed(3)} ms before`,
        operation,
        newest.commit,
      );
    }
  }
  return builder.verdict();
}

function shows(operation: CompletedOperation, position: number, history: CommittedHistory): boolean {
  const { provenance } = operation;
  const { timeline } = history;
  if (provenance !== null && timeline.positionAt(provenance.versionstamp) < position) {
    return false;
  }
  return timeline.earliestPosition(decidableReads(history, operation), position) !== null;
}

interface Acknowledgement {
  readonly position: number;
  readonly commit: CompletedOperation;
}

/** The newest acknowledged state at any given time. */
class Acknowledgements {
  /** By time of acknowledgement; each with the highest position so far. */
  readonly #newest: Acknowledgement[] = [];
  readonly #atNs: number[] = [];

  constructor({ commits, timeline }: CommittedHistory) {
    const acknowledged = commits
      .filter(({ outcome }) => outcome === "ok")
      .toSorted((a, b) => a.completedAtNs - b.completedAtNs);
    for (const { versionstamp, operation, completedAtNs } of acknowledged) {
      const position = versionstamp === null ? undefined : timeline.findPosition(versionstamp);
      const last = this.#newest.at(-1);
      if (position !== undefined && position > (last?.position ?? 0)) {
        this.#newest.push({ position, commit: operation });
        this.#atNs.push(completedAtNs);
      }
    }
  }

  /** Strictly before `timeNs`; null when nothing was. */
  newestBefore(timeNs: number): Acknowledgement | null {
    return this.#newest[countBefore(this.#atNs, (atNs) => atNs < timeNs) - 1] ?? null;
  }
}
