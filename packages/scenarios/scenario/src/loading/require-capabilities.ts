// Checks up front that an existing cluster supports a scenario. Failing midway would leave faults injected and nothing
// measured.

import { KvorumError, type Region } from "@kvorum/base";
import type { FaultName } from "@kvorum/cluster";
import { type ClusterRecord, findSharedProcesses } from "@kvorum/launchers";
import { PAUSE_MS_MAX } from "@kvorum/protocol";
import { REGION_LEASE_MS_DEFAULT } from "@kvorum/replica";
import {
  CLOUD_REGIONS,
  clientRegionsOf,
  createLatencyMatrix,
  datacentersOf,
  replicationDelayMsOf,
  type Topology,
} from "@kvorum/wan";
import { withClientsOf } from "../schema/scenario-regions.ts";
import type { Scenario } from "../schema/scenario-schema.ts";
import { isBuiltIn } from "./find-scenario.ts";
import type { LoadedScenario } from "./load-scenario-file.ts";
import { sendsSignals, signalledDatacenters } from "./signalled-datacenters.ts";

/** A cluster, and where its voters are now. */
interface RunningCluster {
  readonly record: ClusterRecord;
  readonly primaryRegion: Region;
  /** False if the links do not have the settings of the cluster's topology. */
  readonly isWanEmulated?: boolean;
}

type ScenarioOnTopology = Pick<LoadedScenario, "scenario" | "topology">;

const LINK_SETTINGS = ["rttMs", "lossPercent", "bandwidthBytesPerSecond"] as const;

/** @throws KvorumError invalid_argument — this scenario cannot be run on this cluster, and why */
export async function requireCapabilities(
  { record, primaryRegion, isWanEmulated = true }: RunningCluster,
  { scenario, topology, file }: ScenarioOnTopology & { readonly file?: string },
): Promise<void> {
  const problem =
    problemOfPrimaryRegion(record, primaryRegion, topology.primaryRegion) ??
    problemOfAbsentRegions(record.topology, { scenario, topology }) ??
    problemOfLinks(record.topology, isWanEmulated || record.site.kind === "hosts", { scenario, topology }) ??
    problemOfDelays(record.topology, topology) ??
    (await problemOfProcessFaults(record, scenario)) ??
    problemOfSharedProcesses({ record, primaryRegion }, scenario) ??
    problemOfPauses(record, scenario) ??
    problemOfForcedFailovers(record, scenario) ??
    problemOfRegionLease(record, scenario) ??
    problemOfOpenOperations(record, scenario);
  if (problem !== null) {
    throw new KvorumError("invalid_argument", `scenario ${scenario.name} cannot be run on ${record.id}: ${problem}`, {
      ...(file !== undefined && isBuiltIn(file) && { remedy: newClusterRemedy(scenario, record.topology) }),
    });
  }
}

function newClusterRemedy({ name }: Scenario, cluster: Topology): string {
  const hasCodes = cluster.regions.every(({ region }) => CLOUD_REGIONS.includes(region));
  return `to run it on a new cluster of these regions: kvorum run ${name} --topology ${hasCodes ? regionListOf(cluster) : "TOPOLOGY_FILE"}`;
}

function problemOfPrimaryRegion({ topology }: ClusterRecord, found: Region, wanted: Region): string | null {
  const regions = [...new Set([found, ...topology.regions.map(({ region }) => region)])];
  const remedy = regions.includes(wanted)
    ? `move it with: kvorum failover --to ${wanted}`
    : `give the scenario this cluster's regions with \`topology: "${regions.join()}"\` or its topology file, or omit --cluster`;
  return found === wanted ? null : `its primary region is ${found}, not ${wanted}; ${remedy}`;
}

/** Any cloud region can hold clients, so a fault there would be injected, and affect no replica. */
function problemOfAbsentRegions(cluster: Topology, { scenario, topology }: ScenarioOnTopology): string | null {
  const replicaPlaces = new Set<unknown>([
    ...scenario.timeline.flatMap((step) => (step.kind === "random" ? [] : Object.values(step.fault))),
    ...scenario.expectations.flatMap((it) => (it.metric === "replicationLagMs" ? it.region : [])),
  ]);
  const absent = topology.regions.find(
    ({ region }) => replicaPlaces.has(region) && !cluster.regions.some((it) => it.region === region),
  );
  return absent === undefined
    ? null
    : `it needs datacenters in ${absent.region}, where this cluster has none; name the cluster's regions (${regionListOf(cluster)}) in the scenario, or omit --cluster`;
}

/**
 * A run does not change the links of a cluster's topology. Without its thin link, a scenario would pass and show nothing.
 * @param hasLinks whether the cluster emulates its topology's links, or they describe its real ones
 */
