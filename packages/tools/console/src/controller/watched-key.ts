// Polls one key with an eventual read in every region, and with a strong read in the primary one.
import type { Cluster } from "@kvorum/cluster";
import type { KvEntryMaybe } from "@kvorum/sdk";
import type { KeyVersion } from "../protocol/key-version.ts";
import type { RegionValue, Watched } from "../protocol/scene.ts";
import type { Clients } from "./clients.ts";
import { VALUE_MS_MAX } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";
import { keyFromText, keyIdFromText, versionOfEntry } from "./typed-text.ts";

/** A poll waits this long for the watched key's values, then shows the previous ones. */
const VALUES_WAIT_MS = 10;

export interface WatchedKeyOptions {
  readonly cluster: Pick<Cluster, "clock" | "topology">;
  readonly clients: Clients;
  /** As the user typed it. */
  readonly key: string;
}

export class WatchedKey {
  readonly #options: WatchedKeyOptions;
  readonly #keyId: string;
  readonly #versions: Map<string, RegionValue["version"]>;
  /** By consistency and region. */
  readonly #inFlight = new Map<string, Promise<void>>();
  #latest: KeyVersion | null = null;
  #askedAtMs = 0;

  /** @throws KvorumError invalid_argument, TypeError — not a valid key */
  constructor(options: WatchedKeyOptions) {
    this.#options = options;
    this.#keyId = keyIdFromText(options.key);
    this.#versions = new Map(options.cluster.topology.regions.map(({ region }) => [region, "pending"]));
  }

  /** Starts each read that is not in flight, and waits briefly for the responses. Never rejects. */
  async poll(primaryRegion: string, atMs: number): Promise<void> {
    this.#askedAtMs = atMs;
    const eventual = [...this.#versions.keys()].map((region) =>
      this.#read(region, "eventual", (entry) => {
        // A client whose region is down is served by another region, so its result does not count.
        this.#versions.set(region, entry?.provenance.region === region ? versionOfEntry(entry) : "silent");
      }),
    );
    const strong = this.#read(primaryRegion, "strong", (entry) => {
      this.#latest = entry && versionOfEntry(entry);
    });
    await responsesWithin([...eventual, strong], { clock: this.#options.cluster.clock, waitMs: VALUES_WAIT_MS });
  }

  get results(): Watched {
    const values = [...this.#versions].map(([region, version]) => ({ region, version }));
    return { key: this.#options.key, keyId: this.#keyId, askedAtMs: this.#askedAtMs, values, latest: this.#latest };
  }

  /** @param onEntry gets null if the read fails */
  #read(
    region: string,
    consistency: "eventual" | "strong",
    onEntry: (entry: KvEntryMaybe<unknown> | null) => void,
  ): Promise<void> {
    const { clients, key } = this.#options;
    const name = `${consistency} observer in ${region}`;
    return this.#inFlight.getOrInsertComputed(name, () =>
      clients
        .use({ name, region, timeoutMs: VALUE_MS_MAX }, (kv) => kv.get(keyFromText(key), { consistency }))
        .then(onEntry, () => onEntry(null))
        .finally(() => this.#inFlight.delete(name)),
    );
  }
}
