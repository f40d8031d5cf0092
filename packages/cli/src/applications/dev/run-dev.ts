// `kvorum dev` from start to end: check the arguments, start the cluster and the copies, wait, stop them, report.
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve, sep } from "node:path";
import { KvorumError } from "@kvorum/base";
import {
  addressesOf,
  type ClusterRecord,
  LiveCluster,
  mustFindCluster,
  nameOfCluster,
  watchCluster,
} from "@kvorum/launchers";
import type { Recording, SavedRequest } from "@kvorum/preload/recording";
import { type Profile, redactProfile } from "@kvorum/profile";
import { renderProfilePage } from "@kvorum/profile/page";
import { Profiler, type ProfilerOptions } from "@kvorum/profile/profiler";
import { Secrets } from "@kvorum/races/reports";
import { requireOutputDirectory, writeFailure, writeOutputFile } from "@kvorum/runtime/files";
import type { Copy } from "@kvorum/supervisor";
import { Databases, planInvocation, SessionRecorder, SourceFiles, Supervisor } from "@kvorum/supervisor";
import { type Baseline, writeRecording } from "@kvorum/supervisor/races";
import { createLatencyMatrix, regionCodeOf, resolveClientRegion, type Topology } from "@kvorum/wan";
import { showCluster } from "../../cluster/show-cluster.ts";
import { upOptionsOf } from "../../cluster/up-options.ts";
import type { CliContext } from "../../frame/cli-context.ts";
import { isPageWanted, openAddress } from "../../frame/console-address.ts";
import { EXIT_INTERRUPTED, type Interruption } from "../../frame/interruption.ts";
import { type OutputOptions, reportError, writeReport } from "../../frame/run-command.ts";
import { loadTopologyOption } from "../../frame/topology-option.ts";
import { type Lags, withLags } from "../../input/lag-option.ts";
import { ACTIONS_PATH, type BaselineOptions, loadBaseline, searchProject } from "../races/report-races.ts";
import { ConsoleRaces } from "./console-races.ts";
import { claimCopyPorts } from "./copy-ports.ts";
import { gateWithoutRaces } from "./gate-without-races.ts";
import { DATA_DIRECTORY_DEFAULT } from "./limits.ts";
import { startManagedCluster } from "./managed-cluster.ts";
import { formatSummary, roundTripViolations } from "./profile-text.ts";
import { Terminal } from "./terminal.ts";

/** Deno's default port. The copies take the free ports from here on. */
const FIRST_PORT_DEFAULT = 8000;

export interface DevOptions extends OutputOptions, BaselineOptions {
  readonly region?: readonly string[];
  readonly cluster?: string;
  readonly topology: string;
  readonly lag?: Lags;
  readonly data: string;
  readonly processes?: number;
  readonly portOffset?: number;
  readonly port?: number;
  readonly out?: string;
  readonly maxRoundTrips?: number;
  readonly console: boolean;
  readonly open?: boolean;
  readonly record: boolean;
  /** False only with --no-races. */
  readonly races?: boolean;
}

export interface DevRun {
  readonly context: CliContext;
  readonly command: readonly string[];
  readonly options: DevOptions;
  readonly interruption: Interruption;
}

interface Running extends DevRun {
  readonly record: ClusterRecord;
  readonly copies: readonly Copy[];
  readonly terminal: Terminal;
  readonly consoleUrl: string | null;
}

const NOT_CONNECTED = `the application has not opened a database through kvorum.
  kvorum's openKv(address) is not redirected: omit the address.
  For any other call, the hook needs Deno 2.9 or Node 26, an inherited NODE_OPTIONS, and \`deno serve\` as the command or in its tasks`;

