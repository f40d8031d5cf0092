// Says that the playground's time has run out.
import { formatExactMs } from "@kvorum/base";
import { RECORDING_MS_MAX } from "../../playground/limits.ts";
import type { TimeState } from "../../protocol/update.ts";
import type { Model } from "../model.ts";
import { restart } from "./restart.ts";

export function isAtLimit({ isVirtual, atMs }: TimeState): boolean {
  return isVirtual && atMs >= RECORDING_MS_MAX;
}

export function TimeLimit({ model }: { readonly model: Model }) {
  return (
    <p>
      The playground ends after {formatExactMs(RECORDING_MS_MAX)} of simulated time. Rewind it, or{" "}
      <button type="button" onClick={() => restart(model)}>
        Start again
      </button>
    </p>
  );
}
