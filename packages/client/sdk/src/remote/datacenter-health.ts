// What one datacenter can serve for this client now: local reads (`reach`), and operations that need the leader (`leaderPath`).
// This record is the client's only memory of failures. Outcomes, pings and probes update it through its methods, and it does not expire with time.
import type { KvorumError } from "@kvorum/base";
import { type Bookmark, bookmarkOf, type Operation, type Outcome } from "@kvorum/kv";

/** How much a healthy replica's proven age may exceed the one that it last reported: an idle heartbeat interval and a round trip. */
const AGE_PROOF_MARGIN_MS = 1_000;

import type { ClientClock } from "./client-clock.ts";

export type Reach =
  | { readonly status: "unmeasured" }
  | { readonly status: "live"; readonly rttMs: number }
  /** The datacenter was live before the client became idle, and has not responded since. It keeps its rank. */
  | { readonly status: "reconnecting"; readonly rttMs: number; readonly sinceMs: number; readonly isConnected: boolean }
  | { readonly status: "down"; readonly error: KvorumError };

/** Whether a datacenter leads, or can forward to the leader. */
type LeaderPath = "unknown" | "working" | "failed";

export class DatacenterHealth {
  #reach: Reach = { status: "unmeasured" };
  #leaderPath: LeaderPath = "unknown";
  #leaderPathMs: number | null = null;
  #successes = 0;
  #leaderSuccesses = 0;
  /** What the replica is known to have. It serves such reads even without a path to the leader. */
  #position: Bookmark | null = null;
  #freshAsOfMs = Number.NEGATIVE_INFINITY;
  /** Without that path, a replica may still get the log through another region. `behind`: not soon enough for this client's reads. */
  #replication: "unproven" | "following" | "behind" = "unproven";

  get reach(): Reach {
    return this.#reach;
  }

  get leaderPath(): LeaderPath {
    return this.#leaderPath;
  }

  /** The duration of the latest successful probe of that path. */
  get leaderPathMs(): number | null {
    return this.#leaderPathMs;
  }

  /** If this count grew while a ping timed out, the ping was only queued behind operations. */
  get successes(): number {
    return this.#successes;
  }

  /** The same for a probe, counting only what reached the leader. */
  get leaderSuccesses(): number {
    return this.#leaderSuccesses;
  }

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

  /** Replaces the round-trip time with that of a complete measurement. */
  recordMeasured(rttMs: number): void {
    this.#reach = { status: "live", rttMs };
  }

  /** A single ping may include a connection set-up or a delay spike, so it can only lower the round-trip time. */
  recordPong(rttMs: number): void {
    this.recordMeasured("rttMs" in this.#reach ? Math.min(this.#reach.rttMs, rttMs) : rttMs);
  }

  recordDown(error: KvorumError): void {
    this.#reach = { status: "down", error };
  }

  /** Records that an idle client is opening a new connection. A datacenter that was down stays down. */
  recordReconnecting(nowMs: number): void {
    if (this.#reach.status === "live") {
      this.#reach = { status: "reconnecting", rttMs: this.#reach.rttMs, sinceMs: nowMs, isConnected: false };
    }
  }

  /** Records that the new connection is open, although the node has not responded on it yet. */
  recordConnected(): void {
    if (this.#reach.status === "reconnecting") {
      this.#reach = { ...this.#reach, isConnected: true };
    }
  }

  recordSuccess(): void {
    this.#successes++;
  }

  /** @param probeMs how long it took, if it was a probe */
  recordLeaderReached(probeMs?: number): void {
    this.#leaderPath = "working";
    this.#leaderPathMs = probeMs ?? this.#leaderPathMs;
    this.#leaderSuccesses++;
    this.#replication = "unproven";
  }

  recordLeaderPathFailed(): void {
    this.#leaderPath = "failed";
  }

  forgetLeaderPath(): void {
    this.#leaderPath = "unknown";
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
