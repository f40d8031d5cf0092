// Starts the playground again.
import type { Moment } from "../../protocol/channel.ts";
import type { Model } from "../model.ts";
import { beginHistoryEntry } from "./address.ts";

/** Default: the present topology. */
export function restart(model: Model, topology?: Moment["topology"]): void {
  const world = model.world.peek();
  if (world === null) {
    return;
  }
  beginHistoryEntry();
  model.notice.value = null;
  const start = { seed: 1, acts: [], atMs: 0, speed: 1, isPlaying: true };
  model.send({ kind: "open", moment: { topology: topology ?? world.preset ?? world.topology, ...start } });
}
