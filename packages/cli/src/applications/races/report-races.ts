// `kvorum races` from start to end: choose what to search, show the progress, and report.
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { counted, KvorumError } from "@kvorum/base";
import type { Recording } from "@kvorum/preload/recording";
import {
  formatRaceReportWith,
  isCompleteSearch,
  isPassing,
  mergeRaceReports,
  type RaceProgress,
  type RaceReport,
  type SearchRequest,
  type SearchResult,
} from "@kvorum/races/reports";
import { findStats, requireOutputDirectory, writeOutputFile } from "@kvorum/runtime/files";
import type { Runtime } from "@kvorum/supervisor/races";
import {
  type Baseline,
  baselineOf,
  compareWithBaseline,
  RACES_TIME_MS_DEFAULT,
  RECORDING_PATH,
  readBaseline,
  readLevelsOf,
  readRecording,
  regressionTestsOf,
  requireReadLevels,
  searchFile,
  searchRecording,
  type Timeouts,
  writeBaseline,
} from "@kvorum/supervisor/races";
import type { CliContext } from "../../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import type { ProgressLine } from "../../output/progress-line.ts";
import { writeRacePage } from "./race-page.ts";

export interface BaselineOptions {
  readonly baseline?: string;
  readonly updateBaseline?: boolean;
}

export interface RacesOptions extends OutputOptions, BaselineOptions {
  readonly runs?: number;
  readonly seed?: number;
  /** In ms. */
  readonly time?: number;
  readonly accept?: readonly string[];
  readonly runtime?: Runtime;
  readonly emitTest?: string;
  readonly out?: string;
}

/** Absolute paths; at least one. */
interface Sources {
  readonly recording: string | undefined;
  readonly actions: string | undefined;
}

export interface ProjectSearch {
  readonly recording: Recording | undefined;
  /** The absolute path of a file of actions. */
  readonly actions: string | undefined;
  /** From loadBaseline(). */
  readonly baseline: Baseline | undefined;
  readonly options: RacesOptions;
  readonly signal: AbortSignal;
  readonly timeouts?: Timeouts | undefined;
}

export const ACTIONS_PATH = "races.ts";

const INCOMPLETE =
  "an incomplete search fails. To accept what it cannot reach, use a baseline: --baseline FILE --update-baseline";

export async function reportRaces(
  context: CliContext,
  path: string | undefined,
  options: RacesOptions,
  timeouts?: Timeouts,
): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    const { directory } = context;
    const sources = findSources(directory, path);
    assertWritable(directory, sources, options);
    const baseline = loadBaseline(directory, options);
    const recording = sources.recording === undefined ? undefined : await readRecording(sources.recording);
    return await searchProject(context, { recording, actions: sources.actions, baseline, options, signal, timeouts });
  });
}

/**
 * Undefined without --baseline, and for one that is about to be written for the first time.
 * @throws KvorumError invalid_argument
 */
export function loadBaseline(directory: string, { baseline, updateBaseline }: BaselineOptions): Baseline | undefined {
  if (baseline === undefined) {
    if (updateBaseline) {
      throw new KvorumError("invalid_argument", "--update-baseline needs the name of a file", {
        remedy: "add --baseline FILE",
      });
    }
    return undefined;
  }
  const path = resolve(directory, baseline);
  if (updateBaseline && !existsSync(path)) {
    requireOutputDirectory(dirname(path));
    return undefined;
  }
  return readBaseline(path);
}

export async function searchProject(context: CliContext, search: ProjectSearch): Promise<CommandReport> {
  const { directory } = context;
  const { recording, actions, baseline, options, signal, timeouts } = search;
  if (options.baseline !== undefined && recording !== undefined) {
    requireReadLevels(recording);
  }
  const { runs = baseline?.schedulesPerPair, seed = baseline?.seed, time, runtime } = options;
  // An update shows every race, since it accepts them all.
  const accept = [...(options.accept ?? []), ...((!options.updateBaseline && baseline?.accepted) || [])];
  const request = { runs, seed, timeMs: time, accept };
  // A limit on time would make the result of a gate depend on the machine's load.
  const timeMs = options.baseline === undefined ? (time ?? RACES_TIME_MS_DEFAULT) : undefined;
  const onProgress = createProgressListener(context.progress);
  // A session without requests says nothing about a project that has a file of actions.
  const isSkipped = recording === undefined || (recording.requests.length === 0 && actions !== undefined);
  const job = { directory, request: { ...request, timeMs }, signal, onProgress };
  const replayed = isSkipped ? undefined : await searchRecording({ ...job, recording });
  const fileJob = { ...job, request, runtime, timeouts, onProgress: context.stderr.isTty ? onProgress : () => {} };
  const listed = actions === undefined ? undefined : await searchFile(actions, fileJob);
  const found = mergeRaceReports(
    [replayed, listed].flatMap((result) => result?.report ?? []),
    accept,
  );
  // A baseline lists the writes that the search may leave out.
  const isIncomplete = found.ok && options.baseline === undefined && !isCompleteSearch(found);
  const merged = {
    ...found,
    ok: found.ok && !isIncomplete,
    warnings: [...found.warnings, ...(isIncomplete ? [INCOMPLETE] : [])],
    readLevels: found.readLevels ?? (recording && readLevelsOf(recording)),
  };
  const report = baseline && !options.updateBaseline ? compareWithBaseline(merged, baseline, directory) : merged;
  const written = await writeResult(directory, { report, cases: replayed?.cases ?? [] }, options, listed?.runtime);
  return options.updateBaseline && options.baseline !== undefined
    ? await updateBaseline(directory, options.baseline, { report, request, written })
    : written;
}

