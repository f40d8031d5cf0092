// Validates an expectation's references: its phase, clients in its region, its workload and count, its fault, its
// probe.

import { FUNCTION_COUNTS, metricOf } from "@kvorum/report";
import type { Expectation, TimeAboveExpectation } from "../expectation/expectation-schema.ts";
import { WORKLOAD_KINDS } from "../workload/workload-schema.ts";
import {
  type CheckedScenario,
  faultNamesOf,
  type ReportProblem,
  requireOneOf,
  workloadNamesOf,
} from "./checked-scenario.ts";
import { isJobName } from "./job-names.ts";
import type { ScenarioFields } from "./scenario-fields.ts";
import { regionsOfWorkload } from "./scenario-regions.ts";

/** The workload name under which a TypeScript scenario's play records its counts. */
export const PLAY = "play";

/** @param complain takes paths relative to the expectation */
export function checkExpectation(
  expectation: Expectation,
  checked: CheckedScenario,
  reportProblem: ReportProblem,
): void {
  const { scenario, plan, isPlayed } = checked;
  if ("phase" in expectation && expectation.phase !== undefined) {
    const recorded = plan.phases.flatMap((phase) => (phase.recorded ? [phase.name] : []));
    requireNamed("phase", recorded, { name: expectation.phase, what: "recorded phase" }, reportProblem);
  }
  if (
    "region" in expectation &&
    expectation.region !== undefined &&
    ["clients", "eventual-reads"].includes(metricOf(expectation).measuredBy) &&
    !isPlayed
  ) {
    const regions = clientRegionsOf(scenario);
    requireNamed("region", regions, { name: expectation.region, what: "client in region" }, reportProblem);
  }
  if ("fault" in expectation && expectation.fault !== undefined) {
    requireNamed("fault", faultNamesOf(scenario), { name: expectation.fault, what: "named fault" }, reportProblem);
  }
  if (expectation.metric === "workload") {
    checkCount(expectation, checked, reportProblem);
  }
  if (
    "workload" in expectation &&
    expectation.metric !== "workload" &&
    !(isPlayed && isJobName(expectation.workload))
  ) {
    checkFunction(expectation, scenario, reportProblem);
  }
  const hasRoutes = scenario.application !== undefined && scenario.workloads.some(({ kind }) => kind === "function");
  if ("route" in expectation && !hasRoutes) {
    reportProblem(["route"], "a route needs an `application`, and a function workload that calls app.fetch");
  }
  if (expectation.metric === "timeAboveMs") {
    checkTimeAbove(expectation, reportProblem);
  }
  checkMetric(expectation, checked, reportProblem);
  checkBounds(expectation, reportProblem);
}

/** Validates metrics that need a probe, or that are not per phase. */
function checkMetric(
  expectation: Expectation,
  { scenario: { probes }, isPlayed }: CheckedScenario,
  reportProblem: ReportProblem,
): void {
  const { metric } = expectation;
  const isOfTheAudit = metric === "staleReads.readYourWrites" || metric === "staleReads.monotonicReads";
  if (isOfTheAudit && expectation.phase !== undefined) {
    reportProblem(["phase"], `${metric} applies to the whole run: reads are not audited by phase`);
  }
  if (metric === "function.lost" && expectation.phase !== undefined) {
    reportProblem(["phase"], `${metric} applies to the whole run: writes are looked up once, at its end`);
  }
  if (metricOf(expectation).measuredBy === "probe" && probes.timeToVisible === undefined && !isPlayed) {
    reportProblem([], `${metric} needs probes.timeToVisible`);
  }
  if (metric.startsWith("outages.") && probes.availability === undefined) {
    reportProblem([], `${metric} needs probes.availability`);
  }
}

function checkTimeAbove({ of, threshold, interval }: TimeAboveExpectation, reportProblem: ReportProblem): void {
  if (of === "replicationLagMs" && interval !== undefined) {
    reportProblem(["interval"], "lag is known at every moment, so it has no interval");
  }
  if (of === "operations.failedPercent" && !(typeof threshold === "number" && threshold < 100)) {
    reportProblem(["threshold"], `the threshold of ${of} is a number below 100, found ${threshold}`);
  }
}

/** No metric is negative. A trivial bound on a percentile still requires samples; on a scalar it can never fail. */
function checkBounds(expectation: Expectation, reportProblem: ReportProblem): void {
  const { above, atLeast, below, atMost, equals, near } = expectation;
  const isOpenAbove = [below, atMost, equals, near].every((bound) => bound === undefined);
  const isOpenBelow = (atLeast ?? 0) <= 0 && (above ?? -1) < 0;
  const isBounded = atLeast !== undefined || above !== undefined;
  if (isBounded && isOpenBelow && isOpenAbove && !("percentile" in expectation)) {
    reportProblem([], `${expectation.metric} is never below 0: this expectation cannot fail`);
  }
}

/** A play's counts are known only after it has run. */
function checkCount(
  { workload, count }: Extract<Expectation, { readonly metric: "workload" }>,
  { scenario, isPlayed }: CheckedScenario,
  reportProblem: ReportProblem,
): void {
  const names = workloadNamesOf(scenario);
  requireNamed(
    "workload",
    [...names, ...(isPlayed ? [PLAY] : [])],
    { name: workload, what: "workload" },
    reportProblem,
  );
  const kind = scenario.workloads[names.indexOf(workload)]?.kind;
  if (kind === "function") {
    const metrics = ["functionMs", ...Object.keys(FUNCTION_COUNTS)].join(", ");
    reportProblem(["metric"], `a function workload has no counts; its metrics are ${metrics}`);
  } else if (kind !== undefined) {
    requireNamed(
      "count",
      WORKLOAD_KINDS[kind].counts,
      { name: count, what: `count of a ${kind} workload` },
      reportProblem,
    );
  }
}

function checkFunction(
  { workload, region }: { readonly workload: string; readonly region?: string | undefined },
  { workloads }: ScenarioFields,
  reportProblem: ReportProblem,
): void {
  const functions = workloads.filter((it) => it.kind === "function");
  const regions = functions.filter(({ name }) => name === workload).map(({ clientRegion }) => clientRegion);
  if (regions.length === 0) {
    const names = [...new Set(functions.map(({ name }) => name))];
    requireNamed("workload", names, { name: workload, what: "function workload" }, reportProblem);
  } else if (region !== undefined) {
    requireNamed("region", regions, { name: region, what: `${workload} in region` }, reportProblem);
  }
}

function requireNamed(
  field: string,
  names: readonly string[],
  wanted: { readonly name: string; readonly what: string },
  reportProblem: ReportProblem,
): void {
  requireOneOf(names, wanted, (message) => reportProblem([field], message));
}

function clientRegionsOf({ workloads }: ScenarioFields): readonly string[] {
  return [...new Set(workloads.flatMap((workload) => regionsOfWorkload(workload).map(({ name }) => name)))];
}
