// Polls the status of all datacenters concurrently. The result is no consistent snapshot, and an unresponsive node does not delay it
// beyond a timeout.
import type { DatacenterId, Region } from "@kvorum/base";
import { findLeader } from "@kvorum/replica";
import { type Topology, votersOf } from "@kvorum/wan";
import type { Cluster, ClusterNode, ClusterNodeStatus } from "../cluster.ts";
import { POLL_TIMEOUT_MS } from "../limits.ts";
import { findNewest } from "./find-newest.ts";

/** A poll of some nodes includes the others this often, in ms, to notice a failover that another command has made. */
const FULL_POLL_INTERVAL_MS = 1_000;

/** The result of one poll. */
export interface PolledStatus {
  /** Cluster time at which every node had responded or timed out. */
  readonly atMs: number;
  /** Of those that answered. */
  readonly statuses: ReadonlyMap<DatacenterId, ClusterNodeStatus>;
  /** Null if there is no leader. */
  readonly leader: ClusterNodeStatus | null;
  /** The voters and their location, according to the most up-to-date response. */
  readonly voters: readonly DatacenterId[];
  readonly primaryRegion: Region;
}

/** What a statusPoller needs of a cluster. */
export type PolledCluster = Pick<Cluster, "mode" | "nodes" | "clock" | "topology">;

/** Polls the datacenters, with at most one request in flight to each. */
export class ClusterPoller {
  readonly #cluster: PolledCluster;
  readonly #inFlight = new Map<DatacenterId, Promise<ClusterNodeStatus | null>>();
  #fullPollAtMs = Number.NEGATIVE_INFINITY;

  constructor(cluster: PolledCluster) {
    this.#cluster = cluster;
  }

  /**
   * Never rejects, and takes at most POLL_TIMEOUT_MS: a datacenter that has not responded by then counts as down.
   * @param needed a call takes CPU time from a live node, so the others are asked only once per FULL_POLL_INTERVAL_MS
   */
  async poll(needed?: readonly DatacenterId[]): Promise<PolledStatus> {
    const { mode, nodes, clock, topology } = this.#cluster;
    // Simulated nodes respond or fail at once, so they need no timeout.
    const answers = await (mode === "sim"
      ? Promise.all(nodes.map((node) => node.status().catch(() => null)))
      : this.#askWithTimeout(this.#select(needed)));
    return summarizeStatus(
      answers.filter((status) => status !== null),
      { topology, atMs: clock.nowMs() },
    );
  }

  #select(needed: readonly DatacenterId[] | undefined): readonly ClusterNode[] {
    const { nodes, clock } = this.#cluster;
    if (needed !== undefined && clock.nowMs() < this.#fullPollAtMs + FULL_POLL_INTERVAL_MS) {
      return nodes.filter(({ datacenter }) => needed.includes(datacenter));
    }
    this.#fullPollAtMs = clock.nowMs();
    return nodes;
  }

  async #askWithTimeout(nodes: readonly ClusterNode[]): Promise<readonly (ClusterNodeStatus | null)[]> {
    const { clock } = this.#cluster;
    const answered = new AbortController();
    const timeout = clock.sleepUntil(clock.nowMs() + POLL_TIMEOUT_MS, answered.signal).then(() => null);
    const answers = await Promise.all(nodes.map((node) => Promise.race([this.#ask(node), timeout])));
    answered.abort(null); // without a reason, it would create an error with a stack
    return answers;
  }

  #ask(node: ClusterNode): Promise<ClusterNodeStatus | null> {
    const { datacenter } = node;
    return this.#inFlight.getOrInsertComputed(datacenter, () =>
      node
        .status()
        .catch(() => null)
        .finally(() => this.#inFlight.delete(datacenter)),
    );
  }
}

/** Groups the nodes that one loop may poll in sequence. A live node may hang, so it needs its own loop; simulated nodes share one. */
export function pollingGroups<Node>(mode: Cluster["mode"], nodes: readonly Node[]): readonly (readonly Node[])[] {
  return mode === "sim" ? [nodes] : nodes.map((node) => [node]);
}

/** Summarizes the responses. */
export function summarizeStatus(
  statuses: readonly ClusterNodeStatus[],
  { topology, atMs }: { readonly topology: Topology; readonly atMs: number },
): PolledStatus {
  const newest = findNewest(statuses);
  return {
    atMs,
    statuses: new Map(statuses.map((status) => [status.datacenter, status])),
    leader: findLeader(statuses) ?? null,
    voters: newest?.configuration.voters ?? votersOf(topology),
    primaryRegion: newest?.primaryRegion ?? topology.primaryRegion,
  };
}
