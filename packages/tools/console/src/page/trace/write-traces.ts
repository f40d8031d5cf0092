// Pairs each write of the page's clients with its trace and its label.
import type { SpaceTime } from "@kvorum/drawing";
import type { Event } from "../../protocol/update.ts";
import { labelOfWrite, type WriteLabel } from "../labels/data-labels.ts";
import type { ActionRecord, History } from "../model.ts";

/** Only the latest writes, so that the list needs no scrolling. */
const WRITES_MAX = 8;

export interface WriteTrace {
  readonly record: ActionRecord;
  /** Null: its trace is not available yet. */
  readonly spaceTime: SpaceTime | null;
  /** Null: it is in flight. */
  readonly label: WriteLabel | null;
}

/** The latest first. */
export function tracesOf(history: History, events: readonly Event[]): readonly WriteTrace[] {
  return history.records
    .filter(({ act }) => act.kind === "set" || act.kind === "delete" || act.kind === "enqueue")
    .slice(-WRITES_MAX)
    .toReversed()
    .map((record) => {
      const published = events.findLast((event) => event.kind === "trace" && event.id === record.id);
      const spaceTime = published?.kind === "trace" ? published.spaceTime : null;
      return { record, spaceTime, label: labelOfWrite(record, history) };
    });
}
