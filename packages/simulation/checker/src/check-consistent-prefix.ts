// Consistent prefix: every read sees the state at some log position, and a replica never goes backwards.
//
// All replicas are checked against the same log, so no two can show two writes in different orders.
import { type CommittedHistory, decidableReads } from "./committed-history.ts";
import { type CompletedOperation, describeOperation } from "./completed-operation.ts";
import type { KeyObservation } from "./history.ts";
import { sweepInRealTime } from "./real-time-sweep.ts";
import { type Verdict, VerdictBuilder } from "./verdict.ts";

/**
 * Checks every successful read against the state at its reported versionstamp, in that versionstamp's lineage. A weak
 * read that reports none is checked against all states.
 */
export function checkConsistentPrefix(history: CommittedHistory): Verdict {
  const builder = new VerdictBuilder("consistent-prefix");
  for (const operation of history.operations) {
    if (operation.kind === "read" && operation.outcome === "ok") {
      const reads = decidableReads(history, operation);
      if (operation.provenance === null && (operation.level === "strong" || reads.length === 0)) {
        builder.countInconclusive();
      } else {
        builder.countChecked();
        checkState(operation, reads, history, builder);
      }
    }
  }
  checkReplicas(history, builder);
  return builder.verdict();
}

function checkState(
  operation: CompletedOperation,
  reads: readonly KeyObservation[],
  { timeline, commitByVersionstamp }: CommittedHistory,
  builder: VerdictBuilder,
): void {
  const { provenance } = operation;
  if (provenance === null) {
    if (timeline.earliestPosition(reads, 0) === null) {
      builder.violate(
        `${describeOperation(operation)} saw ${describeReads(reads)}, which is not a prefix of the log`,
        operation,
        ...reads.map(({ versionstamp }) => commitByVersionstamp.get(versionstamp ?? "")?.operation),
      );
    }
    return;
  }
  const position = timeline.positionAt(provenance.versionstamp);
  const wrong = reads.find((read) => !timeline.isSeenAt(read, position));
  if (wrong !== undefined) {
    const expected = timeline.versionAt(wrong.key, position);
    builder.violate(
      `${describeOperation(operation)} was served from ${provenance.versionstamp} by ${provenance.datacenter} and saw ${describeReads([wrong])}, where the log has ${describeReads([{ key: wrong.key, ...expected }])}`,
      operation,
      commitByVersionstamp.get(wrong.versionstamp ?? "")?.operation,
      commitByVersionstamp.get(expected.versionstamp ?? "")?.operation,
    );
  }
}

function checkReplicas({ operations }: CommittedHistory, builder: VerdictBuilder): void {
  const highest = new Map<string, { readonly versionstamp: string; readonly owner: CompletedOperation }>();
  const reads = operations.filter(
    ({ provenance, outcome }) => provenance !== null && provenance.incarnation !== null && outcome === "ok",
  );
  const floors = new Map<CompletedOperation, CompletedOperation>();
  sweepInRealTime(reads, {
    invoked: (operation) => {
      const floor = highest.get(replicaOf(operation));
      if (floor !== undefined && servedAt(operation) < floor.versionstamp) {
        floors.set(operation, floor.owner);
      }
    },
    completed: (operation) => {
      const replica = replicaOf(operation);
      if (servedAt(operation) > (highest.get(replica)?.versionstamp ?? "")) {
        highest.set(replica, { versionstamp: servedAt(operation), owner: operation });
      }
    },
  });
  for (const [operation, owner] of floors) {
    builder.violate(
      `${replicaOf(operation)} went backwards: it served ${describeOperation(operation)} from ${servedAt(operation)} after ${describeOperation(owner)} from ${servedAt(owner)}`,
      operation,
      owner,
    );
  }
}

function replicaOf({ provenance }: CompletedOperation): string {
  return `${provenance?.datacenter}#${provenance?.incarnation}`;
}

function servedAt({ provenance }: CompletedOperation): string {
  return provenance?.versionstamp ?? "";
}

function describeReads(reads: readonly KeyObservation[]): string {
  return reads
    .map(({ key, value, versionstamp }) => (value === null ? `${key} absent` : `${key} = ${value} (${versionstamp})`))
    .join(", ");
}
