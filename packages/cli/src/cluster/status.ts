// kvorum status: roles and replication lag; once, after a wait for the replicas, or until Ctrl-C.

import { awaitCaughtUp, type ClusterStatus, DEFAULT_RUN } from "@kvorum/cluster";
import {
  advertisesOtherAddresses,
  type ClusterRecord,
  ComposeSite,
  datacentersAt,
  grpcAddressOf,
  httpUrlOf,
  type KvConnectUrls,
  kvConnectUrlsOf,
  LiveCluster,
  mappedTargetOf,
  mustFindCluster,
  nameOfCluster,
  readConsoleState,
  readSituation,
  speaksTls,
} from "@kvorum/launchers";
import type { Column } from "@kvorum/report/table";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../frame/run-command.ts";
import { durationMsBetween } from "../input/duration-argument.ts";
import { CliCommand } from "../input/options.ts";
import { formatTable } from "../output/table.ts";
import { statusDocument } from "./status/status-document.ts";
import { formatStatus } from "./status/status-text.ts";

const COLUMNS: readonly Column[] = [
  { title: "region", align: "left" },
  { title: "openKv", align: "left" },
  { title: "KV Connect", align: "left" },
];

const MAPPING_NOTE = `The nodes do not advertise their published ports, so openKv needs these lists to survive the loss of a container.
To make one address enough, print the file again with kvorum compose, and start it with --build.
`;

interface StatusOptions extends OutputOptions {
  readonly cluster?: string;
  readonly watch?: boolean;
  /** Its timeout in ms, if one is given. */
  readonly wait?: true | number;
}

export function createStatusCommand(context: CliContext): Command {
  return new CliCommand("status")
    .description("show the role, log indexes and replication lag of every datacenter")
    .addOption(new Option("--watch", "refresh every second until Ctrl-C; with --json, print one document per line"))
    .addOption(
      new Option(
        "--wait [duration]",
        "first wait until every replica that is up and not paused has applied all acknowledged writes; exit with 3 after this time (default: 1m, plus the longest delay)",
      )
        .argParser(durationMsBetween(1, Number.MAX_SAFE_INTEGER))
        .conflicts("watch"),
    )
    .sharedOptions("cluster", "json")
    .examples("kvorum status", "kvorum status --watch", "kvorum status --wait", "kvorum status --json")
    .action((options: StatusOptions) =>
      options.watch ? runWatch(context, options) : runCommand(context, options, () => status(context, options)),
    );
}

async function status(context: CliContext, options: StatusOptions): Promise<CommandReport> {
  const record = mustFindCluster(context.directory, options.cluster);
  if (options.wait !== undefined) {
    await using cluster = new LiveCluster(record);
    await awaitCaughtUp(cluster, {
      withinMs: options.wait === true ? undefined : options.wait,
      signal: DEFAULT_RUN.signal,
    });
  }
  const situation = await readSituation(record, options.cluster, { waitsForSlow: true });
  const kvConnect = kvConnectUrlsOf(record, situation.status.leader);
  const isCompose = record.site instanceof ComposeSite;
  const needsMapping = isCompose && (await advertisesOtherAddresses(record, situation.status));
  const targets = record.topology.regions.map(({ region }) => {
    const target = needsMapping ? mappedTargetOf(record, region) : addressIn(record, region, situation.status);
    return { region, target, url: urlOf(target, region) };
  });
  const rows = targets.map(({ region, url }) => [region, url, kvConnect[region]?.url ?? ""]);
  const consoleUrl = await findConsoleUrl(record);
  // `kvorum up` prints these URLs, and Compose does not.
  const notes = [
    isCompose ? eventualNote(record, kvConnect) : "",
    needsMapping ? MAPPING_NOTE : "",
    consoleUrl === null ? "" : `console ${consoleUrl}\n`,
  ].join("");
  const { paint } = context;
  const addresses = record.datacenters.map((node) => [
    node.datacenter,
    { grpc: grpcAddressOf(node), http: httpUrlOf(node) },
  ]);
  return {
    document: {
      ...statusDocument(situation),
      accessToken: record.accessToken,
      ...(isCompose && { console: consoleUrl }),
      kvConnect,
      openKv: Object.fromEntries(targets.map(({ region, target }) => [region, target])),
      urls: Object.fromEntries(targets.map(({ region, url }) => [region, url])),
      addresses: Object.fromEntries(addresses),
    },
    text: `${formatStatus(situation, paint)}\n${formatTable(COLUMNS, rows, paint)}\n${notes}${paint.faint(`cluster ${nameOfCluster(record)}`)}\n`,
  };
}

async function runWatch(context: CliContext, options: StatusOptions): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    const record = mustFindCluster(context.directory, options.cluster);
    // Loads the histogram library on demand.
    const { watchStatus } = await import("./status/watch-status.ts");
    await watchStatus(context, record, {
      json: options.json ?? false,
      signal,
      named: options.cluster,
    });
    return null;
  });
}

/** The URL of a Compose cluster's console changes whenever its container starts. The status does not depend on the engine. */
async function findConsoleUrl({ site }: ClusterRecord): Promise<string | null> {
  const state = site instanceof ComposeSite ? await readConsoleState(site.project.project).catch(() => null) : null;
  return state?.kind === "serving" ? state.url : null;
}

/** A client finds all datacenters from any one that responds. */
function addressIn(record: ClusterRecord, region: string, { datacenters }: ClusterStatus): string {
  const responding = datacenters.find((it) => it.region === region && it.node !== null);
  const [node] = datacentersAt(record, responding?.datacenter ?? region);
  return node === undefined ? "" : `${speaksTls(node) ? "kvorums://" : ""}${grpcAddressOf(node)}`;
}

/** What KVORUM_KV_PATH needs for a client in `region`. An address that is mapped, or has a scheme, stays as it is. */
function urlOf(target: string, region: string): string {
  return target === "" ? "" : `${/=|:\/\//.test(target) ? "" : "kvorum://"}${target}?region=${region}`;
}

function eventualNote({ topology }: ClusterRecord, urls: KvConnectUrls): string {
  const example = urls[topology.regions.at(-1)?.region ?? topology.primaryRegion]?.eventualUrl;
  return `For local eventual reads, Deno opens the URL with /eventual: ${example}\n`;
}
