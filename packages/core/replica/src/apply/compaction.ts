// Decides when and how far to compact the log. Past half of its bound, a log is cut to a quarter. Compactions are large
// and rare, so that a lagging learner has time to catch up. The bound is the configured one, or less if disk space is
// short.
//
// Disk space permitting, the log exceeds its bound in two cases:
// - It retains the entries that a connected receiver needs, up to the size of the state beyond the bound. Otherwise the
//   log could outrun every snapshot transfer.
// - A checkpoint copies the whole state, so it is deferred until it frees as much log. It then adds at most one to the
//   write amplification, whatever the state's size.
//
// Byte offsets in the log are estimated from the mean entry size.
import { createLogIndex, type InstantMs, type LogIndex } from "@kvorum/base";
import { CHECKPOINT_CHEAP_BYTES, LOG_KEPT_TIGHT_BYTES_MIN } from "../limits.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";

/** The inputs of the compaction decision. */
export interface CompactionView {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** Total size of the log's frames, in bytes. */
  readonly sizeBytes: number;
  /** The size of the state, excluding free pages. */
  readonly stateBytes: number;
  readonly disk: Pick<DiskCapacity, "spareBytes" | "marginBytes">;
  readonly appliedIndex: LogIndex;
  /** The index of the latest checkpoint: the log must not be compacted past it. */
  readonly checkpointIndex: LogIndex;
  readonly checkpointAtMs: InstantMs;
  /** The position of each known receiver: followers, subscriptions, and the bases of snapshots being served. */
  readonly acknowledged: () => readonly LogIndex[];
  readonly now: InstantMs;
}

export interface CompactionOptions {
  /** The bound of the log, in bytes. */
  readonly logKeptBytesMax: number;
  /** Checkpoints start at least this far apart, unless the log is past its bound. */
  readonly checkpointIntervalMsMin: number;
}

export type CompactionStep =
  | { readonly kind: "none" }
  /** Take a checkpoint; then the log may be cut through this index. */
  | { readonly kind: "checkpoint"; readonly through: LogIndex }
  /** The newest checkpoint covers it already. */
  | { readonly kind: "compact"; readonly through: LogIndex };

/** Fractions of the bound: where compaction starts, what it leaves, and the smallest worthwhile gain. */
const START_SHARE = 1 / 2;
const LEFT_SHARE = 1 / 4;
const GAIN_SHARE_MIN = 1 / 8;

export function nextCompaction(view: CompactionView, options: CompactionOptions): CompactionStep {
  const { sizeBytes, stateBytes, appliedIndex, checkpointIndex, checkpointAtMs, now } = view;
  const affordableBytes = affordableBytesOf(view);
  const boundBytes = Math.min(options.logKeptBytesMax, affordableBytes);
  if (sizeBytes <= boundBytes * START_SHARE) {
    return { kind: "none" };
  }
  const gainBytesMin = boundBytes * GAIN_SHARE_MIN;
  const neededBytesMax = Math.min(boundBytes + stateBytes, affordableBytes);
  const through = createLogIndex(Math.min(cutIndex(view, boundBytes, neededBytesMax), appliedIndex));
  const throughNow = createLogIndex(Math.min(through, checkpointIndex));
  if (bytesThrough(view, throughNow) >= gainBytesMin) {
    return { kind: "compact", through: throughNow };
  }
  const isDue = sizeBytes > boundBytes || now - checkpointAtMs >= options.checkpointIntervalMsMin;
  const worthBytes = Math.min(stateBytes - CHECKPOINT_CHEAP_BYTES, affordableBytes * LEFT_SHARE);
  return isDue && bytesThrough(view, through) >= Math.max(gainBytesMin, worthBytes)
    ? { kind: "checkpoint", through }
    : { kind: "none" };
}

/** How much of the log may stay unapplied without end: its bound, unless that would take over half of the disk's free space. */
export function unappliedBytesMax(view: Pick<CompactionView, "sizeBytes" | "disk">, logKeptBytesMax: number): number {
  return Math.min(logKeptBytesMax, affordableBytesOf(view) / 2);
}

/** The size to which the log could grow on this disk. */
function affordableBytesOf({ sizeBytes, disk }: Pick<CompactionView, "sizeBytes" | "disk">): number {
  return Math.max(sizeBytes + disk.spareBytes, disk.marginBytes / 2, LOG_KEPT_TIGHT_BYTES_MIN);
}

/** The last index to drop: frees the target size, but retains what receivers need, up to `neededBytesMax`. */
function cutIndex(view: CompactionView, boundBytes: number, neededBytesMax: number): LogIndex {
  const wanted = indexLeaving(view, boundBytes * LEFT_SHARE);
  const forced =
    view.sizeBytes > neededBytesMax ? indexLeaving(view, neededBytesMax * (1 - GAIN_SHARE_MIN)) : view.firstIndex - 1;
  // Receivers below the forced index need a snapshot anyway, and are ignored.
  const needed = view.acknowledged().filter((index) => index >= forced);
  return createLogIndex(Math.min(wanted, ...needed));
}

/** The last index to drop so that about `bytes` of frames remain. */
function indexLeaving(view: CompactionView, bytes: number): number {
  const dropped = Math.floor((view.sizeBytes - bytes) / meanEntryBytes(view));
  return Math.min(view.firstIndex - 1 + Math.max(0, dropped), view.lastIndex);
}

function bytesThrough(view: CompactionView, through: LogIndex): number {
  return (through - view.firstIndex + 1) * meanEntryBytes(view);
}

function meanEntryBytes({ firstIndex, lastIndex, sizeBytes }: CompactionView): number {
  return sizeBytes / Math.max(1, lastIndex - firstIndex + 1);
}
