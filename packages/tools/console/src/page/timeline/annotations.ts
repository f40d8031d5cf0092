// Timeline annotations: faults as bands in lanes, elections and failovers as marks.
import { placeOf } from "@kvorum/wan";
import type { Event } from "../../protocol/update.ts";
import type { TimeRange } from "./time-range.ts";

export interface Band {
  readonly id: string;
  readonly description: string;
  readonly fromMs: number;
  /** Null: still active. */
  readonly toMs: number | null;
  /** 0 is the uppermost. Bands of one lane do not touch, nor do their labels. */
  readonly lane: number;
}

/** Width of a band's label, as a share of the axis; must match timeline.css. */
export const LABEL_SHARE = 0.3;

export interface Mark {
  readonly atMs: number;
  readonly kind: "elected" | "new_primary";
  readonly description: string;
}

export function bandsOf(events: readonly Event[], axis: TimeRange): readonly Band[] {
  const freeFromMs: number[] = [];
  const labelMs = LABEL_SHARE * (axis.toMs - axis.fromMs);
  return events.flatMap((event, i) => {
    if (event.kind !== "broken") {
      return [];
    }
    const healed = events.slice(i).find((later) => later.kind === "healed" && later.id === event.id);
    const toMs = healed?.atMs ?? null;
    // A label that would overflow the axis is aligned with its end.
    const labelFromMs = Math.min(event.atMs, axis.toMs - labelMs);
    const free = freeFromMs.findIndex((atMs) => atMs <= labelFromMs);
    const lane = free === -1 ? freeFromMs.length : free;
    freeFromMs[lane] = Math.max(toMs ?? Number.POSITIVE_INFINITY, labelFromMs + labelMs);
    return [{ id: `${event.id} ${event.atMs}`, description: event.says, fromMs: event.atMs, toMs, lane }];
  });
}

export function marksOf(events: readonly Event[]): readonly Mark[] {
  return events.flatMap((event): readonly Mark[] => {
    switch (event.kind) {
      case "elected":
        return [{ atMs: event.atMs, kind: event.kind, description: `${event.leader} was elected leader` }];
      case "new_primary":
        return [
          { atMs: event.atMs, kind: event.kind, description: `${placeOf(event.region)} became the primary region` },
        ];
      default:
        return [];
    }
  });
}
