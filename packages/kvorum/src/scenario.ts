// kvorum/scenario: the API for writing scenarios in TypeScript.
import { refuseDirectRun } from "./direct-run.ts";

export {
  type CertificateSummary,
  defineScenario,
  type FaultAction,
  type FaultEffect,
  type PlayedScenario,
  type Scenario,
  type ScenarioClock,
  type ScenarioInput,
  type ScenarioKv,
  type ScriptApps,
  type ScriptHook,
  type Stage,
  type StageCheck,
  type StageProbe,
  type WorkloadFunction,
  type WorkloadOperation,
} from "@kvorum/scenario";

refuseDirectRun();
