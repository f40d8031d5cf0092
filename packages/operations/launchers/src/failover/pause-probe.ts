// Measures write unavailability during a failover, as a client sees it: commits empty atomic writes at a fixed rate,
// and takes the longest gap between acknowledgements.
import { KvorumError } from "@kvorum/base";
import { PROBE_INTERVAL_MS, PROBE_TIMEOUT_MS } from "@kvorum/cluster";
import { type Kv, openKvUnredirected } from "@kvorum/sdk";
import { runningNodes } from "../live/call-nodes.ts";
import { addressesOf, type ClusterRecord } from "../live/cluster-record.ts";

/** What tests replace. */
export interface ProbedStore {
  /** Resolves when the cluster has acknowledged a write that changes nothing. */
  commit(): Promise<unknown>;
  close(): void;
}

/**
 * The client has no emulated latency, so its distance is not part of the pause. It retries an in-flight write until the
 * cluster accepts it, so an acknowledgement may be for an earlier attempt.
 */
export class PauseProbe implements Disposable {
  readonly #store: ProbedStore;
  readonly #nowMs: () => number;
  readonly #timer: NodeJS.Timeout;
  readonly #waiting = new Set<{
    readonly afterMs: number;
    readonly resolve: () => void;
    readonly reject: (error: Error) => void;
  }>();
  #acknowledgedAtMs: number | null = null;
  #pauseMs = 0;

  constructor(store: ProbedStore, nowMs: () => number = () => performance.now()) {
    this.#store = store;
    this.#nowMs = nowMs;
    this.#timer = setInterval(() => void this.#write(), PROBE_INTERVAL_MS);
  }

  /** @throws KvorumError unreachable — no datacenter can be talked to */
  static async open(record: ClusterRecord): Promise<PauseProbe> {
    const addresses = addressesOf(await runningNodes(record));
    if (addresses.length === 0) {
      throw new KvorumError(
        "unreachable",
        `none of the ${record.datacenters.length} datacenters of ${record.id} is running`,
      );
    }
    const kv = await openKvUnredirected(addresses, { timeoutMs: PROBE_TIMEOUT_MS, ...record.access });
    return new PauseProbe(storeOf(kv));
  }

  /**
   * Resolves when a write started after this call is acknowledged.
   * @throws KvorumError (as a commit does) — such a write failed permanently
   */
  untilAcknowledged(): Promise<void> {
    return new Promise((resolve, reject) => this.#waiting.add({ afterMs: this.#nowMs(), resolve, reject }));
  }

  /** Longest time so far without an acknowledgement between two of them. */
  get pauseMs(): number {
    return this.#pauseMs;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#store.close();
  }

  async #write(): Promise<void> {
    const begunAtMs = this.#nowMs();
    try {
      await this.#store.commit();
    } catch (error) {
      this.#settle(begunAtMs, (waiting) => waiting.reject(KvorumError.from(error)));
      return;
    }
    const nowMs = this.#nowMs();
    this.#pauseMs = Math.max(this.#pauseMs, nowMs - (this.#acknowledgedAtMs ?? nowMs));
    this.#acknowledgedAtMs = nowMs;
    this.#settle(begunAtMs, (waiting) => waiting.resolve());
  }

  #settle(begunAtMs: number, settle: (waiting: { resolve(): void; reject(error: Error): void }) => void): void {
    for (const waiting of [...this.#waiting].filter(({ afterMs }) => begunAtMs >= afterMs)) {
      this.#waiting.delete(waiting);
      settle(waiting);
    }
  }
}

function storeOf(kv: Kv): ProbedStore {
  return { commit: () => kv.atomic().commit({ timeoutMs: PROBE_TIMEOUT_MS }), close: () => kv.close() };
}
