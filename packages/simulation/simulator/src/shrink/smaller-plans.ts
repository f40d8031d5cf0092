// Ways to make a run's plan smaller, each one step, the largest first.
import type { DatacenterId } from "@kvorum/base";
import { datacentersOf, type RegionPlacement, type Topology } from "@kvorum/wan";
import { placesOf, type TimedFault } from "../faults/timed-fault.ts";
import type { RunPlan } from "../run/run-plan.ts";

/** Of the safety phase, after one cut. */
const SHARES_KEPT: readonly number[] = [0.5, 0.75, 0.9, 0.97];

/**
 * Shortens the safety phase and drops whatever starts after it. The failure may also show sooner: once the replicas
 * must converge, checks find errors that were latent.
 */
export function endingEarlier(plan: RunPlan): readonly RunPlan[] {
  return SHARES_KEPT.map((share) => {
    const safetyMs = Math.ceil(plan.safetyMs * share);
    return { ...plan, safetyMs, faults: plan.faults.filter(({ atMs }) => atMs < safetyMs) };
  });
}

/** Plans without one region or one datacenter, and without what refers to it. The last voter is never removed. */
export function withoutPlaces(plan: RunPlan): readonly RunPlan[] {
  const regions = plan.topology.regions.map(({ datacenters }) => datacenters);
  const single = datacentersOf(plan.topology).map((datacenter) => [datacenter]);
  return [...regions, ...single].flatMap((datacenters) => {
    const topology = without(plan.topology, datacenters);
    return topology === null ? [] : [restrictedTo(topology, plan)];
  });
}

/** Plans with exact clocks, fewer client operations, or one fault half as long. */
export function simplified(plan: RunPlan): readonly RunPlan[] {
  const rightClocks = Object.keys(plan.clocks).length === 0 ? [] : [{ ...plan, clocks: {} }];
  const shorterFaults = plan.faults.flatMap((fault, at) =>
    fault.durationMs < 2
      ? []
      : [{ ...plan, faults: plan.faults.with(at, { ...fault, durationMs: Math.round(fault.durationMs / 2) }) }],
  );
  return [...rightClocks, ...withFewerOperations(plan), ...shorterFaults];
}

/** At most one operation per workload, or two, or four, and so on. */
function withFewerOperations(plan: RunPlan): readonly RunPlan[] {
  const { operationsMax = plan.safetyMs / 100 } = plan; // no workload is drawn with ten operations a second
  return Array.from({ length: Math.ceil(Math.log2(operationsMax)) }, (_, doublings) => ({
    ...plan,
    operationsMax: 2 ** doublings,
  }));
}

function without(topology: Topology, left: readonly DatacenterId[]): Topology | null {
  const regions = topology.regions
    .map(
      (placement): RegionPlacement => ({
        ...placement,
        datacenters: placement.datacenters.filter((id) => !left.includes(id)),
      }),
    )
    .filter(({ datacenters }) => datacenters.length > 0);
  return regions.some(({ region }) => region === topology.primaryRegion) ? { ...topology, regions } : null;
}

/** A region that lost its last datacenter is one of clients only. */
function restrictedTo(topology: Topology, plan: RunPlan): RunPlan {
  const regions = topology.regions.map(({ region }) => region);
  const left = plan.topology.regions.map(({ region }) => region).filter((region) => !regions.includes(region));
  const places = new Set<string>([...regions, ...datacentersOf(topology)]);
  const isPossible = (fault: TimedFault): boolean => placesOf(fault).every((place) => places.has(place));
  return {
    ...plan,
    topology: { ...topology, clientRegions: [...topology.clientRegions, ...left] },
    clocks: Object.fromEntries(Object.entries(plan.clocks).filter(([id]) => places.has(id))),
    faults: plan.faults.filter(isPossible),
  };
}
