// The status of a simulated cluster's datacenters, for tests.
import { lagEntriesOf, withClusterLag } from "@kvorum/cluster/portable";
import type { ReplicaStatus } from "@kvorum/replica";
import type { SimDatacenter } from "./sim-datacenter.ts";

export interface DatacenterStatus {
  readonly datacenter: string;
  readonly region: string;
  /** Whether its process is running and not paused. A node that is down has epoch, term and indexes 0, and so lacks every entry. */
  readonly up: boolean;
  /** Null while it is down. */
  readonly role: "leader" | "follower" | "candidate" | "pre_candidate" | "learner" | null;
  readonly epoch: number;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Entries that are committed in the cluster and not applied here. */
  readonly lagEntries: number;
  /** Its state is at most this stale, in ms; null if unknown. */
  readonly freshnessAgeMs: number | null;
  /** Equal at equal applied index everywhere. */
  readonly stateDigest: string;
}

/** A read-only view of a datacenter. */
export type ObservedDatacenter = Pick<
  SimDatacenter,
  "id" | "region" | "status" | "failure" | "isPaused" | "configuredRttMs" | "measureLink" | "commitRecords" | "branches"
>;

/** Converts an age to one that includes the time that was jumped over. */
interface TrueAges {
  trueAgeOf(reportedMs: number | null): number | null;
}

/** A test's view of one of all datacenters. */
export function observe(
  datacenter: ObservedDatacenter,
  all: readonly ObservedDatacenter[],
  clock: TrueAges | undefined,
): ObservedDatacenter {
  return {
    id: datacenter.id,
    region: datacenter.region,
    get status() {
      const { status } = datacenter;
      return (
        status &&
        withTrueAges(
          withClusterLag(
            status,
            all.flatMap((it) => it.status ?? []),
          ),
          clock,
        )
      );
    },
    get failure() {
      return datacenter.failure;
    },
    get isPaused() {
      return datacenter.isPaused;
    },
    get branches() {
      return datacenter.branches;
    },
    configuredRttMs: (to) => datacenter.configuredRttMs(to),
    measureLink: (to, options) => datacenter.measureLink(to, options),
    commitRecords: (from, to) => datacenter.commitRecords(from, to),
  };
}

export function statusesOf(
  datacenters: readonly ObservedDatacenter[],
  clock: TrueAges | undefined,
): readonly DatacenterStatus[] {
  const statuses = datacenters.flatMap(({ status }) => status ?? []);
  // A node that is down shows nothing, and so lacks every entry.
  const lagEntriesIfDown = Math.max(0, ...statuses.map(({ commitIndex }) => commitIndex));
  return datacenters.map(({ id: datacenter, region }) => {
    const own = statuses.find((it) => it.datacenter === datacenter);
    const status = own && withTrueAges(own, clock);
    return {
      datacenter,
      region,
      up: status !== undefined,
      role: status?.role ?? null,
      epoch: status?.epoch ?? 0,
      term: status?.term ?? 0,
      lastIndex: status?.lastIndex ?? 0,
      commitIndex: status?.commitIndex ?? 0,
      appliedIndex: status?.appliedIndex ?? 0,
      lagEntries: status ? lagEntriesOf(status, statuses) : lagEntriesIfDown,
      freshnessAgeMs: status?.freshnessAgeMs ?? null,
      stateDigest: status?.stateDigest ?? "",
    };
  });
}

function withTrueAges<Status extends ReplicaStatus>(status: Status, clock: TrueAges | undefined): Status {
  return clock === undefined
    ? status
    : Object.assign(status, {
        freshnessAgeMs: clock.trueAgeOf(status.freshnessAgeMs),
        backlogAgeMs: clock.trueAgeOf(status.backlogAgeMs),
        silenceMs: clock.trueAgeOf(status.silenceMs),
        rpoExposure: status.rpoExposure.map((it) => ({ ...it, ageMs: clock.trueAgeOf(it.ageMs) })),
      });
}
