// The load during a recovery procedure: SDK clients that each write new keys and read them back, and a record of what was acknowledged.
import { bytesToHex, type DatacenterId, KvorumError, type Region, successorOf } from "@kvorum/base";
import { encodeKey, parseVersionstampHex, partsOfVersionstamp } from "@kvorum/keyspace";
import { readRanges } from "@kvorum/kv";
import { Kv } from "@kvorum/sdk";
import type { SimCluster, SimDatacenter } from "@kvorum/sim-cluster";
import { RECOVERY } from "../limits.ts";

export interface AcknowledgedWrite {
  readonly key: string;
  readonly versionstamp: string;
  /** A later strong read of the same client returned no value. */
  wasMissed: boolean;
}

interface ClientPlace {
  readonly region: Region;
  /** If given, the client is new: it has not discovered the cluster before, and reaches only these nodes. */
  readonly datacenters?: readonly DatacenterId[];
}

export class WriteLoad {
  readonly acknowledged: AcknowledgedWrite[] = [];
  readonly #stopped = new AbortController();
  readonly #clients: readonly Kv[];
  readonly #running: Promise<unknown>;

  constructor(cluster: SimCluster, name: string, places: readonly ClientPlace[]) {
    this.#clients = places.map(
      (place) =>
        new Kv({
          submitter: cluster.connect({ ...place, name }),
          consistency: "strong",
          timeoutMs: RECOVERY.operationTimeoutMs,
        }),
    );
    this.#running = Promise.all(this.#clients.map((kv, i) => this.#run(cluster, kv, `${name}-${i}`)));
  }

  async stop(): Promise<void> {
    if (!this.#stopped.signal.aborted) {
      this.#stopped.abort();
      for (const kv of this.#clients) {
        kv.close();
      }
    }
    await this.#running;
  }

  async #run({ clock }: SimCluster, kv: Kv, name: string): Promise<void> {
    const { signal } = this.#stopped;
    let last: AcknowledgedWrite | undefined;
    for (let step = 0; !signal.aborted; step++) {
      try {
        if (last !== undefined && step % 2 === 1) {
          last.wasMissed ||= (await kv.get([last.key])).value === null;
        } else {
          const key = `${name}-${step}`;
          last = { key, versionstamp: (await kv.set([key], step)).versionstamp, wasMissed: false };
          this.acknowledged.push(last);
        }
      } catch (error) {
        if (!signal.aborted && ["internal", "invariant_broken"].includes(KvorumError.from(error).code)) {
          throw error;
        }
      }
      await clock.sleepUntil(clock.nowMs() + RECOVERY.operationIntervalMs, signal);
    }
  }
}

/** Whether a running node's state has the write. Reads the store, so that the answer does not depend on the replica. */
export function holds({ process }: SimDatacenter, { key }: Pick<AcknowledgedWrite, "key">): boolean {
  const start = encodeKey([key]);
  const range = { start, end: successorOf(start), limit: 1, reverse: false };
  return process?.stores.state.read((reader) => readRanges(reader, [range])[0]?.length === 1) === true;
}

/** Like `holds`, or the write is among the log entries that a delayed learner holds back. A failover or a backup must keep those too. */
export function hasReceived(node: SimDatacenter, write: Pick<AcknowledgedWrite, "key" | "versionstamp">): boolean {
  const { index } = partsOfVersionstamp(parseVersionstampHex(write.versionstamp));
  const { appliedIndex = 0, heldEntries = 0 } = node.status ?? {};
  const isHeld = index > appliedIndex && index <= appliedIndex + heldEntries;
  const entry = isHeld ? node.process?.stores.log.entryAt(index) : undefined;
  return (
    holds(node, write) ||
    (entry !== undefined && bytesToHex(entry.payload).includes(bytesToHex(encodeKey([write.key]))))
  );
}
