// The path of each client's latest operation, with the duration of each leg.

import { formatRoughMs } from "@kvorum/base";
import type { Arc, Point } from "@kvorum/drawing";
import type { Leg } from "../../protocol/update.ts";
import type { ClientName } from "../../protocol/user-action.ts";
import { lastOperationOf } from "../clients/last-operation.ts";
import { labelOfRead, labelOfWrite } from "../labels/data-labels.ts";
import type { History } from "../model.ts";
import { findPath, findRegion } from "./find-path.ts";
import type { MapLayout } from "./map-layout.ts";

export interface OperationPath {
  /** The id of the action. */
  readonly id: number;
  readonly client: ClientName;
  readonly legs: readonly Leg[];
  /** Null unless its value is known to be one of these. */
  readonly warning: "stale" | "lost" | null;
}

export interface ShownLeg {
  readonly arc: Arc;
  /** Animation delay, in slow motion. */
  readonly beginsAfterMs: number;
  readonly lastsMs: number;
  /** Null: within a region, too short for a label. */
  readonly label: (Point & { readonly text: string }) | null;
}

const CLIENTS: readonly ClientName[] = ["a", "b"];

/** The path of each client's last operation, once it is known. */
export function latestPaths(history: History): readonly OperationPath[] {
  return CLIENTS.flatMap((client) => {
    const last = lastOperationOf(history.records, client);
    if (last?.legs === undefined) {
      return [];
    }
    const label = labelOfRead(last, history)?.label ?? labelOfWrite(last, history);
    return { id: last.id, client, legs: last.legs, warning: label === "stale" || label === "lost" ? label : null };
  });
}

/** Labels are near the start of a leg, so that those of request and response do not overlap. */
const LABEL_AT = 0.28;
/** Duration of the whole animation, and the maximum slowdown factor. */
const DRAWN_MS = 1_800;
const SLOWER_MAX = 10;

export function showLegs(legs: readonly Leg[], layout: MapLayout): readonly ShownLeg[] {
  const beginsAtMs = Math.min(...legs.map(({ sentAtMs }) => sentAtMs));
  const tookMs = Math.max(...legs.map(({ arrivedAtMs }) => arrivedAtMs)) - beginsAtMs;
  const slower = Math.min(SLOWER_MAX, DRAWN_MS / Math.max(1, tookMs));
  return legs.flatMap(({ from, to, sentAtMs, arrivedAtMs }) => {
    const arc = findPath(layout, from, to);
    if (arc === null) {
      return [];
    }
    const isNear = findRegion(layout, from) === findRegion(layout, to);
    return [
      {
        arc,
        beginsAfterMs: (sentAtMs - beginsAtMs) * slower,
        lastsMs: (arrivedAtMs - sentAtMs) * slower,
        label: isNear ? null : labelOf(arc, arrivedAtMs - sentAtMs),
      },
    ];
  });
}

function labelOf(arc: Arc, durationMs: number): ShownLeg["label"] {
  const isEastwards = arc.pointAt(1).x >= arc.pointAt(0).x;
  const time = formatRoughMs(durationMs);
  return { ...arc.pointAt(LABEL_AT), text: isEastwards ? `${time} →` : `← ${time}` };
}
