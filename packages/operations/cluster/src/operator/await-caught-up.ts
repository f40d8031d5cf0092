// Waits until the replicas of a live cluster show every write that was acknowledged before the wait.
//
// A leader's commit index is no proof: the node may have been replaced, or have yet to commit its predecessor's entries. Its age is one.
// Once that is below the time waited, its state has all those writes, and its applied index is the target.
import { type DatacenterId, formatDuration, KvorumError } from "@kvorum/base";
import { hasDelayBegun, isApplyPaused } from "@kvorum/replica";
import { allowForDelay } from "@kvorum/wan";
import type { Cluster, ClusterNodeStatus, DatacenterStatus } from "../cluster.ts";
import { POLL_INTERVAL_MS } from "../limits.ts";
import { isOfOneHistory } from "./lag-entries.ts";

/** The default timeout of a wait for the replicas, in ms, as in tests on virtual time: several elections. */
const CAUGHT_UP_MS_DEFAULT = 60_000;

export interface CatchUpWait {
  /** Default: CAUGHT_UP_MS_DEFAULT, plus the longest delay. */
  readonly withinMs?: number | undefined;
  readonly signal: AbortSignal;
}

/**
 * It does not wait for a datacenter whose process is stopped or paused. One whose replication is paused must only serve reads.
 * @throws KvorumError deadline_exceeded — names the replicas that are behind
 */
export async function awaitCaughtUp(
  cluster: Pick<Cluster, "clock" | "status">,
  { withinMs, signal }: CatchUpWait,
): Promise<void> {
  const { clock } = cluster;
  const startMs = clock.nowMs();
  let target: ClusterNodeStatus | undefined;
  for (;;) {
    const waitedMs = clock.nowMs() - startMs;
    const { leader, epoch, configuration, datacenters } = await cluster.status();
    const nodes = datacenters.flatMap(({ node }) => node ?? []);
    if (target?.epoch !== epoch) {
      target = nodes.find((it) => it.datacenter === leader && (it.freshnessAgeMs ?? Infinity) <= waitedMs);
    }
    const members = [...configuration.voters, ...configuration.outgoing, ...configuration.learners];
    const behind = target && findBehind(datacenters, target).filter((id) => members.includes(id));
    if (behind?.length === 0) {
      return;
    }
    const timeoutMs = withinMs ?? allowForDelay(CAUGHT_UP_MS_DEFAULT, nodes);
    if (waitedMs >= timeoutMs) {
      throw notCaughtUpError(behind, timeoutMs);
    }
    await clock.sleepUntil(clock.nowMs() + POLL_INTERVAL_MS, signal);
    signal.throwIfAborted();
  }
}

/** @param behind undefined: there was no leader to compare with */
export function notCaughtUpError(behind: readonly DatacenterId[] | undefined, timeoutMs: number): KvorumError {
  const within = `within ${formatDuration(timeoutMs)}`;
  const message =
    behind === undefined
      ? `cannot tell whether the replicas have caught up: no leader confirmed the latest write ${within}`
      : `${behind.join(", ")} did not catch up ${within}`;
  return new KvorumError("deadline_exceeded", message, {
    remedy: "heal the cluster's faults, or wait longer",
    details: { datacenters: behind ?? [] },
  });
}

function findBehind(datacenters: readonly DatacenterStatus[], target: ClusterNodeStatus): readonly DatacenterId[] {
  const hasCaughtUp = (node: ClusterNodeStatus): boolean =>
    isOfOneHistory(node, target) &&
    node.epoch === target.epoch &&
    (isApplyPaused(node) || node.appliedIndex >= target.appliedIndex) &&
    !node.whyUnreadable &&
    hasDelayBegun(node);
  return datacenters
    .filter(({ process, node }) => process === "running" && !(node && hasCaughtUp(node)))
    .map(({ datacenter }) => datacenter);
}
