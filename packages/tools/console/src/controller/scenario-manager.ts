// Tracks the running scenario, whether the page or the CLI started it.

import { KvorumError } from "@kvorum/base";
import type { Cluster } from "@kvorum/cluster";
import { importSampling } from "@kvorum/sampling";
import { loadScenario, type Progress, type Report, runScenario } from "@kvorum/scenario";
import type { SceneRun } from "../protocol/scene.ts";
import type { ActionOutcome } from "../protocol/update.ts";
import type { Latencies } from "./latencies.ts";

export class ScenarioManager {
  readonly #cluster: Cluster;
  readonly #latencies: Latencies;
  /** The current or last run; null if there was none. */
  run: SceneRun | null = null;
  /** Aborts the run that the page started; null if none is running. */
  #running: AbortController | null = null;
  /** Points of the run's series already published, by region. */
  readonly #pointsSent = new Map<string, number>();

  constructor(cluster: Cluster, latencies: Latencies) {
    this.#cluster = cluster;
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
    const scenario = loadScenario(text, "scenario");
    const running = new AbortController();
    this.#running = running;
    this.begin(scenario.title ?? scenario.name);
    try {
      const report = await runScenario({
        importSampling,
        scenario,
        cluster: this.#cluster,
        command: `npx kvorum run ${scenario.name}`,
        version: "",
        signal: running.signal,
        onProgress: (progress) => this.progress(progress),
      });
      this.end(report);
      return { kind: "done" };
    } catch (error) {
      this.fail(error);
      throw error;
    } finally {
      this.#running = null;
    }
  }

  /** The scenario heals its faults and checks what it has run so far. */
  stop(): void {
    this.#running?.abort();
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
