// A recovery has the lag that its fault caused, and not that of another fault or of later load.
import { mustExist } from "@kvorum/base";
import { loadScenario, type Report, runScenario } from "@kvorum/scenario";
import { createSimCluster } from "@kvorum/sim-cluster";
import { createTopology } from "@kvorum/wan";
import { expect, test } from "vitest";

const [US, EUROPE, INDIA] = ["us-east-1", "eu-west-1", "ap-south-1"];
/** More than Mumbai's lag exceeds its delay without a fault. */
const NORMAL_MS = 300;
const WRITES = { clientRegion: US, ratePerSecond: 50, mix: { write: 100 }, keys: { count: 100 } };
const STEADY = { duration: "16s", workloads: [WRITES] };

const inEurope = (fault: object) => ({ at: "2s", for: "3s", fault });
const CUT_EUROPE = { kind: "partition", a: EUROPE };
const CUT_INDIA = { for: "8s", fault: { kind: "partition", a: INDIA } };
const KILL_INDIA = { for: "8s", fault: { kind: "kill", target: "mu-1" } };

async function run(replicationDelayMs: number, fields: object, links: readonly object[] = []) {
  const regions = [
    { region: US, datacenters: ["va-1", "va-2", "va-3"] },
    { region: EUROPE, datacenters: ["ie-1"] },
    { region: INDIA, datacenters: ["mu-1", "mu-2"], replicationDelayMs },
  ];
  const topology = createTopology({ name: "three", primaryRegion: US, regions, links }, { source: "test" });
  await using cluster = await createSimCluster({ topology, seed: 1 });
  const scenario = loadScenario(JSON.stringify({ name: "attribution", ...fields }));
  const report: Report = await runScenario({ scenario, cluster, command: "", version: "" });
  const own = mustExist(report.recoveries, "recoveries").filter(({ region }) => region === INDIA);
  const slowestMs = mustExist(
    report.regions.find(({ region }) => region === INDIA)?.replicationLagMs?.max ?? undefined,
    "lag",
  );
  return {
    first: mustExist(own[0], "a recovery"),
    last: mustExist(own.at(-1), "a recovery"),
    peakLagMs: Math.max(...own.map((it) => it.peakLagMs)),
    slowestMs,
  };
}

for (const delayMs of [0, 2_000]) {
  test.for(
    Object.entries({
      "begins when it ends": { ...STEADY, timeline: [inEurope(CUT_EUROPE), { at: "5s", ...KILL_INDIA }] },
      "begins 50 ms after its end": { ...STEADY, timeline: [inEurope(CUT_EUROPE), { at: "5050ms", ...KILL_INDIA }] },
      "begins when all have caught up": {
        ...STEADY,
        timeline: [inEurope({ kind: "stop", target: "ie-1" }), { when: "caught-up", ...KILL_INDIA }],
      },
      "never ends": {
        ...STEADY,
        timeline: [inEurope({ kind: "slow-disk", target: EUROPE, flushMs: 20 }), { at: "5s", fault: KILL_INDIA.fault }],
      },
      "begins with it": {
        ...STEADY,
        timeline: [
          { at: "5s", fault: { kind: "transfer-leadership" } },
          { at: "5s", ...CUT_INDIA },
        ],
      },
      "slows the link from the same time on": {
        ...STEADY,
        timeline: [
          { at: "4s", fault: { kind: "restart", target: "ie-1" } },
          { at: "4s", for: "6s", fault: { kind: "slow-link", a: US, b: INDIA, rttMs: 11_000 } },
        ],
      },
      "is active at the next write": {
        phases: [
          { name: "quiet", duration: "6s" },
          { name: "busy", duration: "10s" },
        ],
        workloads: [{ ...WRITES, phases: ["busy"] }],
        timeline: [inEurope(CUT_EUROPE), { at: "4s", ...CUT_INDIA }],
      },
    }),
  )(`delay of ${delayMs} ms: recovery: leaves its lag to another fault that %s`, async ([, fields]) => {
    const { first, peakLagMs, slowestMs } = await run(delayMs, fields);
    expect(first).toMatchObject({ catchUpMs: 0, fellBehind: false });
    expect(first.peakLagMs).toBeLessThan(delayMs + NORMAL_MS);
    expect(peakLagMs).toBeGreaterThan(Math.max(5_000, slowestMs - 50));
  });

  test(`delay of ${delayMs} ms: recovery: leaves out a slow upload that begins long after the fault`, async () => {
    const fields = {
      phases: [
        { name: "busy", duration: "5s" },
        { name: "quiet", duration: "15s" },
        { name: "upload", duration: "10s" },
      ],
      workloads: [
        { ...WRITES, phases: ["busy"], ratePerSecond: 20 },
        { ...WRITES, phases: ["upload"], ratePerSecond: 1, valueSizeBytes: 60_000 },
      ],
      timeline: [{ ...CUT_INDIA, at: "2s", for: "4s" }],
    };
    const { first } = await run(delayMs, fields, [{ a: US, b: INDIA, bandwidthBytesPerSecond: 25_000 }]);
    expect(first.catchUpMs).toBeGreaterThan(0);
    expect(first.catchUpMs).toBeLessThan(3_000);
  });

  test(`delay of ${delayMs} ms: recovery: keeps the lag of a slow link, although the next fault begins at once`, async () => {
    const slowLink = { at: "2s", for: "3500ms", fault: { kind: "slow-link", a: INDIA, rttMs: 10_000 } };
    const timeline = [slowLink, { at: "5500ms", for: "3s", fault: CUT_EUROPE }];
    const { first, slowestMs } = await run(delayMs, { ...STEADY, timeline });
    expect(slowestMs).toBeGreaterThan(3_000);
    expect(first.peakLagMs).toBeGreaterThan(slowestMs - 50);
  });
}

test("recovery: includes the lag of a replica that looks for the new leader", async () => {
  const timeline = [{ at: "4s", fault: { kind: "restart", target: "leader" } }];
  const { first, slowestMs } = await run(0, { ...STEADY, timeline });
  expect(slowestMs).toBeGreaterThan(200);
  expect(first.peakLagMs).toBeGreaterThan(slowestMs - 50);
});

test.for([
  { kind: "slow-disk", target: EUROPE, flushMs: 20 },
  { kind: "kill", target: "ie-1" },
])("recovery: includes the search for the new leader during a longer $kind elsewhere", async (fault) => {
  const timeline = [
    { at: "2s", for: "10s", fault },
    { at: "4s", fault: { kind: "restart", target: "leader" } },
  ];
  const { last, slowestMs } = await run(0, { ...STEADY, timeline });
  expect(slowestMs).toBeGreaterThan(200);
  expect(last.peakLagMs).toBeGreaterThan(slowestMs - 50);
  expect(last.catchUpMs).toBeGreaterThan(100);
  expect(last.peakExposure?.ageMs).toBeGreaterThan(200);
});

test("recovery: a datacenter that is down for longer does not hide the lag of its sibling", async () => {
  const timeline = [
    { at: "4s", for: "6s", fault: KILL_INDIA.fault },
    { at: "4s", fault: { kind: "restart", target: "leader" } },
  ];
  expect((await run(0, { ...STEADY, timeline })).last.catchUpMs).toBeGreaterThan(100);
});
