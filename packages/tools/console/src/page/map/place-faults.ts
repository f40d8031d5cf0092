// The link, disk and lag faults of a datacenter or region, which its state does not show.
import { describeLag } from "../../protocol/lag-faults.ts";
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { STATE_LABELS } from "../labels/place-labels.ts";

/** `weak`: slow, lossy or bandwidth-limited. */
export type LinkFault = "cut" | "weak" | null;

/** Faults of a single datacenter or client-only region. Faults between two regions are shown on their link. */
export function linkFaultAt({ links }: Pick<Scene, "links">, place: string): LinkFault {
  const own = links.filter(({ from, to }) => from === place || to === place);
  if (own.length === 0) {
    return null;
  }
  return own.some(({ partitioned }) => partitioned === true) ? "cut" : "weak";
}

const FAULT_LABELS = { cut: "cut off", weak: "degraded links" } as const;

/** A datacenter's current conditions, such as "up, slow disk". */
export function describeConditions(
  { datacenter, region, state, flushMs, lag }: SceneDatacenter,
  scene: Pick<Scene, "links" | "primaryRegion">,
): string {
  const fault = linkFaultAt(scene, datacenter);
  return [
    STATE_LABELS[state],
    ...(fault === null ? [] : [FAULT_LABELS[fault]]),
    ...(flushMs === null ? [] : ["slow disk"]),
    ...(lag !== undefined && region !== scene.primaryRegion ? [describeLag(lag)] : []),
  ].join(", ");
}
