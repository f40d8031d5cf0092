// Tracks the running scenario, whether the page or the CLI started it.

import { KvorumError } from "@kvorum/base";
import { importSampling } from "@kvorum/sampling";
import type { Progress, Report, Scenario } from "@kvorum/scenario";
import type { ExistingClusterRun } from "@kvorum/scenario/isolation";
import type { SceneRun } from "../protocol/scene.ts";
import type { ActionOutcome } from "../protocol/update.ts";
import type { Latencies } from "./latencies.ts";

export interface PageScenario {
  readonly scenario: Scenario;
  /** How a built-in scenario was mapped to the cluster's regions. */
  readonly notes: readonly string[];
}

export interface ScenarioRunner {
  readonly load: (text: string) => Promise<PageScenario> | PageScenario;
  readonly run: (options: ExistingClusterRun) => Promise<Report>;
}

export class ScenarioManager {
  readonly #runner: ScenarioRunner;
  readonly #latencies: Latencies;
  /** The current or last run; null if there was none. */
  run: SceneRun | null = null;
  /** Aborts the run that the page started; null if none is running. */
  #running: AbortController | null = null;
  #lastReport: Promise<Report> | null = null;
  /** Points of the run's series already published, by region. */
  readonly #pointsSent = new Map<string, number>();

  constructor(runner: ScenarioRunner, latencies: Latencies) {
    this.#runner = runner;
    this.#latencies = latencies;
  }

  /**
   * @throws KvorumError invalid_config — invalid scenario, or the cluster lacks its regions; expectation_failed — one
   * is already running
   */
  async perform(text: string): Promise<ActionOutcome> {
    if (this.#running !== null) {
      throw new KvorumError("expectation_failed", "a scenario is running: stop it first");
    }
    const running = new AbortController();
    this.#running = running;
    try {
      return await this.#run(await this.#runner.load(text), running.signal);
    } finally {
      this.#running = null;
    }
  }

  async #run({ scenario, notes }: PageScenario, signal: AbortSignal): Promise<ActionOutcome> {
    const onWarning = (warning: string): void => {
      this.run &&= { ...this.run, warnings: [...(this.run.warnings ?? []), warning] };
    };
    this.begin(scenario.title ?? scenario.name);
    notes.forEach(onWarning);
    try {
      this.#lastReport = this.#runner.run({
        importSampling,
        scenario,
        command: `npx kvorum run ${scenario.name}`,
        version: "",
        signal,
        onProgress: (progress) => this.progress(progress),
        onWarning,
      });
      this.end(await this.#lastReport);
      return { kind: "done" };
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  /** The scenario heals its faults and checks what it has run so far. */
  stop(): void {
    this.#running?.abort();
  }

  /** Stops the run, and waits until it has healed its faults and dropped its databases. Never rejects. */
  async close(): Promise<void> {
    this.stop();
    await Promise.allSettled([this.#lastReport]);
  }

  begin(title: string): void {
    this.#pointsSent.clear();
    this.run = { title, step: "links", phase: "", fraction: 0, checks: [], failure: null };
  }

  progress({ step, phase, fraction, regions }: Progress): void {
    if (this.run !== null) {
      this.run = { ...this.run, step, phase, fraction };
    }
    for (const { region, points } of regions) {
      // The last interval is incomplete.
      const over = points.slice(this.#pointsSent.get(region) ?? 0, -1);
      this.#pointsSent.set(region, Math.max(0, points.length - 1));
      for (const { writeMsP50, strongReadMsP50, eventualReadMsP50 } of over) {
        this.#note(region, "write", writeMsP50);
        this.#note(region, "strong_read", strongReadMsP50);
        this.#note(region, "eventual_read", eventualReadMsP50);
      }
    }
  }

  end({ checks }: Pick<Report, "checks">): void {
    if (this.run !== null) {
      this.run = { ...this.run, step: "done", fraction: 1, checks };
    }
  }

  fail(error: unknown): void {
    if (this.run !== null) {
      this.run = { ...this.run, step: "done", failure: KvorumError.from(error).message };
    }
  }

  #note(region: string, operation: Parameters<Latencies["note"]>[1], medianMs: number | null): void {
    if (medianMs !== null) {
      this.#latencies.note(region, operation, medianMs);
    }
  }
}
