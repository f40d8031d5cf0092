// What a client may expect of a settled cluster, from the topology, the faults and the result of the election. It knows nothing of the
// SDK. The model: a datacenter serves eventual reads by itself, and forwards to the leader in one hop; a leader needs a majority of its
// voters and of the regions.
import { createLatencyMatrix, datacentersOf, type Topology } from "@kvorum/wan";
import type { CallKind, Fault } from "./routing-case.ts";

interface Situation {
  readonly topology: Topology;
  readonly faults: readonly Fault[];
  readonly clientRegion: string;
  readonly leader: string | null;
}

export interface Expectation {
  readonly msMin: number;
  readonly msMax: number;
  /** The extra time of the first call after a pause. */
  readonly setUpMs: number;
  /** The datacenters that may serve it; null: any. */
  readonly servers: readonly string[] | null;
}

/** The manual: a replica that is behind a session waits this long before it asks the leader. */
const SESSION_WAIT_MS = 300;
/** The manual: a client leaves a replica without a path to the leader once its response is this late. */
const LATE_MS = 500;
/** A longer path leaves no time for a failed attempt within the default timeout of 5 s. */
const PATH_MS_MAX = 2_000;
/** Jitter and delay spikes can reverse the order of two datacenters that are this close. */
const TIE_MS = 25;

export class Oracle {
  readonly #situation: Situation;
  readonly #matrix: ReturnType<typeof createLatencyMatrix>;
  readonly #all: readonly string[];
  /** The datacenters that reach a working leader. */
  readonly #connected: readonly string[];
  readonly #quorumMs: number;

  constructor(situation: Situation) {
    const { topology, leader } = situation;
    this.#situation = situation;
    this.#matrix = createLatencyMatrix(topology);
    this.#all = datacentersOf(topology);
    const voters = this.#all.filter((id) => leader !== null && regionOf(id) === regionOf(leader));
    this.#quorumMs = voters.map((id) => this.#toLeaderMs(id)).sort((a, b) => a - b)[voters.length >> 1] ?? Infinity;
    const reached = this.#all.filter((id) => this.#toLeaderMs(id) < Infinity);
    const hasLease = 2 * new Set(reached.map(regionOf)).size > topology.regions.length;
    this.#connected = hasLease && this.#quorumMs < Infinity ? reached : [];
  }

  get hasWorkingLeader(): boolean {
    return this.#connected.length > 0;
  }

  /** Null: no path exists, so the call may fail. */
  expectationOf(kind: CallKind): Expectation | null {
    const entries = this.#entriesOf(kind);
    const pathMs = Math.max(...entries.map((id) => this.#pathMs(kind, id)));
    if (entries.length === 0 || pathMs > PATH_MS_MAX) {
      return null;
    }
    const hasLoss = this.#situation.faults.some((fault) => fault.kind === "loss");
    // TCP retransmits after two round trips or 200 ms, and then after twice that. A delayed ping may also select the second-best path.
    const lossMs = hasLoss ? 3 * Math.max(200, 2 * pathMs) : 0;
    const entryMs = entries.map((id) => this.#fromClientMs(id));
    return {
      // A client keeps a slow link to the leader, so these calls are no faster than that link.
      msMin: !hasLoss && (kind === "write" || kind === "strong") ? 0.8 * Math.min(...entryMs) : 0,
      msMax: 1.15 * pathMs + 60 + lossMs,
      setUpMs: 1.1 * Math.max(...entryMs),
      servers: kind === "eventual" && !hasLoss ? entries : null,
    };
  }

  /** The datacenters to which the client should send the call. */
  #entriesOf(kind: CallKind): readonly string[] {
    const nearest = (ids: readonly string[]): readonly string[] => best(ids, (id) => this.#fromClientMs(id));
    switch (kind) {
      case "eventual":
      case "watch":
        return nearest(this.#all);
      case "session":
      case "sessionWatch":
      case "bounded":
        return nearest(this.#connected);
      case "write":
      case "enqueue":
      case "strong":
      case "strongWatch":
      case "listener": {
        const direct = nearest(this.#connected.filter((id) => id === this.#situation.leader));
        return direct.length > 0 ? direct : best(this.#connected, (id) => this.#pathMs("write", id));
      }
    }
  }

  #pathMs(kind: CallKind, entry: string): number {
    const localMs = this.#fromClientMs(entry);
    const leaderMs = this.#connected.includes(entry) ? this.#toLeaderMs(entry) + this.#quorumMs : Infinity;
    // The log may reach a replica through any other one, and so over any slow link.
    const slowMs = Math.max(0, ...this.#situation.faults.map((fault) => (fault.kind === "slow" ? fault.rttMs : 0)));
    switch (kind) {
      case "eventual":
        return localMs;
      case "bounded":
        return localMs + (slowMs > 0 ? leaderMs : 0);
      case "session":
      case "sessionWatch":
        return (
          localMs +
          leaderMs +
          Math.max(slowMs > 0 ? SESSION_WAIT_MS + 50 : 0, this.#mayGetLogIndirectly() ? LATE_MS : 0)
        );
      case "watch":
        return localMs + leaderMs + slowMs;
      case "write":
      case "enqueue":
      case "strong":
      case "strongWatch":
      case "listener":
        return localMs + leaderMs;
    }
  }

  /** Whether a replica that the client reaches has no link to the leader, but one to a datacenter that has. */
  #mayGetLogIndirectly(): boolean {
    return this.#all
      .filter((id) => !this.#connected.includes(id) && this.#fromClientMs(id) < Infinity)
      .some((id) => this.#connected.some((other) => this.#rttMs(id, other) < Infinity));
  }

  #fromClientMs(datacenter: string): number {
    return this.#rttMs(this.#situation.clientRegion, datacenter);
  }

  #toLeaderMs(datacenter: string): number {
    const { leader } = this.#situation;
    return leader === null ? Infinity : this.#rttMs(datacenter, leader);
  }

  /** An end is a datacenter, or a region that stands for its clients. */
  #rttMs(x: string, y: string): number {
    const faults = this.#situation.faults.filter((fault) => affects(fault, x, y) || affects(fault, y, x));
    if (faults.some(({ kind }) => kind !== "slow" && kind !== "loss")) {
      return Infinity;
    }
    return x === y ? 0 : (faults.find((fault) => fault.kind === "slow")?.rttMs ?? this.#matrix.settings(x, y).rttMs);
  }
}

export function regionOf(place: string): string {
  return place.replace(/-[a-z]$/, "");
}

function affects(fault: Fault, x: string, y: string): boolean {
  const isIn = (end: string, place: string): boolean => end === place || regionOf(end) === place;
  const isNode = (end: string): boolean => regionOf(end) !== end;
  if ("b" in fault) {
    return isIn(x, fault.a) && (fault.b === null ? !isIn(y, fault.a) : isIn(y, fault.b));
  }
  return isIn(x, fault.a) && isNode(x) && (fault.kind !== "disconnect" || (isNode(y) && x !== y));
}

function best(ids: readonly string[], costMsOf: (id: string) => number): readonly string[] {
  const lowestMs = Math.min(...ids.map(costMsOf));
  return ids.filter((id) => costMsOf(id) < Infinity && costMsOf(id) <= 1.05 * lowestMs + TIE_MS);
}
