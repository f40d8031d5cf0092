// The record of a process cluster: cluster.json in its directory. Written at the start, and rewritten on membership
// changes. Frequently changing state (pids, the emulated WAN) is in separate files, so that concurrent commands do not
// conflict.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { codeOf, KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import { writeJsonAtomic } from "@kvorum/runtime/files";
import { CLUSTER_RECORD_FILE, ignoreFileInGit } from "@kvorum/storage";
import { createTopology } from "@kvorum/wan";
import { z } from "zod";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { nodeSettingsSchema } from "../live/node-settings.ts";

/** The record without its site. */
type RecordDocument = Omit<ClusterRecord, "site">;

const datacenterNames = z.array(z.string().transform(parseDatacenterId));
const recordSchema = z.object({
  id: z.string(),
  keepsData: z.boolean(),
  startedAtMs: z.number(),
  launcherPid: z.number().int().nullable(),
  seed: z.number().int(),
  topology: z.unknown().transform((value) => createTopology(value, { source: CLUSTER_RECORD_FILE })),
  datacenters: z.array(
    z.object({
      datacenter: z.string().transform(parseDatacenterId),
      region: z.string().transform(parseRegion),
      host: z.string(),
      grpcPort: z.number().int(),
      httpPort: z.number().int(),
    }),
  ),
  configuration: z.object({ voters: datacenterNames, learners: datacenterNames }).nullable().default(null),
  settings: nodeSettingsSchema.default({}),
  upOptions: z.array(z.string()).optional(),
  regionPorts: z.record(z.string(), z.number().int()).default({}),
  accessToken: z.string().nullable().default(null),
});

/** Whether `directory` is the directory of a cluster, running or not. */
export function isClusterDirectory(directory: string): boolean {
  return existsSync(join(directory, CLUSTER_RECORD_FILE));
}

/**
 * The record in `directory`.
 * @throws KvorumError cluster_not_found — there is none
 * @throws KvorumError invalid_config — it was not written by this version of kvorum
 */
export function readRecordDocument(directory: string): RecordDocument {
  const file = join(directory, CLUSTER_RECORD_FILE);
  try {
    return { ...recordSchema.parse(JSON.parse(readFileSync(file, "utf8"))), directory };
  } catch (cause) {
    if (codeOf(cause) === "ENOENT" || codeOf(cause) === "ENOTDIR") {
      throw new KvorumError(
        "cluster_not_found",
        `${directory} holds no cluster: there is no ${CLUSTER_RECORD_FILE} in it`,
      );
    }
    throw new KvorumError("invalid_config", `${file} is not a cluster record that this version can read`, { cause });
  }
}

export async function writeClusterRecord({
  directory,
  site: _site,
  access: _access,
  ...document
}: ClusterRecord): Promise<void> {
  const file = join(directory, CLUSTER_RECORD_FILE);
  ignoreFileInGit(file);
  await writeJsonAtomic(file, document);
}