/** @returns the exit code */
export async function runDev(run: DevRun): Promise<number> {
  const { context, command, options, interruption } = run;
  const { directory } = context;
  const { json = false, out, open = false } = options;
  const named = options.cluster === undefined ? undefined : mustFindCluster(directory, options.cluster);
  const topology = named?.topology ?? withLags(loadTopologyOption(context, options.topology), options.lag);
  // Copies of a test suite would run at once on one database.
  const isSuite = options.races || options.baseline !== undefined;
  const regions = selectRegions(topology, options.region ?? (isSuite ? [topology.primaryRegion] : undefined));
  const baseline = loadBaseline(directory, options);
  if (out !== undefined) {
    requireOutputDirectory(resolve(directory, out));
  }
  const clusterHosts = addressesOf(named?.datacenters ?? []).map((address) => address.replace(/^.*=|:\d+$/g, ""));
  const invocation = planInvocation(command, directory, ["127.0.0.1", ...clusterHosts]);
  const overridesPort = options.port !== undefined || regions.length > 1;
  const first = options.port ?? invocation.servePort ?? FIRST_PORT_DEFAULT;

  await using opened = new AsyncDisposableStack();
  const ports = await claimCopyPorts(regions.length, { first, isExact: options.port !== undefined }, opened);
  const terminal = new Terminal(context, { json, regions, ports });
  const killers: (() => void)[] = [];
  interruption.setLastResort(() => killers.map((kill) => kill()));
  const record = named ?? (await startOwnCluster(run, opened, { topology, killers }));
  warnOfFileWatchers(record, directory, terminal);
  const findRoundTripTimes = await roundTripTimesOf(record);
  const source = new SourceFiles(directory);
  const readSource = source.linesOf.bind(source);
  const profiler = new Profiler({ command, regions, nowMs: Date.now, findRoundTripTimes, readSource });
  profiler.subscribe((request) => terminal.request(request));
  const databases = new Databases(directory, (text) => terminal.note(text));
  const session = { command, region: regions[0] ?? "", memoryPrefix: databases.memoryPrefix, startedAtMs: Date.now() };
  const timedRegions = [...selectRegions(topology, undefined), ...regions];
  const roundTripTimes = timesToPrimary(record, timedRegions, findRoundTripTimes);
  // The files of --out are redacted, which needs the requests even if they are not saved.
  const secrets = new Secrets({ requests: [], fetches: [] });
  const onRequest = out === undefined ? undefined : (request: SavedRequest) => secrets.learnRequest(request);
  const recorder =
    options.record || out !== undefined
      ? new SessionRecorder({ ...session, roundTripTimes, setsPort: overridesPort }, directory, onRequest)
      : undefined;
  const application = {
    profile: profiler,
    races: options.record ? recorder && opened.use(new ConsoleRaces(directory, recorder)) : undefined,
  };
  const hasConsole = options.console && (open || isPageWanted());
  const consoleUrl = hasConsole ? opened.use(await showCluster(context, record, null, application)).url : null;
  const supervisor = opened.use(
    new Supervisor({
      directory,
      invocation,
      record,
      regions,
      ports,
      json,
      profiler,
      terminal,
      databases,
      recorder,
      overridesPort,
      ownsCluster: named === undefined,
    }),
  );
  killers.push(() => supervisor.kill());
  await supervisor.start();
  const exitCode = await supervise({ ...run, record, copies: supervisor.copies, terminal, consoleUrl });
  await opened.disposeAsync();
  if (!supervisor.copies.some((copy) => copy.hasOpenedDatabase)) {
    terminal.note(NOT_CONNECTED);
  }
  const hasPassed = await reportProfile(run, terminal, profiler.snapshot(), secrets);
  const recording = options.record ? await recorder?.snapshot() : undefined;
  const isRecordingGood =
    recording === undefined || (await finishRecording(run, terminal, { recording, baseline, exitCode }));
  return exitCode || (hasPassed && isRecordingGood ? 0 : 1);
}

function warnOfFileWatchers(record: ClusterRecord, directory: string, terminal: Terminal): void {
  if (record.site.kind === "processes" && record.directory.startsWith(directory + sep)) {
    terminal.note(
      `a file watcher sees every KV write in ${record.directory}: exclude it, or keep the cluster outside the project`,
    );
  }
}

function timesToPrimary<Times extends object>(
  record: ClusterRecord,
  regions: readonly string[],
  findTimes: (region: string, primaryRegion: string) => Times | undefined,
): (Times & { region: string })[] {
  const voter = record.datacenters.find(({ datacenter }) => datacenter === record.configuration?.voters[0]);
  const primaryRegion = voter?.region ?? record.topology.primaryRegion;
  return [...new Set(regions)].flatMap((region) => {
    const times = findTimes(region, primaryRegion);
    return times === undefined ? [] : [{ region, ...times }];
  });
}

