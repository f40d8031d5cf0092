// The status of a simulated cluster's datacenters, for tests.
import type { ReplicaStatus } from "@kvorum/replica";
import type { SimDatacenter } from "./sim-datacenter.ts";

export interface DatacenterStatus {
  readonly datacenter: string;
  readonly region: string;
  /** Whether its process is running and not paused. The metrics of a node that is down are zero. */
  readonly up: boolean;
  /** Null while it is down. */
  readonly role: "leader" | "follower" | "candidate" | "pre_candidate" | "learner" | null;
  readonly epoch: number;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Entries committed on the most advanced datacenter and not applied here. */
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

/** The view of a datacenter in which every age includes the time that was jumped over. */
export function withTrueAges(
  datacenter: ObservedDatacenter,
  clock: { trueAgeOf(reportedMs: number | null): number | null },
): ObservedDatacenter {
  return {
    id: datacenter.id,
    region: datacenter.region,
    get status() {
      const { status } = datacenter;
      return (
        status &&
        Object.assign(status, {
          freshnessAgeMs: clock.trueAgeOf(status.freshnessAgeMs),
          backlogAgeMs: clock.trueAgeOf(status.backlogAgeMs),
          silenceMs: clock.trueAgeOf(status.silenceMs),
          rpoExposure: status.rpoExposure.map((it) => ({ ...it, ageMs: clock.trueAgeOf(it.ageMs) })),
        })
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

export function statusesOf(datacenters: readonly ObservedDatacenter[]): readonly DatacenterStatus[] {
  const statuses = datacenters.map(({ status }) => status);
  const commitIndex = Math.max(0, ...statuses.map((status) => status?.commitIndex ?? 0));
  return datacenters.map(({ id, region }, i) => describe(id, region, { status: statuses[i] ?? null, commitIndex }));
}

function describe(
  datacenter: string,
  region: string,
  { status, commitIndex }: { readonly status: ReplicaStatus | null; readonly commitIndex: number },
): DatacenterStatus {
  const appliedIndex = status?.appliedIndex ?? 0;
  return {
    datacenter,
    region,
    up: status !== null,
    role: status?.role ?? null,
    epoch: status?.epoch ?? 0,
    term: status?.term ?? 0,
    lastIndex: status?.lastIndex ?? 0,
    commitIndex: status?.commitIndex ?? 0,
    appliedIndex,
    lagEntries: commitIndex - appliedIndex,
    freshnessAgeMs: status?.freshnessAgeMs ?? null,
    stateDigest: status?.stateDigest ?? "",
  };
}
