// A cluster's adversary setting: sent to every running node, and saved locally for killed or paused nodes until they
// return.
import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { z } from "zod";
import { callNode, runningNodes, withAdmin } from "./call-nodes.ts";
import { type ClusterRecord, nameOfCluster } from "./cluster-record.ts";
import { saveSettings } from "./save-settings.ts";

const settingsSchema = z.object({ boundMs: z.number().nullable() });

/**
 * Sets the staleness bound for eventual reads on every running node; null disables it.
 * @throws KvorumError unreachable — no node runs, or a running one does not respond
 */
export async function configureAdversary(record: ClusterRecord, boundMs: number | null): Promise<void> {
  const nodes = await runningNodes(record);
  const notified = await Promise.all(
    nodes.map((node) => callNode(record, node, (admin) => admin.configureAdversary({ boundMs }))),
  );
  if (notified.every((answer) => answer === null)) {
    throw new KvorumError("unreachable", `no node of ${nameOfCluster(record)} is running`);
  }
  await saveSettings(record, settingsFile(record), { boundMs });
}

/** Applies the saved setting, if any, to a node that has just started or resumed. */
export async function catchUpAdversary(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const file = settingsFile(record);
  if (!existsSync(file)) {
    return;
  }
  const settings = settingsSchema.parse(JSON.parse(readFileSync(file, "utf8")));
  const behind = (await runningNodes(record)).filter((node) => node.datacenter === datacenter);
  await Promise.all(behind.map((node) => withAdmin(node, (admin) => admin.configureAdversary(settings))));
}

/** A restarted cluster has no adversary. */
export async function forgetAdversary(record: ClusterRecord): Promise<void> {
  await rm(settingsFile(record), { force: true });
}

function settingsFile(record: ClusterRecord): string {
  return join(record.directory, "adversary.json");
}
