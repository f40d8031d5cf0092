import { mustExist } from "@kvorum/base";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { MINIMAL } from "../testing/minimal-scenario.ts";
import { findRegionProblems } from "./scenario-regions.ts";

const DEPLOY = mustExist(findPreset("deploy"), "the preset");

function problemsWith(step: string): readonly (readonly [string, string])[] {
  const scenario = loadScenario(`${MINIMAL}timeline:\n  - ${step}\n`);
  return findRegionProblems(scenario, DEPLOY).map(({ path, message }) => [path.join("."), message]);
}

test("findRegionProblems: an unknown datacenter is reported with its location and a suggestion", () => {
  expect(problemsWith("{ at: 1s, fault: { kind: kill, target: us-east4-z } }")).toEqual([
    ["timeline.0.fault.target", 'topology deploy has no place with datacenters "us-east4-z"; did you mean us-east4-a?'],
  ]);
});

test("findRegionProblems: a client region has links to cut, but no process to kill", () => {
  expect(problemsWith("{ at: 1s, fault: { kind: partition, a: us-west2 } }")).toEqual([]);
  expect(problemsWith("{ at: 1s, fault: { kind: kill, target: us-west2 } }")).toEqual([
    ["timeline.0.fault.target", expect.stringContaining('no place with datacenters "us-west2"')],
  ]);
});

test("findRegionProblems: roles and a failover's region are each validated as their own kind", () => {
  expect(problemsWith('{ at: 1s, fault: { kind: pause, target: "relay:europe-west3" } }')).toEqual([]);
  expect(problemsWith("{ at: 1s, fault: { kind: failover, to: us-west2 } }")).toEqual([
    ["timeline.0.fault.to", expect.stringContaining('no region with datacenters "us-west2"')],
  ]);
});
