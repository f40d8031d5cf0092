// Decides when and how far to compact the log. Past half of its bound, a log is cut to a quarter, but keeps every entry
// that a known learner needs while the byte bound allows. Past the bound, it forces as few learners as possible to take
// a snapshot. Compactions are large and rare, so that such a learner has time to catch up.
//
// Byte offsets in the log are estimated from the mean entry size.
import { createLogIndex, type InstantMs, type LogIndex } from "@kvorum/base";

/** What the decision is made from. */
export interface CompactionView {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** Frames that the log holds, in bytes. */
  readonly sizeBytes: number;
  readonly appliedIndex: LogIndex;
  /** What the newest checkpoint contains: the log may be cut no further. */
  readonly checkpointIndex: LogIndex;
  readonly checkpointAtMs: InstantMs;
  /** How far each known receiver is: followers, subscriptions, and the bases of snapshots that are being served. */
  readonly acknowledged: () => readonly LogIndex[];
  readonly now: InstantMs;
}

export interface CompactionOptions {
  /** Log size, in bytes, beyond which entries are dropped even if learners need them. */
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
  const { sizeBytes, appliedIndex, checkpointIndex, checkpointAtMs, now } = view;
  const { logKeptBytesMax, checkpointIntervalMsMin } = options;
  if (sizeBytes <= logKeptBytesMax * START_SHARE) {
    return { kind: "none" };
  }
  const gainBytesMin = logKeptBytesMax * GAIN_SHARE_MIN;
  const through = createLogIndex(Math.min(cutIndex(view, logKeptBytesMax), appliedIndex));
  const throughNow = createLogIndex(Math.min(through, checkpointIndex));
  if (bytesThrough(view, throughNow) >= gainBytesMin) {
    return { kind: "compact", through: throughNow };
  }
  const isDue = sizeBytes > logKeptBytesMax || now - checkpointAtMs >= checkpointIntervalMsMin;
  return isDue && bytesThrough(view, through) >= gainBytesMin ? { kind: "checkpoint", through } : { kind: "none" };
}

/** The last index to drop: as many bytes as wanted, but not past what a receiver needs unless the bound is passed. */
function cutIndex(view: CompactionView, logKeptBytesMax: number): LogIndex {
  const wanted = indexLeaving(view, logKeptBytesMax * LEFT_SHARE);
  const forced =
    view.sizeBytes > logKeptBytesMax ? indexLeaving(view, logKeptBytesMax * (1 - GAIN_SHARE_MIN)) : view.firstIndex - 1;
  // Receivers below the forced index need a snapshot anyway, and are ignored.
  const needed = view.acknowledged().filter((index) => index >= forced);
  return createLogIndex(Math.min(wanted, ...needed));
}

/** The last index to drop so that about `bytes` of frames stay. */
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
