// kvorum compose up: writes the Compose file, starts it and prints where the cluster is. Every refusal precedes the first change.

import { existsSync } from "node:fs";
import { dirname, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { counted, KvorumError, shellWord } from "@kvorum/base";
import { loadTopology, TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import {
  type ClusterRecord,
  COMPOSE_UP,
  CONSOLE_SERVICE,
  type ComposeStart,
  composeFileOf,
  type DatacenterRecord,
  type DirectoryCluster,
  type DirectoryClusters,
  digestOf,
  findPrintedFile,
  mustFindCompose,
  mustResolve,
  type PrintedFile,
  startFileOf,
  topologyOptionOf,
} from "@kvorum/launchers";
import { READABLE_MODE, writeFileAtomic } from "@kvorum/runtime/files";
import { findNamedTopology, type Topology, withReplicationDelays } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import { loadTopologyOption } from "../../frame/topology-option.ts";
import { type Lags, lagWords, withLags } from "../../input/lag-option.ts";
import { COMPOSE_START } from "../../limits.ts";
import { COMPOSE_COMMANDS, LOGS_COMMAND } from "./await-regions.ts";
import type { ComposeIo } from "./compose-io.ts";
import { fileReferencesIn, findTopologyFile } from "./file-references.ts";
import { findOtherRegions, moveAwayCommandOf, uncertainVolumesText } from "./other-regions.ts";
import { showStep } from "./start-steps.ts";

export interface ComposeUpOptions {
  readonly topology?: string;
  readonly lag?: Lags;
  readonly portOffset?: number;
  readonly empty?: boolean;
  readonly verbose?: boolean;
}

interface Wanted {
  readonly topology: Topology;
  readonly isEmbedded: boolean;
  readonly topologyFile: string | undefined;
  readonly portOffset: number;
}

export async function composeUp(
  context: CliContext,
  options: ComposeUpOptions,
  { io, signal }: { readonly io: ComposeIo; readonly signal: AbortSignal },
): Promise<CommandReport> {
  const start = await prepareStart(context, options, io);
  await io.startWithSteps(context, start, { verbose: options.verbose ?? false, signal });
  await io.claimCluster(start);
  const record = io.readComposeCluster(context.directory);
  showStep(context, `waiting for ${counted(record.datacenters.length, "datacenter")}`);
  const serving = await io.awaitRegions(record, signal, (missing, waitedMs) =>
    requireStarting(io, record, missing, waitedMs),
  );
  const consoleUrl = start.hasConsole ? await awaitConsole(io, start.project, signal) : null;
  if (start.hasConsole && consoleUrl === null) {
    warn(context, `the console did not start; for the cause, see: ${LOGS_COMMAND} ${CONSOLE_SERVICE}`);
  }
  const commands = { ...COMPOSE_COMMANDS, stop: "npx kvorum compose down" };
  const block = await io.describeReadyCluster({ record, serving, consoleUrl, commands }, context.paint);
  return {
    document: Object.assign({ file: relative(context.directory, start.path), project: start.project }, block.document),
    text: `\n${block.text}`,
  };
}

/** Makes every check, and then writes the file. */
async function prepareStart(context: CliContext, options: ComposeUpOptions, io: ComposeIo): Promise<ComposeStart> {
  io.requireEngine(context.directory);
  const directory = io.readDirectoryClusters(io.readComposeDirectory(context.directory));
  const program = mustFindCompose(directory);
  const path = startFileOf(directory);
  const file = findPrintedFile(path, context.directory);
  const wanted = withLagOption(wantedBy(context, options, file), options);
  const { topology, portOffset } = wanted;
  const same = findSameCluster(directory, topology);
  const project = same?.project ?? mustResolve(directory.project);
  // First, since the advice about other regions takes their data for this directory's.
  io.requireOwnProject({ directory, project, topology });
  const isEmptyAccepted = options.empty ?? false;
  const other = findOtherRegions(directory, {
    topology,
    up: upCommandOf(options),
    isEmptyAccepted,
    file,
  });
  if (other !== null) {
    throw new KvorumError("invalid_argument", other.message, { remedy: other.remedy });
  }
  const text = composeFileOf(topology, { ...wanted, ...fileReferencesIn(dirname(path), wanted.topologyFile) });
  const kept = file?.isUnedited === false ? mustFit(file, wanted) : undefined;
  if (isEmptyAccepted && same !== undefined) {
    throw new KvorumError("invalid_argument", "cannot start these regions empty: they already have volumes here", {
      remedy: "omit --empty to start them with their data; npx kvorum compose down --volumes deletes it",
    });
  }
  const start: ComposeStart = { directory, project, topology, program, path, hasConsole: kept?.hasConsole ?? true };
  requireUnpaused(start);
  warn(context, file !== undefined && options.topology === undefined ? changedTopologyText(context, file) : null);
  if (kept === undefined) {
    await io.requireFreePorts(start, portOffset, (free) =>
      upCommandOf({ ...options, portOffset: free }, isEmptyAccepted),
    );
    await writeFileAtomic(path, text, READABLE_MODE);
    showStep(context, `wrote ${relative(context.directory, path)}`);
  } else {
    const source = wanted.topologyFile && relative(context.directory, wanted.topologyFile);
    const renew = renewCommandOf(kept, source ?? topologyOptionOf(topology) ?? "ITS_TOPOLOGY_FILE");
    warn(context, `${kept.path} was edited or is of an earlier release, so it is started as it is`);
    warn(context, `  to print it again, with the same data: ${renew}`);
  }
  warn(context, same === undefined ? uncertainVolumesText(directory) : null);
  return start;
}

/** Compose cannot start a paused container. */
function requireUnpaused({ directory, project }: ComposeStart): void {
  const paused = directory.containers.filter((it) => it.project === project && it.state === "paused");
  if (paused.length > 0) {
    throw new KvorumError(
      "unreachable",
      `cannot start the cluster: it has ${counted(paused.length, "paused container")}`,
      {
        remedy: `docker unpause ${paused.map(({ name }) => name).join(" ")}`,
      },
    );
  }
}

function warn({ stderr, errorPaint }: CliContext, text: string | null): void {
  if (text !== null) {
    stderr.write(`${errorPaint.warning(text)}\n`);
  }
}

/** The data may be under another of the directory's project names, if the user's file has included the printed one since. */
function findSameCluster({ clusters, project }: DirectoryClusters, topology: Topology): DirectoryCluster | undefined {
  const same = clusters.filter((it) => digestOf(it.topology) === digestOf(topology));
  return same.find((it) => it.project === mustResolve(project)) ?? same[0];
}

/** Null if the topology file still gives the embedded topology, or is gone. */
function changedTopologyText({ directory }: CliContext, file: PrintedFile): string | null {
  if (file.topologyFile === undefined || !existsSync(file.topologyFile)) {
    return null;
  }
  const source = relative(directory, file.topologyFile);
  const changed = `${source} has changed since ${file.path} was written, and the cluster starts without that change`;
  try {
    const current = loadTopology(directory, file.topologyFile);
    // Other delays may come from --lag, and not from an edit.
    const withoutDelays = (topology: Topology): Topology => withReplicationDelays(topology, () => 0);
    const difference = isDeepStrictEqual(withoutDelays(current), withoutDelays(file.topology))
      ? `${source} has other delays than ${file.path}, and the cluster does not use them`
      : changed;
    return isDeepStrictEqual(current, file.topology)
      ? null
      : `${difference}\n  to apply it: ${renewCommandOf(file, source)}`;
  } catch (error) {
    return `${changed}\n  it cannot be loaded: ${KvorumError.from(error).message}`;
  }
}

function renewCommandOf(file: PrintedFile, topology: string): string {
  const { portOffset, isUnedited } = file;
  return isUnedited
    ? upCommandOf({ topology })
    : `${moveAwayCommandOf(file)} && ${upCommandOf({ topology, ...(portOffset > 0 && { portOffset }) })}`;
}

/** What is not given stays as in the file, so that a plain `up` starts the same cluster again. */
function wantedBy(context: CliContext, options: ComposeUpOptions, file: PrintedFile | undefined): Wanted {
  const portOffset = options.portOffset ?? file?.portOffset ?? 0;
  if (options.topology === undefined && file !== undefined) {
    return { topology: file.topology, isEmbedded: file.isEmbedded, topologyFile: file.topologyFile, portOffset };
  }
  const named = options.topology ?? TOPOLOGY_DEFAULT;
  const topology = loadTopologyOption(context, named);
  const topologyFile = findTopologyFile({ directory: context.directory, named });
  return { topology, isEmbedded: findNamedTopology(named) === undefined, topologyFile, portOffset };
}

function withLagOption(wanted: Wanted, { lag }: ComposeUpOptions): Wanted {
  return lag === undefined ? wanted : { ...wanted, topology: withLags(wanted.topology, lag), isEmbedded: true };
}

export function upCommandOf({ topology, portOffset, lag }: ComposeUpOptions, isEmpty = false): string {
  return [
    COMPOSE_UP,
    ...(topology === undefined ? [] : ["--topology", shellWord(topology)]),
    ...lagWords(lag).map(shellWord),
    ...(portOffset === undefined ? [] : ["--port-offset", portOffset]),
    ...(isEmpty ? ["--empty"] : []),
  ].join(" ");
}

/** A file that may have the user's changes is never replaced. */
function mustFit(file: PrintedFile, { topology, portOffset }: Wanted): PrintedFile {
  if (!isDeepStrictEqual(file.topology, topology) || file.portOffset !== portOffset) {
    throw new KvorumError(
      "invalid_argument",
      `cannot replace ${file.path}, which has another topology or other ports: it was edited, or is of an earlier release`,
      {
        remedy: `move it away, and run this command again: ${moveAwayCommandOf(file)}`,
      },
    );
  }
  return file;
}

/** @throws KvorumError unreachable — the containers of a region have exited, or it is too late */
async function requireStarting(
  io: ComposeIo,
  record: ClusterRecord,
  missing: readonly DatacenterRecord[],
  waitedMs: number,
): Promise<void> {
  const located = await io.locateNodes(record);
  const haveExited = missing.every((node) => located.some((it) => it.node === node && it.state === "gone"));
  if (haveExited || waitedMs > COMPOSE_START.timeoutMs) {
    const names = missing.map(({ datacenter }) => datacenter);
    const problem = haveExited ? "exited" : `did not serve within ${COMPOSE_START.timeoutMs / 1000} s`;
    throw new KvorumError("unreachable", `the cluster did not start: ${names.join(", ")} ${problem}`, {
      remedy: `for the cause, see: ${LOGS_COMMAND} ${names.join(" ")}`,
    });
  }
}

/** Null if its container has exited, or is too late. */
async function awaitConsole(
  { clock, readConsoleState }: ComposeIo,
  project: string,
  signal: AbortSignal,
): Promise<string | null> {
  const deadlineAtMs = clock.nowMs() + COMPOSE_START.timeoutMs;
  for (;;) {
    const state = await readConsoleState(project);
    if (state.kind !== "starting" || clock.nowMs() > deadlineAtMs) {
      return state.kind === "serving" ? state.url : null;
    }
    await clock.sleepUntil(clock.nowMs() + COMPOSE_START.pollMs, signal);
    signal.throwIfAborted();
  }
}
