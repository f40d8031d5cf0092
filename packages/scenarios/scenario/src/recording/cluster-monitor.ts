// Collects during a run what cannot be asked for afterwards: the commit ids in the log, which compaction removes, and when each
// process was running.
import {
  type Cluster,
  type ClusterClock,
  type ClusterNode,
  type ClusterNodeStatus,
  pollingGroups,
} from "@kvorum/cluster";
import { versionstampToHex } from "@kvorum/keyspace";
import { LOG_TAIL_STALL_INTERVALS_MAX } from "../limits.ts";
import { isAbandoned } from "./abandoned-branches.ts";
import { type FinalLog, indexOf, type LoggedCommit } from "./acknowledged-writes.ts";
import { Spool } from "./spool.ts";

/** Other nodes are read if the leader has not been for this many intervals between reads of the log: one response may be late. */
const LOG_TAIL_LEADER_INTERVALS = 2;

interface Interval {
  readonly fromMs: number;
  toMs: number;
}

export class ClusterMonitor {
  readonly #clock: ClusterClock;
  readonly #mode: Cluster["mode"];
  readonly #intervalMs: number;
  readonly #commits = new Spool<LoggedCommit>();
  /** Entries that were compacted before they were read. */
  readonly #gaps: { readonly fromIndex: number; readonly toIndex: number }[] = [];
  readonly #uptimes = new Map<string, Interval[]>();
  #startIndex = 1;
  #nextIndex = 0;
  #epoch = 0;
  #readAtMs = 0;

  constructor({ clock, mode }: Pick<Cluster, "clock" | "mode">, intervalMs: number) {
    this.#clock = clock;
    this.#mode = mode;
    this.#intervalMs = intervalMs;
  }

  /** The first entry that has not been read; 0 before the run. */
  get nextIndex(): number {
    return this.#nextIndex;
  }

  /** Never rejects. @param start the most advanced node before the run's first write */
  async run(nodes: readonly ClusterNode[], start: ClusterNodeStatus, signal: AbortSignal): Promise<void> {
    this.#startIndex = start.appliedIndex + 1;
    [this.#nextIndex, this.#epoch, this.#readAtMs] = [this.#startIndex, start.epoch, this.#clock.nowMs()];
    await Promise.all(
      pollingGroups(this.#mode, nodes).map(async (group) => {
        while (!signal.aborted) {
          const startedAtMs = this.#clock.nowMs();
          for (const node of group) {
            await this.#poll(node).catch(() => {}); // the scenario may have stopped the node
          }
          await this.#clock.sleepUntil(startedAtMs + this.#intervalMs, signal);
        }
      }),
    );
  }

  /** Which of a datacenter's processes ran throughout the interval; undefined if none is known to. */
  findIncarnation(datacenter: string, { fromMs, toMs }: Interval): number | undefined {
    const found = this.#uptimes.get(datacenter)?.findIndex((up) => up.fromMs <= fromMs && toMs <= up.toMs);
    return found === -1 ? undefined : found;
  }

  /** The log as this node has it now, preceded by what it has compacted since the run began. */
  finalLog(node: ClusterNode, { firstIndex, lineage }: ClusterNodeStatus): FinalLog {
    const tailed = this.#commits;
    const fromIndex = Math.max(firstIndex, this.#startIndex);
    const gaps = [...this.#gaps, { fromIndex: this.#nextIndex, toIndex: Infinity }].filter(
      (gap) => gap.fromIndex < firstIndex,
    );
    return {
      isComplete: gaps.length === 0,
      isUnread: (versionstamp) => {
        const index = indexOf(versionstamp);
        return (
          index < firstIndex &&
          !isAbandoned(lineage, versionstamp) &&
          gaps.some((gap) => gap.fromIndex <= index && index <= gap.toIndex)
        );
      },
      async *[Symbol.asyncIterator]() {
        for (const commit of tailed) {
          if (indexOf(commit.versionstamp) < firstIndex && !isAbandoned(lineage, commit.versionstamp)) {
            yield commit;
          }
        }
        yield* readCommits(node, fromIndex);
      },
    };
  }

  close(): void {
    this.#commits.close();
  }

  async #poll(node: ClusterNode): Promise<void> {
    const askedAtMs = this.#clock.nowMs();
    const status = await node.status();
    // Uptime is rounded to a millisecond.
    this.#recordUptime(node.datacenter, { fromMs: this.#clock.nowMs() - (status.uptimeMs ?? 0) + 1, toMs: askedAtMs });
    for (const { epoch, startIndex } of status.lineage.filter((later) => later.epoch > this.#epoch)) {
      [this.#epoch, this.#nextIndex] = [epoch, Math.min(this.#nextIndex, startIndex)];
    }
    if (status.role === "leader" && status.appliedIndex === this.#nextIndex - 1) {
      this.#readAtMs = this.#clock.nowMs();
    } else if (this.#shouldTail(status)) {
      await this.#tail(node);
    }
  }

  /** Normally the leader is read. Other nodes are read while it is down or has compacted the next entries. */
  #shouldTail({ role, lineage, firstIndex, appliedIndex }: ClusterNodeStatus): boolean {
    const hasNewEntries = lineage.at(-1)?.epoch === this.#epoch && appliedIndex >= this.#nextIndex;
    if (!hasNewEntries) {
      return false;
    }
    const isLeader = role === "leader";
    const stalledMs = this.#clock.nowMs() - this.#readAtMs;
    const hasCompactedNext = firstIndex > this.#nextIndex;
    if (hasCompactedNext) {
      // Reading it leaves a gap, so the other nodes get time to supply those entries.
      return isLeader && stalledMs > LOG_TAIL_STALL_INTERVALS_MAX * this.#intervalMs;
    }
    return isLeader || stalledMs > LOG_TAIL_LEADER_INTERVALS * this.#intervalMs;
  }

  async #tail(node: ClusterNode): Promise<void> {
    const fromIndex = this.#nextIndex;
    const epoch = this.#epoch;
    const commits = await Array.fromAsync(readCommits(node, fromIndex));
    const [first, last] = [commits[0], commits.at(-1)].map((commit) => commit && indexOf(commit.versionstamp));
    if (first === undefined || last === undefined) {
      return;
    }
    const isGap = first > fromIndex && (await node.status()).firstIndex > fromIndex;
    if (this.#nextIndex !== fromIndex || this.#epoch !== epoch) {
      return; // another node responded first
    }
    if (isGap) {
      this.#gaps.push({ fromIndex, toIndex: first - 1 });
    }
    for (const commit of commits) {
      this.#commits.add(commit);
    }
    [this.#nextIndex, this.#readAtMs] = [last + 1, this.#clock.nowMs()];
  }

  #recordUptime(datacenter: string, up: Interval): void {
    const intervals = this.#uptimes.get(datacenter) ?? [];
    const last = intervals.at(-1);
    if (last !== undefined && up.fromMs <= last.toMs) {
      last.toMs = up.toMs;
    } else if (up.fromMs <= up.toMs) {
      this.#uptimes.set(datacenter, [...intervals, up]);
    }
  }
}

async function* readCommits(node: ClusterNode, fromIndex: number): AsyncIterable<LoggedCommit> {
  for await (const { commits } of node.readCommits({ fromIndex })) {
    yield* commits.map((commit) => ({ ...commit, versionstamp: versionstampToHex(commit.versionstamp) }));
  }
}
