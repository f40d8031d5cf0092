// The client's view of one datacenter: its address, latency, health and history.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import type { KvConnection, Pong, SessionEvents, SessionStream } from "@kvorum/protocol";
import { PING_TIMEOUT_MS } from "../limits.ts";
import type { HistoryPin } from "./history-pin.ts";

export type Reach =
  | { readonly status: "unmeasured" }
  | { readonly status: "live"; readonly rttMs: number }
  | { readonly status: "down"; readonly error: KvorumError };

/** The history that the latest ping found, relative to the client's. */
export type HistoryFinding =
  /** No ping has ended since something happened that may have changed it. */
  | { readonly kind: "unknown" }
  /** The node did not respond, or has no history. */
  | { readonly kind: "none" }
  | { readonly kind: "own" | "other"; readonly history: string; readonly leader: DatacenterId | null };

/** Owns its connection. */
export class RemoteDatacenter {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  /** The datacenter's address is one of those that the client was opened with. */
  readonly named: boolean;
  /** As of the latest view. */
  voter: boolean;
  readonly connection: KvConnection;
  readonly #pin: HistoryPin;
  reach: Reach = { status: "unmeasured" };
  finding: HistoryFinding = { kind: "unknown" };
  #measuring = false;
  /** Until then it is not expected to reach the leader. */
  leaderlessUntilMs = 0;

  constructor(fields: {
    readonly datacenter: DatacenterId;
    readonly region: Region;
    readonly named: boolean;
    readonly voter: boolean;
    readonly connection: KvConnection;
    readonly pin: HistoryPin;
  }) {
    this.datacenter = fields.datacenter;
    this.region = fields.region;
    this.named = fields.named;
    this.voter = fields.voter;
    this.connection = fields.connection;
    this.#pin = fields.pin;
  }

  get isMeasuring(): boolean {
    return this.#measuring;
  }

  /** The node refuses the session's operations unless it has the client's history. */
  openSession(events: SessionEvents): SessionStream {
    return this.connection.openSession(events, this.#pin.id);
  }

  /** @throws KvorumError unreachable, deadline_exceeded; replica_diverged — the node has another history */
  async ping(timeoutMs: number): Promise<Pong> {
    const pong = await this.connection.ping(timeoutMs).catch((error: unknown) => {
      this.finding = { kind: "none" };
      throw error;
    });
    this.#pin.observe(pong, { mayReplace: this.named || this.voter });
    const { history, leader } = pong;
    this.finding = history ? { kind: this.#pin.isOther(history) ? "other" : "own", history, leader } : { kind: "none" };
    if (this.finding.kind === "other") {
      const text = `this client has used history ${this.#pin.id}, and the node has history ${history}`;
      throw new KvorumError("replica_diverged", text);
    }
    return pong;
  }

  markDown(error: KvorumError): void {
    this.reach = { status: "down", error };
  }

  /**
   * Measures the minimum round-trip time, and marks the datacenter live or down. On the first measurement it is live
   * from the first response. No-op while a measurement is in progress.
   */
  async measure(pings: number): Promise<void> {
    if (this.#measuring) {
      return;
    }
    this.#measuring = true;
    try {
      let rttMs = await this.#rttMs();
      if (this.reach.status === "unmeasured") {
        this.reach = { status: "live", rttMs };
      }
      for (let i = 1; i < pings; i++) {
        rttMs = Math.min(rttMs, await this.#rttMs());
      }
      this.reach = { status: "live", rttMs };
    } catch (error) {
      this.markDown(KvorumError.from(error));
    } finally {
      this.#measuring = false;
    }
  }

  async #rttMs(): Promise<number> {
    const { ready, rttMs } = await this.ping(PING_TIMEOUT_MS);
    if (!ready) {
      throw new KvorumError("unreachable", "the node responds but is not ready");
    }
    return rttMs;
  }
}
