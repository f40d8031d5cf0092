// Derives a scenario's phases from its file: a warm-up, one or more measured phases, and a window for the probes.
import type { ScenarioPhase } from "../run-plan.ts";
import type { ScenarioFields } from "./scenario-fields.ts";

/** In time order, without empty phases. The built-in ones are named warm-up, measure and probe. */
export function phasesOf({
  duration,
  phases,
  warmup,
  probes,
}: Pick<ScenarioFields, "duration" | "phases" | "warmup" | "probes">): readonly ScenarioPhase[] {
  const measured = phases ?? [{ name: "measure", durationMs: duration ?? 0, load: 1, recorded: true }];
  const windowMs = probes.timeToVisible?.windowMs ?? 0;
  const all: readonly ScenarioPhase[] = [
    { name: "warm-up", kind: "warm-up", durationMs: warmup, load: 1, recorded: false },
    ...measured.map((phase) => ({ ...phase, kind: "measure" as const })),
    { name: "probe", kind: "probe", durationMs: windowMs, load: 1, recorded: true },
  ];
  return all.filter(({ durationMs }) => durationMs > 0);
}
