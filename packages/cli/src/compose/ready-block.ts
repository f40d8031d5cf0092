// The block that ends the start of a Compose cluster. The console's container prints it for `docker compose up`, and `kvorum compose up`
// prints it on the host.

import { setTimeout as delay } from "node:timers/promises";
import { counted, formatCount, KvorumError } from "@kvorum/base";
import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  httpUrlOf,
  isServing,
  LiveCluster,
  readClusterStatus,
} from "@kvorum/launchers";
import { hasDelayBegun } from "@kvorum/replica";
import type { Column } from "@kvorum/report/table";
import { describeDelays, longestDelayMsOf, placeOf, replicationDelayMsOf, type Topology } from "@kvorum/wan";
import type { CommandReport } from "../frame/run-command.ts";
import { COMPOSE_START } from "../limits.ts";
import type { Paint } from "../output/paint.ts";
import { formatTable } from "../output/table.ts";

export const LAG_COMMAND = "npx kvorum run replication-lag --cluster compose";
export const LOGS_COMMAND = "npx kvorum compose logs";

const COLUMNS: readonly Column[] = ["region", "place", "openKv", "KV Connect"].map((title) => ({
  title,
  align: "left",
}));

export interface ReadyCluster {
  readonly record: ClusterRecord;
  /** The datacenters that serve, with their addresses on the host. */
  readonly serving: readonly DatacenterRecord[];
  readonly consoleUrl: string | null;
  readonly lagCommand: string;
  /** Takes the names of services. */
  readonly logsCommand: string;
}

type Data =
  | { readonly kind: "known"; readonly records: number; readonly databases: number }
  | { readonly kind: "unknown"; readonly reason: string };

/**
 * Waits for all datacenters; after COMPOSE_START.lateMs, for one in each region.
 * @param onLate called on each later attempt, with the datacenters of the regions that do not serve
 * @returns those that serve
 */
export async function awaitRegions(
  { datacenters }: ClusterRecord,
  signal: AbortSignal,
  onLate: (missing: readonly DatacenterRecord[], waitedMs: number) => void | Promise<void>,
): Promise<readonly DatacenterRecord[]> {
  const startedAtMs = performance.now();
  let answers: readonly boolean[] = [];
  for (;;) {
    // One answer is enough: on a busy machine, all may never answer in time at once.
    answers = await Promise.all(datacenters.map((node, i) => answers[i] || isServing(node)));
    const serving = datacenters.filter((_, i) => answers[i]);
    const missing = datacenters.filter(({ region }) => !serving.some((it) => it.region === region));
    const waitedMs = performance.now() - startedAtMs;
    const isLate = waitedMs >= COMPOSE_START.lateMs;
    if (serving.length === datacenters.length || (isLate && missing.length === 0)) {
      return serving;
    }
    if (isLate) {
      await onLate(missing, waitedMs);
    }
    await delay(isLate ? COMPOSE_START.latePollMs : COMPOSE_START.pollMs, undefined, { signal });
  }
}

export async function describeReadyCluster(ready: ReadyCluster, paint: Paint): Promise<CommandReport> {
  const { record, serving, consoleUrl, lagCommand, logsCommand } = ready;
  const data = await readData(record);
  const delayed = await awaitDelays(record);
  const regions = record.topology.regions.flatMap(({ region }) =>
    serving
      .filter((node) => node.region === region)
      .slice(0, 1)
      .map((node) => ({
        region,
        openKv: grpcAddressOf(node),
        kvConnect: `${httpUrlOf(node)}/${region}`,
        replicationDelayMs: replicationDelayMsOf({ regions: delayed }, region),
      })),
  );
  const rows = regions.map(({ region, openKv, kvConnect }) => [region, placeOf(region), openKv, kvConnect]);
  const down = record.datacenters
    .map(({ datacenter }) => datacenter)
    .filter((name) => !serving.some(({ datacenter }) => datacenter === name));
  const lines = [
    paint.good(
      `The cluster is ready: ${counted(serving.length, "datacenter")} in ${counted(regions.length, "region")}.`,
    ),
    ...(down.length === 0
      ? []
      : [paint.warning(`Not serving yet: ${down.join(", ")}. If that lasts, see: ${logsCommand} ${down.join(" ")}`)]),
    ...describeDelays(delayed),
    "",
    formatTable(COLUMNS, rows, paint),
    `data         ${dataText(data)}`,
    `console      ${paint.strong(consoleUrl ?? "npx kvorum console --cluster compose")}`,
    `measure lag  ${lagCommand}`,
  ];
  const records = data.kind === "known" ? data.records : null;
  return {
    document: { ok: true, regions, notServing: down, records, console: consoleUrl, accessToken: record.accessToken },
    text: `${lines.join("\n")}\n`,
  };
}

/**
 * A restarted replica serves before its delay begins, and would show the user's first write early. Waits at most as long as for a leader.
 * @returns the delayed regions, without the one that a failover has made the primary
 */
async function awaitDelays(record: ClusterRecord): Promise<Topology["regions"]> {
  if (longestDelayMsOf(record.topology) === 0) {
    return [];
  }
  const deadlineAtMs = performance.now() + COMPOSE_START.leaderTimeoutMs;
  for (;;) {
    const { datacenters, primaryRegion } = await readClusterStatus(record);
    if (datacenters.every(({ node }) => node === null || hasDelayBegun(node)) || performance.now() > deadlineAtMs) {
      return record.topology.regions.filter((it) => it.replicationDelayMs && it.region !== primaryRegion);
    }
    await delay(COMPOSE_START.pollMs);
  }
}

/** Closes its connections, so that the cluster is idle afterwards. */
async function readData(record: ClusterRecord): Promise<Data> {
  await using cluster = new LiveCluster(record);
  try {
    const region = record.topology.primaryRegion;
    const kv = await cluster.openClient({ region, name: "compose", timeoutMs: COMPOSE_START.leaderTimeoutMs });
    const all = await kv.listDatabases().finally(() => kv.close());
    const own = all.filter(({ records }) => records > 0);
    return { kind: "known", records: own.reduce((sum, { records }) => sum + records, 0), databases: own.length };
  } catch (error) {
    return { kind: "unknown", reason: KvorumError.from(error).message };
  }
}

function dataText(data: Data): string {
  if (data.kind === "unknown") {
    return `unknown: ${data.reason}`;
  }
  return data.records === 0
    ? "no records yet"
    : `${formatCount(data.records, "record")} in ${counted(data.databases, "database")}`;
}
