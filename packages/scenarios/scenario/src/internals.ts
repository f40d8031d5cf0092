// What @kvorum/sampling, @kvorum/sweep and @kvorum/scripts share with the runner, so that all have one definition of each workload and
// metric.
//
// The dependency is narrow in one direction only. The runner knows sampling and scripts through ports (run/sampling-ports.ts,
// run/script-ports.ts), but they build on all of the following, so a change to any of it can change their results.

export { OPERATION_KINDS, type OperationKind } from "@kvorum/measurements";
export { BoundedDurations } from "./analysis/bounded-durations.ts";
export { peakExposureOf } from "./analysis/exposure.ts";
export type { Faults } from "./analysis/fault-periods.ts";
export { FaultPeriods } from "./analysis/fault-periods.ts";
export { findSaturation } from "./analysis/find-saturation.ts";
export { type Missed, MissedVersions } from "./analysis/missed-versions.ts";
export type { Omission } from "./analysis/omission.ts";
export { omittedSamplesOf } from "./analysis/omission.ts";
export { type OutageContext, outagesFrom } from "./analysis/outages.ts";
export { periodsBehind, recoveriesOf } from "./analysis/recoveries.ts";
export { type EntryLag, entryLagsOf } from "./analysis/region-tallies.ts";
export type { RunRecord } from "./analysis/run-record.ts";
export { timeOfLagAbove } from "./analysis/time-above.ts";
export type { Excess } from "./analysis/violations.ts";
export { excessOf, withViolation } from "./analysis/violations.ts";
export { visibilityOfCurve } from "./analysis/visibility.ts";
export type { Expectation } from "./expectation/expectation-schema.ts";
export { findPosition, intersectionOf, startingIn, unionOf } from "./intervals.ts";
export {
  CAUGHT_UP_MARGIN_MS,
  CDF_POINTS,
  DELAY_RESOLUTION_SHARE,
  FELL_BEHIND_MS,
  IN_FLIGHT_MAX,
  MACHINE_SATURATION,
  MISSED_VERSIONS_MAX,
  OPERATION_TIMEOUT_MS,
  PROBE_KEY_PART,
  PROBE_POLL_MS,
  PROBE_RETRY_MS,
  PROBE_TIMEOUT_MS,
  STALL,
  UNSCALED,
  VISIBILITY_PROBE_READS,
} from "./limits.ts";
export { isAbandoned, lastVersionstampOf } from "./recording/abandoned-branches.ts";
export type { MissingWrites } from "./recording/acknowledged-writes.ts";
export { AcknowledgedWrites, epochOf, indexOf } from "./recording/acknowledged-writes.ts";
export { worstReplica } from "./recording/cluster-sampler.ts";
export type { EventualRead } from "./recording/eventual-reads.ts";
export { JournalReader } from "./recording/journal-reader.ts";
export type { LinkLog } from "./recording/link-traffic.ts";
export { canSaturate, machineSaturationOf } from "./recording/machine-usage.ts";
export { RegionRecorder } from "./recording/region-recorder.ts";
export { type Position, ReplicaRecord } from "./recording/replica-record.ts";
export type { Recording, RecordingListener } from "./recording/run-recorder.ts";
export { INVALID_CALL, RunRecorder } from "./recording/run-recorder.ts";
export { lengthOf, type Quantity, type TimeAbove, type TimeAboveQuery } from "./recording/time-above-query.ts";
export { WorstPoints } from "./recording/worst-points.ts";
export type { Findings } from "./run/findings.ts";
export type { LoadPort, MetricContext, ResultsPort, SampledLoadOptions, StartSampling } from "./run/sampling-ports.ts";
export type {
  OpenOptions,
  ScriptLoad,
  ScriptPort,
  ScriptProgress,
  ScriptResults,
  ScriptResultsContext,
  ScriptRunOptions,
  ScriptsPort,
} from "./run/script-ports.ts";
export { type PlacedPhase, planRun, type RunPlan } from "./run-plan.ts";
export { workloadNamesOf } from "./schema/checked-scenario.ts";
export { PLAY } from "./schema/expectation-checks.ts";
export { cronJobName, QUEUE_HANDLER } from "./schema/job-names.ts";
export { preloadShareOf } from "./schema/scale.ts";
export type { Scenario } from "./schema/scenario-schema.ts";
export { findStartAtMs, formatDate } from "./schema/start-date.ts";
export type { Play } from "./stage.ts";
export { Timeline } from "./timeline/timeline.ts";
export { type ArrivalRate, expectedArrivals, type LoadPhase, RateCurve } from "./workload/arrivals.ts";
export { READ_KIND } from "./workload/consistency-schema.ts";
export { createKeyShares, type KeyShares } from "./workload/key-chooser.ts";
export { isSequential, type KvWorkload, kvKind, preloadedKeysOf } from "./workload/kinds/kv.ts";
export { ACTION_KIND, COUNT_OF, type KvAction, sharesOf } from "./workload/kinds/kv-mix.ts";
export { pick } from "./workload/pick.ts";
export type { ClientOperation } from "./workload/plan-operations.ts";
export { primaryRoundTripsOf } from "./workload/primary-round-trips.ts";
export type { AvailabilitySample } from "./workload/probes/availability-probe.ts";
export { sizesFrom } from "./workload/value-sizes.ts";
export type { ClientRequest, FunctionClient, FunctionPort } from "./workload/workload-driver.ts";
export { WorkloadDriver } from "./workload/workload-driver.ts";
export type { Workload } from "./workload/workload-schema.ts";
