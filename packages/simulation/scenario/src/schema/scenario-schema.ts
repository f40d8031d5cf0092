// The schema of a scenario: its fields, the checks across them, and the form that the runner takes.
import { z } from "zod";
import { addFigureAlias } from "../expectation/expectation-schema.ts";
import { phasesOf } from "./phases.ts";
import { planRun } from "./run-plan.ts";
import { scalingOf } from "./scale.ts";
import { checkScenario } from "./scenario-checks.ts";
import { type ScenarioFields, scenarioFields } from "./scenario-fields.ts";

/** The schema of a scenario file; its input is what people write, its output has every default and ms. */
export const scenarioSchema = scenarioFields
  .superRefine((fields, context) => checkScenario(fields, context, false))
  .transform(scenarioFrom);

/** The same for a TypeScript scenario with a play. */
export const playedScenarioSchema = scenarioFields
  .superRefine((fields, context) => checkScenario(fields, context, true))
  .transform(scenarioFrom);

/** A scenario as the runner takes it: validated, defaults filled in, durations in ms, at least one phase. */
export type Scenario = Readonly<z.output<typeof scenarioSchema>>;

/** JSON Schema (draft 2020-12) of a scenario file, for editors. */
export function scenarioJsonSchema(): Readonly<Record<string, unknown>> {
  return z.toJSONSchema(scenarioSchema, {
    io: "input",
    override: ({ jsonSchema }) => {
      delete jsonSchema.readOnly;
      addFigureAlias(jsonSchema);
    },
  });
}

function scenarioFrom(fields: ScenarioFields) {
  const { duration, warmup, regionLease, operationsOpenMax, adversary, ...rest } = fields;
  const phases = phasesOf(fields);
  return {
    ...rest,
    regionLeaseMs: regionLease ?? null,
    operationsOpenMax: operationsOpenMax ?? null,
    adversaryMs: adversary ?? null,
    phases,
    ...scalingOf({ scenario: fields, plan: planRun({ phases }) }),
  };
}
