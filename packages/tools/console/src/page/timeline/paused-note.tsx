// Tells a user who waits for a result that the simulation is paused.
import type { Model } from "../model.ts";

export function PausedNote({ model }: { readonly model: Model }) {
  const time = model.time.value;
  return time === null || !time.isVirtual || time.speed > 0 ? null : (
    <p class="timeline-stopped">
      The simulation is paused.{" "}
      <button type="button" onClick={() => model.send({ kind: "speed", speed: 1 })}>
        Resume
      </button>
    </p>
  );
}
