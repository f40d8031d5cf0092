// A local cluster's emulated WAN settings: sent to every running node, and saved locally for killed or paused nodes
// until they return.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { type LinkChange, type Topology, type WanChange, WanModel } from "@kvorum/wan";
import { z } from "zod";
import type { LinksInForce } from "../cluster.ts";
import { mergeReportedLinks } from "./active-faults.ts";
import { callNode, runningNodes, withAdmin } from "./call-nodes.ts";
import { type ClusterRecord, nameOfCluster } from "./cluster-record.ts";
import { saveSettings } from "./save-settings.ts";

const settingsSchema = z.object({ enabled: z.boolean(), active: z.array(z.custom<LinkChange>()) });

/**
 * Sends a change to every serving node; a node that is starting or has exited gets it once it serves again.
 * @returns the active settings
 * @throws KvorumError unreachable — no node serves, or a serving one does not respond
 * @throws KvorumError invalid_argument — a link that the topology does not have
 */
export async function configureWan(record: ClusterRecord, change: WanChange): Promise<LinksInForce> {
  const nodes = await runningNodes(record);
  const answers = await Promise.all(nodes.map((node) => callNode(record, node, (admin) => admin.configureWan(change))));
  const reported = answers.filter((answer) => answer !== null);
  if (reported.length === 0) {
    throw new KvorumError(
      "unreachable",
      `no node of ${nameOfCluster(record)} is serving, so the change cannot be applied`,
    );
  }
  const settings = settingsAfter(record, change, reported);
  await saveSettings(record, settingsFile(record), settings);
  return settings;
}

/**
 * No single answer can be trusted: a node that has just started or resumed answers before it gets the saved settings.
 * The saved settings can be outdated too, since Docker and other commands also change nodes, so a node must confirm them.
 */
function settingsAfter(record: ClusterRecord, change: WanChange, reported: readonly LinksInForce[]): LinksInForce {
  if (record.site.kind === "hosts") {
    return mergeReportedLinks(reported);
  }
  const expected = applyChange(record, readWanSettings(record), change);
  const afterStart = applyChange(record, initialSettings(record), change);
  const isConfirmed = reported.some((links) => isDeepStrictEqual(links, expected));
  // Only kvorum restarts local processes. Containers without the saved settings may be a new cluster instead.
  const areAllRestarting =
    record.site.kind === "processes" && reported.every((links) => isDeepStrictEqual(links, afterStart));
  return isConfirmed || areAllRestarting ? expected : mergeReportedLinks(reported);
}

function applyChange({ topology, seed }: ClusterRecord, before: LinksInForce, change: WanChange): LinksInForce {
  const model = new WanModel({ topology, seed, enabled: before.enabled });
  // Healing everything must also work if the saved changes are from another topology.
  model.configure({ changes: change.healAll ? [] : before.active });
  model.configure(change);
  return { enabled: model.enabled, active: model.active };
}

/** Drops the saved changes that name a place outside `remaining`, as the nodes do when a datacenter is removed. */
export async function pruneWanSettings(record: ClusterRecord, remaining: Topology): Promise<void> {
  const { enabled, active } = readWanSettings(record);
  const model = new WanModel({ topology: record.topology, seed: record.seed, enabled });
  model.configure({ changes: active });
  model.changeTopology(remaining);
  await saveSettings(record, settingsFile(record), { enabled, active: model.active });
}

/** Applies the saved settings to a node that has just started or resumed. */
export async function catchUpWan(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const { enabled, active } = readWanSettings(record);
  const change: WanChange = { enabled, healAll: true, changes: active, seed: record.seed };
  const behind = (await runningNodes(record)).filter((node) => node.datacenter === datacenter);
  await Promise.all(behind.map((node) => withAdmin(node, (admin) => admin.configureWan(change))));
}

/** The settings last sent to the nodes. */
export function readWanSettings(record: ClusterRecord): LinksInForce {
  const file = settingsFile(record);
  return existsSync(file) ? settingsSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : initialSettings(record);
}

function initialSettings({ site }: ClusterRecord): LinksInForce {
  return { enabled: site.startsWithWan, active: [] };
}

function settingsFile(record: ClusterRecord): string {
  return join(record.directory, "wan.json");
}