async function startOwnCluster(
  { context, options, interruption }: DevRun,
  opened: AsyncDisposableStack,
  { topology, killers }: { topology: Topology; killers: (() => void)[] },
): Promise<ClusterRecord> {
  // A gate must not depend on what earlier runs have left.
  const isTemporary = options.baseline !== undefined && options.data === DATA_DIRECTORY_DEFAULT;
  const temporary = isTemporary ? await mkdtemp(join(tmpdir(), "kvorum-dev-")) : undefined;
  opened.defer(() => (temporary === undefined ? undefined : rm(temporary, { recursive: true, force: true })));
  const onKillable = (kill: () => void): unknown => killers.push(kill);
  const own = await startManagedCluster(context, {
    topology,
    dataDirectory: temporary === undefined ? options.data : join(temporary, "data"),
    signal: interruption.signal,
    onKillable,
    processes: options.processes,
    portOffset: options.portOffset,
    upOptions: upOptionsOf(context.directory, options),
  });
  opened.use(own);
  return own.record;
}

/** @returns whether --races or --baseline passed; without them, whether it was saved */
async function finishRecording(
  run: DevRun,
  terminal: Terminal,
  { recording, baseline, exitCode }: { recording: Recording; baseline: Baseline | undefined; exitCode: number },
): Promise<boolean> {
  const { context, options } = run;
  const isSaved = await writeRecording(context.directory, recording).then(
    () => true,
    (error) => {
      terminal.note(
        `the recording was not saved: ${KvorumError.from(error).message}. To run without one, add --no-record`,
      );
      return false;
    },
  );
  if (options.updateBaseline && exitCode !== 0) {
    terminal.note(`${options.baseline} was not written, because the command failed`);
    return false;
  }
  if (options.races || options.baseline !== undefined) {
    // These use the recording in memory.
    return await checkRecording(run, terminal, recording, baseline);
  }
  if (isSaved && recording.requests.length > 0) {
    terminal.out.write("\nTo search these requests for races, and to see which reads can be eventual: kvorum races\n");
  }
  return isSaved;
}

async function checkRecording(
  { context, options, interruption }: DevRun,
  terminal: Terminal,
  recording: Recording,
  baseline: Baseline | undefined,
): Promise<boolean> {
  // If Ctrl-C ended the command, the next one ends this process.
  const { signal } = interruption.signal.aborted ? new AbortController() : interruption;
  const { baseline: file, updateBaseline: isUpdate = false } = options;
  // `kvorum races` must be able to use the same baseline.
  const path = resolve(context.directory, ACTIONS_PATH);
  const actions = file !== undefined && existsSync(path) ? path : undefined;
  try {
    const checking =
      file !== undefined && !options.races
        ? gateWithoutRaces(context, { recording, file, baseline, isUpdate, signal })
        : searchProject(context, { recording, actions, baseline, options, signal });
    const result = await checking.finally(context.progress.clear);
    terminal.out.write(`\n${result.text}`);
    return result.exitCode === 0;
  } catch (error) {
    signal.throwIfAborted();
    reportError(context, { json: false, error: KvorumError.from(error) });
    return false;
  }
}

function selectRegions(topology: Topology, names: readonly string[] | undefined): readonly string[] {
  return names === undefined
    ? topology.regions.map(({ region }) => region)
    : [...new Set(names.map((name) => resolveClientRegion(topology, regionCodeOf(topology, name))))];
}

/** Resolves with the exit code when all copies have exited, one has failed to start, the cluster is gone, or on Ctrl-C. */
async function supervise(running: Running): Promise<number> {
  const { record, copies, terminal, options, interruption } = running;
  const { promise: ended, resolve: end } = Promise.withResolvers<number>();
  const watching = new AbortController();
  const exitCodes: number[] = [];
  for (const copy of copies) {
    void copy.tree.exitCode.then((code) => {
      exitCodes.push(code);
      if (copies.length > 1 && code !== 0 && !watching.signal.aborted) {
        terminal.note(`the copy in ${copy.region} exited with code ${code}`);
      }
      if (exitCodes.length === copies.length || (code !== 0 && copy.url === null)) {
        end(copies.length === 1 ? code : Number(exitCodes.some((other) => other !== 0)));
      }
    });
  }
  // Ctrl-C is the normal end of a server, but a test suite that it cuts short has not passed.
  const onInterrupt = (): void => end(copies.some(({ url }) => url === null) ? EXIT_INTERRUPTED : 0);
  interruption.signal.aborted ? onInterrupt() : interruption.signal.addEventListener("abort", onInterrupt);
  if (record.site.kind === "processes") {
    void watchCluster(record, watching.signal, {
      onChange: (datacenter, state) => terminal.note(`${datacenter} is ${state}`),
    }).then((reason) => {
      if (reason === "stopped") {
        terminal.note("the cluster was stopped");
        end(1);
      }
    });
  }
  await Promise.race([ended, Promise.all(copies.map(({ ready }) => ready))]);
  const isAlive = exitCodes.length < copies.length;
  if (!interruption.signal.aborted && exitCodes.every((code) => code === 0) && (isAlive || options.json)) {
    await announce(running, isAlive);
  }
  return await ended.finally(() => watching.abort());
}

