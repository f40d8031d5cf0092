// Runs points of a sweep under every seed, in workers on virtual time or one after the other on processes, and keeps the finished ones.
import { availableParallelism } from "node:os";
import { type Report, withVerdicts } from "@kvorum/scenario";
import { type LoadedScenario, reloaded, withPoint } from "@kvorum/scenario/loading";
import { type Settings, settingsText } from "@kvorum/scenario/settings";
import { type SweepPoint, summarizePoint } from "@kvorum/sweep";
import type { Topology } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import type { Interruption } from "../../frame/interruption.ts";
import { WorkerPool } from "../../frame/worker-pool.ts";
import type { ProgressLine } from "../../output/progress-line.ts";
import { runLive } from "../run/run-on-clock.ts";
import type { SeedTask } from "../run/seed-worker.ts";

interface PointRunnerOptions {
  readonly loaded: LoadedScenario;
  /** Of --topology. */
  readonly topology: Topology | undefined;
  /** Of --lag, as settings. */
  readonly lag: Settings;
  readonly on: "live" | "sim";
  readonly seeds: readonly number[];
  readonly command: string;
  readonly isStrict: boolean;
  readonly interruption: Interruption;
}

type PointTask = Required<SeedTask>;

export class PointRunner implements AsyncDisposable {
  /** In the order of completion. */
  readonly finished: SweepPoint[] = [];
  readonly #context: CliContext;
  readonly #options: PointRunnerOptions;
  readonly #progress: ProgressLine;
  readonly #pool = new WorkerPool<PointTask, Report>({
    module: new URL("../run/seed-worker.ts", import.meta.url),
    workersMax: availableParallelism(),
  });

  constructor(context: CliContext, options: PointRunnerOptions) {
    this.#context = context;
    this.#options = options;
    this.#progress = context.progress;
  }

  /** @returns the points in the order given; null when interrupted */
  async run(points: readonly Settings[]): Promise<readonly SweepPoint[] | null> {
    const { seeds, isStrict } = this.#options;
    const tasks = points.flatMap((settings) => seeds.map((seed) => this.#taskOf(settings, seed)));
    const pending = new Map<Settings, readonly Report[]>();
    let runs = 0;
    let message = `running ${points.length === 1 ? settingsText(points[0] ?? {}) : `${points.length} points`}`;
    this.#progress.show(message, 0);
    const onResult = ({ settings }: PointTask, report: Report): void => {
      const reports = [...(pending.get(settings) ?? []), withVerdicts(report, { isStrict })];
      pending.set(settings, reports);
      if (reports.length === seeds.length) {
        pending.delete(settings);
        this.finished.push(summarizePoint(settings, reports));
        message = `finished point ${this.finished.length}: ${settingsText(settings)}`;
      }
      this.#progress.show(message, ++runs / tasks.length);
    };
    await this.#runTasks(tasks, onResult);
    return runs < tasks.length
      ? null
      : points.flatMap((settings) => this.finished.filter(({ values }) => values === settings));
  }

  /** Runs the scenario as it is written, under every seed. It is not a point. @returns null when interrupted */
  async runUnchanged(): Promise<readonly Report[] | null> {
    const reports: Report[] = [];
    const tasks = this.#options.seeds.map((seed) => this.#taskOf({}, seed));
    this.#progress.show("running the scenario as it is written", 0);
    await this.#runTasks(tasks, (_, report) => {
      reports.push(report);
    });
    return reports.length < tasks.length ? null : reports;
  }

  #taskOf(settings: Settings, seed: number): PointTask {
    const { loaded, topology, lag, command } = this.#options;
    return { file: loaded.file, topology, seed, command, overrides: lag, settings };
  }

  async #runTasks(tasks: readonly PointTask[], onResult: (task: PointTask, report: Report) => void): Promise<void> {
    const { on, interruption } = this.#options;
    if (on === "sim") {
      const describe = ({ settings, seed }: PointTask): string =>
        `${settingsText(settings) || "the scenario"}, seed ${seed}`;
      await this.#pool.run({ tasks, signal: interruption.signal, describe, onResult });
    } else {
      await this.#runLive(tasks, onResult);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#progress.clear();
    await this.#pool[Symbol.asyncDispose]();
  }

  /** One at a time: clusters side by side would measure each other. */
  async #runLive(tasks: readonly PointTask[], onResult: (task: PointTask, report: Report) => void): Promise<void> {
    const { loaded, command, interruption } = this.#options;
    for (const task of tasks) {
      const run = {
        loaded: await withPoint(await reloaded(loaded, "live"), task),
        seed: task.seed,
        command,
        interruption,
      };
      const report = await runLive(this.#context, run, undefined);
      if (interruption.signal.aborted) {
        return;
      }
      onResult(task, report);
    }
  }
}