function problemOfLinks(
  cluster: Topology,
  hasLinks: boolean,
  { scenario, topology }: ScenarioOnTopology,
): string | null {
  const own = withClientsOf(scenario, cluster);
  const places: readonly string[] = [...clientRegionsOf(own), ...datacentersOf(own)];
  const wanted = createLatencyMatrix(topology);
  const found = createLatencyMatrix(own);
  const [problem] = topology.links
    .filter(({ a, b }) => places.includes(a) && places.includes(b))
    .flatMap((link) =>
      LINK_SETTINGS.filter((setting) => link[setting] !== undefined).flatMap((setting) => {
        const [value, actual] = [wanted, found].map((matrix) => matrix.settings(link.a, link.b)[setting]);
        const isMissing = value !== actual || (!hasLinks && setting !== "rttMs");
        const has = hasLinks ? `this cluster's has ${Math.round(actual ?? 0)}` : "this cluster emulates no WAN";
        return isMissing ? `its link between ${link.a} and ${link.b} needs ${setting} ${value}, and ${has}` : [];
      }),
    );
  return problem === undefined ? null : `${problem}; omit --cluster, or start the cluster with that link`;
}

/** Likewise for a region's delay. A scenario that sets none measures the cluster with its own. */
function problemOfDelays(cluster: Topology, { regions }: Topology): string | null {
  const other = regions.find(
    (it) => it.replicationDelayMs && it.replicationDelayMs !== replicationDelayMsOf(cluster, it.region),
  );
  if (other === undefined) {
    return null;
  }
  const { region, replicationDelayMs } = other;
  return `it delays ${region} by ${replicationDelayMs} ms, and this cluster by ${replicationDelayMsOf(cluster, region)} ms; omit --cluster, or start the cluster with --lag ${region}=${replicationDelayMs}ms`;
}

function regionListOf({ primaryRegion, regions }: Topology): string {
  return [...new Set([primaryRegion, ...regions.map(({ region }) => region)])].join();
}

async function problemOfProcessFaults(record: ClusterRecord, { timeline }: Scenario): Promise<string | null> {
  const { site } = record;
  const kinds = timeline.flatMap(kindsOf).filter((kind) => kind !== "pause" || site.kind !== "hosts");
  const fault = kinds.find(sendsSignals);
  const restarts = kinds.some((kind) => kind !== "pause" && sendsSignals(kind));
  const why = fault === undefined ? null : await site.whyOutOfReach();
  if (why === null && restarts && (await site.hasChangingPorts?.(record))) {
    return "it restarts a datacenter, whose container would get other ports; publish fixed ports, or omit --cluster";
  }
  return why === null ? null : `it has the fault ${fault}, and ${why}`;
}

function problemOfSharedProcesses({ record, primaryRegion }: RunningCluster, { timeline }: Scenario): string | null {
  const sharing = findSharedProcesses(record)?.flat() ?? [];
  const found = signalledDatacenters(timeline, { ...record.topology, primaryRegion }).find((id) =>
    sharing.includes(id),
  );
  return found === undefined
    ? null
    : `it may kill or pause ${found}, which shares its process; omit --cluster, or start the cluster without --processes`;
}

/** A node on another host pauses itself, and must know for how long. */
function problemOfPauses({ site }: ClusterRecord, { timeline }: Scenario): string | null {
  const isEndless = timeline.some(
    (step) => kindsOf(step).includes("pause") && (step.forMs === null || step.forMs > PAUSE_MS_MAX),
  );
  return isEndless && site.kind === "hosts"
    ? `on remote hosts a pause needs \`for\`, of at most ${PAUSE_MS_MAX} ms`
    : null;
}

function kindsOf(step: Scenario["timeline"][number]): readonly FaultName[] {
  return step.kind === "random" ? step.kinds : [step.fault.kind];
}

export function hasForcedFailover({ timeline }: Scenario): boolean {
  return timeline.some((step) => step.kind !== "random" && step.fault.kind === "failover" && step.fault.force);
}

/** Without a lost-write certificate, such a scenario cannot pass. */
function problemOfForcedFailovers({ site }: ClusterRecord, scenario: Scenario): string | null {
  return hasForcedFailover(scenario) && site.kind === "containers"
    ? "its forced failover reads lost writes from the old voters' disks, which are not on this machine's file system; omit --cluster"
    : null;
}

/** The lease is a start setting. Remote nodes are not checked. */
function problemOfRegionLease({ site, settings }: ClusterRecord, { regionLeaseMs }: Scenario): string | null {
  const leaseMs = settings.regionLeaseMs ?? REGION_LEASE_MS_DEFAULT;
  return regionLeaseMs === null || regionLeaseMs === leaseMs || site.kind === "hosts"
    ? null
    : `it needs a region lease of ${regionLeaseMs} ms, and this cluster was started with ${leaseMs} ms; omit --cluster`;
}

/** Likewise for the limit on open operations; the default is that of packages/node. */
function problemOfOpenOperations({ site, settings }: ClusterRecord, { operationsOpenMax }: Scenario): string | null {
  return operationsOpenMax === null || operationsOpenMax === settings.operationsOpenMax || site.kind === "hosts"
    ? null
    : `it needs a limit of ${operationsOpenMax} operations in flight per node, and this cluster has a different limit; omit --cluster`;
}
