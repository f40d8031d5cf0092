// The emulated WAN of a local cluster: the same settings at every node that runs, and a copy beside the cluster for the
// nodes that do not run now (a killed or paused one is told when it comes back).
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { LinkChange, WanChange } from "@kvorum/wan";
import { z } from "zod";
import { runningNodes, tellNode, withAdmin } from "./ask-nodes.ts";
import { type ClusterRecord, nameOfCluster } from "./cluster-record.ts";
import { noteTold } from "./note-told.ts";

export interface WanSettings {
  readonly enabled: boolean;
  /** Every change in force. */
  readonly active: readonly LinkChange[];
}

const settingsSchema = z.object({ enabled: z.boolean(), active: z.array(z.custom<LinkChange>()) });

/**
 * Tells a change to every node that serves; one that is being started or has ended meanwhile is told when it serves again.
 * @returns what is in force now
 * @throws KvorumError unreachable — none serves, or one that serves does not answer
 * @throws KvorumError invalid_argument — a link that the topology does not have
 */
export async function configureWan(record: ClusterRecord, change: WanChange): Promise<WanSettings> {
  const nodes = await runningNodes(record);
  const answers = await Promise.all(nodes.map((node) => tellNode(record, node, (admin) => admin.configureWan(change))));
  const settings = answers.find((answer) => answer !== null);
  if (settings === undefined) {
    throw new KvorumError(
      "unreachable",
      `no node of ${nameOfCluster(record)} serves: there is nobody to tell the change to`,
    );
  }
  await noteTold(record, settingsFile(record), settings);
  return settings;
}

/** Brings a node that has just started, or gone on after a pause, to the settings of the others. */
export async function catchUpWan(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const { enabled, active } = readWanSettings(record);
  const change: WanChange = { enabled, healAll: true, changes: active, seed: record.seed };
  const behind = (await runningNodes(record)).filter((node) => node.datacenter === datacenter);
  await Promise.all(behind.map((node) => withAdmin(node, (admin) => admin.configureWan(change))));
}

/** What was last told to the nodes. */
export function readWanSettings(record: ClusterRecord): WanSettings {
  const file = settingsFile(record);
  const untold: WanSettings = { enabled: record.site.startsWithWan, active: [] };
  return existsSync(file) ? settingsSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : untold;
}

function settingsFile(record: ClusterRecord): string {
  return join(record.folder, "wan.json");
}
