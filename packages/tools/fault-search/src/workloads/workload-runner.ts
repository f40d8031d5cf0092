// Runs the scenario package's workloads through the phases of a simulation.

import { createPrng } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import {
  AcknowledgedWrites,
  type IsLost,
  RunRecorder,
  runOpenLoop,
  WORKLOAD_KINDS,
  type WorkloadContext,
  type WorkloadDriver,
  waitUntil,
  workloadSchema,
} from "@kvorum/scenario/workloads";
import { BadResource } from "@kvorum/sdk";
import { longestDelayMsOf } from "@kvorum/wan";
import type { Violation } from "../trace/violation.ts";
import type { SimulatedWorld } from "../world/world.ts";
import { ClientPool } from "./client-pool.ts";
import type { WorkloadPlan } from "./workload-plan.ts";

export interface LoadPlan {
  readonly seed: number;
  readonly safetyMs: number;
  readonly workloads: readonly WorkloadPlan[];
  /** Per workload; set by the shrinker. */
  readonly operationsMax?: number | undefined;
}

/** Per workload: enough for commits of one client to overtake each other, without a pile of retries during an outage. */
const IN_FLIGHT_MAX = 3;

export class WorkloadRunner {
  readonly clients: ClientPool;
  readonly #plan: LoadPlan;
  readonly #world: SimulatedWorld;
  readonly #timing: Pick<WorkloadContext, "clock" | "signal">;
  readonly #drivers: readonly WorkloadDriver[];
  readonly #preparations: Promise<void>[] = [];

  constructor(plan: LoadPlan, world: SimulatedWorld) {
    this.#plan = plan;
    this.#world = world;
    this.clients = new ClientPool(world);
    this.#timing = { clock: world.cluster.clock, signal: new AbortController().signal };
    this.#drivers = plan.workloads.map((fields) => {
      const workload = workloadSchema.parse(fields);
      const random = createPrng(plan.seed, `workload/${fields.name}`);
      const connections = random.stream("connections");
      return WORKLOAD_KINDS[workload.kind].createDriver(workload, fields.name, {
        ...this.#timing,
        random,
        recorder: new RunRecorder({ phases: [], bucketMs: plan.safetyMs }),
        writes: new AcknowledgedWrites(),
        primaryRegion: world.cluster.topology.primaryRegion,
        longestDelayMs: longestDelayMsOf(world.cluster.topology),
        openClient: (request) => this.clients.open(request, connections),
        blockClient: (client, durationMs) => this.clients.block(client, durationMs),
      });
    });
  }

  /** Resolves when the last operation of the safety phase has ended. */
  async runLoad(): Promise<void> {
    const { safetyMs, operationsMax = Infinity } = this.#plan;
    const { clock } = this.#timing;
    await Promise.all(
      this.#drivers.map(async (driver) => {
        const planned = Array.from(driver.plan([{ name: "safety", fromMs: 0, durationMs: safetyMs, load: 1 }]));
        // Faults begin at once, so the preparation may only succeed in the progress phase.
        const prepared = this.#retry(() => driver.prepare());
        this.#preparations.push(prepared);
        await Promise.race([prepared, clock.sleepUntil(safetyMs, this.#timing.signal)]);
        const preparedAtMs = clock.nowMs();
        await runOpenLoop({
          ...this.#timing,
          operations: planned.filter(({ atMs }) => atMs > preparedAtMs).slice(0, operationsMax),
          startAtMs: 0,
          inFlightMax: IN_FLIGHT_MAX,
          execute: (operation, intendedAtMs) => driver.execute(operation, intendedAtMs),
          refuse: () => {},
        });
      }),
    );
  }

  /** Resolves when every client that lived through the faults has completed a write and a strong read. */
  async proveProgress(): Promise<void> {
    const prove = async (client: ClusterKv): Promise<void> => {
      await client.set(["progress"], `${client.clientId}:${this.clients.operations}`);
      await client.get(["progress"]);
    };
    await Promise.all([
      ...this.#preparations,
      ...this.clients.ofDefaultDatabase.map((client) => this.#retry(() => prove(client))),
    ]);
  }

  /** Runs the workloads' own final checks. */
  async finish(isLost: IsLost): Promise<readonly Violation[]> {
    const { probes } = this.#world;
    await Promise.all(this.#drivers.map((driver) => driver.finish(isLost)));
    return this.#drivers.flatMap(({ kind, checks, counts }) => {
      if (checks.some(({ notJudged }) => notJudged === undefined)) {
        probes.hit(`judged_${kind}`);
      }
      if (counts.deadLetters) {
        probes.hit("message_undelivered", counts.deadLetters);
      }
      return checks.filter(({ ok }) => !ok).map(({ name, detail }) => ({ judge: kind, message: `${name}: ${detail}` }));
    });
  }

  /** Until it succeeds, or its workload has closed the client. The phase's time limit ends it otherwise. */
  async #retry(attempt: () => Promise<void>): Promise<void> {
    await waitUntil(
      this.#timing,
      () =>
        attempt().then(
          () => true,
          (error: unknown) => error instanceof BadResource,
        ),
      Infinity,
    );
  }
}
