// Pairs each write of the page's clients with its trace.
import type { SpaceTime } from "@kvorum/drawing";
import type { Event } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";

/** Only the latest writes, so that the list needs no scrolling. */
const WRITES_MAX = 8;

export interface WriteTrace {
  readonly record: ActionRecord;
  /** Null: its trace is not available yet. */
  readonly spaceTime: SpaceTime | null;
  /** The write was committed, then lost in a forced failover. */
  readonly isLost: boolean;
}

/** The latest first. */
export function tracesOf(records: readonly ActionRecord[], events: readonly Event[]): readonly WriteTrace[] {
  const lostAtMs = lossesOf(records);
  return records
    .filter(({ act }) => act.kind === "set" || act.kind === "delete" || act.kind === "enqueue")
    .slice(-WRITES_MAX)
    .toReversed()
    .map((record) => {
      const outcome = record.ended?.outcome;
      const untilMs = outcome?.kind === "written" ? lostAtMs.get(outcome.versionstamp) : undefined;
      // Another write has replaced a lost one in the log, so later traces belong to the replacement.
      const published = events.findLast(
        (event) =>
          event.kind === "trace" && event.id === record.id && event.atMs < (untilMs ?? Number.POSITIVE_INFINITY),
      );
      return {
        record,
        spaceTime: published?.kind === "trace" ? published.spaceTime : null,
        isLost: untilMs !== undefined,
      };
    });
}

/** The start time of the failover that lost each write, by versionstamp. */
function lossesOf(records: readonly ActionRecord[]): ReadonlyMap<string, number> {
  return new Map(
    records.flatMap(({ atMs, ended }) =>
      ended?.outcome.kind === "failed_over"
        ? (ended.outcome.lost?.versionstamps ?? []).map((versionstamp) => [versionstamp, atMs] as const)
        : [],
    ),
  );
}
