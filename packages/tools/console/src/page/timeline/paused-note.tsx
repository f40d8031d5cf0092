// Tells a user who waits for a result that the simulation is paused.
import type { Model } from "../model.ts";
import { isAtLimit, TimeLimit } from "../session/time-limit.tsx";

export function PausedNote({ model }: { readonly model: Model }) {
  const time = model.time.value;
  if (time === null || !time.isVirtual || time.speed > 0) {
    return null;
  }
  return isAtLimit(time) ? (
    <TimeLimit model={model} />
  ) : (
    <p class="timeline-stopped">
      The simulation is paused.{" "}
      <button type="button" onClick={() => model.send({ kind: "speed", speed: 1 })}>
        Resume
      </button>
    </p>
  );
}
