// The replication lag of each region for the chart: from the commit of its latest entry until it was applied there. A node's status
// cannot tell that, since a replica knows nothing of the entries that are still on the link.
import type { Cluster, ClusterNodeStatus, ClusterStatus } from "@kvorum/cluster";
import { isApplyPaused } from "@kvorum/replica";
import { LAG_SHOWN_MS } from "./limits.ts";

export class RegionLags {
  /** Whether anything but a new leader's first entry was appended since the first poll. */
  hasWrites = false;
  readonly #cluster: Cluster;
  #leader: { readonly term: number; readonly lastIndex: number } | null = null;
  readonly #appliedIndexes = new Map<string, number>();
  readonly #measured = new Map<string, { readonly atMs: number; readonly lagMs: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Null if the region has applied nothing lately, and is not known to be behind. */
  lagMsOf(region: string, { datacenters }: ClusterStatus): number | null {
    // Not the bound on staleness, which exceeds the lag by the way back to the leader.
    const knownMs = datacenters.flatMap(({ node }) => (node?.region === region ? (knownLagMsOf(node) ?? []) : []));
    const ageMs = knownMs.length === 0 ? null : Math.min(...knownMs);
    const measured = this.#measured.get(region);
    return measured !== undefined && this.#cluster.clock.nowMs() - measured.atMs <= LAG_SHOWN_MS
      ? Math.max(measured.lagMs, ageMs ?? 0)
      : ageMs || null;
  }

  /** Never rejects. */
  async poll({ datacenters, leader: leaderId }: ClusterStatus): Promise<void> {
    const statuses = datacenters.flatMap(({ node }) => node ?? []);
    const leader = statuses.find(({ datacenter }) => datacenter === leaderId);
    if (leader === undefined) {
      return;
    }
    this.hasWrites ||= leader.term === this.#leader?.term && leader.lastIndex > this.#leader.lastIndex;
    this.#leader = leader;
    const byRegion = [...Map.groupBy(statuses, ({ region }) => region).values()];
    const mostAdvanced = byRegion.map((own) => own.reduce((a, b) => (b.appliedIndex > a.appliedIndex ? b : a)));
    const { clock, nodes } = this.#cluster;
    const measuring = mostAdvanced.map(async ({ region, datacenter, appliedIndex }) => {
      const isNew = this.hasWrites && appliedIndex > (this.#appliedIndexes.get(region) ?? Infinity);
      this.#appliedIndexes.set(region, appliedIndex);
      if (!isNew) {
        return;
      }
      const ends = [leaderId, region === leader.region ? leaderId : datacenter];
      const [source, target] = await Promise.all(
        ends.map((id) => nodes.find((node) => node.datacenter === id)?.traceEntries([appliedIndex])),
      );
      const committedAtMs = source?.traces[0]?.committedAtMs;
      const appliedAtMs = target?.traces[0]?.appliedAtMs;
      if (committedAtMs != null && appliedAtMs != null) {
        this.#measured.set(region, { atMs: clock.nowMs(), lagMs: Math.max(0, appliedAtMs - committedAtMs) });
      }
    });
    await Promise.allSettled(measuring);
  }
}

/** A backlog's age omits the deliberate delay, and the traces of an entry may be gone when a long one ends. */
function knownLagMsOf(node: ClusterNodeStatus): number | null {
  const ageMs = node.backlogAgeMs ?? node.silenceMs;
  // A pause has no length of its own, so the age of the state stands in for that of the oldest held entry.
  const heldMs = isApplyPaused(node) ? node.freshnessAgeMs : node.replicationDelayMs;
  return node.heldEntries ? Math.max(ageMs ?? 0, heldMs ?? 0) : ageMs;
}
