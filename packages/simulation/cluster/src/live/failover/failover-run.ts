// One failover of a cluster of real datacenters.
import type { Region } from "@kvorum/base";
import type { Run } from "../../cluster.ts";
import type { ClusterRecord } from "../cluster-record.ts";

export interface FailoverRun extends Run {
  readonly record: ClusterRecord;
  readonly toRegion: Region;
}
