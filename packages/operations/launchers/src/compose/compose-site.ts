// Datacenters in containers, which the engine pauses, kills and starts.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { FREEZE_ATTEMPTS_MAX, NODE_START_TIMEOUT_MS } from "../limits.ts";
import type { ClusterRecord, DatacenterRecord, FoundNode, ProcessState, Site } from "../live/cluster-record.ts";
import { readClusterStatus } from "../live/cluster-status.ts";
import { waitUntilServing } from "../live/serving.ts";
import {
  type ComposeProject,
  canReachEngine,
  disconnect,
  findContainers,
  findNetworks,
  mustFindContainerId,
  reconnect,
} from "./compose-containers.ts";
import { COMPOSE_UP, CONTAINER_PORTS } from "./compose-file.ts";
import { runDocker } from "./docker.ts";
import { findOtherLoopback } from "./other-loopback.ts";

/** Empties the volume of a datacenter, in its image. */
export const EMPTY_DATA = `const fs = require("node:fs"); for (const name of fs.readdirSync("/data")) fs.rmSync("/data/" + name, { recursive: true });`;

const ENGINE_FAULTS: readonly FaultAction["kind"][] = ["pause", "resume", "kill", "restart", "wipe"];

export interface Attachment {
  readonly datacenter: DatacenterId;
  readonly network: string;
}

export class ComposeSite implements Site {
  readonly kind = "containers";
  readonly startsWithWan = true;
  readonly project: ComposeProject;
  readonly startCommandOf = (): string => COMPOSE_UP;
  /** Valid until the containers are looked up again, so that changing a fault needs no engine command. */
  #instance: string | null = null;

  constructor(project: ComposeProject) {
    this.project = project;
  }

  find({ datacenters }: ClusterRecord): Promise<readonly FoundNode[]> {
    this.#instance = null;
    return findContainers(
      this.project,
      datacenters.map(({ datacenter }) => datacenter),
    );
  }

  /** The ids of the networks. `docker compose down` removes all that no other service still uses. */
  async findInstance({ topology }: ClusterRecord): Promise<string | null> {
    const { side, project, wanNetwork } = this.project;
    const ofRegions = topology.regions
      .filter(({ datacenters }) => datacenters.length > 0)
      .map(({ region }) => `${project}_${region}`);
    const inspect = ["network", "inspect", "--format", "{{.Id}}", wanNetwork, ...ofRegions];
    if (side === "outside") {
      this.#instance ??= await runDocker(...inspect).then(
        (id) => id.trim(),
        () => null,
      );
    }
    return this.#instance;
  }

  async whyOutOfReach(): Promise<string | null> {
    return (await canReachEngine(this.project))
      ? null
      : "this needs a Docker engine, and none is reachable from here; run it on the Docker host: npx kvorum run NAME --cluster compose";
  }

  /** @throws KvorumError invalid_argument — the fault needs the engine, and this is one of the cluster's containers */
  requireReach(record: ClusterRecord, action: FaultAction): void {
    if (this.project.side === "outside" || !("datacenters" in action) || !ENGINE_FAULTS.includes(action.kind)) {
      return;
    }
    const named: readonly string[] = action.datacenters;
    const region = record.topology.regions.find(
      ({ datacenters }) => named.length > 1 && datacenters.join() === named.join(),
    );
    const commands = (region === undefined ? named : [region.region]).map(
      (place) => `npx kvorum fault ${action.kind} ${place} --cluster compose`,
    );
    throw new KvorumError(
      "invalid_argument",
      `this fault needs the Docker engine, which this container cannot reach. Run on the host: ${commands.join(" && ")}`,
    );
  }

  async pause(_record: ClusterRecord, { datacenter }: DatacenterRecord): Promise<void> {
    await freeze(await mustFindContainerId(this.project, datacenter));
  }

  async resume(_record: ClusterRecord, { datacenter }: DatacenterRecord): Promise<void> {
    await runDocker("unpause", await mustFindContainerId(this.project, datacenter));
  }

  async kill(_record: ClusterRecord, { datacenter }: DatacenterRecord): Promise<void> {
    await runDocker("kill", await mustFindContainerId(this.project, datacenter));
  }

  async restart(_record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void> {
    const id = await mustFindContainerId(this.project, node.datacenter);
    if ((await this.#stateOf(node)) === "paused") {
      await runDocker("unpause", id);
    }
    await runDocker("restart", id);
    await awaitServing(await withCurrentPorts(id, node), signal);
  }

  async wipe(record: ClusterRecord, node: DatacenterRecord, signal: AbortSignal): Promise<void> {
    const id = await mustFindContainerId(this.project, node.datacenter);
    await requireRoleOfTopology(record, node);
    if ((await this.#stateOf(node)) !== "gone") {
      await runDocker("kill", id);
    }
    await emptyData(id);
    await runDocker("start", id);
    await awaitServing(await withCurrentPorts(id, node), signal);
  }

  readonly setConnected = async (record: ClusterRecord, place: string, isConnected: boolean): Promise<void> => {
    for (const { datacenter, network } of attachmentsOf(record, this.project, place)) {
      await (isConnected ? reconnect : disconnect)(this.project, datacenter, network);
    }
  };

  /** The datacenters whose container lacks one of its networks. The engine is asked, so a manual disconnect counts too. */
  async findDisconnected(record: ClusterRecord): Promise<readonly DatacenterId[]> {
    // There is no engine, or the networks have other names.
    if ((await this.findInstance(record)) === null) {
      return [];
    }
    const datacenters = record.datacenters.map(({ datacenter }) => datacenter);
    const networks = await findNetworks(this.project, datacenters);
    return datacenters.filter((datacenter) =>
      attachmentsOf(record, this.project, datacenter).some(
        ({ network }) => networks.get(datacenter)?.includes(network) === false,
      ),
    );
  }

  async findNoRoute(record: ClusterRecord): Promise<KvorumError | undefined> {
    const error = await findOtherLoopback(record, this.project);
    // A container loses its published ports with its network.
    return error === undefined || (await this.findDisconnected(record)).length > 0 ? undefined : error;
  }

  async hasChangingPorts({ datacenters }: ClusterRecord): Promise<boolean> {
    const ids = await Promise.all(datacenters.map(({ datacenter }) => mustFindContainerId(this.project, datacenter)));
    return /"HostPort":"0?"/.test(await runDocker("inspect", "--format", "{{json .HostConfig.PortBindings}}", ...ids));
  }

  dataDirectoryOf(): null {
    return null;
  }

  reread(record: ClusterRecord): ClusterRecord {
    return record;
  }

  /** Compose starts them, as its file says. */
  async saveMembership(): Promise<void> {}

  async #stateOf({ datacenter }: DatacenterRecord): Promise<ProcessState | undefined> {
    const [found] = await findContainers(this.project, [datacenter]);
    return found?.state;
  }
}

/** Under load, freezing all of a container's processes may exceed runc's timeout; a retry succeeds. */
async function freeze(id: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await runDocker("pause", id);
      return;
    } catch (error) {
      if (attempt === FREEZE_ATTEMPTS_MAX) {
        throw error;
      }
    }
  }
}

