// Timeline annotations: faults as bands, elections and failovers as marks.
import type { Event } from "../../protocol/update.ts";

export interface Annotation {
  readonly kind: "fault" | "elected" | "new_primary";
  /** With the ids of regions. */
  readonly description: string;
  readonly fromMs: number;
  /** Null: a fault that is still active. */
  readonly toMs: number | null;
}

/** In the order of their start. */
export function annotationsOf(events: readonly Event[]): readonly Annotation[] {
  return events.flatMap((event, i): readonly Annotation[] => {
    const instant = { fromMs: event.atMs, toMs: event.atMs };
    switch (event.kind) {
      case "broken": {
        const healed = events.slice(i).find((later) => later.kind === "healed" && later.id === event.id);
        return [{ kind: "fault", description: event.says, fromMs: event.atMs, toMs: healed?.atMs ?? null }];
      }
      case "elected":
        return [{ kind: event.kind, description: `${event.leader} was elected leader`, ...instant }];
      case "new_primary":
        return [{ kind: event.kind, description: `${event.region} became the primary region`, ...instant }];
      default:
        return [];
    }
  });
}
