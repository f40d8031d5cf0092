// What @kvorum/sampling and @kvorum/sweep share with the runner, so that all have one definition of each workload and metric.
//
// The dependency is narrow in one direction only. The runner knows sampling through two ports (run/sampling-ports.ts), but sampling
// builds on all of the following, so a change to any of it can change sampled results.

export { OPERATION_KINDS, type OperationKind } from "@kvorum/measurements";
export { peakExposureOf } from "./analysis/exposure.ts";
export { findSaturation } from "./analysis/find-saturation.ts";
export { type Missed, MissedVersions } from "./analysis/missed-versions.ts";
export { type OutageContext, outagesFrom } from "./analysis/outages.ts";
export { periodsBehind, recoveriesOf } from "./analysis/recoveries.ts";
export { type EntryLag, entryLagsOf } from "./analysis/region-tallies.ts";
export type { RunRecord } from "./analysis/run-record.ts";
export { timeOfLagAbove } from "./analysis/time-above.ts";
export { visibilityOfCurve } from "./analysis/visibility.ts";
export { findPosition, intersectionOf, startingIn, unionOf } from "./intervals.ts";
export {
  CAUGHT_UP_MARGIN_MS,
  CDF_POINTS,
  FELL_BEHIND_MS,
  IN_FLIGHT_MAX,
  MACHINE_SATURATION,
  MISSED_VERSIONS_MAX,
  OPERATION_TIMEOUT_MS,
  PROBE_TIMEOUT_MS,
  UNSCALED,
  VISIBILITY_PROBE_READS,
} from "./limits.ts";
export { AcknowledgedWrites, epochOf, indexOf } from "./recording/acknowledged-writes.ts";
export { worstReplica } from "./recording/cluster-sampler.ts";
export type { EventualRead } from "./recording/eventual-reads.ts";
export { JournalReader } from "./recording/journal-reader.ts";
export type { LinkLog } from "./recording/link-traffic.ts";
export { canSaturate, machineSaturationOf } from "./recording/machine-usage.ts";
export { type Position, ReplicaRecord } from "./recording/replica-record.ts";
export type { RecordingListener } from "./recording/run-recorder.ts";
export { lengthOf, type Quantity, type TimeAbove, type TimeAboveQuery } from "./recording/time-above-query.ts";
export { WorstPoints } from "./recording/worst-points.ts";
export type { Findings } from "./run/findings.ts";
export type { LoadPort, MetricContext, ResultsPort, SampledLoadOptions, StartSampling } from "./run/sampling-ports.ts";
export { type PlacedPhase, planRun, type RunPlan } from "./run-plan.ts";
export { workloadNamesOf } from "./schema/checked-scenario.ts";
export { preloadShareOf } from "./schema/scale.ts";
export type { Scenario } from "./schema/scenario-schema.ts";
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
export { WorkloadDriver } from "./workload/workload-driver.ts";
export type { Workload } from "./workload/workload-schema.ts";
