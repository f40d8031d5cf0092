// A history's retention period, as recorded in the archive. Every archiver follows the record, and `--retention` only changes it.
//
// A deletion cannot be undone, so a shorter period takes effect only after a grace period. Until then the previous one applies.
import { formatExactMs } from "@kvorum/base";
import { ARCHIVE_BASES_KEPT, ARCHIVE_GRACE_MS_MAX } from "../limits.ts";
import { objectName } from "./archive-format.ts";
import { countObjects, type History, type Retention } from "./catalog.ts";

/** How far back a restore can go, in ms, unless the archive or the operator says otherwise. */
const ARCHIVE_RETENTION_MS_DEFAULT: number = 7 * 24 * 3_600_000;

interface RetentionRequest {
  /** The value of `--retention`. */
  readonly requestedMs: number | undefined;
  /** The record of the nearest ancestor that has one. */
  readonly inherited: Retention | null;
  readonly nowMs: number;
}

/** @returns the history's record, or the one that must replace it */
export function chooseRetention(history: History, { requestedMs, inherited, nowMs }: RetentionRequest): Retention {
  const recorded = history.retention;
  // An ancestor's grace period may have begun with a mistake, which a restore must not complete.
  const inheritedMs = inherited === null ? ARCHIVE_RETENTION_MS_DEFAULT : knownPeriodMs(inherited, nowMs);
  const periodMs = requestedMs ?? recorded?.periodMs ?? inheritedMs;
  if (periodMs === recorded?.periodMs) {
    return recorded;
  }
  const unrecordedMs = countObjects(history) > 0 ? Number.POSITIVE_INFINITY : periodMs;
  const previousMs = recorded === null ? unrecordedMs : appliedPeriodMs(recorded, nowMs);
  const graceEndsAtMs = periodMs < previousMs ? nowMs + Math.min(previousMs, ARCHIVE_GRACE_MS_MAX) : 0;
  return { sequence: (recorded?.sequence ?? 0) + 1, periodMs, previousMs, graceEndsAtMs };
}

export function retentionNameOf(history: string, { sequence, periodMs, previousMs, graceEndsAtMs }: Retention): string {
  const previous = Number.isFinite(previousMs) ? previousMs : 0;
  return objectName(history, "retention", [sequence, periodMs, previous, graceEndsAtMs]);
}

/** How far back the archive is kept at this time. Infinite: nothing expires. */
export function appliedPeriodMs({ periodMs, previousMs, graceEndsAtMs }: Retention, nowMs: number): number {
  return nowMs < graceEndsAtMs ? previousMs : periodMs;
}

/** The interval between bases follows the period that applies, or a mistyped minute would add a base every few seconds while none expires. */
export function baseIntervalMs(retention: Retention, nowMs: number): number {
  return knownPeriodMs(retention, nowMs) / ARCHIVE_BASES_KEPT;
}

/** Empty outside a grace period. */
export function describeGrace({ periodMs, previousMs, graceEndsAtMs }: Retention, nowMs: number): string {
  if (nowMs >= graceEndsAtMs) {
    return "";
  }
  const [cause, option] = Number.isFinite(previousMs)
    ? [`the retention was shortened from ${formatExactMs(previousMs)}`, "the previous"]
    : ["an earlier release wrote this archive, and did not record its retention", "a longer"];
  return (
    `${cause}: from ${new Date(graceEndsAtMs).toISOString()}, points older than ${formatExactMs(periodMs)} will be deleted. ` +
    `To keep them, restart the archiver with ${option} --retention before then`
  );
}

/**
 * Whether the nodes should report the grace period. Every upgraded archive has one, which matters only if the new period is too
 * short for the bases that the archive had.
 */
export function isShortened({ periodMs, previousMs, graceEndsAtMs }: Retention, { bases }: History): boolean {
  const fromMs = graceEndsAtMs - ARCHIVE_GRACE_MS_MAX - periodMs;
  return Number.isFinite(previousMs) || bases.filter(({ takenAtMs }) => takenAtMs <= fromMs).length > 1;
}

/** The period that applies, with an estimate in place of one that was never recorded. */
function knownPeriodMs(retention: Retention, nowMs: number): number {
  const appliedMs = appliedPeriodMs(retention, nowMs);
  return Number.isFinite(appliedMs) ? appliedMs : Math.max(retention.periodMs, ARCHIVE_RETENTION_MS_DEFAULT);
}
