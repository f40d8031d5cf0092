// Whether a run tested a user's code only against the network's lag, which is the least that a replica can have.
import { metricOf, type Report } from "@kvorum/report";
import type { Expectation } from "../expectation/expectation-schema.ts";
import { isBuiltIn } from "./find-scenario.ts";
import type { LoadedScenario } from "./load-scenario-file.ts";

export function isBestCaseLag(report: Report, { file, scenario }: LoadedScenario): boolean {
  const { topology, readsServed = [], faults, conditions } = report;
  const replicaRegions = topology.regions
    .filter(({ datacenters }) => datacenters.every(({ role }) => role === "learner"))
    .map(({ region }) => region);
  return (
    !isBuiltIn(file) &&
    readsServed.some(({ region, eventualOfScript }) => eventualOfScript > 0 && replicaRegions.includes(region)) &&
    !topology.regions.some(({ replicationDelayMs }) => replicationDelayMs) &&
    !scenario.adversaryMs &&
    faults.length === 0 &&
    // The faults and the adversary of a running cluster.
    conditions === undefined &&
    !scenario.expectations.some(isBoundOnLag)
  );
}

/** A script with such a bound measures the lag, and does not test its code against it. */
function isBoundOnLag(expectation: Expectation): boolean {
  const { endsAt, measuredBy } = metricOf(expectation);
  return endsAt !== null || measuredBy === "probe";
}
