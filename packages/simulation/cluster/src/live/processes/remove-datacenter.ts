// Removes a local datacenter from a running cluster, including its process and data.
import { rm } from "node:fs/promises";
import type { DatacenterId } from "@kvorum/base";
import type { ChangeRun } from "../change-run.ts";
import { mustFindDatacenter } from "../cluster-record.ts";
import { removeFromCluster } from "../remove-from-cluster.ts";
import { pathsOf } from "./datacenter-paths.ts";
import { stopNode } from "./stop-cluster.ts";

/** Returns once nothing is left of it. @throws KvorumError — as removeFromCluster does */
export async function removeDatacenter(
  run: ChangeRun,
  datacenter: DatacenterId,
  { force }: { readonly force: boolean },
): Promise<void> {
  const stop = (): Promise<unknown> => {
    run.onProgress(`stopping ${datacenter}`);
    return stopNode(run.record, mustFindDatacenter(run.record, datacenter));
  };
  await removeFromCluster(run, datacenter, { force, stop });
  await rm(pathsOf(run.record, datacenter).folder, { recursive: true, force: true });
}
