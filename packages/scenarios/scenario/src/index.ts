export type {
  CertificateSummary,
  ClusterClock as ScenarioClock,
  ClusterKv as ScenarioKv,
  FaultAction,
  FaultEffect,
} from "@kvorum/cluster";
export {
  answerOf,
  type Check,
  type Comparison,
  compareReports,
  formatReportTable,
  formatVerdict,
  isLinkAsConfigured,
  isReportOk,
  type LinkRow,
  outcomeOf,
  paragraphText,
  type RegionRow,
  type Report,
  type ReportPaths,
  type ReportTableOptions,
  reportSchema,
  type TwoSampleDistance,
  twoSampleDistance,
  type Verdict,
  withVerdicts,
  worstVerdict,
  writeReport,
} from "@kvorum/report";
export { type PlaceTrace, spaceTimeOf, tracesOf } from "./analysis/space-time.ts";
export { formatExpectation } from "./expectation/verify-expectation.ts";
export { type Fidelity, type FidelityRow, verifyFidelity } from "./fidelity/verify-fidelity.ts";
export { findPosition } from "./intervals.ts";
export { MACHINE_SATURATION } from "./limits.ts";
export { defineScenario, loadScenario, type PlayedScenario } from "./loading/parse-scenario.ts";
export { abandonedBranches } from "./recording/abandoned-branches.ts";
export { type Acknowledgement, indexOf } from "./recording/acknowledged-writes.ts";
export { measureLinks } from "./run/measure-links.ts";
export type { LiveRegion, Progress, RunStep } from "./run/progress.ts";
export { requireScale } from "./run/require-scale.ts";
export { type RunOptions, runScenario } from "./run/run-scenario.ts";
export { suspendedRunError } from "./run/suspension-guard.ts";
export type { ScenarioInput } from "./schema/scenario-fields.ts";
export { findRegionProblems, withClientsOf } from "./schema/scenario-regions.ts";
export { type Scenario, scenarioJsonSchema } from "./schema/scenario-schema.ts";
export type { ScriptHook } from "./schema/script-hook.ts";
export { requireStartDate } from "./schema/start-date.ts";
export {
  type FailedSeed,
  formatSeedRange,
  type SeedRange,
  type SeedSummary,
  seedExceptionLines,
  summarizeSeeds,
} from "./seeds/summarize-seeds.ts";
export type { Stage, StageCheck, StageProbe } from "./stage.ts";
export { describeCondition } from "./timeline/condition.ts";
export type { WorkloadFunction, WorkloadOperation } from "./workload/kinds/function.ts";
export type { ScriptApps } from "./workload/script-apps.ts";
export { WORKLOAD_KINDS } from "./workload/workload-schema.ts";
export { trafficSchema, workloadsFromTraffic } from "./workload/workloads-from-traffic.ts";
