// What one datacenter can serve for this client now: local reads (`reach`), and operations that need the leader (`leaderPath`).
// This record is the client's only memory of failures. Outcomes, pings and probes update it, and it does not expire with time.
import type { KvorumError } from "@kvorum/base";
import { type Bookmark, bookmarkOf, type Operation, type Outcome } from "@kvorum/kv";
import { AGE_PROOF_MARGIN_MS } from "../limits.ts";
import type { ClientClock } from "./client-clock.ts";

export type Reach =
  | { readonly status: "unmeasured" }
  | { readonly status: "live"; readonly rttMs: number }
  /** The datacenter was live before the client became idle, and has not responded since. It keeps its rank. */
  | { readonly status: "reconnecting"; readonly rttMs: number; readonly sinceMs: number; readonly isConnected: boolean }
  | { readonly status: "down"; readonly error: KvorumError };

export class DatacenterHealth {
  reach: Reach = { status: "unmeasured" };
  /** Whether the datacenter leads, or can forward to the leader. */
  leaderPath: "unknown" | "working" | "failed" = "unknown";
  /** The duration of the latest successful probe of that path. */
  leaderPathMs: number | null = null;
  /** Counts of successes, by which a ping or probe can tell that it timed out only because it was queued behind operations. */
  successes = 0;
  leaderSuccesses = 0;
  /** What the replica is known to have. It serves such reads even without a path to the leader. */
  #position: Bookmark | null = null;
  #freshAsOfMs = Number.NEGATIVE_INFINITY;
  /** Without that path, a replica may still get the log through another region. `behind`: not soon enough for this client's reads. */
  #replication: "unproven" | "following" | "behind" = "unproven";

  /** A write must not be sent before there is a connection: if the node has gone, its outcome would be unknown. */
  get isConnected(): boolean {
    return this.reach.status === "live" || (this.reach.status === "reconnecting" && this.reach.isConnected);
  }

  get followsLog(): boolean {
    return this.#replication === "following";
  }

  /** 0 if unknown. */
  get rttMs(): number {
    return "rttMs" in this.reach ? this.reach.rttMs : 0;
  }

  /** Whether the replica is known to have the data for a read. */
  hasDataFor(operation: Operation, clock: ClientClock): boolean {
    const consistency = "consistency" in operation ? operation.consistency : null;
    if (consistency?.level === "session") {
      const { epoch, index } = consistency.bookmark;
      return index <= (this.#position?.index ?? 0) && epoch <= (this.#position?.epoch ?? epoch);
    }
    // A replica may report a low age that it cannot prove without the leader, so a failed read overrides the report.
    if (consistency?.level === "bounded" && this.#replication !== "behind") {
      return clock.nowMs() - this.#freshAsOfMs + AGE_PROOF_MARGIN_MS <= consistency.maxStalenessMs;
    }
    return consistency?.level === "eventual";
  }

  recordLeaderReached(): void {
    this.leaderPath = "working";
    this.leaderSuccesses++;
    this.#replication = "unproven";
  }

  recordLocalRead(outcome: Extract<Outcome, { readonly kind: "read" }>, nowMs: number): void {
    const { ageMs } = outcome.provenance;
    const position = bookmarkOf(outcome);
    // With the adversary, an eventual read reports an earlier position than the replica has.
    if (position.epoch !== this.#position?.epoch || position.index > this.#position.index) {
      this.#position = position;
    }
    this.#freshAsOfMs = ageMs === null ? this.#freshAsOfMs : nowMs - ageMs;
    // A voter that the leader cannot hear still gets heartbeats, so a low age does not show that it gets entries again.
    if (this.#replication !== "behind") {
      this.#replication = ageMs === null || ageMs > AGE_PROOF_MARGIN_MS ? "unproven" : "following";
    }
  }

  /** Records that the replica has not answered a probe's local read, so it may have stopped following the log. */
  recordLocalReadLate(): void {
    if (this.followsLog) {
      this.#replication = "unproven";
    }
  }

  /** Records that the replica lacked the data for a session or bounded read. */
  recordBehind(operation: Operation, clock: ClientClock): void {
    if (this.hasDataFor(operation, clock)) {
      this.#position = null;
      this.#freshAsOfMs = Number.NEGATIVE_INFINITY;
    }
    this.#replication = "behind";
  }
}
