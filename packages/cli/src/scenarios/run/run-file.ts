// Running a scenario file, as `kvorum demo` and `kvorum run` do it: on processes or on virtual time, then the report.

import { mkdirSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { codeOf, KvorumError, shellWord } from "@kvorum/base";
import { encodeHistoryEvent, type HistoryEvent } from "@kvorum/checker";
import { loadTopology } from "@kvorum/cluster";
import { mustFindCluster } from "@kvorum/launchers";
import { openOutputFile, requireOutputDirectory, writeFailure } from "@kvorum/runtime/files";
import {
  formatReportTable,
  formatVerdict,
  isReportOk,
  type Report,
  type ReportPaths,
  type Scenario,
  withVerdicts,
  writeReport,
} from "@kvorum/scenario";
import { isBuiltIn, LIBRARY_DIRECTORY } from "@kvorum/scenario/find";
import {
  type LoadedScenario,
  loadOnTopology,
  onTopology,
  requireMeasurable,
  withOverrides,
} from "@kvorum/scenario/loading";
import { isTopologyPath, parseSettings } from "@kvorum/scenario/settings";
import { importScripts } from "@kvorum/scripts";
import type { CliContext } from "../../frame/cli-context.ts";
import { logConsole } from "../../frame/divert-console.ts";
import { type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import { CONSOLE_LINES_SHOWN_MAX } from "../../limits.ts";
import { bestCaseLine } from "./best-case-line.ts";
import { removeReport } from "./old-reports.ts";
import { type ClockedRun, hasEmulatedWan, runLive, runOnSim } from "./run-on-clock.ts";
import { createRunView } from "./run-view.ts";

export interface ScenarioOptions extends OutputOptions {
  /** Absolute path of the scenario file. */
  readonly file: string;
  readonly on: "live" | "sim";
  /** The report's directory, relative to the working directory. */
  readonly out?: string | undefined;
  readonly seed?: number | undefined;
  /** An inconclusive check fails. */
  readonly strict?: boolean;
  /** Run on this cluster instead of one of its own. */
  readonly cluster?: string | undefined;
  /** How many processes the datacenters of a new live cluster share. */
  readonly processes?: number | undefined;
  /** Replaces the regions of a built-in scenario. */
  readonly topology?: string | undefined;
  /** Settings to replace, each as PATH=VALUE. */
  readonly set?: readonly string[] | undefined;
  /** File for the clients' operations, relative to the working directory. */
  readonly operationLog?: string | undefined;
  /** The command that reproduces the run. */
  readonly command: string;
}

export const LAG_SCENARIO_FILE: string = join(LIBRARY_DIRECTORY, "replication-lag.yaml");

const INTERRUPTED = "interrupted: shutting down; press Ctrl-C again to exit immediately";

/** Runs the file and reports; exit code 1 when a check failed or the run was interrupted. */
export async function runScenarioCommand(context: CliContext, options: ScenarioOptions): Promise<void> {
  await runInterruptible(context, options, async (interruption) => {
    const loaded = await loadForRun(context, options);
    const out = resolve(context.directory, options.out ?? `reports/${loaded.scenario.name}`);
    requireOutputDirectory(out);
    await removeReport(out, { hasSeeds: false });
    using output = logConsole(
      { file: join(out, "report.output.log"), linesShownMax: CONSOLE_LINES_SHOWN_MAX },
      options,
    );
    const logPath = options.operationLog === undefined ? null : resolve(context.directory, options.operationLog);
    // Otherwise the directory is created with the report, after the run.
    if (logPath?.startsWith(join(out, sep))) {
      mkdirSync(dirname(logPath), { recursive: true });
    }
    const history = logPath === null ? null : openHistoryFile(logPath);
    const view = createRunView(context);
    const note = clockNote(loaded.scenario, options.on);
    const warn = (text: string): void => {
      view.clear();
      context.stderr.write(`${context.errorPaint.warning(text)}\n`);
    };
    if (note !== null) {
      warn(note);
    }
    interruption.signal.addEventListener("abort", () => warn(INTERRUPTED));
    const run: ClockedRun = {
      loaded,
      seed: options.seed,
      processes: options.processes,
      command: options.command,
      interruption,
      onProgress: (progress) => view.show(progress),
      onMessage: (message) => view.message(message),
      onWarning: warn,
      onHistoryEvent: history?.write,
      onPage: (url) => {
        view.clear();
        context.stderr.write(`${context.errorPaint.faint("watch it at")} ${url}\n`);
      },
    };
    try {
      const found = await (options.on === "sim" ? runOnSim(run) : runLive(context, run, options.cluster));
      const report = withVerdicts(found, { isStrict: options.strict === true });
      view.clear();
      // Print the results first, so that a full disk loses only the files.
      if (options.json !== true) {
        const table = formatReportTable(report, {
          color: context.colour,
          width: context.stdout.columns,
          details: false,
        });
        context.stdout.write(`${table}\n\n`);
      }
      const files = await keepReport(report, out);
      await history?.close();
      const verdict = formatVerdict(report, { color: context.colour });
      return {
        document: report,
        text: `${describeFiles(context, files, output.findFile())}${note === null ? "" : `\n${note}\n`}\n${bestCaseLine([report], options.file)}${verdict}\n`,
        exitCode: isReportOk(report) && !report.aborted ? 0 : 1,
      };
    } finally {
      view.clear();
    }
  });
}

/** A built-in scenario runs on the regions of its cluster. */
async function loadForRun({ directory }: CliContext, options: ScenarioOptions): Promise<LoadedScenario> {
  const { file, on, cluster, topology } = options;
  const settings = parseSettings(options.set ?? []);
  const loaded = await loadOnTopology(
    file,
    importScripts,
    topology === undefined ? undefined : loadTopology(directory, topology),
    on,
  );
  if (cluster === undefined) {
    const changed = await withOverrides(loaded, settings);
    requireMeasurable(changed);
    return changed;
  }
  const fixed = Object.keys(settings).find(isTopologyPath);
  if (fixed !== undefined) {
    throw new KvorumError("invalid_argument", `--set cannot change ${fixed} of a running cluster: omit --cluster`);
  }
  if (!isBuiltIn(file)) {
    return await withOverrides(loaded, settings);
  }
  const record = mustFindCluster(directory, cluster);
  return await withOverrides(
    onTopology(loaded, record.topology, { isWanEmulated: await hasEmulatedWan(record) }),
    settings,
  );
}

/** A scenario may run on any clock, but is known to pass only on those it declares. */
function clockNote({ clocks }: Pick<Scenario, "clocks">, on: ScenarioOptions["on"]): string | null {
  return clocks.includes(on)
    ? null
    : `this scenario is written for --on ${clocks.join(", ")}: its expectations may fail on ${on}`;
}

/** @throws KvorumError disk_full, disk_failed — one of the files could not be written */
async function keepReport(report: Report, directory: string): Promise<ReportPaths> {
  try {
    return await writeReport(report, directory);
  } catch (cause) {
    // An error without a code is a bug in rendering, not a failure of the disk.
    throw codeOf(cause) === undefined ? cause : writeFailure(directory, cause);
  }
}

/** Kept short, so that the results stay on the screen. */
function describeFiles(
  { directory, paint }: CliContext,
  { html }: ReportPaths,
  outputFile: string | undefined,
): string {
  const page = relative(directory, html);
  const output = outputFile === undefined ? "" : `${paint.faint("output    ")}${relative(directory, outputFile)}\n`;
  return `${output}${paint.faint("page      ")}${page}\n${paint.faint("details   ")}npx kvorum report show ${shellWord(dirname(page))}\n`;
}

export interface HistoryFile {
  readonly write: (event: HistoryEvent) => void;
  /**
   * Resolves when every event is in the file.
   * @throws KvorumError disk_full, disk_failed — one of them could not be written
   */
  close(): Promise<void>;
}

/**
 * Streams a history to a file during the run, one JSON line per event.
 * Replaces a file of the same name.
 * @throws KvorumError invalid_argument — there can be no such file
 */
function openHistoryFile(path: string): HistoryFile {
  const { stream, close } = openOutputFile(path, "w");
  return {
    // A write error must not abort the run: it is reported on close.
    write: (event) => {
      stream.write(`${encodeHistoryEvent(event)}\n`);
    },
    close,
  };
}
