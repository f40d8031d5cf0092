// The layouts of ship lane messages: log shipping, and from code 32 on, snapshot transfer.
import { createWallMs, type DatacenterId, parseDatacenterId } from "@kvorum/base";
import type { ShipLaneMessage } from "@kvorum/replica";
import {
  bytes,
  checked,
  entries,
  epoch,
  flag,
  float,
  index,
  instant,
  instants,
  lineage,
  nullable,
  oneOf,
  statement,
  term,
  text,
  uint32,
  varint,
} from "./fields.ts";
import { type Layout, list, record, storedAs, union, variant } from "./layout.ts";

/** A table and two lengths, a byte each. */
const ROW_BYTES_MIN = 3;

const subscription = varint;
const credit = { subscription, durableIndex: index, bytes: varint, askedAtMs: instant };
const leader = storedAs(
  text,
  (id: DatacenterId | null) => id ?? "",
  (id) => (id === "" ? null : parseDatacenterId(id)),
);
const base = record({ index, term, epoch, leaderTimeMs: checked(float, createWallMs) });
const table = oneOf("row of unknown table", ["records", "dedup", "meta", "databases", "queue", "timers"]);

export const shipLane: Layout<ShipLaneMessage> = union("ship message", [
  variant(
    1,
    { kind: "ship_pull" },
    { subscription, fromIndex: index, lastEpoch: epoch, epoch, windowBytes: varint, askedAtMs: instant },
  ),
  variant(2, { kind: "ship_credit", isIdle: false }, credit),
  variant(3, { kind: "ship_stop" }, { subscription }),
  variant(
    4,
    { kind: "ship_entries" },
    {
      subscription,
      epoch,
      entries,
      commitAtMs: instants,
      nextIndex: index,
      commitIndex: index,
      asOfMs: instant,
      leader,
      term,
      echoMs: instant,
      completeAgeMs: float,
      digest: nullable(statement),
    },
  ),
  variant(5, { kind: "ship_refused", reason: "overloaded" }, { subscription }),
  variant(6, { kind: "ship_refused", reason: "not_a_source" }, { subscription }),
  variant(7, { kind: "ship_diverged" }, { subscription, lineage }),
  // Since protocol version 2.
  variant(8, { kind: "ship_credit", isIdle: true }, credit),
  variant(
    32,
    { kind: "snapshot_offer" },
    { subscription, manifest: record({ snapshotId: varint, base, rowsTotal: varint }) },
  ),
  variant(33, { kind: "snapshot_ask" }, { subscription }),
  variant(34, { kind: "snapshot_pull" }, { snapshotId: varint, chunk: varint }),
  // The receiver verifies a chunk's checksum, since it can pull the chunk again.
  variant(
    35,
    { kind: "snapshot_chunk" },
    {
      snapshotId: varint,
      chunk: varint,
      checksum: uint32,
      chainedChecksum: uint32,
      isLast: flag,
      rows: list(record({ table, key: bytes, value: bytes }), ROW_BYTES_MIN),
    },
  ),
  variant(36, { kind: "snapshot_gone" }, { snapshotId: varint }),
]);
