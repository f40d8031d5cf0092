// What a reader must know about a run's model before using its results.

import { describeEstimates, describeLatencyTable, type Topology } from "@kvorum/wan";
import { PLAUSIBLE_OPERATIONS_PER_SECOND } from "../limits.ts";
import type { RunPlan } from "../schema/run-plan.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { expectedArrivals } from "../workload/arrivals.ts";
import { primaryRoundTripsOf } from "../workload/primary-round-trips.ts";
import type { Findings } from "./findings.ts";

const UNFINISHED_SCRIPT_WARNING =
  "The script did not await some of its reads or writes, and they were in flight when the run ended. " +
  "The code after them, including any assertion, did not run. Await them before the script returns.";

export function warningsOf(
  scenario: Scenario,
  topology: Topology,
  { plan, mode, recorder, reconnections, notes }: Findings,
): readonly string[] {
  const clients = recorder.regions.map(({ region }) => region);
  return [
    ...(mode === "sim" && topology.machine === undefined ? rateWarnings(scenario, plan) : []),
    ...reconnectionWarnings(reconnections),
    ...(notes.pending.count > 0 ? [UNFINISHED_SCRIPT_WARNING] : []),
    ...[describeLatencyTable(topology, clients), describeEstimates(topology, clients)].filter((it) => it !== null),
  ];
}

function reconnectionWarnings(regions: Findings["reconnections"]): readonly string[] {
  const counts = regions.map(
    ({ region, calls, reconnected }) =>
      `${reconnected.toLocaleString("en-US")} of ${calls.toLocaleString("en-US")} in ${region}`,
  );
  return counts.length === 0
    ? []
    : [`Some calls took one more round trip to reconnect, because their client had been idle: ${counts.join(", ")}.`];
}

function rateWarnings({ workloads }: Scenario, { phases }: RunPlan): readonly string[] {
  const peaks = phases.map((phase) =>
    workloads.reduce(
      (sum, it) => sum + expectedArrivals(it, [phase]).perSecondMax * primaryRoundTripsOf(it).toPrimary,
      0,
    ),
  );
  const peak = Math.round(Math.max(...peaks));
  return peak <= PLAUSIBLE_OPERATIONS_PER_SECOND
    ? []
    : [
        `The leader gets up to ${peak.toLocaleString("en-US")} operations per second, and a real one serves about ${PLAUSIBLE_OPERATIONS_PER_SECOND.toLocaleString("en-US")}. ` +
          "Its CPU and disk are unlimited here: give the topology the machine that kvorum fidelity --calibrate measures.",
      ];
}
