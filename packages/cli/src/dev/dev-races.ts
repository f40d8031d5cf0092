// Searches the requests of a running or finished `kvorum dev` for races: for the console's button, and for --races.
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import type { RaceSearch, RaceSource } from "@kvorum/console/server";
import { formatRaceReportWith } from "@kvorum/explore/reports";
import type { Recording } from "@kvorum/hook/recording";
import type { SessionRecorder } from "@kvorum/supervisor";
import { searchRecording } from "@kvorum/supervisor/races";
import type { CliContext } from "../frame/cli-context.ts";
import { createProgressLine } from "../output/progress-line.ts";
import { raceViewOf, writeRacePage } from "../races/race-page.ts";
import { showProgress } from "../races/report-races.ts";
import type { Terminal } from "./terminal.ts";

export class ConsoleRaces implements RaceSource, AsyncDisposable {
  search: RaceSearch = { kind: "idle" };
  readonly #directory: string;
  readonly #recorder: SessionRecorder;
  readonly #ended = new AbortController();
  #running: Promise<void> | undefined;

  constructor(directory: string, recorder: SessionRecorder) {
    this.#directory = directory;
    this.#recorder = recorder;
  }

  start(): void {
    if (this.search.kind !== "running" && !this.#ended.signal.aborted) {
      this.search = { kind: "running", step: "starting the application" };
      this.#running = this.#run();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const show = (step: string): void => {
      this.search = { kind: "running", step };
    };
    try {
      const { report } = await searchRecording({
        ...{ directory: this.#directory, request: { accept: [] }, signal: this.#ended.signal },
        recording: await this.#recorder.snapshot(),
        onProgress: (progress) => showProgress({ show, clear: () => {} }, progress),
      });
      this.search = { kind: "done", view: raceViewOf(report) };
    } catch (error) {
      this.search = { kind: "failed", message: KvorumError.from(error).message };
    }
  }
}

export interface FinalSearch {
  readonly terminal: Terminal;
  readonly recording: Recording;
  readonly out: string | undefined;
  readonly signal: AbortSignal;
}

/** @returns whether something was checked, and no race was found */
export async function reportFinalRaces(
  context: CliContext,
  { terminal, recording, out, signal }: FinalSearch,
): Promise<boolean> {
  const { directory } = context;
  const line = createProgressLine(context.stderr, context.errorPaint);
  const job = { directory, recording, request: { accept: [] }, signal };
  const { report } = await searchRecording({ ...job, onProgress: (progress) => showProgress(line, progress) }).finally(
    line.clear,
  );
  terminal.out.write(`\n${formatRaceReportWith(report, [])}`);
  if (out !== undefined) {
    await writeRacePage(resolve(directory, out), report);
  }
  return report.ok;
}
