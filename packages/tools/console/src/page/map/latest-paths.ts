// The path of each client's latest operation, with the duration of each leg.

import { formatRoughMs } from "@kvorum/base";
import type { Arc, Point } from "@kvorum/drawing";
import type { Leg } from "../../protocol/update.ts";
import type { ClientName } from "../../protocol/user-action.ts";
import type { ActionRecord } from "../model.ts";
import { findPath, findRegion } from "./find-path.ts";
import type { MapLayout } from "./map-layout.ts";

export interface OperationPath {
  /** The id of the action. */
  readonly id: number;
  readonly client: ClientName;
  readonly legs: readonly Leg[];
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

/** One path per client that has an operation with a known path. */
export function latestPaths(records: readonly ActionRecord[]): readonly OperationPath[] {
  return CLIENTS.flatMap((client) => {
    const last = records.findLast(
      (record) => "client" in record.act && record.act.client === client && legsOf(record).length > 0,
    );
    return last === undefined ? [] : [{ id: last.id, client, legs: legsOf(last) }];
  });
}

function legsOf({ ended }: ActionRecord): readonly Leg[] {
  const outcome = ended?.outcome;
  return outcome?.kind === "read" || outcome?.kind === "written" ? outcome.legs : [];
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
