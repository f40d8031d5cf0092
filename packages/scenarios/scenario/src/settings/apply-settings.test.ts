import { mustExist } from "@kvorum/base";
import { clientRegionsOf, createLatencyMatrix, findPreset, type Topology, votersOf } from "@kvorum/wan";
import { expect, test } from "vitest";
import { applySettings } from "./apply-settings.ts";
import { parseValues, type Settings } from "./setting-values.ts";

const preset = (name: string): Topology => mustExist(findPreset(name), name);
const workload = { clientRegion: "us-east4", ratePerSecond: 5, mix: { write: 100 }, keys: { count: 5 } };
const input = { name: "test", duration: "1s", workloads: [workload, workload] };
const apply = (settings: Settings) =>
  applySettings({ input, topology: preset("deploy"), isPlayed: false }, settings, preset);

test("applySettings: a path changes one place, a wildcard all, also where the file leaves a default", () => {
  expect(apply({ "workloads.1.ratePerSecond": 9, "workloads.*.valueSizeBytes": 7 }).scenario.workloads).toMatchObject([
    { ratePerSecond: 5, valueSizeBytes: 7 },
    { ratePerSecond: 9, valueSizeBytes: 7 },
  ]);
});

test("applySettings: a link is addressed by its ends, and a topology by its name", () => {
  const { topology } = apply({ "topology.links.us-east4:asia-southeast1.rttMs": 50 });
  expect(createLatencyMatrix(topology).findRttMs("asia-southeast1-a", "us-east4-b")).toBe(50);
  expect(apply({ topology: "three-continents" }).topology.primaryRegion).toBe("us-west1");
});

test("applySettings: any region can be the primary, with as many voters", () => {
  const regions = clientRegionsOf(preset("deploy"));
  const voters = regions.map((region) => votersOf(apply({ "topology.primaryRegion": region }).topology).length);
  expect(voters).toEqual(regions.map(() => 3));
});

test.each([
  ["workloads.0.rate", 1, "did you mean workloads.0.ratePerSecond?"],
  ["workloads.1.valueSizeByte", 1, "did you mean workloads.1.valueSizeBytes?"],
  ["workloads.7.ratePerSecond", 1, "did you mean workloads.0.ratePerSecond?"],
  ["primaryRegion", "x", "did you mean topology.primaryRegion?"],
  ["bandwidth", 1, "did you mean topology.links.us-east4:europe-west3.bandwidthBytesPerSecond?"],
  ["topology.links.us-east:asia-southeast1.rtt", 1, "did you mean topology.links.us-east4:asia-southeast1.rttMs?"],
  ["seed", 1, "use --seeds"],
  ["workloads.0.ratePerSecond", 1e7, "1000000"],
  ["workloads.0.arrivals", "poison", "did you mean poisson?"],
  ["workloads.0.clientRegion", "us-east44", "did you mean us-east4 (Virginia)?"],
  ["topology.primaryRegion", "europe-wst3", "did you mean europe-west3"],
  ["topology.profile.lossPercent", 101, "100"],
])("applySettings: %s=%s is refused with the nearest valid one", (path, value, hint) => {
  expect(() => apply({ [path]: value })).toThrow(hint);
});

test("applySettings: the duration of a scenario with phases is refused with the paths that work", () => {
  const phases = ["quiet", "rush"].map((name) => ({ name, duration: "1s" }));
  const source = {
    input: { name: "test", phases, workloads: [workload] },
    topology: preset("deploy"),
    isPlayed: false,
  };
  const durationsMs = (path: string): readonly number[] =>
    applySettings(source, { [path]: "5s" }, preset).scenario.phases.flatMap((it) => (it.recorded ? it.durationMs : []));
  expect(() => durationsMs("duration")).toThrow("set phases.0.duration for the first, or phases.*.duration for each");
  expect(durationsMs("phases.0.duration")).toEqual([5_000, 1_000]);
  expect(durationsMs("phases.*.duration")).toEqual([5_000, 5_000]);
});

test.each([
  ["90,25, 50,25", [25, 50, 90]],
  ["fixed,poisson", ["fixed", "poisson"]],
  ["0..0.3:0.1", [0, 0.1, 0.2, 0.3]],
  ["10..80", [10, 20, 30, 40, 50, 60, 70, 80]],
  ["1..128", [1, 2, 4, 8, 16, 32, 64, 128]],
  ["500ms..1500ms:500ms", ["500ms", "1s", "1500ms"]],
  ["../a.yaml,b.yaml", ["../a.yaml", "b.yaml"]],
])("parseValues: %s", (text, values) => {
  expect(parseValues(text, { isInteger: false })).toEqual(values);
});

test.each(["", "1,,2", "9..1", "1..", "1..5s", "1..9:0", "1..1e9:1"])("parseValues: refuses '%s'", (text) => {
  expect(() => parseValues(text, { isInteger: false })).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});
