// The link and disk faults of a datacenter or region, which its state does not show.
import type { Scene, SceneDatacenter } from "../../protocol/scene.ts";
import { STATE_LABELS } from "../labels/place-labels.ts";

/** `weak`: slow, lossy or narrow. */
export type LinkFault = "cut" | "weak" | null;

/** Of a datacenter, or of a region that has none, by itself: what was done to the link of two regions is seen on that link. */
export function linkFaultAt({ links }: Pick<Scene, "links">, place: string): LinkFault {
  const own = links.filter(({ from, to }) => from === place || to === place);
  if (own.length === 0) {
    return null;
  }
  return own.some(({ partitioned }) => partitioned === true) ? "cut" : "weak";
}

const FAULT_LABELS = { cut: "cut off", weak: "degraded links" } as const;

/** Everything that holds for a datacenter at this moment, such as "up, slow disk". */
export function conditionWords({ datacenter, state, flushMs }: SceneDatacenter, scene: Pick<Scene, "links">): string {
  const fault = linkFaultAt(scene, datacenter);
  return [
    STATE_LABELS[state],
    ...(fault === null ? [] : [FAULT_LABELS[fault]]),
    ...(flushMs === null ? [] : ["slow disk"]),
  ].join(", ");
}
