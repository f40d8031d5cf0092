// Polls one key with an eventual read in every region.
import type { Cluster } from "@kvorum/cluster";
import type { KvEntryMaybe } from "@kvorum/sdk";
import type { RegionValue, Scene } from "../protocol/scene.ts";
import type { Clients } from "./clients.ts";
import { VALUE_MS_MAX, VALUES_WAIT_MS } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";
import { keyFromText, textOfValue } from "./typed-text.ts";

/** A region's last response, and the read in flight. */
interface RegionReader {
  readonly region: string;
  value: RegionValue;
  underWay: Promise<void> | null;
}

export class WatchedKey {
  readonly #cluster: Pick<Cluster, "clock">;
  readonly #clients: Clients;
  readonly #readers: readonly RegionReader[];
  #key: string | null = null;

  constructor(cluster: Pick<Cluster, "clock" | "topology">, clients: Clients) {
    this.#cluster = cluster;
    this.#clients = clients;
    this.#readers = cluster.topology.regions.map(({ region }) => ({
      region,
      value: unknownAt(region),
      underWay: null,
    }));
  }

  /** Sets the watched key, as the user typed it; null: none. */
  set key(key: string | null) {
    this.#key = key;
    for (const reader of this.#readers) {
      reader.value = unknownAt(reader.region);
    }
  }

  /** Reads in every region that has no read in flight. Never rejects. */
  async poll(): Promise<Scene["watched"]> {
    const key = this.#key;
    if (key === null) {
      return null;
    }
    const asked = this.#readers.map((reader) => {
      reader.underWay ??= this.#ask(reader, key).finally(() => {
        reader.underWay = null;
      });
      return reader.underWay;
    });
    await responsesWithin(asked, { clock: this.#cluster.clock, waitMs: VALUES_WAIT_MS });
    return this.latest;
  }

  /** The last results, without a new read. */
  get latest(): Scene["watched"] {
    return this.#key === null ? null : { key: this.#key, values: this.#readers.map(({ value }) => value) };
  }

  /** Never rejects: a failure marks the region as silent. */
  async #ask(reader: RegionReader, key: string): Promise<void> {
    const wanted = { name: `eye in ${reader.region}`, region: reader.region, timeoutMs: VALUE_MS_MAX };
    const found = await this.#clients
      .use(wanted, (kv) => kv.get(keyFromText(key), { consistency: "eventual" }))
      .catch(() => null);
    if (this.#key === key) {
      reader.value = valueAt(reader.region, found);
    }
  }
}

/** A client whose region is down is served by another region, so its result does not count. */
function valueAt(region: string, found: KvEntryMaybe<unknown> | null): RegionValue {
  if (found === null || found.provenance.region !== region) {
    return { ...unknownAt(region), isSilent: true };
  }
  const { value, versionstamp } = found;
  return { region, value: versionstamp === null ? null : textOfValue(value), versionstamp, isSilent: false };
}

function unknownAt(region: string): RegionValue {
  return { region, value: null, versionstamp: null, isSilent: false };
}
