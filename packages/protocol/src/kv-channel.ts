// The gRPC channel of a client's connection, and when it is dialed anew.
//
// gRPC goes on with a connection, or with dialing an address, for minutes after the node has moved to another one. So a ping that was not
// answered in time has the name looked up and the node dialed again.
//
// The client may be a program that computes for minutes in one go. What comes meanwhile waits in its socket, and timers that are overdue
// ring before it is read. So such a ping says nothing of the node and is repeated, and gRPC's keepalive, which would end the connection,
// is off.
import type { ChannelOptions } from "@grpc/grpc-js";
import { KvorumError } from "@kvorum/base";
import type { ClientAccess } from "./client-access.ts";
import { dial } from "./dial.ts";
import { TIMER_LATE_MS_MAX } from "./limits.ts";
import { loadServices, type ProtocolServices } from "./services.ts";

export type KvClient = InstanceType<ProtocolServices["Kv"]>;

const OPTIONS: ChannelOptions = { "grpc.keepalive_time_ms": -1 };

export class KvChannel {
  readonly #dial: () => KvClient;
  #client: KvClient;

  constructor(address: string, access: ClientAccess = {}) {
    this.#dial = () => dial(loadServices().Kv, address, { ...access, channel: OPTIONS });
    this.#client = this.#dial();
  }

  /** To be asked for at every call. */
  get client(): KvClient {
    return this.#client;
  }

  /**
   * Pings by `pingOnce`, again if this process was too busy to hear the answer.
   * @throws KvorumError as `pingOnce` does
   */
  async ping<Answer>(timeoutMs: number, pingOnce: (client: KvClient) => Promise<Answer>): Promise<Answer> {
    const client = this.#client;
    const startMs = performance.now();
    try {
      return await pingOnce(client);
    } catch (error) {
      if (!(error instanceof KvorumError) || error.code !== "deadline_exceeded") {
        throw error;
      }
      if (performance.now() - startMs > timeoutMs + TIMER_LATE_MS_MAX) {
        return await this.ping(timeoutMs, pingOnce);
      }
      if (client === this.#client) {
        this.#client = this.#dial();
        client.close();
      }
      throw error;
    }
  }

  /** Calls that are under way run on. */
  close(): void {
    this.#client.close();
  }
}
