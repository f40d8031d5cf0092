// `kvorum races` from start to end: choose what to search, show the progress, and report.
import { existsSync, statSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { formatRaceReportWith, mergeRaceReports, type RaceProgress, type SearchResult } from "@kvorum/explore/reports";
import { requireOutputDirectory, writeOutputFile } from "@kvorum/runtime/files";
import type { Runtime } from "@kvorum/supervisor/races";
import {
  RECORDING_PATH,
  readRecording,
  regressionTestsOf,
  searchFile,
  searchRecording,
  type Timeouts,
} from "@kvorum/supervisor/races";
import type { CliContext } from "../frame/cli-context.ts";
import { Interruption } from "../frame/interruption.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { createProgressLine, type ProgressLine } from "../output/progress-line.ts";
import { writeRacePage } from "./race-page.ts";

export interface RacesOptions extends OutputOptions {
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

const ACTIONS_PATH = "races.ts";

export async function reportRaces(
  context: CliContext,
  path: string | undefined,
  options: RacesOptions,
  timeouts?: Timeouts,
): Promise<void> {
  using interruption = new Interruption();
  await runCommand(context, { ...options, interruption }, async () => {
    const { directory } = context;
    const sources = findSources(directory, path);
    assertWritable(directory, sources, options);
    const { runs, seed, time: timeMs, accept = [], runtime } = options;
    const line = createProgressLine(context.stderr, context.errorPaint);
    const job = { directory, request: { runs, seed, timeMs, accept }, signal: interruption.signal };
    const onProgress = (progress: RaceProgress): void => showProgress(line, progress);
    try {
      const recording = sources.recording === undefined ? undefined : await readRecording(sources.recording);
      // A session without requests says nothing about a project that has a file of actions.
      const isSkipped = recording === undefined || (recording.requests.length === 0 && sources.actions !== undefined);
      const replayed = isSkipped ? undefined : await searchRecording({ ...job, recording, onProgress });
      const fileJob = { ...job, runtime, timeouts, onProgress: context.stderr.isTty ? onProgress : () => {} };
      const listed = sources.actions === undefined ? undefined : await searchFile(sources.actions, fileJob);
      const reports = [replayed, listed].flatMap((result) => result?.report ?? []);
      const result = { report: mergeRaceReports(reports, accept), cases: replayed?.cases ?? [] };
      return await writeResult(directory, result, options, listed?.runtime);
    } finally {
      line.clear();
    }
  });
}

export function showProgress(line: ProgressLine, { names, pairsDone, pairs }: RaceProgress): void {
  const alone = `running ${names[0]} alone`;
  const step = names.length === 1 ? alone : `pair ${Math.min(pairsDone + 1, pairs)} of ${pairs}: ${names.join(" + ")}`;
  line.show(step, pairs === 0 ? null : pairsDone / pairs);
}

/** Without a path both are searched: neither a new recording nor an old file may hide the other's races. */
function findSources(directory: string, path: string | undefined): Sources {
  const fileAt = (name: string): string | undefined =>
    statSync(resolve(directory, name), { throwIfNoEntry: false })?.isFile() ? resolve(directory, name) : undefined;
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
