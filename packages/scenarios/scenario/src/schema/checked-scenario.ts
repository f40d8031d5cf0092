// Shared by the validators of a scenario: name lookup and error reporting.
import type { RunPlan } from "../run-plan.ts";
import type { WrittenWorkload } from "../workload/workload-schema.ts";
import type { ScenarioFields } from "./scenario-fields.ts";

/** Reports a problem at a path relative to the validated part. */
export type ReportProblem = (path: readonly (string | number)[], message: string) => void;

/** The context of a validator. */
export interface CheckedScenario {
  readonly scenario: ScenarioFields;
  readonly plan: RunPlan;
  /** It has a play, which may use any region and needs no workloads. */
  readonly isPlayed: boolean;
}

/** The workloads' names, explicit or default. */
export function workloadNamesOf(scenario: { readonly workloads: readonly WrittenWorkload[] }): readonly string[] {
  return scenario.workloads.map(({ name, kind }, i) => name ?? `${kind}-${i + 1}`);
}

/** Reports an unknown name, listing the valid ones. */
export function requireOneOf(
  names: readonly string[],
  { name, what }: { readonly name: string; readonly what: string },
  reportProblem: (message: string) => void,
): void {
  if (!names.includes(name)) {
    reportProblem(`there is no ${what} ${JSON.stringify(name)}; there are ${names.join(", ") || "none"}`);
  }
}

/** The names of the steps, which expectations and conditions refer to. */
export function faultNamesOf({ timeline }: Pick<ScenarioFields, "timeline">): readonly string[] {
  return timeline.flatMap((step) => (step.kind !== "random" && step.name !== undefined ? [step.name] : []));
}
