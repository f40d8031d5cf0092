// Estimates the wire size of entries, rows, keys and values in peer messages, without encoding them.
import { type InstantMs, sumOf } from "@kvorum/base";
import type { AtomicWrite, KvEntry, Mutation, Operation, Outcome, QueueStep } from "@kvorum/kv";
import type { Entry, RaftMessage } from "@kvorum/raft";
import type { CommitReport, Lineage, PeerMessage, StateRow } from "@kvorum/replica";

/** The combined size of the small fields of a message, or of a part of it. */
export const FIELDS_BYTES = 24;
const INSTANT_BYTES = 8;
/** The varint before an entry. */
const LENGTH_BYTES = 2;
const LINEAGE_STEP_BYTES = 6;
/** A row's table id and two lengths. */
const ROW_HEAD_BYTES = 4;

export function nothing(): number {
  return 0;
}

export function appendedBytes({
  message,
  commits,
}: {
  readonly message: RaftMessage;
  readonly commits?: CommitReport;
}): number {
  return (
    (message.kind === "append" ? framesBytes(message.entries) : 0) +
    (commits === undefined ? 0 : instantsBytes(commits))
  );
}

/** Nearly exact: on a link that is almost full, 1% more bytes means 10% more lag. */
export function shippedBytes({ entries, commitAtMs, leader }: Extract<PeerMessage, { kind: "ship_entries" }>): number {
  // FIELDS_BYTES covers the varints, the digest and one of the three instants.
  return framesBytes(entries) + instantsBytes({ commitAtMs }) + 2 * INSTANT_BYTES + (leader?.length ?? 0);
}

/** The part of a message that grows with the number of operations: entries, rows, keys and values. */
export function dataBytes(message: PeerMessage): number {
  switch (message.kind) {
    case "raft":
      return appendedBytes(message);
    case "ship_entries":
      return framesBytes(message.entries) + instantsBytes(message);
    case "snapshot_chunk":
      return rowsBytes(message);
    case "forward_request":
      return operationBytes(message);
    case "forward_response":
      return outcomeBytes(message);
    default:
      return 0;
  }
}

function instantsBytes({ commitAtMs }: { readonly commitAtMs: readonly InstantMs[] }): number {
  return INSTANT_BYTES * commitAtMs.length;
}

export function lineageBytes({ lineage }: { readonly lineage: Lineage }): number {
  return LINEAGE_STEP_BYTES * lineage.length;
}

export function rowsBytes({ rows }: { readonly rows: readonly StateRow[] }): number {
  return sumOf(rows, (row) => row.key.length + row.value.length + ROW_HEAD_BYTES);
}

function framesBytes(entries: readonly Entry[]): number {
  return sumOf(entries, (entry) => LENGTH_BYTES + entry.frame.length);
}

export function operationBytes({ operation }: { readonly operation: Operation }): number {
  switch (operation.kind) {
    case "commit":
      return writeBytes(operation.write);
    case "read":
      return sumOf(operation.ranges, (range) => range.start.length + range.end.length);
    case "watch":
      return sumOf(operation.keys, (key) => key.length + FIELDS_BYTES);
    case "queue":
      return stepBytes(operation.step);
    case "list_databases":
    case "drop_database":
      return FIELDS_BYTES;
  }
}

function writeBytes({ checks, mutations, enqueues = [] }: AtomicWrite): number {
  return (
    sumOf(checks, (check) => check.key.length + FIELDS_BYTES) +
    sumOf(mutations, mutationBytes) +
    sumOf(enqueues, ({ payload, keysIfUndelivered }) => {
      return payload.length + sumOf(keysIfUndelivered, (key) => key.length) + FIELDS_BYTES;
    })
  );
}

function mutationBytes(mutation: Mutation): number {
  switch (mutation.kind) {
    case "set":
    case "set_versionstamped":
      return mutation.key.length + mutation.value.data.length;
    case "delete":
      return mutation.key.length;
    case "sum":
    case "min":
    case "max":
      return mutation.key.length + mutation.operand.data.length;
  }
}

function stepBytes(step: QueueStep): number {
  return step.kind === "take" ? FIELDS_BYTES : FIELDS_BYTES * step.deliveries.length;
}

export function outcomeBytes({ outcome }: { readonly outcome: Outcome }): number {
  switch (outcome.kind) {
    case "read":
      return sumOf(outcome.ranges, entriesBytes);
    case "queue":
      return sumOf(outcome.deliveries, ({ payload }) => payload.length + FIELDS_BYTES);
    case "databases":
      return sumOf(outcome.databases, ({ name }) => name.length + FIELDS_BYTES);
    case "committed":
    case "check_failed":
    case "database_dropped":
    case "failed":
      return FIELDS_BYTES;
  }
}

function entriesBytes(entries: readonly KvEntry[]): number {
  return sumOf(entries, (entry) => entry.key.length + entry.value.data.length + FIELDS_BYTES);
}
