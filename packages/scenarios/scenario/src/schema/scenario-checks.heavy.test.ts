import { expect, test } from "vitest";
import { loadScenario } from "../loading/parse-scenario.ts";
import { MINIMAL, problemsOf } from "../testing/minimal-scenario.ts";
import { runText } from "../testing/run-text.ts";

/** The workload of MINIMAL with one line replaced. */
function workloadBut(line: string, instead: string): string {
  return MINIMAL.replace(line, instead);
}

function withStep(step: string): string {
  return `${MINIMAL}timeline:\n  - ${step}\n`;
}

function expecting(expectation: string): string {
  return `${MINIMAL}expectations:\n  - ${expectation}\n`;
}

test.for([
  ["no time at all", MINIMAL.replace("10s", "0s"), "x.yaml:2:11: duration: a duration must be longer than 0s"],
  [
    "more operations than a run can account for",
    MINIMAL.replace("ratePerSecond: 10", "ratePerSecond: 20000").replace("10s", "30m\nscale: 1"),
    "x.yaml:3:8: scale: its 36,000,000 operations need a scale of 18",
  ],
  [
    "a load that makes a rate too high",
    MINIMAL.replace("duration: 10s", "phases: [{ name: rush, duration: 1s, load: 1000 }]").replace("10\n", "2000\n"),
    "x.yaml:4:5: workloads[0]: 2000000 operations per second with the load of its phase, the limit is 1000000",
  ],
  [
    "a million writes a second",
    workloadBut("ratePerSecond: 10", "ratePerSecond: 1000000"),
    "workloads: their peaks add up to 1,000,000 writes a second, and the limit is 100,000 writes",
  ],
  [
    "a gigabyte of values a second",
    workloadBut("ratePerSecond: 10", "ratePerSecond: 20000\n    valueSizeBytes: 50000"),
    "workloads: their peaks add up to 1.0 GB a second, and the limit is 250 MB",
  ],
  [
    "a level beside a mix that has its own",
    workloadBut("    keys", "    readConsistency: session\n    keys"),
    "x.yaml:7:22: workloads[0].readConsistency: a mix sets its own read consistency",
  ],
  [
    "hot keys of an even distribution",
    workloadBut("count: 10", "count: 10, hotKeys: 2"),
    "x.yaml:7:33: workloads[0].keys.hotKeys: hotKeys applies to hot-spot, and these keys are uniform",
  ],
  [
    "more hot keys than keys",
    workloadBut("count: 10", "count: 10, distribution: hot-spot, hotKeys: 50"),
    "x.yaml:7:57: workloads[0].keys.hotKeys: a hot spot has 10 keys at most, found 50",
  ],
] as const)("checkScenario: %s is refused", ([, text, message]) => {
  expect(problemsOf(text)).toEqual([expect.stringContaining(message)]);
});

test("checkScenario: few writes whose values would not fit in memory are sampled, and refused with a scale of 1", async () => {
  const text = workloadBut("ratePerSecond: 10", "ratePerSecond: 3000\n    valueSizeBytes: 60000").replace("10s", "1m");
  const manyKeys = text.replace("count: 10", "count: 1000000");
  expect([text, manyKeys].map((it) => loadScenario(it).sampling)).toEqual(["none", "by_size"]);
  const topology = { name: "t", primaryRegion: "us-east4", regions: [{ region: "us-east4", datacenters: ["a"] }] };
  await expect(runText(`${manyKeys}scale: 1`, topology)).rejects.toThrow("would store 10.8 GB");
});

test("checkScenario: a workload counts for the phases in which it is active, and a ramp by its integral", () => {
  const phases = "phases: [{ name: long, duration: 50m }, { name: short, duration: 10s }]";
  const text = MINIMAL.replace("duration: 10s", phases).replace(
    "ratePerSecond: 10",
    "phases: [short]\n    ramp: [{ at: 50m, ratePerSecond: 0 }, { at: 3010s, ratePerSecond: 20000 }]",
  );
  expect(problemsOf(text)).toEqual([]);
});

