// The start of a `lag` fault, on any cluster.
//
// At a replica without a delay, the fault affects only later writes. Earlier ones may still be in flight, so the start waits for them:
// "write, pause, write, read" then gives the first value.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { isVoter } from "@kvorum/raft";
import { hasDelayBegun, isApplyPaused } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";
import { LAG_START_MS_MAX, POLL_INTERVAL_MS } from "../limits.ts";
import { findNewest } from "./find-newest.ts";
import type { Operator } from "./operator.ts";

export interface LagStart {
  /** The cluster's commit index before the fault. */
  readonly committedIndex: number;
  /** By running replica, the index that it will apply in spite of the fault. */
  readonly awaited: ReadonlyMap<DatacenterId, number>;
}

/**
 * @param statuses of all nodes that answer, before the fault
 * @throws KvorumError invalid_argument — a node is of an earlier release, or all these datacenters are voters
 */
export function planLagStart(statuses: readonly ClusterNodeStatus[], datacenters: readonly DatacenterId[]): LagStart {
  const attempt = `cannot add lag to ${datacenters.join(", ")}`;
  const old = statuses.flatMap((it) => (it.injectedLagMs === undefined ? it.datacenter : []));
  if (old.length > 0) {
    throw new KvorumError("invalid_argument", `${attempt}: an earlier release runs at ${old.join(", ")}`, {
      remedy: "upgrade every node first",
    });
  }
  const newest = findNewest(statuses);
  const learners = datacenters.filter((id) => newest === undefined || !isVoter(newest.configuration, id));
  if (learners.length === 0) {
    throw new KvorumError("invalid_argument", `${attempt}: replicas of the primary region apply every write at once`, {
      remedy: "name another region, or use the adversary, which makes reads stale in any region",
    });
  }
  const committedIndex = newest?.commitIndex ?? 0;
  const awaited = statuses
    .filter(({ datacenter }) => learners.includes(datacenter))
    .map((it) => [it.datacenter, it.replicationDelayMs || isApplyPaused(it) ? 0 : committedIndex] as const);
  return { committedIndex, awaited: new Map(awaited) };
}

/** Call it once the replicas have the fault. A replica that is cut off or far behind ends the wait only by its limit, which is no error. */
export async function awaitLagStart(
  operator: Pick<Operator, "clock" | "statuses">,
  { awaited }: LagStart,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = operator;
  const endAtMs = clock.nowMs() + LAG_START_MS_MAX;
  const isPending = (status: ClusterNodeStatus): boolean => {
    const index = awaited.get(status.datacenter);
    return index !== undefined && (status.appliedIndex < index || !!status.whyUnreadable || !hasDelayBegun(status));
  };
  while (!signal.aborted && clock.nowMs() < endAtMs && (await operator.statuses()).some(isPending)) {
    await clock.sleepUntil(clock.nowMs() + POLL_INTERVAL_MS, signal);
  }
}
