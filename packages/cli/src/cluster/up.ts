// kvorum up: a cluster of local processes, until Ctrl-C, or until `kvorum down` with --detach.

import { relative } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { KvorumError, shellWord } from "@kvorum/base";
import { type ClusterStatus, clusterFlagOf, mergeProblems, nodeProblems, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import {
  type ClusterRecord,
  findProcess,
  findRunningClusters,
  grpcAddressOf,
  httpUrlOf,
  type KvConnectUrls,
  killNow,
  kvConnectUrlsOf,
  type LaunchedCluster,
  launchCluster,
  type NodeSettings,
  ProjectAddress,
  removeCluster,
  removePointers,
  watchCluster,
} from "@kvorum/launchers";
import {
  ADVERSARY_BOUND_MS_MAX,
  LOG_KEPT_BYTES_DEFAULT,
  LOG_KEPT_BYTES_MIN,
  REGION_LEASE_MS_DEFAULT,
  REGION_LEASE_MS_MAX,
} from "@kvorum/replica";
import { formatExport } from "@kvorum/runtime/platform";
import { roundTripsOf } from "@kvorum/wan";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { isPageWanted, openAddress } from "../frame/console-address.ts";
import type { Interruption } from "../frame/interruption.ts";
import { otherClusterText } from "../frame/other-cluster.ts";
import { type CommandReport, type OutputOptions, runInterruptible, writeReport } from "../frame/run-command.ts";
import { loadTopologyOption } from "../frame/topology-option.ts";
import { durationMsBetween, wholeMsBetween } from "../input/duration-argument.ts";
import { lagOption, withLags } from "../input/lag-option.ts";
import { CliCommand, integerBetween, processesOption, seedOption, TOPOLOGY_HELP } from "../input/options.ts";
import { portOffsetOption } from "../input/port-offset-option.ts";
import { ADVERSARY_BOUND_MS_MIN } from "../limits.ts";
import { restoreBackup } from "../operations/restore.ts";
import type { Paint } from "../output/paint.ts";
import { formatTable } from "../output/table.ts";
import { openOption } from "./console.ts";
import { describeReadyCluster } from "./ready-block.ts";
import { type ShownCluster, showCluster } from "./show-cluster.ts";
import { type ClusterOptions, SEED_DEFAULT, upOptionsOf } from "./up-options.ts";

/** Time for `up | head` to close the pipe, in ms: the next write then fails and ends the command. */
const READER_PAUSE_MS = 250;
/** A shorter lease expires between two of its renewals on a busy machine. */
const REGION_LEASE_MS_MIN = 500;

interface UpOptions extends OutputOptions, ClusterOptions {
  readonly data?: string;
  readonly restore?: string;
  readonly newPorts?: boolean;
  readonly portOffset?: number;
  readonly wan: boolean;
  readonly detach?: boolean;
  readonly seed: number;
  readonly console: boolean;
  readonly open?: boolean;
}

export function createUpCommand(context: CliContext): Command {
  return new CliCommand("up")
    .description("start a local cluster: one process per datacenter, connected by an emulated WAN")
    .option("--topology <file or name>", TOPOLOGY_HELP, TOPOLOGY_DEFAULT)
    .addOption(lagOption())
    .option(
      "--data <dir>",
      "persistent data directory; existing data is reused (default: temporary, removed by `kvorum down`)",
    )
    .option("--restore <backup>", "initialize the empty --data directory from a `kvorum backup` file")
    .option("--new-ports", "use free ports instead of the saved ones, to run beside another cluster")
    .addOption(portOffsetOption().conflicts("newPorts"))
    .option("--pause-timers", "expire no keys and deliver no queue messages in this run, to inspect restored data")
    .option("--no-wan", "disable the emulated WAN, so that links add no latency")
    .addOption(processesOption())
    .option("-d, --detach", "return once the cluster is ready; stop it with `kvorum down`")
    .option(
      "--lease-reads",
      "serve strong reads from the leader's lease, without a quorum round; assumes bounded clock drift",
    )
    .addOption(
      new Option(
        "--region-lease <on|off|duration>",
        "how long the primary region may serve without contact to a majority of regions (default: 10s; existing data keeps its own)",
      ).argParser(regionLeaseMs),
    )
    .addOption(
      new Option(
        "--log-kept <bytes>",
        `log retained for lagging datacenters; beyond it they need a snapshot (default: ${LOG_KEPT_BYTES_DEFAULT})`,
      ).argParser(integerBetween(LOG_KEPT_BYTES_MIN, Number.MAX_SAFE_INTEGER)),
    )
    .addOption(
      new Option(
        "--adversary <duration>",
        "delay the visibility of writes to eventual reads by up to this long: 2s, 500ms",
      ).argParser(durationMsBetween(ADVERSARY_BOUND_MS_MIN, ADVERSARY_BOUND_MS_MAX)),
    )
    .addOption(openOption().conflicts(["detach"]))
    .addOption(new Option("--no-console", "do not serve the console").conflicts(["open"]))
    .addOption(seedOption().default(SEED_DEFAULT))
    .sharedOptions("json")
    .examples(
      "kvorum up --open",
      "kvorum up --detach --json",
      "kvorum up --topology three-continents --data ./my-cluster",
      "kvorum up --restore monday.backup --data ./restored",
    )
    .action((options: UpOptions) => runUp(context, options));
}

function regionLeaseMs(text: string): number {
  switch (text) {
    case "on":
      return REGION_LEASE_MS_DEFAULT;
    case "off":
      return 0;
    default:
      return wholeMsBetween(REGION_LEASE_MS_MIN, REGION_LEASE_MS_MAX)(text);
  }
}

function settingsFrom({ leaseReads, regionLease, logKept, pauseTimers }: UpOptions): NodeSettings {
  return {
    ...(leaseReads === true ? { reads: "lease" } : {}),
    ...(regionLease === undefined ? {} : { regionLeaseMs: regionLease }),
    ...(pauseTimers === true ? { pauseTimers } : {}),
    ...(logKept === undefined ? {} : { logKeptBytes: logKept }),
  };
}

async function runUp(context: CliContext, options: UpOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    await restoreFirst(context, options, interruption);
    const launched = await launch(context, options, interruption);
    await using shown = await showConsole(context, options, launched.record);
    const url = shown?.url ?? null;
    const { document, text } = describe(context, launched, { url, wan: options.wan });
    // The block counts the records, which --json does not report.
    const block = options.json === true ? "" : await formatReadyBlock(context, launched, url);
    writeReport(context, options, { document, text: `${text}\n${block}` });
    if (options.detach !== true) {
      // A program may read the JSON and close the pipe. Closing it during the table aborts the start.
      if (options.json !== true) {
        await delay(READER_PAUSE_MS);
        context.stdout.write("\n");
      }
      await superviseUntilStopped(context, launched.record, interruption);
    }
    return null;
  });
}

