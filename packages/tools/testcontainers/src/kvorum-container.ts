// A single datacenter in a container, for tests that need no WAN latency, or only between clients and the server.
import { parseRegion } from "@kvorum/base";
import { type Kv, type OpenKvOptions, openKvUnredirected } from "@kvorum/sdk";
import { AbstractStartedContainer, type StartedTestContainer, Wait } from "testcontainers";
import { Claim } from "./claim.ts";
import { ensureImage, explainStartFailure, kvorumImage } from "./image.ts";
import { CONTAINER_START_TIMEOUT_MS, GRPC_PORT, HTTP_PORT } from "./limits.ts";
import { topologyFile } from "./topology-file.ts";
import { UnprotectedContainer } from "./unprotected-container.ts";

/**
 * @example
 * await using container = await new KvorumContainer().start();
 * using kv = await container.openKv();
 */
export class KvorumContainer extends UnprotectedContainer {
  /** @param image default: KVORUM_IMAGE if set, else kvorum's own image, which is built on first start */
  constructor(image: string = kvorumImage()) {
    super(image);
    this.withExposedPorts(GRPC_PORT, HTTP_PORT);
    this.withWaitStrategy(Wait.forHttp("/healthz", HTTP_PORT).forResponsePredicate(leads));
    this.withStartupTimeout(CONTAINER_START_TIMEOUT_MS);
    this.withAutoCleanup(false);
  }

  /**
   * Sets the region. Default: us-east4. The datacenter is named after it, e.g. `europe-west3-a`.
   * @throws KvorumError invalid_argument — invalid region name
   */
  withRegion(region: string): this {
    const datacenter = `${parseRegion(region)}-a`;
    const topology = { name: "single", primaryRegion: region, regions: [{ region, datacenters: [datacenter] }] };
    const { target, content } = topologyFile(topology);
    this.withCopyContentToContainer([{ target, content }]);
    return this.withEnvironment({ KVORUM_TOPOLOGY: target, KVORUM_DATACENTER: datacenter });
  }

  /** Gives clients in other regions realistic WAN latency. By default no latency is added. */
  withEmulatedWan(): this {
    return this.withEnvironment({ KVORUM_WAN: "true" });
  }

  /** Sets the access token that KV Connect clients must present. By default any token is accepted. */
  withAccessToken(accessToken: string): this {
    return this.withEnvironment({ KVORUM_ACCESS_TOKEN: accessToken });
  }

  /** Sets the random seed of the emulated WAN. Default: 1. */
  withSeed(seed: number): this {
    return this.withEnvironment({ KVORUM_SEED: String(seed) });
  }

  /**
   * Starts the container and resolves once it accepts writes. With `withReuse()` the caller must remove it.
   * @throws KvorumError invalid_argument — there is no such image, or it cannot be built
   */
  override async start(): Promise<StartedKvorumContainer> {
    const claim = this.reuse ? null : await Claim.open();
    await using undo = new AsyncDisposableStack();
    undo.defer(async () => claim?.removeAll());
    this.withLabels(claim?.labels ?? {});
    try {
      await ensureImage(this.imageName.string);
      const started = new StartedKvorumContainer(await super.start(), claim);
      undo.move();
      return started;
    } catch (error) {
      throw await explainStartFailure(error, this.imageName.string);
    }
  }
}

/** A single datacenter accepts writes as soon as it is the leader. */
function leads(health: string): boolean {
  const state: unknown = JSON.parse(health);
  return typeof state === "object" && state !== null && "role" in state && state.role === "leader";
}

/** A datacenter that runs in a container. */
export class StartedKvorumContainer extends AbstractStartedContainer {
  readonly #claim: Claim | null;

  /**
   * @param claim removes it when this process dies; null disables that
   * @internal Use KvorumContainer.start().
   */
  constructor(container: StartedTestContainer, claim: Claim | null) {
    super(container);
    this.#claim = claim;
  }

  /** host:port of gRPC, for openKv() and other gRPC clients on this machine. Changes after restart(). */
  getGrpcAddress(): string {
    return `${this.getHost()}:${this.getMappedPort(GRPC_PORT)}`;
  }

  /**
   * Base URL of `/healthz`, `/metrics` and KV Connect. Pass it to Deno.openKv(); append `/db/NAME` or `/:memory:` for
   * another database. Changes after restart().
   */
  getHttpUrl(): string {
    return `http://${this.getHost()}:${this.getMappedPort(HTTP_PORT)}`;
  }

  /**
   * Opens a client, which the caller must close. With the emulated WAN, its region determines its latency.
   * @throws KvorumError unreachable — the datacenter does not respond in time
   */
  openKv(options?: OpenKvOptions): Promise<Kv> {
    return openKvUnredirected(this.getGrpcAddress(), options);
  }

  protected override async containerStopped(): Promise<void> {
    this.#claim?.release();
  }
}
