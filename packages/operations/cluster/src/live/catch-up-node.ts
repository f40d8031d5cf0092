// Applies the active faults and the adversary setting to a node that has just started or resumed.
import type { DatacenterId } from "@kvorum/base";
import { catchUpAdversary } from "./adversary-settings.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { catchUpDisk } from "./disk-settings.ts";
import { catchUpWan } from "./wan-settings.ts";

/** @throws KvorumError unreachable — it runs and does not answer */
export async function catchUpNode(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  await catchUpWan(record, datacenter);
  await catchUpDisk(record, datacenter);
  await catchUpAdversary(record, datacenter);
}
