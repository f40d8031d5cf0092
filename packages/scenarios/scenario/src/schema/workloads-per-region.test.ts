import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { findRegionProblems } from "./scenario-regions.ts";

const textOf = (...workloads: readonly string[]): string =>
  `name: test\nduration: 1s\nworkloads:\n${workloads.map((it) => `  - { ratePerSecond: 5, mix: { write: 100 }, keys: { count: 5 }, ${it} }\n`).join("")}`;
const BOTH = "clientRegion: [us-east4, europe-west3]";

test("workloadsPerRegion: each region gets the whole rate, and later workloads keep their default names", () => {
  expect(loadScenario(textOf(`name: cart, ${BOTH}`, "clientRegion: us-east4")).workloads).toMatchObject([
    { name: "cart-us-east4", clientRegion: "us-east4", ratePerSecond: 5 },
    { name: "cart-europe-west3", clientRegion: "europe-west3", ratePerSecond: 5 },
    { name: "kv-2", clientRegion: "us-east4" },
  ]);
});

test("workloadsPerRegion: a problem is reported once, at the workload as it is written", () => {
  const text = textOf(BOTH, `${BOTH}, phases: [peak]`);
  expect(() => loadScenario(text)).toThrow(
    /^scenario.yaml:5:\d+: workloads\[1\].phases\[0\]: there is no phase [^\n]*$/,
  );
  const scenario = loadScenario(textOf(BOTH, "clientRegion: [us-east4, moon]"));
  const problems = findRegionProblems(scenario, createTopology({ extends: "deploy" }, { source: "test" }));
  expect(problems).toMatchObject([{ path: ["workloads", 1, "clientRegion"] }]);
});

test.for([
  ["a region twice", ["clientRegion: [us-east4, us-east4]"], "a region is listed twice"],
  ["no region", ["clientRegion: []"], "workloads[0].clientRegion"],
  ["too many workloads", Array(17).fill(BOTH), "at most 32 of them, counted once per region; found 34"],
] as const)("workloadsPerRegion: %s is refused", ([, workloads, message]) => {
  expect(() => loadScenario(textOf(...workloads))).toThrow(message);
});
