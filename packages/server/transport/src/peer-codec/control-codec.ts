// The layouts of region lease, epoch claim and heartbeat messages. They share the raft lane with consensus messages, whose
// codes are below 20, so the first byte selects the codec.
import { createWallMs, parseDatacenterId } from "@kvorum/base";
import type { ControlMessage } from "@kvorum/replica";
import { checked, epoch, flag, float, index, lineage, nullable, statement, text, varint } from "./fields.ts";
import { type Layout, list, record, union, variant } from "./layout.ts";

/** The lowest code of a control message. */
export const CONTROL_KIND_FIRST = 20;

/** An infinite or NaN duration would never expire when compared with a clock. */
const duration = checked(float, (ms, reader) =>
  Number.isFinite(ms) && ms >= 0 ? ms : reader.fail(`a duration of ${ms} ms`),
);
const lease = { epoch, requestId: varint };
const claim = { epoch, claimId: varint };
const announcement = { lineage, voters: list(checked(text, parseDatacenterId), 1) };
const digest = record({ epoch, statement });
const heartbeat = {
  isDiskFull: flag,
  acceptsDeletes: flag,
  wallAtMs: checked(nullable(duration), (ms, reader) => createWallMs(ms ?? reader.fail("a heartbeat without a time"))),
  announcement: nullable(record(announcement)),
  digest: nullable(digest),
};

export const control: Layout<ControlMessage> = union("control message", [
  variant(CONTROL_KIND_FIRST, { kind: "lease_request" }, { ...lease, durationMs: duration }),
  variant(21, { kind: "lease_grant" }, lease),
  variant(22, { kind: "epoch_claim" }, claim),
  variant(23, { kind: "epoch_promise" }, { ...claim, logEpoch: epoch, lastIndex: index, leaseRemainingMs: duration }),
  variant(24, { kind: "epoch_refused" }, { ...claim, promised: epoch, lastIndex: index }),
  variant(25, { kind: "epoch_notice" }, announcement),
  // Code 26 was the heartbeat of protocol version 1.
  variant(27, { kind: "heartbeat", acceptsBatches: false as boolean }, heartbeat),
  variant(28, { kind: "heartbeat", acceptsBatches: true }, heartbeat),
]);
