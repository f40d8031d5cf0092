// @module-tag full
// A profile of this machine, from its measurement to the breaking point that it predicts.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Sweep } from "@kvorum/sweep";
import { expect, test } from "vitest";
import type { Machine } from "../../../packages/core/wan/src/index.ts";
import { Workplace } from "../../support/kvorum.ts";

// A busy machine has a high latency. One client would then reach its limit of operations in flight before the CPU is full.
const scenarioWith = (machine: string): string => `
name: writes
topology:
  name: three
  primaryRegion: west
  regions: [{ region: west, datacenters: [west-a, west-b, west-c] }]
  ${machine}
scale: 50
duration: 10s
workloads:
  - { clientRegion: west, clients: 16, ratePerSecond: 100, mix: { write: 100 }, keys: { count: 1000 }, valueSizeBytes: 100 }
`;

test("fidelity --calibrate: a topology with its profile saturates at the measured write rate", async () => {
  await using workplace = new Workplace();
  const file = join(workplace.directory, "writes.yaml");
  writeFileSync(file, scenarioWith(""));
  const { machine } = await workplace.json<{ machine: Machine }>("fidelity", "writes.yaml", "--calibrate");

  writeFileSync(file, scenarioWith("machine: machine.yaml"));
  const perSecond = 1 / (machine.writeCpuMs / 1e3 + 100 / machine.cpuBytesPerSecond);
  const rates = `workloads.0.ratePerSecond=${[0.5, 1.2].map((share) => Math.round(share * perSecond))}`;
  const { points } = await workplace.json<Sweep>("sweep", "writes.yaml", "--seeds", "1..1", "--vary", rates);
  expect(points.map(({ saturated }) => saturated)).toEqual([false, true]);
});
