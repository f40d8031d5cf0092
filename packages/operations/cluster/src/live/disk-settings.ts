// Slow-disk faults of a local cluster: sent to running nodes, and saved locally for nodes that start or resume later.
import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { z } from "zod";
import type { SlowDisks } from "../cluster.ts";
import { callNode, runningNodes, withAdmin } from "./call-nodes.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { saveSettings } from "./save-settings.ts";

const disksSchema = z.record(z.string(), z.number());

/**
 * Sets the flush delay of these datacenters, in ms; 0 removes it. A node that is down gets it when it returns.
 * @throws KvorumError unreachable — a running node does not respond
 */
export async function configureDisks(
  record: ClusterRecord,
  datacenters: readonly DatacenterId[],
  flushDelayMs: number,
): Promise<void> {
  const named = (await runningNodes(record)).filter(({ datacenter }) => datacenters.includes(datacenter));
  const notified = await Promise.all(
    named.map((node) => callNode(record, node, (admin) => admin.configureDisk({ flushDelayMs }))),
  );
  if (record.site.kind === "hosts" && flushDelayMs > 0 && notified.includes(null)) {
    throw new KvorumError(
      "unreachable",
      `${named[notified.indexOf(null)]?.datacenter} is not running: its disk cannot be slowed`,
    );
  }
  const changed = { ...readSlowDisks(record), ...Object.fromEntries(datacenters.map((id) => [id, flushDelayMs])) };
  const slow = Object.fromEntries(Object.entries(changed).filter(([, delayMs]) => delayMs > 0));
  await saveSettings(record, settingsFile(record), slow);
}

/** Applies the saved flush delay to a node that has just started or resumed. */
export async function catchUpDisk(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const flushDelayMs = readSlowDisks(record)[datacenter] ?? 0;
  const behind = (await runningNodes(record)).filter((node) => node.datacenter === datacenter);
  await Promise.all(behind.map((node) => withAdmin(node, (admin) => admin.configureDisk({ flushDelayMs }))));
}

/** A restarted cluster has no flush delays. */
export async function forgetSlowDisks(record: ClusterRecord): Promise<void> {
  await rm(settingsFile(record), { force: true });
}

/** The saved flush delays. */
export function readSlowDisks(record: ClusterRecord): SlowDisks {
  const file = settingsFile(record);
  return existsSync(file) ? disksSchema.parse(JSON.parse(readFileSync(file, "utf8"))) : {};
}

function settingsFile(record: ClusterRecord): string {
  return join(record.directory, "disks.json");
}
