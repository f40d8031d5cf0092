// Draws function workloads that make several calls and fail in several ways. Each function keeps a tally of its own operations, which
// checks a report without any of the recorders' code.

import { createPrng, type Prng } from "@kvorum/base";
import { defineScenario, type Report, runScenario, type ScenarioKv, type WorkloadFunction } from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";

const CALLS = {
  eventual: (kv) => kv.get(["a"], { consistency: "eventual" }),
  session: (kv) => kv.get(["a"], { consistency: "session" }),
  loose: (kv) => kv.get(["a"], { consistency: { level: "bounded", maxStalenessMs: 5_000 } }),
  tight: (kv) => kv.get(["a"], { consistency: { level: "bounded", maxStalenessMs: 5 } }),
  strong: (kv) => kv.get(["a"]),
  write: (kv) => kv.set(["a"], 1),
  conflict: (kv) =>
    kv
      .atomic()
      .check({ key: ["absent"], versionstamp: "0".repeat(19).concat("1") })
      .set(["b"], 1)
      .commit(),
} satisfies Record<string, (kv: ScenarioKv) => Promise<unknown>>;
type CallName = keyof typeof CALLS;

/** The last two are not failures. */
const ENDINGS = ["exception", "status 503", "timeout", "handled timeout", "status 404"] as const;
const WARMUP_SECONDS = 0.5;

export interface DrawnFunction {
  readonly name: string;
  readonly region: string;
  readonly ratePerSecond: number;
  /** The steps run in sequence, and the calls of a step in parallel. */
  readonly steps: readonly (readonly CallName[])[];
  readonly ending: (typeof ENDINGS)[number];
  /** Of the operations that have this ending. */
  readonly share: number;
}

/** Of one measured operation. */
interface Tally {
  readonly name: string;
  readonly region: string;
  hasFailed: boolean;
  durationMs: number;
  conflicts: number;
  status?: number;
}

export function drawFunctions(seed: number, regions: readonly string[]): readonly DrawnFunction[] {
  const random = createPrng(seed, "functions");
  return Array.from({ length: random.integer(2, 4) }, (_, i) => {
    const names = (Object.keys(CALLS) as CallName[]).slice(0, pick(random, [1, 3, 4, 7, 7]));
    const parallelShare = pick(random, [0, 0.5, 1]);
    const steps: CallName[][] = [[pick(random, names)]];
    for (let left = random.integer(0, 9); left > 0; left--) {
      steps.push([...((random.float() < parallelShare && steps.pop()) || []), pick(random, names)]);
    }
    return {
      name: `f${i}`,
      region: pick(random, regions),
      ratePerSecond: 2 * random.integer(2, 5),
      steps,
      ending: pick(random, ENDINGS),
      share: pick(random, [0, 0.1, 0.3, 0.7, 1]),
    };
  });
}

/** @param placement the regions with a datacenter, the primary first */
export async function runFunctions(functions: readonly DrawnFunction[], placement: readonly string[], seed: number) {
  const regions = placement.map((region) => ({ region, datacenters: [`${region}-a`] }));
  const clientRegions = [...new Set(functions.map(({ region }) => region))].filter((it) => !placement.includes(it));
  const topology = createTopology(
    { name: "drawn", primaryRegion: placement[0] ?? "", regions, clientRegions },
    { source: "test" },
  );
  await using cluster = await createSimCluster({ topology, seed });
  const tallies: Tally[] = [];
  /** Also those of the warm-up. */
  const begun: Tally[] = [];
  let originAtMs = Infinity;
  const workloads = functions.map((drawn) => {
    const { name, region, ratePerSecond, steps } = drawn;
    const run: WorkloadFunction = async (kv, { random }) => {
      const startedAtMs = cluster.clock.nowMs();
      const tally: Tally = { name, region, hasFailed: true, durationMs: Infinity, conflicts: 0 };
      const hasEnding = random.float() < drawn.share;
      begun.push(tally);
      tallies.push(...(startedAtMs - originAtMs >= 1_000 * WARMUP_SECONDS ? [tally] : []));
      for (const step of steps) {
        const results = await Promise.all(step.map((call) => CALLS[call](kv)));
        tally.conflicts += results.filter((result) => "ok" in result && !result.ok).length;
      }
      tally.status = hasEnding ? await end(kv, drawn.ending) : 200;
      tally.hasFailed = tally.status === 503;
      tally.durationMs = tally.hasFailed ? Infinity : cluster.clock.nowMs() - startedAtMs;
      return new Response(null, { status: tally.status });
    };
    return { kind: "function", name, clientRegion: region, ratePerSecond, arrivals: "fixed", run } as const;
  });
  const { scenario, play } = defineScenario(
    { name: "drawn", warmup: `${1_000 * WARMUP_SECONDS}ms`, duration: "1s", workloads },
    (stage) => {
      originAtMs = cluster.clock.nowMs() - stage.nowMs();
      return Promise.resolve();
    },
  );
  const report: Report = await runScenario({ scenario, play, cluster, seed, importScripts, command: "", version: "" });
  const brokenNames = new Set(begun.filter(({ hasFailed }) => hasFailed).map(({ name }) => name));
  return { scenario, topology, report, tallies, brokenNames };
}

/** The median of each function, weighted by its operations. */
export function weightedMedianMs(tallies: readonly Tally[]): number {
  return [...Map.groupBy(tallies, ({ name }) => name).values()].reduce((sum, own) => {
    const sorted = Float64Array.from(own, ({ durationMs }) => durationMs).sort();
    return sum + ((sorted[Math.ceil(own.length / 2) - 1] ?? 0) * own.length) / tallies.length;
  }, 0);
}

/** @returns a status */
async function end(kv: ScenarioKv, ending: DrawnFunction["ending"]): Promise<number> {
  if (ending === "exception") {
    throw new TypeError("drawn");
  }
  if (ending === "status 503" || ending === "status 404") {
    return Number(ending.slice(-3));
  }
  const writes = [1, 2].map((value) => kv.set(["c"], value, { timeoutMs: 1 }));
  await (ending === "timeout" ? Promise.all(writes) : Promise.allSettled(writes));
  return 200;
}

function pick<T>(random: Prng, choices: readonly T[]): T {
  return choices[random.integer(0, choices.length - 1)] as T;
}
