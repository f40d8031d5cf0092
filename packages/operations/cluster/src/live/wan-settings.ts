// A local cluster's emulated WAN settings: sent to every running node, and saved locally for killed or paused nodes
// until they return.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { LinkChange, WanChange } from "@kvorum/wan";
import { z } from "zod";
import { callNode, runningNodes, withAdmin } from "./call-nodes.ts";
import { type ClusterRecord, nameOfCluster } from "./cluster-record.ts";
import { saveSettings } from "./save-settings.ts";

export interface WanSettings {
  readonly enabled: boolean;
  /** All active link changes. */
  readonly active: readonly LinkChange[];
}

const settingsSchema = z.object({ enabled: z.boolean(), active: z.array(z.custom<LinkChange>()) });

/**
 * Sends a change to every serving node; a node that is starting or has exited gets it once it serves again.
 * @returns the active settings
 * @throws KvorumError unreachable — no node serves, or a serving one does not respond
 * @throws KvorumError invalid_argument — a link that the topology does not have
 */
export async function configureWan(record: ClusterRecord, change: WanChange): Promise<WanSettings> {
  const nodes = await runningNodes(record);
  const answers = await Promise.all(nodes.map((node) => callNode(record, node, (admin) => admin.configureWan(change))));
  const settings = answers.find((answer) => answer !== null);
  if (settings === undefined) {
    throw new KvorumError(
      "unreachable",
      `no node of ${nameOfCluster(record)} is serving, so the change cannot be applied`,
    );
  }
  await saveSettings(record, settingsFile(record), settings);
  return settings;
}

/** Applies the saved settings to a node that has just started or resumed. */
export async function catchUpWan(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const { enabled, active } = readWanSettings(record);
  const change: WanChange = { enabled, healAll: true, changes: active, seed: record.seed };
  const behind = (await runningNodes(record)).filter((node) => node.datacenter === datacenter);
  await Promise.all(behind.map((node) => withAdmin(node, (admin) => admin.configureWan(change))));
}

/** The settings last sent to the nodes. */
export function readWanSettings(record: ClusterRecord): WanSettings {
  const file = settingsFile(record);
  const unreported: WanSettings = { enabled: record.site.startsWithWan, active: [] };
  return existsSync(file) ? settingsSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : unreported;
}

function settingsFile(record: ClusterRecord): string {
  return join(record.directory, "wan.json");
}
