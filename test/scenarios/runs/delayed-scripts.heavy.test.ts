// A run's waits for a script's functions, hooks and jobs, when every replica region is delayed.

import assert from "node:assert/strict";
import { defineScenario, type Report, runScenario, type ScenarioInput, type WorkloadFunction } from "@kvorum/scenario";
import { importScripts } from "@kvorum/scripts";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { beforeEach, expect, test, vi } from "vitest";

const [US, INDIA] = ["us-east-1", "ap-south-1"];

// The SDK logs every exception of a queue handler.
beforeEach(() => vi.spyOn(console, "error").mockImplementation(() => {}).mockRestore);

async function run(replicationDelayMs: number, settings: Partial<ScenarioInput>) {
  const regions = [
    { region: US, datacenters: ["a"] },
    { region: INDIA, datacenters: ["b"], replicationDelayMs },
  ];
  const topology = createTopology({ name: "late", primaryRegion: US, regions }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const defined = defineScenario({ name: "late", duration: "1s", ...settings });
  const report = await runScenario({ ...defined, cluster, importScripts, command: "", version: "" });
  return { report, tookMs: cluster.clock.nowMs() };
}

const failuresOf = ({ checks }: Report) =>
  checks.filter(({ ok }) => !ok).map(({ name, detail }) => `${name}: ${detail}`);
const inIndia = (run: WorkloadFunction) =>
  ({ kind: "function", name: "work", clientRegion: INDIA, ratePerSecond: 2, arrivals: "fixed", run }) as const;

/** Each job throws until the replica has the record that was committed with its message. */
function mailer(backoffSchedule: number[] | undefined, isBroken = false): Partial<ScenarioInput> {
  return {
    workloads: [
      inIndia(async (kv, { number }) => {
        if (number === 0) {
          void kv.listenQueue(async (id) => {
            if ((await kv.get(["user", Number(id)], { consistency: "eventual" })).value === null || isBroken) {
              throw new Error("not here yet");
            }
            await kv.set(["mail", Number(id)], true);
          });
        }
        await kv.atomic().set(["user", number], "ada").enqueue(number, { backoffSchedule }).commit();
      }),
    ],
    teardown: async (kv) => assert.equal((await Array.fromAsync(kv.list({ prefix: ["mail"] }))).length, 2),
  };
}

test.for([
  [15_000, undefined],
  [90_000, undefined],
  [2_000, [45_000]],
] as const)(
  "with a delay of %i ms and the backoff %j, a job gets the retry that succeeds",
  async ([delayMs, backoff]) => {
    const { report } = await run(delayMs, mailer(backoff && [...backoff]));
    expect(failuresOf(report)).toEqual([]);
    expect(String(report.warnings)).not.toMatch(/retries|still running/);
  },
);

test("a retry that is too late to wait for is named", async () => {
  const { report, tookMs } = await run(2_000, mailer([600_000]));
  expect(String(report.warnings)).toContain("The run ended before the retries of 2 jobs");
  expect(tookMs).toBeLessThan(30_000);
});

test.for([
  ["has no retry left", 15_000, [100], false],
  ["also fails after the delay", 500, undefined, true],
] as const)("a job that %s fails without a long wait", async ([, delayMs, backoff, isBroken]) => {
  const { report, tookMs } = await run(delayMs, mailer(backoff && [...backoff], isBroken));
  expect(failuresOf(report).join()).toContain("script: teardown");
  expect(String(report.warnings)).not.toContain("retries");
  expect(tookMs).toBeLessThan(2 * delayMs + 25_000);
});

test("a function may wait for a write that takes longer than its usual grace period", async () => {
  const { report } = await run(45_000, {
    workloads: [
      inIndia(async (kv, { number }) => {
        await kv.set([number], true);
        for await (const [entry] of kv.watch([[number]])) {
          if (entry.value !== null) {
            return;
          }
        }
      }),
    ],
  });
  expect(failuresOf(report)).toEqual([]);
  expect(report.functions?.[0]).toMatchObject({ exceptions: [] });
});

test("a function that never returns fails after the grace period and the delay", async () => {
  const { report } = await run(45_000, { workloads: [inIndia(() => new Promise(() => {}))] });
  expect(report.functions?.[0]?.exceptions).toMatchObject([{ text: "it had not returned 75s after the last phase" }]);
});
