// A healthy replica makes progress, and serves what it can. Within a few seconds of the last fault, a replica that is behind receives
// data at about its link's rate, and a replica that has the data for a read serves that read itself.
//
// The faults of a run rarely meet a backlog, and its liveness phase allows 90 s. So these checks inject drawn faults of their own. They
// use only the indexes in the statuses and the outcomes of reads. Their writes are in no history.
import { LOG_INDEX_MAX, mustExist, type Prng, type Region } from "@kvorum/base";
import { drawOne } from "@kvorum/cluster";
import { encodeKey, partsOfVersionstamp } from "@kvorum/keyspace";
import type { Consistency, Outcome } from "@kvorum/kv";
import { caughtUpIndexOf, findLeader, type ReplicaStatus } from "@kvorum/replica";
import type { SimDatacenter } from "@kvorum/sim-cluster";
import { replicationDelayMsOf } from "@kvorum/wan";
import { CATCH_UP, PROGRESS } from "../limits.ts";
import type { Violation } from "../trace/violation.ts";
import type { SimulatedWorld } from "../world/world.ts";
import { LARGE_WRITE } from "./catch-up-rate.ts";

const NO_KEYS = { start: encodeKey(["progress"]), end: encodeKey(["progress", 0]), limit: 1, reverse: false };
const ENDINGS = ["stop", "kill"] as const;
const FAULTS = ["pause", "pause", "change-leader", "change-leader", "stop", "kill", "partition"] as const;

/** A node that restarts while it is cut off serves eventual reads, from no earlier state. Precondition: the replicas agree. */
export async function checkRestartInPartition(world: SimulatedWorld, random: Prng): Promise<readonly Violation[]> {
  const { cluster, time, probes } = world;
  const node = drawOne(
    random,
    cluster.datacenters.filter(({ isLost }) => !isLost),
  );
  const endings = Array.from({ length: random.integer(1, PROGRESS.restartsMax) }, () => drawOne(random, ENDINGS));
  const restarts = endings.join(" and a ");
  const quietIndex = node.status?.lastIndex;
  await time.advance(PROGRESS.quietMs);
  if (random.float() < PROGRESS.lateWriteShare) {
    node.replica?.submit(LARGE_WRITE, { clientRegion: node.region }, () => undefined);
    await time.advance(PROGRESS.lateWriteMs);
  }
  const link = { from: node.id, to: null, bothWays: true };
  cluster.network.change({ changes: [{ ...link, partitioned: true }] });
  const before = indexOf(await read(node, { level: "eventual" }));
  // After a power failure, a voter cannot know whether its latest entries were committed, nor a recovering disk what it lacks.
  const isUnsure =
    (node.status?.role !== "learner" && node.status?.lastIndex !== quietIndex) ||
    node.readDisk()?.log.hardState.commitIndex === LOG_INDEX_MAX;
  world.record("fault", `a ${restarts} in a partition`, node.id);
  for (const ending of endings) {
    await node[ending]();
    await node.start();
    await time.advance(PROGRESS.replayMs);
  }
  const outcome = await read(node, { level: "eventual" });
  cluster.network.change({ healAll: true });
  cluster.network.breakConnections(link);
  const after = indexOf(outcome);
  if (before === null || (after === null && endings.includes("kill") && isUnsure)) {
    return [];
  }
  probes.hit("restart_in_partition_checked");
  const found = after === null ? describeOutcome(outcome) : `index ${after}`;
  const message = `${node.id} served index ${before} before a ${restarts} inside a partition; after its restart an eventual read gave ${found}`;
  return after !== null && after >= before
    ? []
    : [{ judge: after === null ? "local-reads" : "monotonic-replica", message }];
}

/** Keeps a region of learners a few seconds behind a thin link, during and after drawn faults. */
export class BacklogCheck {
  readonly #world: SimulatedWorld;
  readonly #random: Prng;
  /** The leader's commit index over time. */
  readonly #commits: { readonly atMs: number; readonly index: number }[] = [];
  /** The learners of one region. */
  readonly #behind: readonly SimDatacenter[];
  /** The most that the region's slowest learner was seen to have applied, or to hold back on purpose. */
  #appliedIndex = 0;

  /** Precondition: the replicas agree, and the log has space for the backlog. */
  constructor(world: SimulatedWorld, random: Prng) {
    this.#world = world;
    this.#random = random;
    const regions = Map.groupBy(
      world.cluster.datacenters.filter(({ isLost }) => !isLost),
      ({ region }) => region,
    );
    const ofLearners = [...regions.values()].filter((nodes) => nodes.every(({ status }) => status?.role === "learner"));
    this.#behind = ofLearners.length === 0 ? [] : drawOne(random, ofLearners);
  }

