// The primary region moves as planned, and nothing is lost; how long nobody could write is measured.
import { KvorumError } from "@kvorum/base";
import type { Failover } from "../cluster.ts";
import { ClusterConnections } from "../live/cluster-connections.ts";
import { moveRegion } from "../steps/move-region.ts";
import { findLeader, findNewest } from "../steps/who-leads.ts";
import type { FailoverRun } from "./failover-run.ts";
import { PauseProbe } from "./pause-probe.ts";
import { recordPrimaryRegion } from "./record-primary-region.ts";

/**
 * Returns when a datacenter of the target region leads, the old voters learn, and a write has been acknowledged since.
 * @throws KvorumError no_leader — nobody leads: nothing can be moved without losing something
 * @throws KvorumError unreachable, deadline_exceeded — as reach does
 */
export async function failOverAsPlanned({ record, toRegion, signal, onProgress }: FailoverRun): Promise<Failover> {
  using connections = new ClusterConnections(record);
  const before = findLeader(await connections.mustGetStatuses());
  if (before === undefined) {
    throw new KvorumError("no_leader", `nobody leads, so ${toRegion} cannot be brought up to date`, {
      remedy: `an election takes less than 5 s; if the primary region is lost: kvorum failover --to ${toRegion} --force`,
    });
  }
  using probe = await PauseProbe.open(record);
  const mayWrite = await hasWritten(probe);
  await moveRegion(connections, { region: toRegion, members: record.datacenters }, { signal, onProgress });
  await hasWritten(probe);
  const after = findNewest(await connections.mustGetStatuses()) ?? before;
  await recordPrimaryRegion(record, toRegion, after.configuration);
  return {
    fromRegion: before.region,
    toRegion,
    forced: false,
    epoch: after.epoch,
    pauseMs: mayWrite ? probe.pauseMs : null,
    silenceMs: null,
    lost: null,
  };
}

/** A token that may operate and not write moves the region all the same; only the pause is not measured. */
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
