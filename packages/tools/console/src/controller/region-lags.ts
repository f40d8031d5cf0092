// The replication lag of each region: how long ago the oldest entry that it lacks was committed, or how long its latest entry took.
//
// The cluster's status says how many entries a region lacks, as `kvorum status` prints it. No node can say since when, because a
// replica knows nothing of the entries that are still on the link. So each sample records the commit index, and an entry counts as
// committed from the first sample that covers it. That understates a backlog's age by up to the time between two samples, and never overstates it.
import type { Cluster, ClusterNodeStatus, ClusterStatus } from "@kvorum/cluster";
import { LAG_SHOWN_MS, SILENCE_MS_MAX } from "../protocol/limits.ts";
import type { Sample } from "../protocol/update.ts";
import { BACKLOG_COMMITS_MAX, TRACE_MS_MAX } from "./limits.ts";
import { responsesWithin } from "./responses-within.ts";

/** The entries up to `index` were committed by `atMs`. */
interface Commit {
  readonly index: number;
  readonly atMs: number;
  /** The cluster was not polled before, so a region may have applied them long ago. */
  readonly followsGap: boolean;
}

interface Progress {
  /** The commits that the region has not applied, oldest first. */
  backlog: readonly Commit[];
  latest: { readonly atMs: number; readonly lagMs: number } | null;
}

export class RegionLags {
  /** Whether anything but a new leader's first entry was appended since the first poll. */
  hasWrites = false;
  readonly #cluster: Cluster;
  readonly #progress: ReadonlyMap<string, Progress>;
  #leader: ClusterNodeStatus | undefined;
  #last = { atMs: Number.NEGATIVE_INFINITY, epoch: 0, commitIndex: 0 };

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#progress = new Map(cluster.topology.regions.map(({ region }) => [region, { backlog: [], latest: null }]));
  }

  /** The latest measurement; null without a recent one. */
  lagMsOf(region: string, atMs: number): number | null {
    const latest = this.#progress.get(region)?.latest;
    return latest && atMs - latest.atMs <= LAG_SHOWN_MS ? latest.lagMs : null;
  }

  /** Never rejects. */
  async sample(status: ClusterStatus, atMs: number): Promise<Sample["regions"]> {
    const commitIndex = this.#recordCommit(status, atMs);
    const measuring = [...this.#progress].map(async ([region, progress]) => {
      const lagMs = await this.#measure(progress, { status, region, commitIndex, atMs });
      progress.latest = lagMs === null ? progress.latest : { atMs, lagMs };
      return { region, lagMs };
    });
    return await Promise.all(measuring);
  }

  /** @returns the commit index */
  #recordCommit({ datacenters, epoch, leader: leaderId }: ClusterStatus, atMs: number): number {
    const current = datacenters.flatMap(({ node }) => (node?.epoch === epoch ? node : []));
    const leader = current.find(({ datacenter }) => datacenter === leaderId);
    this.hasWrites ||=
      leader !== undefined && leader.term === this.#leader?.term && leader.lastIndex > this.#leader.lastIndex;
    this.#leader = leader ?? this.#leader;
    const last = this.#last;
    // After the fork, the indexes of an ended epoch name other entries.
    const steps = current.flatMap(({ lineage }) => lineage);
    const forkIndex =
      epoch === last.epoch ? Infinity : (steps.find((it) => it.epoch > last.epoch)?.startIndex ?? 1) - 1;
    const index = Math.max(0, ...current.map(({ commitIndex }) => commitIndex));
    const isNew = index > Math.min(last.commitIndex, forkIndex);
    const commit = { index, atMs, followsGap: atMs - last.atMs > SILENCE_MS_MAX };
    for (const progress of this.#progress.values()) {
      const kept = progress.backlog.filter((it) => it.index <= forkIndex);
      progress.backlog = isNew && kept.length < BACKLOG_COMMITS_MAX ? [...kept, commit] : kept;
    }
    this.#last = { atMs, epoch, commitIndex: index };
    return index;
  }

  /** A region is represented by its most up-to-date datacenter. */
  async #measure(
    progress: Progress,
    { status, region, commitIndex, atMs }: { status: ClusterStatus; region: string; commitIndex: number; atMs: number },
  ): Promise<number | null> {
    const [best] = status.datacenters
      .flatMap(({ datacenter, lagEntries, ...one }) =>
        one.region === region && lagEntries !== null ? { datacenter, lagEntries } : [],
      )
      .toSorted(
        (a, b) =>
          a.lagEntries - b.lagEntries ||
          Number(b.datacenter === status.leader) - Number(a.datacenter === status.leader),
      );
    if (best === undefined) {
      return null;
    }
    const appliedIndex = best.lagEntries === 0 ? Infinity : commitIndex - best.lagEntries;
    const applied = progress.backlog.findLast(({ index }) => index <= appliedIndex);
    progress.backlog = progress.backlog.filter(({ index }) => index > appliedIndex);
    if (!this.hasWrites) {
      return null;
    }
    const backlogAgeMs = atMs - (progress.backlog[0]?.atMs ?? atMs);
    const tookMs =
      applied === undefined || applied.followsGap
        ? null
        : await this.#traceLagMs(applied.index, status.leader, best.datacenter);
    return backlogAgeMs > 0 ? Math.max(backlogAgeMs, tookMs ?? 0) : tookMs;
  }

  /** From the entry's commit at the leader until the datacenter applied it; null if either has no trace of it. */
  async #traceLagMs(index: number, leader: string | null, datacenter: string): Promise<number | null> {
    const { clock, nodes } = this.#cluster;
    const ends = [leader, datacenter].map((id) => nodes.find((node) => node.datacenter === id)?.traceEntries([index]));
    const [[source, target] = []] = await responsesWithin([Promise.all(ends)], { clock, waitMs: TRACE_MS_MAX });
    const committedAtMs = source?.traces[0]?.committedAtMs;
    const appliedAtMs = target?.traces[0]?.appliedAtMs;
    return committedAtMs == null || appliedAtMs == null ? null : Math.max(0, appliedAtMs - committedAtMs);
  }
}
