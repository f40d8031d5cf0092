// Starts the playground again.
import type { Moment } from "../../protocol/channel.ts";
import type { Model } from "../model.ts";

/** The session so far stays in the browser's history, so that Back returns to it. Default: the present topology. */
export function restart(model: Model, topology?: Moment["topology"]): void {
  const world = model.world.peek();
  if (world === null) {
    return;
  }
  history.pushState(null, "");
  model.notice.value = null;
  model.send({
    kind: "open",
    moment: { topology: topology ?? world.preset ?? world.topology, seed: 1, acts: [], atMs: 0 },
  });
  model.send({ kind: "speed", speed: 1 });
}
