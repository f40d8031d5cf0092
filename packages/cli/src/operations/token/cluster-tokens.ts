// Changes a cluster's tokens at one datacenter, then waits for the change to reach all of them.
import { setTimeout as delay } from "node:timers/promises";
import { type Grant, type KeptToken, TOKEN_CACHE_MS } from "@kvorum/access";
import { type DatacenterId, isTransient, KvorumError, mustExist } from "@kvorum/base";
import { type ClusterRecord, grpcAddressOf } from "@kvorum/launchers";
import { connectTokens, type TokenConnection } from "@kvorum/protocol";
import { TOKEN_SPREAD_MS_MAX } from "../../limits.ts";

export class ClusterTokens implements Disposable {
  readonly #connections: ReadonlyMap<DatacenterId, TokenConnection>;
  readonly #leader: DatacenterId | null;

  /** @param leader preferred, if any: a partitioned datacenter may respond first with stale data */
  constructor({ datacenters, access }: ClusterRecord, leader: DatacenterId | null) {
    this.#connections = new Map(
      datacenters.map((node) => [node.datacenter, connectTokens(grpcAddressOf(node), access)]),
    );
    this.#leader = leader;
  }

  async list(): Promise<readonly Grant[]> {
    return (await this.#ask()).grants;
  }

  /** @returns the datacenters that are not known to have it yet */
  async add(token: KeptToken): Promise<readonly DatacenterId[]> {
    await (await this.#ask()).connection.add(token);
    return await this.#untilEverywhere(token.grant.name, { exists: true });
  }

  /**
   * @returns the datacenters that may still accept it
   * @throws KvorumError invalid_argument — no token has this name
   */
  async revoke(name: string): Promise<readonly DatacenterId[]> {
    const { connection, grants } = await this.#ask();
    if (!grants.some((grant) => grant.name === name)) {
      throw new KvorumError("invalid_argument", `the cluster has no token ${name}`, {
        remedy: "kvorum token list shows their names",
      });
    }
    await connection.revoke(name);
    const behind = await this.#untilEverywhere(name, { exists: false });
    await delay(TOKEN_CACHE_MS);
    return behind;
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) {
      connection[Symbol.dispose]();
    }
  }

  async #ask(): Promise<{ readonly connection: TokenConnection; readonly grants: readonly Grant[] }> {
    const atLeader = this.#leader === null ? undefined : this.#connections.get(this.#leader);
    const asked = atLeader === undefined ? [...this.#connections.values()] : [atLeader];
    try {
      return await Promise.any(asked.map(async (connection) => ({ connection, grants: await connection.list() })));
    } catch (thrown) {
      const errors = (thrown instanceof AggregateError ? thrown.errors : [thrown]).map(KvorumError.from);
      throw errors.find(({ code }) => !isTransient(code)) ?? mustExist(errors[0], "the error of a datacenter");
    }
  }

  async #untilEverywhere(name: string, { exists }: { readonly exists: boolean }): Promise<readonly DatacenterId[]> {
    const giveUpAtMs = performance.now() + TOKEN_SPREAD_MS_MAX;
    const hasHeard = async (connection: TokenConnection): Promise<boolean> => {
      while ((await connection.list()).some((grant) => grant.name === name) !== exists) {
        if (performance.now() >= giveUpAtMs) {
          return false;
        }
        await delay(TOKEN_CACHE_MS);
      }
      return true;
    };
    const heard = await Promise.all(
      [...this.#connections.values()].map((connection) => hasHeard(connection).catch(() => false)),
    );
    return [...this.#connections.keys()].filter((_, i) => heard[i] !== true);
  }
}
