// kvorum status: roles and replication lag; once, or until Ctrl-C.

import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  httpUrlOf,
  type KvConnectUrls,
  kvConnectUrlsOf,
  mustFindCluster,
  nameOfCluster,
  readSituation,
  speaksTls,
} from "@kvorum/cluster";
import type { Column } from "@kvorum/report/table";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";
import type { Paint } from "../output/paint.ts";
import { formatTable } from "../output/table.ts";
import { statusDocument } from "../status/status-document.ts";
import { formatStatus } from "../status/status-text.ts";

const COLUMNS: readonly Column[] = [
  { title: "region", align: "left" },
  { title: "openKv", align: "left" },
  { title: "KV Connect", align: "left" },
];

interface StatusOptions extends OutputOptions {
  readonly cluster?: string;
  readonly watch?: boolean;
}

export function createStatusCommand(context: CliContext): Command {
  return new CliCommand("status")
    .description("show the role, log indexes and replication lag of every datacenter")
    .addOption(new Option("--watch", "refresh every second until Ctrl-C; with --json, print one document per line"))
    .sharedOptions("cluster", "json")
    .examples("kvorum status", "kvorum status --watch", "kvorum status --json")
    .action((options: StatusOptions) =>
      options.watch ? runWatch(context, options) : runCommand(context, options, () => status(context, options)),
    );
}

async function status(context: CliContext, options: StatusOptions): Promise<CommandReport> {
  const record = mustFindCluster(context.directory, options.cluster);
  const situation = await readSituation(record, options.cluster);
  const kvConnect = kvConnectUrlsOf(record, situation.status.leader);
  const { paint } = context;
  const addresses = record.datacenters.map((node) => [
    node.datacenter,
    { grpc: grpcAddressOf(node), http: httpUrlOf(node) },
  ]);
  return {
    document: {
      ...statusDocument(situation),
      accessToken: record.accessToken,
      kvConnect,
      addresses: Object.fromEntries(addresses),
    },
    text: `${formatStatus(situation, paint)}\n${formatAddresses(record, kvConnect, paint)}\n${paint.faint(nameOfCluster(record))}\n`,
  };
}

async function runWatch(context: CliContext, options: StatusOptions): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    const record = mustFindCluster(context.directory, options.cluster);
    // Loads the histogram library on demand.
    const { watchStatus } = await import("../status/watch-status.ts");
    await watchStatus(context, record, {
      json: options.json ?? false,
      signal,
      named: options.cluster,
    });
    return null;
  });
}

/** A client finds all datacenters from any of them. */
function formatAddresses(record: ClusterRecord, urls: KvConnectUrls, paint: Paint): string {
  const rows = record.topology.regions.map(({ region }) => {
    const first = record.datacenters.find((node) => node.region === region);
    return [region, first === undefined ? "" : addressOf(first), urls[region]?.url ?? ""];
  });
  return formatTable(COLUMNS, rows, paint);
}

function addressOf(node: DatacenterRecord): string {
  return `${speaksTls(node) ? "kvorums://" : ""}${grpcAddressOf(node)}`;
}
