import { getEventListeners } from "node:events";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { mustExist } from "@kvorum/base";
import { loadScenario, type RunOptions, runScenario } from "@kvorum/scenario";
import type { Play } from "@kvorum/scenario/internals";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset, type Topology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { importScripts } from "./import-scripts.ts";

const DEPLOY = mustExist(findPreset("deploy"), "the preset deploy");
const scenario = loadScenario(`
name: short
duration: 1500ms
workloads:
  - { clientRegion: us-east4, ratePerSecond: 40, mix: { write: 50, eventualRead: 50 }, keys: { count: 5 } }
  - { clientRegion: us-west2, ratePerSecond: 20, mix: { write: 50, eventualRead: 50 }, keys: { count: 5 } }
`);
const OPTIONS = { scenario, importScripts, command: "", version: "" };

async function runSim({ topology = DEPLOY, ...options }: Partial<RunOptions> & { readonly topology?: Topology }) {
  await using cluster = await createSimCluster({ topology, seed: 1, regionLeaseMs: null });
  return await runScenario({ ...OPTIONS, cluster, ...options });
}

test("runScenario: a play runs alongside the workloads, and its measurements and checks are in the report", async () => {
  const play: Play = async (stage) => {
    const kv = await stage.openClient("asia-southeast1");
    await stage.until(500);
    await stage.inflict({ kind: "partition", a: "asia-southeast1", b: null, oneWay: false });
    await stage.measure("asia-southeast1", "write", () => kv.set(["play"], 1));
    stage.count("tries", 1);
    stage.check({ name: "play: came to its end", ok: true, detail: `${Math.round(stage.nowMs())} ms` });
  };
  const report = await runSim({ play });
  expect(report.faults.map(({ kind, endedAtMs }) => [kind, endedAtMs !== null])).toEqual([["partition", true]]);
  expect(report.workloads.at(-1)).toMatchObject({ name: "play", counts: { tries: 1 } });
  expect(report.checks.find(({ name }) => name.startsWith("play:"))).toMatchObject({ ok: true });
});

test("runScenario: a play that throws ends the run, and all faults are healed", async () => {
  await using cluster = await createSimCluster({ topology: DEPLOY, seed: 1, regionLeaseMs: null });
  const [node] = cluster.nodes;
  const datacenter = mustExist(node, "a node").datacenter;
  const play: Play = async (stage) => {
    await stage.inflict({ kind: "kill", datacenters: [datacenter] });
    await stage.until(500);
    throw new Error("no such luck");
  };
  const run = runScenario({ ...OPTIONS, cluster, play });
  await expect(run).rejects.toThrow("no such luck");
  expect((await mustExist(node, "a node").status()).datacenter).toBe(datacenter);
});

test.each<[string, Play]>([
  ["does nothing", async () => {}],
  ["sleeps", (stage) => stage.until(100)],
  [
    "injects a fault",
    async (stage) => void (await stage.inflict({ kind: "partition", a: "us-west2", b: null, oneWay: false })),
  ],
  ["listens to its signal", async (stage) => stage.signal.addEventListener("abort", () => stage.count("stops", 1))],
])("runScenario: a run whose script %s is not retained, so many runs need constant memory", async (_, script) => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  // As in a command that runs many seeds, the caller's signal outlives the run.
  const interruption = new AbortController();
  let used: WeakRef<object> | undefined;
  await runSim({
    signal: interruption.signal,
    play: (stage) => {
      used = new WeakRef(stage.topology);
      return script(stage);
    },
    topology: structuredClone(DEPLOY),
  });
  const isRetained = () => {
    collect();
    return mustExist(used, "the script's topology").deref() !== undefined;
  };
  await expect.poll(isRetained, { timeout: 60_000 }).toBe(false);
  expect(getEventListeners(interruption.signal, "abort")).toEqual([]);
});