/** @throws KvorumError invalid_argument — --restore without a target directory */
async function restoreFirst(context: CliContext, options: UpOptions, interruption: Interruption): Promise<void> {
  const { restore: file, data } = options;
  if (file === undefined) {
    return;
  }
  if (data === undefined) {
    throw new KvorumError("invalid_argument", "--restore needs --data DIR, an empty directory for the restored data");
  }
  await restoreBackup(context, { ...options, file, data, interruption });
}

async function launch(context: CliContext, options: UpOptions, interruption: Interruption): Promise<LaunchedCluster> {
  const topology = withLags(loadTopologyOption(context, options.topology, options), options.lag);
  const { progress } = context;
  const { newPorts = false, portOffset } = options;
  using address = new ProjectAddress(context.directory, { takesNewPorts: newPorts || portOffset !== undefined });
  const others = findRunningClusters(context.directory);
  const launched = await launchCluster({
    address,
    portOffset,
    startDirectory: context.directory,
    topology,
    dataDirectory: options.data,
    seed: options.seed,
    wan: options.wan,
    processes: options.processes,
    adversaryBoundMs: options.adversary ?? null,
    settings: settingsFrom(options),
    upOptions: upOptionsOf(context.directory, options),
    detached: options.detach ?? false,
    signal: interruption.signal,
    onProgress: progress.show,
    onRecord: (record) => interruption.setLastResort(() => killNow(record)),
  })
    .catch((error: unknown) => {
      throw namePortHolder(error, others);
    })
    .finally(() => progress.clear());
  const warn = (text: string): void => void context.stderr.write(`${context.errorPaint.warning(text)}\n`);
  // Programs may want several clusters; a user who has forgotten one is shown how to address each.
  if (others[0] !== undefined) {
    warn(otherClusterText(others[0], { startDirectory: context.directory, nowMs: Date.now() }));
  }
  for (const warning of warningsOf(launched)) {
    warn(warning);
  }
  // A running cluster keeps the project's address.
  if (others.some(({ accessToken }) => accessToken === address.accessToken)) {
    return launched;
  }
  await address.save(launched.record).catch((error: unknown) => {
    // A data directory keeps its own ports and token.
    if (launched.record.keepsData) {
      return;
    }
    warn(`the next start may have other ports: cannot write ${address.file}: ${KvorumError.from(error).message}`);
  });
  return launched;
}

