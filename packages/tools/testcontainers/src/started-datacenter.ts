// One datacenter of a container cluster: its container, addresses and controls.

import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import { withClusterLag } from "@kvorum/cluster";
import { type DatacenterRecord, EMPTY_DATA, withAdmin } from "@kvorum/launchers";
import type { AdminConnection, NodeStatus } from "@kvorum/protocol";
import { delay } from "@kvorum/runtime";
import { getContainerRuntimeClient, type StartedNetwork, type StartedTestContainer } from "testcontainers";
import { CONTAINER_START_TIMEOUT_MS, GRPC_PORT, HTTP_PORT, POLL_INTERVAL_MS, STATUS_TIMEOUT_MS } from "./limits.ts";

/** Grace period before a restart kills the node, whose own shutdown timeout is nine seconds. */
const STOP_GRACE_SECONDS = 12;

/** The container's state according to the engine; `stopped` also after a kill. */
export type ContainerState = "running" | "paused" | "stopped";

export interface DatacenterStatus {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly container: ContainerState;
  /** null: it did not answer within a second. Its `lagEntries` are the entries that are committed in the cluster and not applied here. */
  readonly node: NodeStatus | null;
}

export interface StartedDatacenterParts {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly container: StartedTestContainer;
  /** The Docker network of the cluster. */
  readonly network: StartedNetwork;
  /** The cluster's datacenters, once they have started. */
  readonly all: () => readonly StartedDatacenter[];
}

type EngineContainer = ReturnType<Awaited<ReturnType<typeof getContainerRuntimeClient>>["container"]["getById"]>;

export class StartedDatacenter {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  /** For logs and for running commands. Use the cluster's methods to pause, kill or restart it. */
  readonly container: StartedTestContainer;
  readonly #network: StartedNetwork;
  readonly #all: StartedDatacenterParts["all"];

  /** @internal Use KvorumCluster.start(). */
  constructor({ datacenter, region, container, network, all }: StartedDatacenterParts) {
    this.datacenter = datacenter;
    this.region = region;
    this.container = container;
    this.#network = network;
    this.#all = all;
  }

  /** host:port of gRPC, for clients of this machine; the same after a restart. */
  get grpcAddress(): string {
    return `${this.container.getHost()}:${this.container.getMappedPort(GRPC_PORT)}`;
  }

  /** Base URL of `/healthz`, `/metrics` and KV Connect; the same after a restart. */
  get httpUrl(): string {
    return `http://${this.container.getHost()}:${this.container.getMappedPort(HTTP_PORT)}`;
  }

  /** @internal */
  get record(): DatacenterRecord {
    const host = this.container.getHost();
    const [grpcPort, httpPort] = [GRPC_PORT, HTTP_PORT].map((port) => this.container.getMappedPort(port)) as [
      number,
      number,
    ];
    return { datacenter: this.datacenter, region: this.region, host, grpcPort, httpPort };
  }

