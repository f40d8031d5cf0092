import type { Cluster } from "@kvorum/cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { mustFindPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { warmUp } from "./warm-up.ts";

interface Conditions {
  /** Every timer is late until then. */
  readonly lateForMs: number;
  /** By the position of the node. */
  readonly records?: (position: number) => number;
  readonly processes?: number;
  readonly abortAtMs?: number;
}

/** Warms up seven simulated datacenters, whose observations are made up. */
async function run({ lateForMs, records = () => 10, processes, abortAtMs }: Conditions) {
  await using sim = await createSimCluster({ topology: mustFindPreset("deploy"), seed: 1 });
  const startMs = sim.clock.nowMs();
  const stopped = new AbortController();
  const opened: unknown[] = [];
  const nodes = sim.nodes.map((node, position) => ({
    ...node,
    observe: async ({ isMeasuring }: { isMeasuring: boolean }) => {
      const atMs = sim.clock.nowMs() - startMs;
      if (isMeasuring || atMs >= (abortAtMs ?? Infinity)) {
        stopped.abort();
      }
      const journal = { next: { openedAtMs: 0, sequence: records(position) } };
      return { status: await node.status(), journal, schedulingDelaysMs: [0, 0, 0, 0, atMs < lateForMs ? 9 : 0] };
    },
  }));
  const cluster = {
    clock: sim.clock,
    topology: sim.topology,
    nodes,
    sharedProcesses: processes && [nodes.slice(processes - 1).map(({ datacenter }) => datacenter)],
    links: () => sim.links(),
    openClient: (options: Parameters<Cluster["openClient"]>[0]) => {
      opened.push(options.datacenter);
      return sim.openClient(options);
    },
  } as unknown as Cluster;
  const statuses = await Promise.all(sim.nodes.map((node) => node.status()));
  await warmUp(cluster, statuses, stopped.signal, undefined);
  const tookMs = sim.clock.nowMs() - startMs;
  const after = await Promise.all(sim.nodes.map((node) => node.status()));
  using kv = await sim.openClient({ region: sim.topology.primaryRegion, name: "test", timeoutMs: 1_000 });
  return {
    tookMs,
    opened: new Set(opened).size,
    commits: Math.max(...after.map((it) => it.commitIndex)) - Math.max(...statuses.map((it) => it.commitIndex)),
    left: await Array.fromAsync(kv.list({ prefix: [] })),
  };
}

test.for([
  ["ends as soon as the timers are on time", { lateForMs: 0 }, 500],
  ["lasts while they are late", { lateForMs: 1_900 }, 2_500],
  ["has a bound", { lateForMs: Infinity }, 7_500],
  ["has a lower bound for fewer processes", { lateForMs: Infinity, processes: 2 }, 1_500],
  ["ends when the run is stopped", { lateForMs: Infinity, abortAtMs: 700 }, 750],
  ["runs if one node has restarted", { lateForMs: 0, records: (position: number) => position * 5_000 }, 500],
] as const)("warmUp: %s", async ([, conditions, expectedMs]) => {
  const { tookMs, opened, commits, left } = await run(conditions);
  expect(tookMs).toBeGreaterThanOrEqual(expectedMs);
  expect(tookMs).toBeLessThan(expectedMs + 100);
  expect(commits).toBeGreaterThan(expectedMs / 20);
  expect({ opened, left }).toEqual({ opened: 7, left: [] });
});

test("warmUp: leaves a cluster alone whose nodes have all been measured, even on a busy machine", async () => {
  expect(await run({ lateForMs: Infinity, records: () => 5_000 })).toEqual({
    tookMs: 0,
    opened: 0,
    commits: 0,
    left: [],
  });
});
