// The primary region moves and nothing is lost: the target region's datacenters become voters, one of them takes leadership,
// the old voters become learners. Each step is a committed configuration; the order is @kvorum/replica's.
import type { DatacenterId, Region } from "@kvorum/base";
import { nextRegionMove } from "@kvorum/replica";
import type { Run } from "../cluster.ts";
import { memberStatusFrom } from "./member-status.ts";
import type { Operator } from "./operator.ts";
import { reconcile } from "./reconcile.ts";

export interface RegionMove {
  readonly region: Region;
  /** Every datacenter of the cluster. */
  readonly members: readonly { readonly datacenter: DatacenterId; readonly region: Region }[];
}

/** Returns when a datacenter of the region leads and the old voters are learners. @throws KvorumError as reach does */
export function moveRegion(operator: Operator, { region, members }: RegionMove, run: Run): Promise<void> {
  return reconcile(operator, (statuses) => nextRegionMove(region, members, statuses.map(memberStatusFrom)), run);
}
