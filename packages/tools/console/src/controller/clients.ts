// The page's clients, each in one region at a time. A client that moves keeps its session, so its reads stay monotonic.
import { codeOf, type Region } from "@kvorum/base";
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import type { KvObserver } from "@kvorum/sdk";
import { resolveClientRegion } from "@kvorum/wan";

export interface ClientRequest {
  readonly name: string;
  readonly region: string;
  /** Timeout of each operation. */
  readonly timeoutMs: number;
}

interface Client {
  readonly region: Region;
  readonly kv: Promise<ClusterKv>;
  operations: number;
}

export class Clients {
  readonly #cluster: Cluster;
  readonly #observer: KvObserver | undefined;
  readonly #byName = new Map<string, Client>();

  constructor(cluster: Cluster, observer?: KvObserver) {
    this.#observer = observer;
    this.#cluster = cluster;
  }

  /**
   * Runs `work` with the client.
   * @throws KvorumError invalid_argument — no such region; unreachable, deadline_exceeded — it cannot connect
   * @throws any error of `work`
   */
  async use<T>(wanted: ClientRequest, work: (kv: ClusterKv) => Promise<T>): Promise<T> {
    const { name } = wanted;
    const client = await this.#moved(wanted);
    client.operations += 1;
    try {
      return await work(await client.kv);
    } catch (error) {
      await this.#forgetUnusable(name, client, error);
      throw error;
    } finally {
      client.operations -= 1;
      if (this.#byName.get(name) !== client && client.operations === 0) {
        await closeOne(client);
      }
    }
  }

  /** Closes those clients, or all. The next use of a name opens a client with a new session. */
  async close(names: readonly string[] = [...this.#byName.keys()]): Promise<void> {
    const clients = names.flatMap((name) => this.#byName.get(name) ?? []);
    for (const name of names) {
      this.#byName.delete(name);
    }
    await Promise.all(clients.map(closeOne));
  }

  async #moved({ name, region: wanted, timeoutMs }: ClientRequest): Promise<Client> {
    const region = resolveClientRegion(this.#cluster.topology, wanted);
    const before = this.#byName.get(name);
    if (before?.region === region) {
      return before;
    }
    const bookmark = before === undefined ? undefined : (await before.kv).bookmark;
    const kv = this.#cluster.openClient({ region, name, timeoutMs, bookmark, observer: this.#observer });
    const client = { region, kv, operations: 0 };
    this.#byName.set(name, client);
    if (before?.operations === 0) {
      await closeOne(before);
    }
    return client;
  }

  /** Drops a client that failed to open or lost its session, so that the next call opens a new one. */
  async #forgetUnusable(name: string, client: Client, error: unknown): Promise<void> {
    const isOpen = await client.kv.then(
      () => true,
      () => false,
    );
    if ((!isOpen || codeOf(error) === "bookmark_lost") && this.#byName.get(name) === client) {
      this.#byName.delete(name);
    }
  }
}

/** Ignores a client that never opened, or that closed with its cluster. */
async function closeOne({ kv }: Client): Promise<void> {
  await kv.then((opened) => opened.close()).catch(() => undefined);
}
