// Planned failover: moves the primary region without data loss, and measures write unavailability.

import { KvorumError, type Region } from "@kvorum/base";
import { type Failover, findNewest, moveRegion, mustFindLeaderToMove, type Run } from "@kvorum/cluster";
import type { Configuration } from "@kvorum/raft";
import { ClusterConnections } from "../live/cluster-connections.ts";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { withConfiguration } from "../live/membership.ts";
import { PauseProbe } from "./pause-probe.ts";

export interface FailoverRun extends Run {
  readonly record: ClusterRecord;
  readonly toRegion: Region;
  /** The probe for `pauseMs` delays the move and adds 50 writes a second, which would distort a scenario's measurements. */
  readonly measuresPause: boolean;
}

/**
 * Returns when a datacenter of the target region leads, the old voters are learners, and the probe, if any, has written.
 * @throws KvorumError no_leader — without a leader the region cannot move without data loss
 * @throws KvorumError unreachable, deadline_exceeded — as reconcile does
 */
export async function failOverAsPlanned(run: FailoverRun): Promise<Failover> {
  const { record, toRegion, measuresPause, signal, onProgress } = run;
  using connections = new ClusterConnections(record);
  const before = mustFindLeaderToMove(await connections.awaitLeaderStatuses(), toRegion);
  using probe = measuresPause ? await PauseProbe.open(record) : null;
  const isMeasured = probe !== null && (await hasWritten(probe));
  await moveRegion(connections, { region: toRegion, members: record.datacenters }, { signal, onProgress });
  if (isMeasured) {
    await hasWritten(probe);
  }
  const after = findNewest(await connections.mustGetStatuses()) ?? before;
  await recordPrimaryRegion(record, toRegion, after.configuration);
  return {
    fromRegion: before.region,
    toRegion,
    forced: false,
    epoch: after.epoch,
    pauseMs: isMeasured ? probe.pauseMs : null,
    silenceMs: null,
    lost: null,
  };
}

/** An operator token without write permission can still move the region; the pause is then not measured. */
async function hasWritten(probe: PauseProbe): Promise<boolean> {
  try {
    await probe.untilAcknowledged();
    return true;
  } catch (error) {
    if (KvorumError.from(error).code === "permission_denied") {
      return false;
    }
    throw error;
  }
}

/** Records the new voters after a failover, for nodes that start with an empty disk. */
export async function recordPrimaryRegion(
  record: ClusterRecord,
  primaryRegion: Region,
  configuration: Configuration,
): Promise<void> {
  const topology = { ...record.topology, primaryRegion };
  await record.site.saveMembership(withConfiguration({ ...record, topology }, configuration));
}
