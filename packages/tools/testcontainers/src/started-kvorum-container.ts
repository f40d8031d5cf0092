// A datacenter that runs in a container.
import { type Kv, type OpenKvOptions, openKv } from "@kvorum/sdk";
import { AbstractStartedContainer, type StartedTestContainer } from "testcontainers";
import type { Claim } from "./claim.ts";
import { GRPC_PORT, HTTP_PORT } from "./limits.ts";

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
    return openKv(this.getGrpcAddress(), options);
  }

  protected override async containerStopped(): Promise<void> {
    this.#claim?.release();
  }
}