function warningsOf({ record, status, ignored, unstarted, isListed }: LaunchedCluster): readonly string[] {
  const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
  const ofSettings = mergeProblems(nodeProblems(nodes, "").filter(({ check }) => check === "settings"));
  const unlisted = `neither this directory nor your state directory is writable, so other commands need --cluster ${shellWord(record.directory)}`;
  return [
    ...ignored,
    ...ofSettings.map(({ what, remedy }) => `${what}; ${remedy}`),
    ...nodes
      .filter(({ isDiskFull }) => isDiskFull)
      .map(
        ({ datacenter }) =>
          `the disk of ${datacenter} is full, so it takes no new data: enlarge the disk, or remove other files from it`,
      ),
    ...unstarted.map(
      (datacenter) =>
        `the disk of ${datacenter} is full, so it was not started: free some space there, and restart the cluster`,
    ),
    ...(isListed ? [] : [unlisted]),
  ];
}

/** The usual holder of a saved port is the project's own cluster, which the user has forgotten. */
function namePortHolder(error: unknown, running: readonly ClusterRecord[]): unknown {
  const { code, details } = KvorumError.from(error);
  const holder = running.find(({ datacenters }) => datacenters.some(({ grpcPort }) => grpcPort === details.port));
  return code === "port_busy" && holder !== undefined
    ? new KvorumError(code, `cannot start the cluster on its saved ports: ${holder.id} is already running on them`, {
        remedy: `stop it with kvorum down${clusterFlagOf(holder.directory)}\nor, to run both, add --new-ports`,
        cause: error,
      })
    : error;
}

/** Serves the console while this command runs; null if it detaches or the console is disabled. */
async function showConsole(
  context: CliContext,
  { console: isWanted, detach = false, open = false }: UpOptions,
  record: ClusterRecord,
): Promise<ShownCluster | null> {
  if (!isWanted || detach || !(open || isPageWanted())) {
    return null;
  }
  const shown = await showCluster(context, record, null);
  if (open) {
    await openAddress(shown.url);
  }
  return shown;
}

/** Waits until the cluster should stop, then tears it down. */
async function superviseUntilStopped(
  context: CliContext,
  record: ClusterRecord,
  interruption: Interruption,
): Promise<void> {
  const { faint, warning, bad } = context.errorPaint;
  context.stderr.write(faint("Ctrl-C stops the cluster.\n"));
  const end = await watchCluster(record, interruption.signal, {
    onChange: (datacenter, state) => {
      const message = state === "gone" ? bad(`${datacenter} has ended`) : warning(`${datacenter} is ${state}`);
      context.stderr.write(`${message}\n`);
    },
  });
  if (end !== "stopped") {
    context.stderr.write(faint(end === "died" ? "all nodes have exited\n" : "\nstopping…\n"));
    await removeCluster(record, { keep: false });
    await removePointers(context.directory, record.id);
  }
}

