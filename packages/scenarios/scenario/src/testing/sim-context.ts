// A workload context on a simulated cluster: production replicas on virtual time, a recorder with one phase, and a hook
// to inject client faults.
import { createPrng, mustExist, parseRegion, type Region } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import { FaultCalls } from "@kvorum/cluster/portable";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import { createSimCluster, type SimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { AcknowledgedWrites } from "../recording/acknowledged-writes.ts";
import { RunRecorder } from "../recording/run-recorder.ts";
import type { PlacedPhase } from "../run-plan.ts";
import type { WorkloadContext, WorkloadDriver } from "../workload/workload-driver.ts";
import { WORKLOAD_KINDS, type Workload, workloadSchema } from "../workload/workload-schema.ts";

export interface SimOptions {
  /** The workload as written in a scenario file. */
  readonly workload: Record<string, unknown>;
  readonly durationMs?: number;
  readonly seed?: number;
  /** Replaces the clients, for example with one that returns wrong results. */
  readonly disturb?: (client: ClusterKv, region: Region) => ClusterKv;
}

export interface SimRun extends AsyncDisposable {
  readonly cluster: SimCluster;
  readonly faults: FaultCalls<void>;
  readonly context: WorkloadContext;
  readonly recorder: RunRecorder;
  readonly writes: AcknowledgedWrites;
  readonly driver: WorkloadDriver;
  /** Prepares, executes the plan and finishes. `meanwhile` runs concurrently with the load. */
  play(meanwhile?: () => Promise<void>): Promise<void>;
  /** Samples of a kind in a region. */
  countOf(region: string, kind: keyof RunRecorder["regions"][number]["latency"]): number;
}

class SimFaults extends FaultCalls<void> {}

/** One workload, named after its kind. */
export async function startSim({ workload, durationMs = 3_000, seed = 1, disturb }: SimOptions): Promise<SimRun> {
  const cluster = await createSimCluster({ topology: mustExist(findPreset("deploy"), "the preset deploy"), seed });
  const faults = new SimFaults(cluster, (start) => void start());
  const phases = [placedPhase({ durationMs })];
  const recorder = new RunRecorder({ phases, bucketMs: 1_000 });
  const writes = new AcknowledgedWrites();
  const signal = new AbortController().signal;
  const context: WorkloadContext = {
    clock: cluster.clock,
    recorder,
    writes,
    random: createPrng(seed, "test"),
    primaryRegion: cluster.topology.primaryRegion,
    signal,
    openClient: async (request) => {
      const client = await cluster.openClient({ ...request, timeoutMs: TIMEOUT_MS_DEFAULT });
      return disturb?.(client, request.region) ?? client;
    },
  };
  const parsed = parseWorkload(workload);
  const driver = WORKLOAD_KINDS[parsed.kind].createDriver(parsed, parsed.kind, context);
  const play = async (meanwhile?: () => Promise<void>): Promise<void> => {
    await driver.prepare();
    recorder.begin(cluster.clock.nowMs());
    await Promise.all([executeSteps(driver, phases, context), meanwhile?.()]);
    await cluster.until(() => cluster.isCaughtUp);
    await driver.finish(() => false);
  };
  const countOf: SimRun["countOf"] = (region, kind) =>
    recorder.regions.find((row) => row.region === parseRegion(region))?.latency[kind].count ?? 0;
  const close = (): Promise<void> => cluster.close();
  return { cluster, faults, context, recorder, writes, driver, play, countOf, [Symbol.asyncDispose]: close };
}

export function parseWorkload(workload: Record<string, unknown>): Workload {
  return workloadSchema.parse({ clientRegion: "us-east4", ...workload });
}

/** A recorded phase that begins with the load. */
export function placedPhase(phase: Partial<PlacedPhase>): PlacedPhase {
  return { name: "measure", kind: "measure", fromMs: 0, durationMs: 1_000, load: 1, recorded: true, ...phase };
}

/** Proxies a client, overriding some methods. */
export function withMethods(client: ClusterKv, methods: Partial<ClusterKv>): ClusterKv {
  return new Proxy(client, {
    get: (target, name) => {
      const own: unknown = Reflect.get(methods, name);
      const found: unknown = own ?? Reflect.get(target, name, target);
      return typeof found === "function" ? found.bind(target) : found;
    },
  });
}

async function executeSteps(
  driver: WorkloadDriver,
  phases: readonly PlacedPhase[],
  { clock, signal, recorder }: WorkloadContext,
): Promise<void> {
  const executions: Promise<void>[] = [];
  for (const operation of driver.plan(phases)) {
    const intendedAtMs = recorder.originAtMs + operation.atMs;
    await clock.sleepUntil(intendedAtMs, signal);
    executions.push(driver.execute(operation, intendedAtMs));
  }
  await Promise.all(executions);
}
