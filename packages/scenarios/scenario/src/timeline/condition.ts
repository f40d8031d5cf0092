// Evaluates the condition of a timeline step against successive polls of the datacenters.

import type { DatacenterId } from "@kvorum/base";
import type { PolledStatus } from "@kvorum/cluster";
import { caughtUpIndexOf } from "@kvorum/replica";
import { datacentersOf, type Topology } from "@kvorum/wan";

/**
 * A region has caught up when it has applied what was committed this long ago, in ms: under load no replica is fully
 * current.
 */
const CAUGHT_UP_WITHIN_MS = 1_000;

import type { Condition } from "../schema/timeline-schema.ts";

export interface ConditionOptions {
  readonly condition: Exclude<Condition, { event: "fault-ended" }>;
  readonly topology: Topology;
  /** The status when the previous step injected its fault; null if there is no such step or injection. */
  readonly before: PolledStatus | null;
}

/** How a report and an error name it. */
export function describeCondition(condition: Condition): string {
  const { event } = condition;
  switch (event) {
    case "leader-elected":
    case "leader-lost":
      return event;
    case "caught-up":
      return `${event}${whereOf(condition)}`;
    case "behind":
      return `${event}${whereOf(condition)} by ${condition.entries} entries`;
    case "fault-ended":
      return `${event} of ${condition.fault}`;
  }
}

/**
 * Returns a predicate that is called with each polled status.
 *
 * leader-elected: there is a leader from a later election than the previous one; without a previous step, any leader.
 * leader-lost: the previous leader has lost leadership. caught-up: every datacenter of the region, or every learner,
 * responds and has applied what was committed CAUGHT_UP_WITHIN_MS ago, or when the wait began. behind: the most advanced
 * datacenter of the region, or without a region any learner, lacks the given number of committed entries.
 */
export function createCondition(options: ConditionOptions): (polled: PolledStatus) => boolean {
  const { condition, topology } = options;
  let before = options.before;
  const commits: { readonly atMs: number; readonly index: number }[] = [];
  switch (condition.event) {
    case "leader-elected":
      return ({ leader }) => leader !== null && isLaterLeader(leader, before?.leader ?? null);
    case "leader-lost":
      return (polled) => {
        before ??= polled;
        const led = before.leader;
        return polled.leader === null || (led !== null && isLaterLeader(polled.leader, led));
      };
    case "caught-up":
      return (polled) => {
        commits.push({ atMs: polled.atMs, index: polled.leader?.commitIndex ?? Number.POSITIVE_INFINITY });
        const due = commits.findLast(({ atMs }) => atMs <= polled.atMs - CAUGHT_UP_WITHIN_MS) ?? commits[0];
        return resolveMeaning(condition, topology, polled).every((id) => appliedAt(polled, id) >= (due?.index ?? 0));
      };
    case "behind":
      return (polled) => {
        const applied = resolveMeaning(condition, topology, polled).map((id) => appliedAt(polled, id));
        const reached = condition.region === undefined ? Math.min(...applied) : Math.max(...applied);
        return polled.leader !== null && polled.leader.commitIndex - reached >= condition.entries;
      };
  }
}

function whereOf({ region }: { readonly region?: string | undefined }): string {
  return region === undefined ? "" : ` in ${region}`;
}

type Leadership = { readonly epoch: number; readonly term: number };

function isLaterLeader(leader: Leadership, than: Leadership | null): boolean {
  return than === null || leader.epoch > than.epoch || (leader.epoch === than.epoch && leader.term > than.term);
}

function resolveMeaning(
  { region }: { readonly region?: string | undefined },
  topology: Topology,
  { voters }: PolledStatus,
): readonly DatacenterId[] {
  return region === undefined
    ? datacentersOf(topology).filter((id) => !voters.includes(id))
    : (topology.regions.find((placement) => placement.region === region)?.datacenters ?? []);
}

/** -1 if it does not respond, which counts as fully behind. Entries that wait only for the topology's delay count as applied. */
function appliedAt({ statuses }: PolledStatus, id: DatacenterId): number {
  const status = statuses.get(id);
  if (status === undefined) {
    return -1;
  }
  return status.injectedLagMs == null ? caughtUpIndexOf(status) : status.appliedIndex;
}