  async state(): Promise<ContainerState> {
    const { State } = await (await this.#engineContainer()).inspect();
    if (!State.Running) {
      return "stopped";
    }
    return State.Paused ? "paused" : "running";
  }

  /** null: it does not answer within a second. */
  async status(): Promise<NodeStatus | null> {
    const statuses = await readDatacenterStatuses(this.#all());
    return statuses.find(({ datacenter }) => datacenter === this.datacenter)?.node ?? null;
  }

  /** @internal Its `lagEntries` counts only the entries that the node knows of. */
  async ownStatus(): Promise<NodeStatus | null> {
    try {
      return await this.withAdmin((admin) => admin.getStatus(STATUS_TIMEOUT_MS));
    } catch {
      return null; // an unresponsive node has no status
    }
  }

  /**
   * Uses a new connection per call: one that outlives a restart would back off before reconnecting.
   * @internal
   */
  withAdmin<T>(exchange: (admin: AdminConnection) => Promise<T>): Promise<T> {
    return withAdmin(this.record, exchange);
  }

  async pause(): Promise<void> {
    if ((await this.state()) === "running") {
      await this.#do("pause", (container) => container.pause());
    }
  }

  resume(): Promise<void> {
    return this.#do("resume", (container) => container.unpause());
  }

  stop(): Promise<void> {
    return this.#do("stop", (container) => container.stop({ t: STOP_GRACE_SECONDS }));
  }

  kill(): Promise<void> {
    return this.#do("kill", (container) => container.kill());
  }

  /** Restarts it, shutting it down gracefully first if it is running; resolves once it responds. */
  async restart(): Promise<void> {
    await this.#do("restart", (container) => container.restart({ t: STOP_GRACE_SECONDS }));
    await this.#untilItAnswers();
  }

  /** Kills it, erases its disk and restarts it; resolves once it responds. */
  async wipe(): Promise<void> {
    if ((await this.state()) !== "stopped") {
      await this.kill();
    }
    await this.#do("wipe", async (container) => {
      const { Config } = await container.inspect();
      await emptyData(container.id, Config.Image);
      await container.start();
    });
    await this.#untilItAnswers();
  }

  async #untilItAnswers(): Promise<void> {
    const giveUp = AbortSignal.timeout(CONTAINER_START_TIMEOUT_MS);
    while ((await this.ownStatus()) === null) {
      giveUp.throwIfAborted();
      await delay(POLL_INTERVAL_MS);
    }
  }

  async disconnect(): Promise<void> {
    const network = await this.#engineNetwork();
    if (await this.#isConnected()) {
      await this.#do("disconnect", ({ id }) => network.disconnect({ Container: id, Force: true }));
    }
  }

  async reconnect(): Promise<void> {
    const network = await this.#engineNetwork();
    const EndpointConfig = { Aliases: [this.datacenter] };
    if (!(await this.#isConnected())) {
      await this.#do("reconnect", ({ id }) => network.connect({ Container: id, EndpointConfig }));
    }
  }

  async #isConnected(): Promise<boolean> {
    const { NetworkSettings } = await (await this.#engineContainer()).inspect();
    return this.#network.getName() in NetworkSettings.Networks;
  }

  async #do(name: string, action: (container: EngineContainer) => Promise<unknown>): Promise<void> {
    try {
      await action(await this.#engineContainer());
    } catch (error) {
      const reason = KvorumError.from(error).message;
      throw new KvorumError("invalid_argument", `cannot ${name} ${this.datacenter}: ${reason}`, { cause: error });
    }
  }

  async #engineContainer(): Promise<EngineContainer> {
    return (await getContainerRuntimeClient()).container.getById(this.container.getId());
  }

  async #engineNetwork() {
    return (await getContainerRuntimeClient()).network.getById(this.#network.getId());
  }
}

/** The image's own node empties the volume, whatever tools the image has. */
async function emptyData(container: string, image: string): Promise<void> {
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const emptier = await dockerode.createContainer({
    Image: image,
    Entrypoint: ["node", "-e", EMPTY_DATA],
    HostConfig: { VolumesFrom: [container] },
  });
  try {
    await emptier.start();
    await emptier.wait();
  } finally {
    await emptier.remove({ force: true });
  }
}

export async function readDatacenterStatuses(all: readonly StartedDatacenter[]): Promise<readonly DatacenterStatus[]> {
  const answers = await Promise.all(
    all.map(async (started): Promise<DatacenterStatus> => {
      const { datacenter, region } = started;
      // A container that was removed has no state.
      const container = await started.state().catch((): ContainerState => "stopped");
      return { datacenter, region, container, node: container === "running" ? await started.ownStatus() : null };
    }),
  );
  const nodes = answers.flatMap(({ node }) => node ?? []);
  return answers.map((answer) => ({ ...answer, node: answer.node && withClusterLag(answer.node, nodes) }));
}
