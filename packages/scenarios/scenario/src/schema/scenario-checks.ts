// Cross-field validation of a scenario. Each problem is reported at its field.
import { formatDuration } from "@kvorum/base";
import { DURATION_MS_MAX, RAMP_REPEATED_POINTS_MAX, RATE_PER_SECOND_MAX, WORKLOADS_MAX } from "../limits.ts";
import { planRun } from "../run-plan.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { pointsOf } from "../workload/load-schema.ts";
import { type CheckedScenario, type ReportProblem, requireOneOf, workloadNamesOf } from "./checked-scenario.ts";
import { checkExpectation } from "./expectation-checks.ts";
import { phasesOf } from "./phases.ts";
import { checkScale } from "./scale.ts";
import type { ScenarioFields } from "./scenario-fields.ts";
import { checkTimeline } from "./timeline-checks.ts";
import { checkWriteRates } from "./volume.ts";

export function checkScenario(scenario: ScenarioFields, reportProblem: ReportProblem, isPlayed: boolean): void {
  const checked = { scenario, plan: planRun({ phases: phasesOf(scenario) }), isPlayed };
  checkLength(checked, reportProblem);
  checkPhases(checked, reportProblem);
  checkWork(checked, reportProblem);
  if (checkRamps(checked, reportProblem)) {
    checkRates(checked, reportProblem);
  }
  checkTimeline(checked, reportProblem);
  for (const [index, expectation] of scenario.expectations.entries()) {
    checkExpectation(expectation, checked, (path, message) => reportProblem(["expectations", index, ...path], message));
  }
}

function checkLength({ scenario, plan }: CheckedScenario, reportProblem: ReportProblem): void {
  if ((scenario.duration === undefined) === (scenario.phases === undefined)) {
    const found = scenario.duration === undefined ? "neither" : "both";
    reportProblem(
      scenario.phases === undefined ? [] : ["phases"],
      `a scenario has a duration or phases, found ${found}`,
    );
  }
  if (plan.totalMs > DURATION_MS_MAX) {
    reportProblem(
      [],
      `a scenario takes at most ${formatDuration(DURATION_MS_MAX)}, found ${formatDuration(plan.totalMs)}`,
    );
  }
}

function checkPhases({ scenario, plan }: CheckedScenario, reportProblem: ReportProblem): void {
  const names = plan.phases.map(({ name }) => name);
  for (const [index, { name }] of (scenario.phases ?? []).entries()) {
    if (names.indexOf(name) < names.lastIndexOf(name)) {
      reportProblem(["phases", index, "name"], `two phases are called ${name}`);
    }
  }
  for (const [index, { phases = [] }] of scenario.workloads.entries()) {
    for (const [position, name] of phases.entries()) {
      const reportHere = (message: string) => reportProblem(["workloads", index, "phases", position], message);
      requireOneOf(names, { name, what: "phase" }, reportHere);
    }
  }
}

function checkWork({ scenario, isPlayed }: CheckedScenario, reportProblem: ReportProblem): void {
  const { workloads, probes } = scenario;
  if (!isPlayed && workloads.length === 0 && probes.timeToVisible === undefined && probes.availability === undefined) {
    reportProblem(["workloads"], "a scenario needs workloads or probes");
  }
  if (workloads.length > WORKLOADS_MAX) {
    reportProblem(
      ["workloads"],
      `at most ${WORKLOADS_MAX} of them, counted once per region; found ${workloads.length}`,
    );
  }
  if (scenario.importMetaMain !== undefined && scenario.application === undefined) {
    reportProblem(["importMetaMain"], "it applies to a script's `application`, found none");
  }
  const names = workloadNamesOf(scenario);
  for (const [index, { kind }] of workloads.entries()) {
    const first = names.indexOf(names[index] ?? "");
    // Function workloads of one name share the rows of the report, one per region.
    if (first < index && !(kind === "function" && workloads[first]?.kind === "function")) {
      reportProblem(["workloads", index, "name"], `two workloads are called ${names[index]}`);
    }
  }
}

function checkRates(checked: CheckedScenario, reportProblem: ReportProblem): void {
  const { scenario, plan } = checked;
  const expected = scenario.workloads.map((workload) => expectedArrivals(workload, plan.phases));
  for (const [index, { perSecondMax }] of expected.entries()) {
    if (!(perSecondMax <= RATE_PER_SECOND_MAX)) {
      const { ramp } = scenario.workloads[index] ?? {};
      const found = `${Math.round(perSecondMax)} operations per second with ${ramp !== undefined && "file" in ramp ? `the per and multiplier of its ramp and ` : ""}the load of its phase`;
      reportProblem(["workloads", index], `${found}, the limit is ${RATE_PER_SECOND_MAX}`);
    }
  }
  if (expected.every(({ perSecondMax }) => perSecondMax <= RATE_PER_SECOND_MAX)) {
    checkWriteRates(checked, reportProblem);
    checkScale(checked, reportProblem);
  }
}

/** @returns whether they are valid */
function checkRamps({ scenario, plan }: CheckedScenario, reportProblem: ReportProblem): boolean {
  const problems = scenario.workloads.flatMap(({ ramp, rampRepeatsEvery: periodMs }, index) => {
    if (periodMs === undefined) {
      return [];
    }
    const points = pointsOf(ramp);
    const repeatsMax = Math.floor(RAMP_REPEATED_POINTS_MAX / points.length);
    const problem =
      (points.at(-1)?.atMs ?? periodMs) >= periodMs
        ? "it needs a ramp whose last point is before the end of the period"
        : plan.totalMs / periodMs > repeatsMax &&
          `a ramp of ${points.length} points repeats at most ${repeatsMax} times`;
    return problem ? [{ index, problem }] : [];
  });
  for (const { index, problem } of problems) {
    reportProblem(["workloads", index, "rampRepeatsEvery"], problem);
  }
  return problems.length === 0;
}
