import { formatReportTable } from "@kvorum/report";
import { expect, test } from "vitest";
import { runText } from "./sampling/run-text.ts";

/** 1,000 writes of no bytes a second, or 10 MB/s of CPU, or 1 MB/s of disk. */
const MACHINE = { writeCpuMs: 1, readCpuMs: 0.5, cpuBytesPerSecond: 1e7, flushMs: 0.3, diskBytesPerSecond: 1e6 };
const ONE = { name: "one", primaryRegion: "here", regions: [{ region: "here", datacenters: ["here-a"] }] };

async function run(
  ratePerSecond: number,
  valueSizeBytes: number,
  { duration = "3s", arrivals = "fixed", machine = MACHINE as typeof MACHINE | null } = {},
) {
  const workload = {
    clientRegion: "here",
    arrivals,
    ratePerSecond,
    valueSizeBytes,
    mix: { write: 100 },
    keys: { count: 100 },
  };
  const text = JSON.stringify({ name: "load", duration, workloads: [workload] });
  const report = await runText(text, { ...ONE, ...(machine && { machine }) });
  const percentOf = (resource: string) => report.machines?.find((row) => row.resource === resource)?.utilizationPercent;
  return { report, percentOf, text: formatReportTable(report, { color: false, width: 300, details: false }) };
}

test("machine: utilization is the rate times the service time, and the report names the busiest resource", async () => {
  const { report, percentOf, text } = await run(400, 1_000, { duration: "1s" });
  // 400 × (1 ms + 1 kB / 10 MB/s), and 400 × 1.15 kB / 1 MB/s.
  expect(Math.abs(Number(percentOf("cpu")) - 44)).toBeLessThan(2);
  expect(Math.abs(Number(percentOf("disk")) - 46)).toBeLessThan(2);
  expect(report.saturation).toEqual([]);
  expect(text).toMatch(/the busiest resource is the \w+ of here-a, 4\d\.\d% utilized/);
  expect(text).not.toContain("bottleneck");
});

test.for([
  { resource: "cpu", ratePerSecond: 1_100, sizeBytes: 0, name: "CPU" },
  { resource: "disk", ratePerSecond: 120, sizeBytes: 10_000, name: "disk" },
])(
  "machine: more than the $name can do is reported as saturation",
  async ({ resource, ratePerSecond, sizeBytes, name }) => {
    const { report, text } = await run(ratePerSecond, sizeBytes);
    expect(report.saturation).toMatchObject([{ resource, from: "here-a" }]);
    expect(text).toMatch(
      new RegExp(`he ${name} of here-a was full.*here is no steady state: operations queue or fail`, "s"),
    );
  },
);

test("machine: random arrivals wait for the CPU as in an M/D/1 queue", async () => {
  const machine = { ...MACHINE, writeCpuMs: 4, flushMs: 0, cpuBytesPerSecond: 1e12, diskBytesPerSecond: 1e12 };
  const meanMs = async (ratePerSecond: number) => {
    const points =
      (await run(ratePerSecond, 0, { duration: "5s", arrivals: "poisson", machine })).report.regions[0]?.cdf.writeMs ??
      [];
    return points.reduce((sum, [ms, share], i) => sum + ms * (share - (points[i - 1]?.[1] ?? 0)), 0);
  };
  // The mean wait is ρ / (2 (1 − ρ)) service times: 3 ms at 60%, and 0.1 ms at 4%.
  expect(Math.abs((await meanMs(150)) - (await meanMs(10)) - 2.9)).toBeLessThan(1);
});

test("machine: the writes that arrive during a quick flush share an entry, as on a node's blocked event loop", async () => {
  const entriesAt = async (flushMs: number) => {
    const machine = { ...MACHINE, writeCpuMs: 0.01, flushMs, diskBytesPerSecond: 1e12 };
    return (await run(1_000, 0, { duration: "200ms", machine })).report.quorumMs?.count;
  };
  expect(await entriesAt(4)).toBeCloseTo(200 / 4, -1);
  // A slow flush runs on a thread.
  expect(await entriesAt(8)).toBeGreaterThan(150);
});

test("machine: a replica that gets more reads than its CPU serves is saturated too", async () => {
  const text =
    "{ name: reads, duration: 3s, workloads: [{ clientRegion: there, ratePerSecond: 130, mix: { eventualRead: 100 }, keys: { count: 9 } }] }";
  const { saturation } = await runText(text, {
    ...ONE,
    regions: [...ONE.regions, { region: "there", datacenters: ["there-a"] }],
    links: [{ a: "here", b: "there", rttMs: 50 }],
    machine: { ...MACHINE, readCpuMs: 10 },
  });
  expect(saturation).toMatchObject([{ resource: "cpu", from: "there-a" }]);
});

test("machine: without one, a rate that no leader serves gets a warning", async () => {
  const { report } = await run(100_000, 0, { duration: "2ms", machine: null });
  expect(report.warnings?.[0]).toMatch(/^The leader gets up to 100,000 operations per second/);
});

test("machine: a restarted process is unavailable while it starts", async () => {
  const text = `{ name: restart, duration: 8s, probes: { availability: {} }, timeline: [{ at: 1s, fault: { kind: restart, target: here-a } }] }`;
  const outageMs = async (startMs: number) =>
    (await runText(text, { ...ONE, machine: { ...MACHINE, startMs } })).outages[0]?.rtoMs;
  expect(Math.abs(Number(await outageMs(4_000)) - Number(await outageMs(2_000)) - 2_000)).toBeLessThan(600);
});

test("machine: an idle CPU is not called the bottleneck when one client's limit causes the failures", async () => {
  const machine = { ...MACHINE, writeCpuMs: 0.01, readCpuMs: 0.01, diskBytesPerSecond: 1e9 };
  const regions = [...ONE.regions, { region: "far", datacenters: ["far-a"] }];
  const topology = { ...ONE, regions, links: [{ a: "here", b: "far", rttMs: 500 }], machine };
  const runWith = async (clients: number) => {
    const workload = {
      clientRegion: "far",
      clients,
      ratePerSecond: 8_000,
      mix: { strongRead: 100 },
      keys: { count: 9 },
    };
    const report = await runText(JSON.stringify({ name: "load", duration: "2s", workloads: [workload] }), topology);
    return formatReportTable(report, { color: false, width: 300, details: false });
  };
  const limited = await runWith(1);
  expect(limited).toContain("give the workload more clients");
  expect(limited).not.toContain("bottleneck");
  expect(await runWith(8)).not.toContain("resource_exhausted");
});
