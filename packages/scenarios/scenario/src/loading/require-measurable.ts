// Refuses an expectation for which no run of its scenario can have a result. What a script's own code may do counts as possible.
import { formatList, KvorumError } from "@kvorum/base";
import { OPERATION_KINDS, type OperationKind } from "@kvorum/measurements";
import { metricOf } from "@kvorum/report";
import type { Topology } from "@kvorum/wan";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { regionsOfWorkload } from "../schema/scenario-regions.ts";
import { READ_KIND } from "../workload/consistency-schema.ts";
import { ACTION_KIND, type KvAction, sharesOf } from "../workload/kinds/kv-mix.ts";
import type { Workload } from "../workload/workload-schema.ts";
import { type LoadedScenario, shownPath } from "./load-scenario-file.ts";
import { hasForcedFailover } from "./require-capabilities.ts";

/** A running cluster may have other regions than the scenario's topology, and other clients that write. */
interface RunningCluster {
  readonly topology: Topology;
  readonly learnerRegions: readonly string[];
}

const READS = Object.values(READ_KIND);
/** What a workload of each kind can measure with some of its settings. */
const OPERATIONS: Readonly<Record<Exclude<Workload["kind"], "kv">, readonly OperationKind[]>> = {
  bank: ["transaction", ...READS],
  counter: ["write", "transaction"],
  database: ["transaction"],
  expiry: ["write", "transaction"],
  function: OPERATION_KINDS,
  queue: ["write", "queueDelivery"],
  register: ["write", "transaction", "list", ...READS],
  traveller: ["write", ...READS],
  watch: ["write", "watch"],
};

/** @throws KvorumError invalid_config — one line per expectation */
export function requireMeasurable(loaded: LoadedScenario, cluster?: RunningCluster): void {
  const problems = findUnmeasurable(loaded, cluster);
  if (problems.length > 0) {
    throw new KvorumError("invalid_config", problems.join("\n"), { details: { problems } });
  }
}

/** A sweep may vary what can be measured, such as the primary region. @throws as requireMeasurable, if every point has such an expectation too */
export function requireMeasurableAtSome(loaded: LoadedScenario, points: readonly LoadedScenario[]): void {
  if (points.every((point) => findUnmeasurable(point).length > 0)) {
    requireMeasurable(loaded);
  }
}

function findUnmeasurable(loaded: LoadedScenario, cluster?: RunningCluster): readonly string[] {
  return loaded.scenario.expectations.flatMap((expectation, i) => {
    const obstacle =
      findReplicaObstacle(expectation, loaded, cluster) ??
      (loaded.hasOwnSteps ? null : (findClientObstacle(expectation, loaded) ?? findFaultObstacle(expectation, loaded)));
    return obstacle === null
      ? []
      : `${shownPath(loaded.file)}: expectations.${i}: ${expectation.metric} can never be measured: ${obstacle}`;
  });
}

function findReplicaObstacle(
  expectation: Expectation,
  loaded: LoadedScenario,
  cluster?: RunningCluster,
): string | null {
  const { measuredBy, endsAt } = metricOf(expectation);
  if (!(measuredBy === "replicas" && "region" in expectation && expectation.region !== undefined)) {
    return null;
  }
  const { region } = expectation;
  const { timeline, workloads, probes } = loaded.scenario;
  const { regions, primaryRegion } = (cluster ?? loaded).topology;
  const all: readonly string[] = regions.map((it) => it.region);
  const mayFailOver =
    loaded.hasOwnSteps ||
    timeline.some((it) => (it.kind === "random" ? it.kinds : [it.fault.kind]).includes("failover"));
  const lagging = mayFailOver ? all : (cluster?.learnerRegions ?? all.filter((it) => it !== primaryRegion));
  if (!lagging.includes(region)) {
    const found = all.includes(region) ? "is the primary region" : "has no datacenter";
    return `${region} ${found}; ${lagging.length === 0 ? "add a second region" : `use one of ${lagging.join(", ")}`}`;
  }
  // An election commits an entry too.
  const mayCommit =
    cluster !== undefined ||
    loaded.play !== null ||
    timeline.length > 0 ||
    Object.values(probes).some((probe) => probe !== undefined) ||
    workloads.flatMap(operationsOf).some((kind) => kind === "write" || kind === "transaction");
  return mayCommit || endsAt === null ? null : `nothing writes; the workloads measure only ${metricsText(workloads)}`;
}

function findClientObstacle(expectation: Expectation, { scenario, topology, play }: LoadedScenario): string | null {
  const metric = "of" in expectation ? expectation.of : expectation.metric;
  const kind = OPERATION_KINDS.find((it) => metric.startsWith(`${it}Ms`));
  const region = "region" in expectation ? expectation.region : undefined;
  // A count of zero is a result. A script's cron jobs and queue handlers may run in the primary region.
  const isCount = "percentile" in expectation && expectation.percentile === "count";
  const mayHaveJobs = play !== null && (region === topology.primaryRegion || scenario.application !== undefined);
  const needsClients = kind !== undefined || metricOf(expectation).measuredBy === "eventual-reads";
  if (region === undefined || isCount || mayHaveJobs || !needsClients) {
    return null;
  }
  const regionsOf = (workload: Workload): readonly string[] => regionsOfWorkload(workload).map(({ name }) => name);
  const own = scenario.workloads.filter((it) => regionsOf(it).includes(region));
  if (own.length === 0) {
    const others = [...new Set(scenario.workloads.flatMap(regionsOf))];
    return `${region} has no workload; add one${others.length === 0 ? "" : `, or use one of ${others.join(", ")}`}`;
  }
  return own.some((it) => (kind === undefined ? mayReadEventually(it) : operationsOf(it).includes(kind)))
    ? null
    : `the workloads in ${region} measure only ${metricsText(own)}`;
}

function findFaultObstacle(expectation: Expectation, { scenario }: LoadedScenario): string | null {
  const { measuredBy } = metricOf(expectation);
  if (measuredBy === "faults" && scenario.timeline.length === 0) {
    return "the timeline has no fault; add one, or use replicationLagMs";
  }
  return measuredBy === "forced-failovers" && !hasForcedFailover(scenario)
    ? "the timeline has no forced failover; add one, or use durability.lost"
    : null;
}

function operationsOf(workload: Workload): readonly OperationKind[] {
  return workload.kind === "kv"
    ? Object.entries(sharesOf(workload)).flatMap(([action, share]) =>
        share > 0 ? ACTION_KIND[action as KvAction] : [],
      )
    : OPERATIONS[workload.kind];
}

/** Another kind may make such reads within its operations. */
function mayReadEventually(workload: Workload): boolean {
  return (
    workload.kind !== "kv" ||
    operationsOf(workload).some(
      (it) => it === "eventualRead" || (it === "list" && workload.listConsistency === "eventual"),
    )
  );
}

function metricsText(workloads: readonly Workload[]): string {
  return formatList([...new Set(workloads.flatMap(operationsOf))].map((kind) => `${kind}Ms`));
}