function describe(
  context: CliContext,
  { record, status }: LaunchedCluster,
  { url, wan }: { readonly url: string | null; readonly wan: boolean },
): CommandReport {
  const { paint } = context;
  const nodes = status.datacenters.flatMap(({ node }) => node ?? []);
  const datacenters = record.datacenters.map((node) => ({
    datacenter: node.datacenter,
    region: node.region,
    role: roleOf(status, node.datacenter),
    pid: findProcess(record, node.datacenter).pid,
    grpc: grpcAddressOf(node),
    http: httpUrlOf(node),
    replicationDelayMs: nodes.find((it) => it.datacenter === node.datacenter)?.replicationDelayMs ?? null,
  }));
  const kvConnect = kvConnectUrlsOf(record, status.leader);
  const roundTrips = wan ? roundTripsOf(record.topology) : [];
  const table = formatTable(
    [
      { title: "datacenter", align: "left" },
      { title: "role", align: "left" },
      { title: "pid", align: "right" },
      { title: "gRPC", align: "left" },
      { title: "HTTP", align: "left" },
    ],
    datacenters.map(({ datacenter, role, pid, grpc, http }) => [
      datacenter,
      role === "leader" ? paint.good(role) : role,
      `${pid}`,
      grpc,
      http,
    ]),
    paint,
  );
  return {
    document: {
      cluster: record.directory,
      accessToken: record.accessToken,
      datacenters,
      kvConnect,
      console: url,
      roundTrips,
    },
    text: `${table}\n${formatKvConnect(record, kvConnect, paint)}\ncluster ${paint.strong(record.directory)}\n`,
  };
}

function formatKvConnect({ topology, accessToken }: ClusterRecord, urls: KvConnectUrls, paint: Paint): string {
  const eventualUrl = urls[topology.regions.at(-1)?.region ?? topology.primaryRegion]?.eventualUrl ?? "";
  const lines = [
    paint.faint("a Deno program opens it with Deno.openKv() after:"),
    formatExport({ name: "DENO_KV_ACCESS_TOKEN", value: accessToken ?? "" }),
    formatExport({ name: "DENO_KV_DEFAULT_PATH", value: urls[topology.primaryRegion]?.url ?? "" }),
    `${paint.faint("for eventual reads, it opens a region's URL with /eventual:")} ${eventualUrl}`,
  ];
  return `${lines.join("\n")}\n`;
}

async function formatReadyBlock(
  { directory, paint }: CliContext,
  { record, status, isListed }: LaunchedCluster,
  consoleUrl: string | null,
): Promise<string> {
  const path = relative(directory, record.directory);
  const named = ` --cluster ${shellWord(path === "" || path.startsWith("..") ? record.directory : path)}`;
  const unlessListed = isListed ? "" : named;
  const commands = {
    console: `npx kvorum console${unlessListed}`,
    lag: `npx kvorum run replication-lag${named}`,
    diagnose: () => `npx kvorum doctor${unlessListed}`,
    stop: `npx kvorum down${unlessListed}`,
    cluster: isListed ? undefined : record.directory,
  };
  const serving = record.datacenters.filter(({ datacenter }) =>
    status.datacenters.some((it) => it.datacenter === datacenter && it.node !== null),
  );
  const kvConnect = kvConnectUrlsOf(record, status.leader);
  return (await describeReadyCluster({ record, serving, kvConnect, consoleUrl, commands }, paint)).text;
}

function roleOf(status: ClusterStatus, datacenter: string): string {
  return status.datacenters.find((candidate) => candidate.datacenter === datacenter)?.node?.role ?? "unknown";
}