async function updateBaseline(
  directory: string,
  file: string,
  { report, request, written }: { report: RaceReport; request: SearchRequest; written: CommandReport },
): Promise<CommandReport> {
  if (!isPassing([], report.pairs, report.notChecked)) {
    return { ...written, text: `${written.text}${file} was not written.\n` };
  }
  await writeBaseline(directory, file, baselineOf(report, request, directory));
  const races = counted(report.findings.filter(({ kind }) => kind === "race").length, "race");
  return { ...written, text: `${written.text}Wrote ${file}, which accepts ${races}. Commit it.\n`, exitCode: 0 };
}

/** Requests also run alone between and after the pairs, and after each restart. That is announced only once. */
export function createProgressListener(line: ProgressLine): (progress: RaceProgress) => void {
  let hasShownStep = false;
  return ({ names, pairsDone, pairs }) => {
    const fraction = pairs === 0 ? null : pairsDone / pairs;
    if (names.length > 1) {
      line.show(`pair ${Math.min(pairsDone + 1, pairs)} of ${pairs}: ${names.join(" + ")}`, fraction);
    } else if (!hasShownStep) {
      line.show("running each alone", fraction);
    } else if (fraction === 1) {
      line.show("checking strong reads and failed calls", fraction);
    }
    hasShownStep = true;
  };
}

/** Without a path both are searched: neither a new recording nor an old file may hide the other's races. */
function findSources(directory: string, path: string | undefined): Sources {
  const fileAt = (name: string): string | undefined =>
    findStats(resolve(directory, name))?.isFile() ? resolve(directory, name) : undefined;
  const [recording, actions] =
    path === undefined
      ? [RECORDING_PATH, ACTIONS_PATH].map(fileAt)
      : path.endsWith(".json")
        ? [fileAt(path)]
        : [undefined, fileAt(path)];
  if (recording === undefined && actions === undefined) {
    const found =
      path === undefined ? `there is no recording here, and no file ${ACTIONS_PATH}` : `there is no file ${path}`;
    throw new KvorumError("invalid_argument", `races: ${found}`, {
      remedy:
        "run kvorum dev in this directory and use the application, or write a file that exports `actions`: see --help",
    });
  }
  return { recording, actions };
}

function assertWritable(directory: string, { recording }: Sources, { out, emitTest }: RacesOptions): void {
  if (out !== undefined) {
    requireOutputDirectory(resolve(directory, out));
  }
  if (emitTest === undefined) {
    return;
  }
  if (recording === undefined) {
    throw new KvorumError("invalid_argument", "races: --emit-test needs recorded requests", {
      remedy: "to test a file of actions, pass it to findRaces() of kvorum/testing",
    });
  }
  if (existsSync(resolve(directory, emitTest))) {
    throw new KvorumError("invalid_argument", `races: ${emitTest} exists, and may hold the tests of earlier races`, {
      remedy: "give --emit-test the name of a new file",
    });
  }
  requireOutputDirectory(dirname(resolve(directory, emitTest)));
}

async function writeResult(
  directory: string,
  result: SearchResult,
  { out, emitTest }: RacesOptions,
  runtime: Runtime | undefined,
): Promise<CommandReport> {
  const { report } = result;
  const written: string[] = [];
  if (out !== undefined) {
    await writeRacePage(resolve(directory, out), report);
    written.push(`wrote ${join(out, "races.json")} and ${join(out, "races.html")}`);
  }
  const testPath = resolve(directory, emitTest ?? "");
  const tests = emitTest === undefined ? undefined : regressionTestsOf(result, testPath, directory);
  if (tests !== undefined) {
    await mkdir(dirname(testPath), { recursive: true });
    await writeOutputFile(testPath, tests, { isPrivate: true });
    written.push(
      `wrote ${emitTest}. It holds the requests' cookies and passwords: commit it only if they are a test account's`,
    );
  }
  return {
    document: { ...report, runtime },
    text: formatRaceReportWith(report, [written.join("\n")]),
    exitCode: report.ok ? 0 : 1,
  };
}
