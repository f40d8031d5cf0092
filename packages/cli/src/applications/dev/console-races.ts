// Searches the requests of a running `kvorum dev` for races, for the console's button.
import { KvorumError } from "@kvorum/base";
import type { RaceSearch, RaceSource } from "@kvorum/console/server";
import type { SessionRecorder } from "@kvorum/supervisor";
import { RACES_TIME_MS_DEFAULT, searchRecording } from "@kvorum/supervisor/races";
import { raceViewOf } from "../races/race-page.ts";
import { createProgressListener } from "../races/report-races.ts";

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
        ...{
          directory: this.#directory,
          request: { accept: [], timeMs: RACES_TIME_MS_DEFAULT },
          signal: this.#ended.signal,
        },
        recording: await this.#recorder.snapshot(),
        onProgress: createProgressListener({ show, clear: () => {} }),
      });
      this.search = { kind: "done", view: raceViewOf(report) };
    } catch (error) {
      this.search = { kind: "failed", message: KvorumError.from(error).message };
    }
  }
}
