// The client's view of one datacenter: its address, latency, health and history.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import type { KvConnection, Pong, SessionEvents, SessionStream } from "@kvorum/protocol";
import { PING_TIMEOUT_MS } from "../limits.ts";
import { DatacenterHealth } from "./datacenter-health.ts";
import type { HistoryPin } from "./history-pin.ts";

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
  readonly health = new DatacenterHealth();
  finding: HistoryFinding = { kind: "unknown" };
  #measurement: Promise<void> | null = null;
  /** Called for every response to a ping from a node of the client's history. */
  onPong: (pong: Pong) => void = () => undefined;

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
    return this.#measurement !== null;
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
    this.onPong(pong);
    return pong;
  }

  /**
   * Marks the datacenter live, from its first response, or down. With several pings, it also measures the minimum round-trip time; a
   * single one may include a connection set-up or a delay spike. A call during a measurement waits for that one.
   * @param onRecovered called at the first response of a datacenter that was down or reconnecting
   */
  measure(pings: number, onRecovered: () => void): Promise<void> {
    this.#measurement ??= this.#sendPings(pings, onRecovered);
    return this.#measurement;
  }

  async #sendPings(pings: number, onRecovered: () => void): Promise<void> {
    const { health } = this;
    let { successes } = health;
    try {
      let rttMs = await this.#rttMs();
      const before = health.reach;
      health.recordPong(rttMs);
      if (before.status === "down" || before.status === "reconnecting") {
        onRecovered();
      }
      for (let i = 1; i < pings; i++) {
        successes = health.successes;
        rttMs = Math.min(rttMs, await this.#rttMs());
      }
      if (pings > 1) {
        health.recordMeasured(rttMs);
      }
    } catch (thrown) {
      const error = KvorumError.from(thrown);
      if (error.code !== "deadline_exceeded" || health.successes === successes) {
        health.recordDown(error);
      }
    } finally {
      this.#measurement = null;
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
