// Parses and validates a scenario. Errors give the location of each problem.

import { KvorumError } from "@kvorum/base";
import { parseYamlFile, schemaProblems } from "@kvorum/wan";
import type { ReadRateTable } from "../schema/ramp-files.ts";
import type { ScenarioInput } from "../schema/scenario-fields.ts";
import { type Scenario, scenarioSchemaOf } from "../schema/scenario-schema.ts";
import type { ScriptHook } from "../schema/script-hook.ts";
import type { Stage } from "../stage.ts";
import type { WorkloadFunction } from "../workload/kinds/function.ts";

/**
 * Parses a YAML scenario.
 * @param fileName the prefix of line and column in errors
 * @throws KvorumError invalid_config — invalid YAML, an unknown field, a wrong type, or conflicting fields;
 *   one line per problem, each `file:line:column: path: message`
 */
export function loadScenario(text: string, fileName = "scenario.yaml"): Scenario {
  return scenarioFromYaml(parseYamlFile(text, fileName));
}

/** @throws KvorumError invalid_config */
export function scenarioFromYaml(file: ReturnType<typeof parseYamlFile>, readTable?: ReadRateTable): Scenario {
  const parsed = scenarioSchemaOf({ isPlayed: false, readTable }).safeParse(file.value);
  if (!parsed.success) {
    throw file.errorOf(schemaProblems(parsed.error.issues, file.value));
  }
  return parsed.data;
}

/** A TypeScript scenario: the same fields as in YAML, plus a `play` function. */
export interface PlayedScenario {
  readonly scenario: Scenario;
  /** The input as written, which a sweep varies. */
  readonly input: ScenarioInput;
  /** Does nothing if the scenario was defined without one. */
  readonly play: (stage: Stage) => Promise<void>;
}

export const NO_PLAY: PlayedScenario["play"] = () => Promise.resolve();

/** A workload whose function gets the application. */
export type ScriptWorkload<App, Workload = NonNullable<ScenarioInput["workloads"]>[number]> = Workload extends {
  readonly kind: "function";
}
  ? Omit<Workload, "run"> & { readonly run: WorkloadFunction<App> }
  : Workload;

/**
 * What a function gets as `app`. Unless it exports `fetch`, that is a client of its server. Within a call such as `regions.map(…)`,
 * TypeScript has not inferred `App` yet, so it is unchecked there.
 */
// biome-ignore lint/suspicious/noExplicitAny: `never` would reject every use
export type ScriptApp<App, Unchecked = any> = [App] extends [never]
  ? Unchecked
  : App extends object
    ? "fetch" extends keyof App
      ? App
      : App & { fetch(input: Request | URL | string, init?: RequestInit): Promise<Response> }
    : App;

/** The settings of a script. `App` is what its `application` imports. */
export type ScriptInput<App> = Omit<ScenarioInput, "application" | "setup" | "teardown" | "workloads"> & {
  readonly application?: (() => Promise<App>) | undefined;
  readonly setup?: ScriptHook<ScriptApp<NoInfer<App>>> | undefined;
  readonly teardown?: ScriptHook<ScriptApp<NoInfer<App>>> | undefined;
  readonly workloads?: readonly ScriptWorkload<ScriptApp<NoInfer<App>>>[] | undefined;
};

/**
 * Defines a TypeScript scenario. A file in scenarios/ exports the result as `scenario`.
 * @param play runs once, beside the workloads, from the start of the load
 * @throws KvorumError invalid_config — the input does not match the schema of a scenario file
 * @example
 * export const scenario = defineScenario({
 *   name: "cart",
 *   duration: "10s",
 *   workloads: [
 *     { kind: "function", name: "add", clientRegion: "asia-southeast1", ratePerSecond: 5, run: (kv) => kv.set(["a"], 1) },
 *   ],
 * });
 */
export function defineScenario<App = unknown>(
  input: ScriptInput<App>,
  play?: (stage: Stage<ScriptApp<App>>) => Promise<void>,
): PlayedScenario;
export function defineScenario(input: ScenarioInput, play?: PlayedScenario["play"]): PlayedScenario {
  const script = { input, play: play ?? NO_PLAY };
  if (!hasRampFile(input)) {
    return { scenario: scenarioFromInput(input), ...script };
  }
  // Only the loader of the module knows the directory of its files, and validates the input with them.
  return {
    get scenario() {
      return scenarioFromInput(input);
    },
    ...script,
  };
}

/** The input may be anything, since it is not validated yet. */
export function hasRampFile(input: ScenarioInput | undefined): boolean {
  return Array.isArray(input?.workloads) && input.workloads.some((workload) => workload?.ramp?.file !== undefined);
}

/** Of a TypeScript scenario. @throws KvorumError invalid_config */
export function scenarioFromInput(input: ScenarioInput, readTable?: ReadRateTable): Scenario {
  const parsed = scenarioSchemaOf({ isPlayed: true, readTable }).safeParse(input);
  if (!parsed.success) {
    const problems = schemaProblems(parsed.error.issues, input).map(({ message }) => message);
    throw new KvorumError("invalid_config", `scenario ${input.name}: ${problems.join("\n")}`);
  }
  return parsed.data;
}