test("checkScenario: a ramp may have a point for every five minutes of a week, but its repetitions are bounded", () => {
  const withRamp = (step: string, more = ""): string => {
    const points = Array.from({ length: 2_017 }, (_, i) => `{ at: ${5 * i}${step}, ratePerSecond: ${i % 50} }`);
    return MINIMAL.replace("duration: 10s", "duration: 168h").replace("ratePerSecond: 10", `ramp: [${points}]${more}`);
  };
  expect(problemsOf(withRamp("m"))).toEqual([]);
  expect(problemsOf(withRamp("ms", "\n    rampRepeatsEvery: 1m"))).toEqual([
    expect.stringContaining("a ramp of 2017 points repeats at most 499 times"),
  ]);
});

test.for([
  [
    "{ at: 10s, fault: { kind: kill, target: leader } }",
    "9:11: timeline[0].at: the load ends 10000 ms after its start",
  ],
  [
    "{ at: 1s, every: 3s, times: 4, fault: { kind: kill, target: leader } }",
    "9:33: timeline[0].times: the load ends 10000 ms after its start, before the last of 4 injections",
  ],
  [
    "{ at: 1s, times: 4, fault: { kind: kill, target: leader } }",
    "9:22: timeline[0].times: a repeated fault needs `every`",
  ],
  [
    "{ at: 1s, every: 10ms, fault: { kind: kill, target: leader } }",
    "9:22: timeline[0].every: a fault can be injected at most 100 times before the load ends",
  ],
  [
    "{ at: 1s, for: 1s, fault: { kind: wipe, target: leader } }",
    "9:20: timeline[0].for: a wipe leaves nothing to undo afterwards: `for` has no effect",
  ],
  [
    "{ at: 1s, fault: { kind: partition, a: us-east4, b: us-east4 } }",
    '9:57: timeline[0].fault.b: links inside "us-east4" cannot be changed: a and b must differ',
  ],
  [
    "{ random: { until: 11s, count: 2, kinds: [kill] } }",
    "9:24: timeline[0].random.until: the load ends 10000 ms after its start",
  ],
  [
    "{ when: { event: leader-lost, region: us-east4 }, fault: { kind: heal } }",
    "9:35: unknown field timeline[0].when.region",
  ],
] as const)("checkTimeline: %s is refused", ([step, message]) => {
  expect(problemsOf(withStep(step))).toEqual([`x.yaml:${message}`]);
});

test("checkTimeline: every without times means until the load is over", () => {
  const { timeline } = loadScenario(withStep("{ at: 1s, every: 3s, fault: { kind: pause, target: leader }, for: 1s }"));
  expect(timeline).toMatchObject([{ kind: "timed", atMs: 1_000, everyMs: 3_000, times: null }]);
});

test.for([
  [
    "{ metric: workload, workload: kv-1, count: writs, above: 0 }",
    '9:48: expectations[0].count: there is no count of a kv workload "writs"; there are writes, deletes, transactions, reads, pages, retries',
  ],
  [
    "{ metric: probesUnseen, region: us-east4, equals: 0 }",
    "9:5: expectations[0]: probesUnseen needs probes.timeToVisible",
  ],
  [
    "{ metric: operations.failed, region: us-east4, atLeast: 0 }",
    "9:5: expectations[0]: operations.failed is never below 0: this expectation cannot fail",
  ],
] as const)("checkExpectation: %s is refused", ([expectation, message]) => {
  expect(problemsOf(expecting(expectation))).toEqual([`x.yaml:${message}`]);
});

test("checkExpectation: an expectation on an unrecorded phase is rejected", () => {
  const expectation = "{ metric: writeMs, region: us-east4, phase: warm-up, percentile: p50, below: 9 }";
  expect(problemsOf(`${expecting(expectation)}warmup: 1s\n`)).toEqual([
    'x.yaml:9:49: expectations[0].phase: there is no recorded phase "warm-up"; there are measure',
  ]);
});