async function announce(
  { context, options, record, copies, terminal, consoleUrl }: Running,
  isAlive: boolean,
): Promise<void> {
  terminal.flush();
  const regions = copies.map(({ region, url }) => ({ region, url }));
  const lines = [
    ...regions.map(({ region, url }) => terminal.labelled(region, url ?? "no HTTP server so far")),
    ...(consoleUrl === null ? [] : [terminal.labelled("console", consoleUrl)]),
  ];
  const document = { cluster: nameOfCluster(record), regions, console: consoleUrl };
  writeReport(context, options, { document, text: `\n${lines.join("\n")}\n\n` });
  for (const { region, listening } of copies.filter(({ url }) => url === null)) {
    void listening.then((url) => terminal.out.write(`${terminal.labelled(region, url)}\n`));
  }
  if (isAlive && copies.every(({ url, hasOpenedDatabase }) => url === null && !hasOpenedDatabase)) {
    terminal.note(NOT_CONNECTED);
  }
  if (isAlive && options.open && consoleUrl !== null) {
    await openAddress(consoleUrl);
  }
}

/** @returns whether --max-round-trips passed */
async function reportProfile(
  { context, options }: DevRun,
  terminal: Terminal,
  profile: Profile,
  secrets: Secrets,
): Promise<boolean> {
  const { out, maxRoundTrips } = options;
  terminal.out.write(formatSummary(profile, terminal.paint));
  if (out !== undefined) {
    const directory = resolve(context.directory, out);
    const redacted = redactProfile(profile, (text) => secrets.hideIn(text));
    try {
      await mkdir(directory, { recursive: true });
      await writeOutputFile(join(directory, "profile.json"), `${JSON.stringify(redacted)}\n`);
      await writeOutputFile(join(directory, "profile.html"), renderProfilePage(redacted));
    } catch (cause) {
      throw writeFailure(directory, cause);
    }
    terminal.out.write(`\nwrote ${join(out, "profile.json")} and ${join(out, "profile.html")}\n`);
  }
  const violations = maxRoundTrips === undefined ? [] : roundTripViolations(profile.routes, maxRoundTrips);
  for (const violation of violations) {
    context.stderr.write(`${context.errorPaint.bad(`kvorum: ${violation}`)}\n`);
  }
  return violations.length === 0;
}

/**
 * The round-trip times of a cluster's emulated WAN, from which the profile estimates the regions that were not
 * visited.
 * Without the emulated WAN, the times are unknown.
 */
async function roundTripTimesOf(record: ClusterRecord): Promise<NonNullable<ProfilerOptions["findRoundTripTimes"]>> {
  await using cluster = new LiveCluster(record);
  const { enabled } = await cluster.links().catch(() => ({ enabled: false }));
  const { regions } = record.topology;
  const matrix = createLatencyMatrix(record.topology);
  const nearestMs = (client: string, servers: typeof regions): number =>
    Math.min(
      ...servers
        .flatMap(({ datacenters }) => datacenters)
        .flatMap((datacenter) => matrix.findRttMs(client, datacenter) ?? []),
    );
  return (client, primaryRegion) => {
    const primaryMs = nearestMs(
      client,
      regions.filter(({ region }) => region === primaryRegion),
    );
    return enabled && Number.isFinite(primaryMs) ? { primaryMs, nearestMs: nearestMs(client, regions) } : undefined;
  };
}
