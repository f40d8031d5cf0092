// Each built-in check must see its failure under kv workloads, under functions and under a script.

import { mustExist } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import { outcomeOf } from "@kvorum/report";
import type { ScenarioInput, Stage } from "@kvorum/scenario";
import { defineScenario, runScenario } from "@kvorum/scenario";
import { createFaultyCluster, type InjectedBugs } from "@kvorum/scenario/testing/faulty-cluster";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";

const [US, ASIA] = ["us-east4", "asia-southeast1"];
const write = (kv: ClusterKv) => kv.set(["k", 0], Math.random());
const read = (kv: ClusterKv) => kv.get(["k", 0]);
const load = { ratePerSecond: 20, arrivals: "fixed" } as const;

async function play(stage: Stage) {
  const [near, far] = [await stage.openClient(US), await stage.openClient(ASIA)];
  const calls = [];
  for (let atMs = 0; atMs < stage.endAtMs; atMs += 50) {
    await stage.until(atMs);
    calls.push(
      write(near).catch(() => null),
      read(far).catch(() => null),
    );
  }
  await Promise.all(calls);
}

const FORMS: Record<string, (settings: ScenarioInput) => ReturnType<typeof defineScenario>> = {
  "kv workloads": (settings) =>
    defineScenario({
      ...settings,
      workloads: [
        { ...load, clientRegion: US, mix: { write: 100 }, keys: { prefix: "k", count: 1 } },
        { ...load, clientRegion: ASIA, mix: { strongRead: 100 }, keys: { prefix: "k", count: 1 } },
      ],
    }),
  functions: (settings) =>
    defineScenario({
      ...settings,
      workloads: [
        { ...load, kind: "function", name: "write", clientRegion: US, run: write },
        { ...load, kind: "function", name: "read", clientRegion: ASIA, run: read },
      ],
    }),
  "a script": (settings) => defineScenario(settings, play),
};

interface Planted {
  readonly bugs?: InjectedBugs;
  readonly timeline?: ScenarioInput["timeline"];
  readonly abortsAtCommit?: number;
}

const PLANTED: Record<string, Planted> = {
  nothing: {},
  durability: { bugs: { hiddenIndex: 12 } },
  consistency: {
    bugs: {
      tamper: (operation, send) =>
        send(operation.kind === "read" ? { ...operation, consistency: { level: "eventual" } } : operation),
    },
  },
  links: { bugs: { linkErrorMs: 30 } },
  replicas: { bugs: { stuckDatacenter: "europe-west3-b" } },
  // The second step finds no leader.
  timeline: {
    timeline: [
      { at: "500ms", fault: { kind: "kill", target: US }, for: "500ms" },
      { at: "600ms", fault: { kind: "kill", target: "leader" } },
    ],
  },
  run: { abortsAtCommit: 12 },
};

const CASES = Object.keys(PLANTED).flatMap((topic) => Object.keys(FORMS).map((form) => [topic, form] as const));

test.for(CASES)("built-in checks: %s is planted under %s, and exactly that fails", async ([topic, form]) => {
  const { bugs = {}, timeline = [], abortsAtCommit } = mustExist(PLANTED[topic], topic);
  await using cluster = await createSimCluster({ topology: mustExist(findPreset("deploy"), "deploy"), seed: 1 });
  const interruption = new AbortController();
  const abort: InjectedBugs["tamper"] = async (operation, send) => {
    const outcome = await send(operation);
    if (outcome.kind === "committed" && partsOfVersionstamp(outcome.versionstamp).index === abortsAtCommit) {
      interruption.abort();
    }
    return outcome;
  };
  const { scenario, play } = mustExist(FORMS[form], form)({ name: "planted", duration: "1500ms", timeline });
  const faulty = createFaultyCluster(cluster, { tamper: abort, ...bugs });
  const { signal } = interruption;
  const { checks } = await runScenario({
    scenario,
    play,
    cluster: faulty,
    signal,
    importScripts,
    command: "",
    version: "",
  });
  const notPassed = checks.filter((check) => outcomeOf(check) !== "passed");
  expect(notPassed.map((it) => [it.name.split(":")[0], it.ok])).toEqual(topic === "nothing" ? [] : [[topic, false]]);
});