/** If the file names no host ports, the engine chooses new ones at each start. A container that has exited again has none. */
async function withCurrentPorts(id: string, node: DatacenterRecord): Promise<DatacenterRecord> {
  const published = await runDocker("port", id);
  const portOf = (name: keyof typeof CONTAINER_PORTS): number =>
    Number(new RegExp(`^${CONTAINER_PORTS[name]}/tcp -> .*:(\\d+)$`, "m").exec(published)?.[1] ?? node[name]);
  return { ...node, grpcPort: portOf("grpcPort"), httpPort: portOf("httpPort") };
}

async function awaitServing(node: DatacenterRecord, signal: AbortSignal): Promise<void> {
  if (!(await waitUntilServing(node, signal))) {
    throw new KvorumError("unreachable", `${node.datacenter} was not ready within ${NODE_START_TIMEOUT_MS} ms`);
  }
}

/**
 * A container keeps its original settings: on an empty disk it takes its role from the topology, which must match its
 * current role.
 */
async function requireRoleOfTopology(record: ClusterRecord, { datacenter, region }: DatacenterRecord): Promise<void> {
  const { configuration } = await readClusterStatus(record);
  const votes = configuration.voters.includes(datacenter);
  const wouldVote = region === record.topology.primaryRegion;
  if (votes !== wouldVote) {
    throw new KvorumError(
      "invalid_argument",
      `${datacenter} is now ${votes ? "a voter" : "a learner"}, and its container would start as ${wouldVote ? "a voter" : "a learner"} on an empty disk: move the primary region back to ${record.topology.primaryRegion} first`,
    );
  }
}

/** The image's own node empties the volume, whatever tools the image has. */
async function emptyData(id: string): Promise<void> {
  const image = (await runDocker("inspect", "--format", "{{.Config.Image}}", id)).trim();
  await runDocker("run", "--rm", "--volumes-from", id, "--entrypoint", "node", image, "-e", EMPTY_DATA);
}

/**
 * What the disconnect fault removes: for a region, the network between regions; for a datacenter, also that of its region.
 * @throws KvorumError invalid_argument — no such place
 */
export function attachmentsOf(
  record: ClusterRecord,
  { project, wanNetwork }: ComposeProject,
  place: string,
): readonly Attachment[] {
  const inRegion = record.datacenters.filter(({ region }) => region === place);
  const named = record.datacenters.filter(({ datacenter }) => datacenter === place);
  const plugs = [
    ...inRegion.map(({ datacenter }) => ({ datacenter, network: wanNetwork })),
    ...named.flatMap(({ datacenter, region }) =>
      [wanNetwork, `${project}_${region}`].map((network) => ({ datacenter, network })),
    ),
  ];
  if (plugs.length === 0) {
    const places = [...new Set(record.datacenters.flatMap(({ region, datacenter }) => [region, datacenter]))];
    throw new KvorumError(
      "invalid_argument",
      `no place ${JSON.stringify(place)}; the cluster has ${places.join(", ")}`,
    );
  }
  return plugs;
}
