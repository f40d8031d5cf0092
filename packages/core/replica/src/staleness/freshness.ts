// The locally measured age of a replica's applied state (docs/reference/measurements.md, freshnessAgeMs).
import { createLogIndex, type InstantMs, type LogIndex } from "@kvorum/base";
import { SHIP_SILENCE_MS_MAX } from "../limits.ts";
import type { CommitTimes } from "../log/commit-times.ts";
import type { CommittedLog } from "../log/committed-log.ts";

/**
 * now - the commit time of the oldest known unapplied entry; 0 when caught up. Null (unknown) if the source has been
 * silent too long or that commit time is unknown.
 */
export function freshnessAgeMs(
  log: CommittedLog,
  appliedIndex: LogIndex,
  commitTimes: CommitTimes,
  now: InstantMs,
): number | null {
  const asOfMs = log.asOfMs(now);
  if (appliedIndex < log.commitIndex) {
    const oldestAtMs = commitTimes.at(createLogIndex(appliedIndex + 1));
    return Number.isNaN(oldestAtMs) ? null : Math.max(0, now - oldestAtMs);
  }
  return now - asOfMs <= SHIP_SILENCE_MS_MAX ? 0 : null;
}
