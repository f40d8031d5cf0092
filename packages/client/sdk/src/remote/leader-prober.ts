// Tests whether datacenters reach the leader, so that no call of the application has to time out to find that out.
//
// A probe is a strong read of no keys, on a stream of its own. It takes the path of a write, and its response names the leader. A ping
// would not do: a replica that is cut off answers pings, and still names the leader that it last knew. An eventual read of no keys
// goes with it, and shows what the replica can serve by itself.
import { type DatacenterId, isTransient } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import { DETOUR_PROBE_MS, LATE_MS, PROBE_TIMEOUT_MS, REMEASURE_MS } from "../limits.ts";
import type { ClientClock } from "./client-clock.ts";
import type { RemoteDatacenter } from "./remote-datacenter.ts";
import type { RoutingTable } from "./routing-table.ts";

interface ProberOptions {
  readonly clock: ClientClock;
  readonly isLeader: (remote: RemoteDatacenter) => boolean;
  /** Called with the leader that has answered a probe. */
  readonly onLeader: (leader: DatacenterId) => void;
}

const NO_KEYS = { kind: "read", ranges: [], timeoutMs: PROBE_TIMEOUT_MS } as const;
const LOCAL_READ = { requestId: 1, operation: { ...NO_KEYS, consistency: { level: "eventual" } } } as const;
const LEADER_READ = { requestId: 2, operation: { ...NO_KEYS, consistency: { level: "strong" } } } as const;

export class LeaderProber {
  /** False while the client has made only eventual reads. */
  isEnabled = false;
  readonly #options: ProberOptions;
  /** The function that ends each probe in flight. */
  readonly #inFlight = new Map<RemoteDatacenter, () => void>();
  /** A probe is refused if the token is invalid. */
  readonly #latest = new Map<RemoteDatacenter, { readonly atMs: number; readonly wasRefused: boolean }>();

  constructor(options: ProberOptions) {
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#inFlight.size > 0;
  }

  /** Does nothing if a probe of the datacenter is in flight, or began less than `intervalMs` ago. */
  probe(remote: RemoteDatacenter, intervalMs = 0): void {
    const latest = this.#latest.get(remote);
    const ageMs = this.#options.clock.nowMs() - (latest?.atMs ?? Number.NEGATIVE_INFINITY);
    if (!this.isEnabled || this.#inFlight.has(remote) || ageMs < (latest?.wasRefused ? REMEASURE_MS : intervalMs)) {
      return;
    }
    // An outdated success is forgotten, so that no detour relies on it. So is the state of a path that refuses probes, since only an
    // operation can test it.
    if (latest?.wasRefused || (remote.health.leaderPath === "working" && ageMs > 2 * DETOUR_PROBE_MS)) {
      remote.health.forgetLeaderPath();
    }
    this.#send(remote);
  }

  /** Probes the paths that have failed and, during a detour, the alternatives. */
  probeWhereDue({ ranked, isDetour }: RoutingTable): void {
    for (const remote of ranked) {
      if (remote.health.leaderPath === "failed") {
        this.probe(remote);
      } else if (isDetour && ranked.length > 1) {
        this.probe(remote, DETOUR_PROBE_MS);
      }
    }
  }

  cancelAll(): void {
    for (const end of this.#inFlight.values()) {
      end();
    }
  }

  #send(remote: RemoteDatacenter): void {
    const { clock, isLeader, onLeader } = this.#options;
    const { health } = remote;
    const { leaderSuccesses } = health;
    const atMs = clock.nowMs();
    let hasReadLocally = false;
    const fail = (): void => {
      if (!hasReadLocally) {
        health.recordLocalReadLate();
      }
      if (health.leaderSuccesses === leaderSuccesses) {
        health.recordLeaderPathFailed();
      }
    };
    const end = (): void => {
      this.#inFlight.delete(remote);
      cancelLate();
      cancelTimeout();
      stream.close();
    };
    const settle = (outcome?: Outcome): void => {
      if (this.#inFlight.get(remote) !== end) {
        return;
      }
      end();
      if (outcome?.kind === "read") {
        health.recordLeaderReached(clock.nowMs() - atMs);
        onLeader(outcome.provenance.datacenter);
      } else if (outcome?.kind === "failed" && !isTransient(outcome.code)) {
        this.#latest.set(remote, { atMs, wasRefused: true });
      } else if (outcome?.kind !== "failed" || outcome.code !== "resource_exhausted") {
        fail();
      }
    };
    // A path whose probe is late counts as failed until it responds. The leader's own is exempt, since the client uses it however slow it is.
    const lateMs = LATE_MS + Math.max(health.rttMs, health.leaderPathMs ?? 0);
    const cancelLate = clock.callAfter(lateMs, () => isLeader(remote) || fail(), { unref: true });
    const cancelTimeout = clock.callAfter(PROBE_TIMEOUT_MS + health.rttMs, () => settle(), { unref: true });
    const stream = remote.openSession({
      onOutcomes: (outcomes) => {
        for (const { requestId, outcome } of outcomes) {
          if (requestId === LEADER_READ.requestId) {
            settle(outcome);
          } else if (outcome.kind === "read") {
            hasReadLocally = true;
            health.recordLocalRead(outcome, clock.nowMs());
          }
        }
      },
      onEnd: () => settle(),
    });
    this.#inFlight.set(remote, end);
    this.#latest.set(remote, { atMs, wasRefused: false });
    stream.send([LOCAL_READ, LEADER_READ]);
  }
}