  async run(): Promise<readonly Violation[]> {
    const { cluster, probes } = this.#world;
    const region = this.#behind[0]?.region;
    if (region === undefined) {
      return [];
    }
    const { capacityBytesPerSecond: bandwidthBytesPerSecond } = CATCH_UP;
    const link = { from: region, to: null, bothWays: true };
    cluster.network.breakConnections(link);
    cluster.network.change({ changes: [{ ...link, bandwidthBytesPerSecond }] });
    const isDone = { load: false };
    const load = this.#keepBehind(() => isDone.load);
    await this.#world.time.advance(PROGRESS.buildUpMs);
    const faults: string[] = [];
    for (let count = this.#random.integer(1, PROGRESS.faultsMax); count > 0; count--) {
      faults.push(await this.#injectFault());
    }
    const found = (await this.#checkRate()) ?? (await this.#checkBoundedReads(region));
    isDone.load = true;
    await load;
    probes.hit("progress_checked");
    return found === null ? [] : [{ judge: found.judge, message: `after ${faults.join(", and ")}: ${found.message}` }];
  }

  /** Writes as fast as the region receives, so that its link is always full and its backlog bounded. */
  async #keepBehind(isDone: () => boolean): Promise<void> {
    const { cluster, time, timeline } = this.#world;
    for (; !isDone(); await time.advance(PROGRESS.writeIntervalMs)) {
      const leader = this.#leader;
      const applied = this.#behind.map(({ status }) => (status === null ? 0 : caughtUpIndexOf(status)));
      this.#appliedIndex = Math.max(this.#appliedIndex, Math.min(...applied));
      if (leader !== undefined) {
        this.#commits.push({ atMs: timeline.nowMs, index: leader.commitIndex });
      }
      if (leader !== undefined && leader.lastIndex - this.#appliedIndex < PROGRESS.backlogEntries) {
        const { replica, region } = cluster.datacenter(leader.datacenter);
        replica?.submit(LARGE_WRITE, { clientRegion: region }, () => undefined);
      }
    }
  }

  get #leader(): ReplicaStatus | undefined {
    return findLeader(this.#world.cluster.statuses);
  }

  /** Resolves when the fault has ended. @returns its description */
  async #injectFault(): Promise<string> {
    const { cluster, time } = this.#world;
    const random = this.#random;
    const kind = drawOne(random, FAULTS);
    const learner = drawOne(random, this.#behind);
    const node =
      random.float() < PROGRESS.sourceShare ? cluster.datacenter(learner.status?.shipSource ?? learner.id) : learner;
    const durationMs = drawOne(random, kind === "pause" ? PROGRESS.pausesMs : PROGRESS.outagesMs);
    const description =
      kind === "change-leader" ? "a change of leader" : `a ${kind} of ${node.id} for ${durationMs} ms`;
    this.#world.record("fault", kind, description);
    if (kind === "change-leader") {
      await this.#changeLeader();
    } else if (kind === "pause") {
      node.pause();
      await time.advance(durationMs);
      node.resume();
    } else if (kind === "partition") {
      const others = cluster.datacenters.filter((other) => other !== node);
      const links = others.map(({ id }) => ({ from: node.id, to: id, bothWays: true }));
      cluster.network.change({ changes: links.map((link) => ({ ...link, partitioned: true })) });
      await time.advance(durationMs);
      cluster.network.change({ changes: links.map((link) => ({ ...link, partitioned: false })) });
    } else {
      await node[kind]();
      await time.advance(durationMs);
      await node.start();
    }
    return description;
  }

  /** If the transfer is refused, the checks still apply. */
  async #changeLeader(): Promise<void> {
    const { cluster } = this.#world;
    const leader = this.#leader;
    const to = leader?.configuration.voters.find((id) => id !== leader.datacenter && !cluster.datacenter(id).isLost);
    if (leader !== undefined && to !== undefined) {
      await Promise.allSettled([cluster.datacenter(leader.datacenter).control({ kind: "transfer_leadership", to })]);
    }
  }

  async #checkRate(): Promise<Violation | null> {
    const { cluster, time } = this.#world;
    const settleMs = cluster.datacenters.some(({ isLost }) => isLost) ? CATCH_UP.reconnectMsMax : PROGRESS.settleMs;
    await time.advance(settleMs);
    const before = this.#appliedIndex;
    await time.advance(PROGRESS.measuredMs);
    const received = this.#appliedIndex - before;
    const carried = (CATCH_UP.capacityBytesPerSecond * PROGRESS.measuredMs) / 1e3 / CATCH_UP.valueBytes;
    const message = `${settleMs} ms later, ${this.#behind[0]?.region} applied ${received} entries in ${PROGRESS.measuredMs} ms, and its link carries ${carried}`;
    return received >= PROGRESS.shareMin * carried ? null : { judge: "replica-progress", message };
  }

  async #checkBoundedReads(region: Region): Promise<Violation | null> {
    const { cluster, time, timeline } = this.#world;
    // A learner can prove no age for a time at which it was paused or cut off. A delayed one still shows the state of that time.
    const delayMs = replicationDelayMsOf(cluster.topology, region);
    if (delayMs > 0) {
      await time.advance(delayMs);
    }
    for (const node of this.#behind) {
      const { appliedIndex } = mustExist(node.status ?? undefined, `the status of ${node.id}`);
      const missedAtMs = this.#commits.find(({ index }) => index > appliedIndex)?.atMs ?? timeline.nowMs;
      const ageMs = Math.round(timeline.nowMs - missedAtMs);
      const maxStalenessMs = ageMs + PROGRESS.proofMs;
      const outcome = await read(node, { level: "bounded", maxStalenessMs });
      if (outcome.kind !== "read" || outcome.provenance.datacenter !== node.id) {
        const message = `${node.id} is ${ageMs} ms behind, and a read with a bound of ${maxStalenessMs} ms gave ${describeOutcome(outcome)}`;
        return { judge: "local-reads", message };
      }
    }
    return null;
  }
}

export function read(node: SimDatacenter, consistency: Consistency): Promise<Outcome> {
  return node.submit({ kind: "read", ranges: [NO_KEYS], consistency, timeoutMs: PROGRESS.readTimeoutMs });
}

/** The index of the state that was read; null if the read failed. */
export function indexOf(outcome: Outcome): number | null {
  return outcome.kind === "read" ? partsOfVersionstamp(outcome.provenance.versionstamp).index : null;
}

export function describeOutcome(outcome: Outcome): string {
  if (outcome.kind === "failed") {
    return `${outcome.code}: ${outcome.message}`;
  }
  return outcome.kind === "read" ? `a response of ${outcome.provenance.datacenter}` : outcome.kind;
}
