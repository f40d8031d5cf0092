// Controls a test's datacenter containers through the engine.
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { type ClusterRecord, catchUpNode, type FoundNode, type Site } from "@kvorum/cluster";
import type { Topology } from "@kvorum/wan";
import type { ContainerState, StartedDatacenter } from "./started-datacenter.ts";

const PROCESSES: Readonly<Record<ContainerState, FoundNode>> = {
  running: { pid: null, state: "running" },
  paused: { pid: null, state: "paused" },
  stopped: { pid: null, state: "gone" },
};

export interface ContainerClusterParts {
  readonly id: string;
  readonly topology: Topology;
  readonly seed: number;
  readonly emulatedWan: boolean;
  readonly accessToken: string;
  readonly datacenters: readonly StartedDatacenter[];
}

/** The cluster's record. Its directory holds the settings for nodes that are down, and is removed with the cluster. */
export function recordOf(parts: ContainerClusterParts): ClusterRecord {
  const { id, topology, seed, accessToken, datacenters } = parts;
  return {
    id,
    directory: join(tmpdir(), `kvorum-containers-${id}`),
    keepsData: false,
    startedAtMs: 0,
    launcherPid: process.pid,
    seed,
    topology,
    accessToken,
    configuration: null,
    settings: {},
    regionPorts: {},
    datacenters: datacenters.map((started) => started.record),
    site: siteOf(parts),
  };
}

function siteOf({ emulatedWan, datacenters }: ContainerClusterParts): Site {
  const started = (name: string): StartedDatacenter =>
    mustExist(
      datacenters.find(({ datacenter }) => datacenter === name),
      name,
    );
  return {
    kind: "containers",
    startsWithWan: emulatedWan,
    find: () => Promise.all(datacenters.map(async (datacenter) => PROCESSES[await datacenter.state()])),
    whyOutOfReach: async () => null,
    pause: (_, { datacenter }) => started(datacenter).pause(),
    resume: async (record, { datacenter }) => {
      await started(datacenter).resume();
      await catchUpNode(record, datacenter);
    },
    kill: (_, { datacenter }) => started(datacenter).kill(),
    restart: async (record, { datacenter }) => {
      await started(datacenter).restart();
      await catchUpNode(record, datacenter);
    },
    wipe: async (record, { datacenter }) => {
      await started(datacenter).wipe();
      await catchUpNode(record, datacenter);
    },
    dataDirectoryOf: () => null,
    reread: (record) => record,
    saveMembership: async () => undefined,
  };
}
