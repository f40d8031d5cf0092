// The block that ends the start of a cluster: of `kvorum up`, of `kvorum compose up`, and of `docker compose up`, where the console's
// container prints it.

import { setTimeout as delay } from "node:timers/promises";
import { counted, formatCount, KvorumError } from "@kvorum/base";
import { describeAdversary, describeInjectedFaults, regionsCutOff } from "@kvorum/cluster";
import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  httpUrlOf,
  type KvConnectUrls,
  LiveCluster,
  readClusterStatus,
  readSituation,
} from "@kvorum/launchers";
import { hasDelayBegun } from "@kvorum/replica";
import type { Column } from "@kvorum/report/table";
import { describeDelays, longestDelayMsOf, placeOf, replicationDelayMsOf, type Topology } from "@kvorum/wan";
import type { CommandReport } from "../frame/run-command.ts";
import { COMPOSE_START } from "../limits.ts";
import type { Paint } from "../output/paint.ts";
import { formatTable } from "../output/table.ts";

const COLUMNS: readonly Column[] = ["region", "place", "openKv", "KV Connect"].map((title) => ({
  title,
  align: "left",
}));

export interface ReadyCluster {
  readonly record: ClusterRecord;
  /** The datacenters that serve, with their addresses on the host. */
  readonly serving: readonly DatacenterRecord[];
  /** Default: the HTTP port of each region's first datacenter. */
  readonly kvConnect?: KvConnectUrls;
  readonly consoleUrl: string | null;
  readonly commands: NextCommands;
}

export interface NextCommands {
  readonly console: string;
  readonly lag: string;
  /** Shows why these datacenters do not serve. */
  readonly diagnose: (datacenters: readonly string[]) => string;
  readonly stop?: string;
  /** The value of --cluster, if commands need it. */
  readonly cluster?: string | undefined;
}

type Data =
  | { readonly kind: "known"; readonly records: number; readonly databases: number }
  | { readonly kind: "unknown"; readonly reason: string };

export async function describeReadyCluster(ready: ReadyCluster, paint: Paint): Promise<CommandReport> {
  const { record, serving, kvConnect, consoleUrl, commands } = ready;
  const data = await readData(record);
  const delayed = await awaitDelays(record);
  // Nodes with a root token serve, and refuse their status.
  const faults = await readFaults(record, commands.cluster).catch(() => null);
  const regions = record.topology.regions.flatMap(({ region }) =>
    serving
      .filter((node) => node.region === region)
      .slice(0, 1)
      .map((node) => ({
        region,
        openKv: grpcAddressOf(node),
        kvConnect: kvConnect?.[region]?.url ?? `${httpUrlOf(node)}/${region}`,
        replicationDelayMs: replicationDelayMsOf({ regions: delayed }, region),
      })),
  );
  const rows = regions.map((it) => [it.region, placeOf(it.region), it.openKv, it.kvConnect]);
  const down = record.datacenters
    .map(({ datacenter }) => datacenter)
    .filter((name) => !serving.some(({ datacenter }) => datacenter === name));
  const lines = [
    paint.good(
      `The cluster is ready: ${counted(serving.length, "datacenter")} in ${counted(regions.length, "region")}.`,
    ),
    ...(down.length === 0
      ? []
      : [paint.warning(`Not serving yet: ${down.join(", ")}. If that lasts, see: ${commands.diagnose(down)}`)]),
    ...(faults ?? ["The faults are unknown, since the status cannot be read."]).map((fault) => paint.warning(fault)),
    ...describeDelays(delayed),
    "",
    formatTable(COLUMNS, rows, paint),
    `data         ${dataText(data)}`,
    `console      ${paint.strong(consoleUrl ?? commands.console)}`,
    `measure lag  ${commands.lag}`,
    ...(commands.stop === undefined ? [] : [`stop         ${commands.stop}`]),
  ];
  const records = data.kind === "known" ? data.records : null;
  return {
    document: {
      ok: true,
      regions,
      notServing: down,
      faults,
      records,
      console: consoleUrl,
      accessToken: record.accessToken,
    },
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

/** Containers that already ran keep their faults, such as those of a run that was killed. Each line ends with the command that removes it. */
async function readFaults(record: ClusterRecord, named: string | undefined): Promise<readonly string[]> {
  const situation = await readSituation(record, named, { waitsForSlow: true });
  const { status, clusterFlag } = situation;
  const injected = describeInjectedFaults(situation);
  const healable = [
    ...regionsCutOff(situation).map((region) => `${region} is cut off`),
    ...(injected === null ? [] : [injected]),
  ];
  const bounds = new Set(status.datacenters.flatMap(({ node }) => node?.adversaryBoundMs ?? []));
  return [
    ...healable.map((fault) => `${fault} (npx kvorum fault heal${clusterFlag})`),
    ...[...bounds].map((boundMs) => `${describeAdversary(boundMs)} (npx kvorum adversary off${clusterFlag})`),
  ];
}

/** Closes its connections, so that the cluster is idle afterwards. */
async function readData(record: ClusterRecord): Promise<Data> {
  await using cluster = new LiveCluster(record);
  try {
    const region = record.topology.primaryRegion;
    const kv = await cluster.openClient({ region, name: "start", timeoutMs: COMPOSE_START.leaderTimeoutMs });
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
