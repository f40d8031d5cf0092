// Human-readable descriptions of a scenario's parts.

import { counted, formatCount, formatExactMs, formatNumber } from "@kvorum/base";
import { labelPlannedFault, type PlannedFault } from "@kvorum/cluster";
import { describeCondition, formatExpectation, type Scenario, WORKLOAD_KINDS } from "@kvorum/scenario";

type Workload = Scenario["workloads"][number];
type TimelineStep = Scenario["timeline"][number];

/** A longer ramp is described by its range. */
const LISTED_POINTS_MAX = 12;

/** Duration of the load phases only: that of the other steps is not known in advance. */
export function durationMsOf({ phases }: Scenario): number {
  return phases.reduce((sum, { durationMs }) => sum + durationMs, 0);
}

export function phaseText({ durationMs, load, recorded }: Scenario["phases"][number]): string {
  const notes = [load === 1 ? "" : `${load} times the load`, recorded ? "" : "not recorded"];
  return [formatExactMs(durationMs), ...notes.filter((note) => note !== "")].join(", ");
}

/** A workload's rate and description: `30 a second from 2 clients in us-east4: …`. */
export function workloadText(workload: Workload): string {
  const { clients, clientRegion, phases } = workload;
  const who = `${counted(clients, "client")} in ${clientRegion}`;
  const when = phases === undefined ? "" : `, in ${phases.join(" and ")}`;
  return `${rateText(workload)} from ${who}${when}: ${WORKLOAD_KINDS[workload.kind].describe(workload)}`;
}

function rateText({ ratePerSecond, ramp = [], rampRepeatsEvery }: Workload): string {
  const period = rampRepeatsEvery === undefined ? "" : `, repeated every ${formatExactMs(rampRepeatsEvery)},`;
  const source = "file" in ramp ? ` of ${ramp.file}` : "";
  const rates = ("file" in ramp ? (ramp.read?.points ?? []) : ramp).map((point) => point.ratePerSecond);
  if (rates.length > LISTED_POINTS_MAX || source !== "") {
    const [least, most] = [Math.min(...rates), Math.max(...rates)].map((rate) => formatNumber(rate));
    return `${least} to ${most} a second in ${formatCount(rates.length, "point")}${source}${period}`;
  }
  return `${ratePerSecond ?? rates.join(" → ")} a second${period}`;
}

export function stepText(step: TimelineStep): string {
  switch (step.kind) {
    case "timed": {
      const { atMs, everyMs, times } = step;
      const howOften = times === null ? "until the load ends" : `${times} times`;
      const again = everyMs === null ? "" : `, ${howOften}, every ${formatExactMs(everyMs)}`;
      return `at ${formatExactMs(atMs)}${again}: ${faultText(step)}`;
    }
    case "conditional": {
      const { when, afterMs, times } = step;
      const after = afterMs === 0 ? "" : `, ${formatExactMs(afterMs)} later`;
      const again = times === 1 ? "" : `, ${times} times`;
      return `when ${describeCondition(when)}${after}${again}: ${faultText(step)}`;
    }
    case "random":
      return `${step.count} drawn from the seed between ${formatExactMs(step.fromMs)} and ${formatExactMs(step.untilMs)}: ${step.kinds.join(", ")}, for ${formatExactMs(step.forMs)} each`;
  }
}

function faultText({ fault, forMs }: { readonly fault: PlannedFault; readonly forMs: number | null }): string {
  const { target, detail } = labelPlannedFault(fault);
  const parts = [
    `${fault.kind} ${"to" in fault ? "to " : ""}${target}`,
    detail,
    forMs === null ? "" : `for ${formatExactMs(forMs)}`,
  ];
  return parts.filter((part) => part !== "").join(", ");
}

export function expectationTexts({ expectations }: Scenario): readonly string[] {
  return expectations.map(formatExpectation);
}
