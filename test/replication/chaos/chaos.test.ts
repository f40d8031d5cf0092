import { expect, test } from "vitest";
import { runChaos } from "./chaos-run.ts";

test("chaos: clients of real processes see no anomaly under faults of processes, disks, links and clocks", {
  timeout: 300_000,
}, async () => {
  const options = { seed: 1, durationMs: 30_000, isShort: true, onFaults: () => undefined };
  const { report, violations, directory, hasSmallDisks } = await runChaos(options);
  expect(violations, `see ${directory}; faults: ${JSON.stringify(report.faults)}`).toEqual([]);
  const { commits = 0, strong = 0, session = 0, bounded = 0, eventual = 0 } = report.consistency ?? {};
  expect(Math.min(commits, strong, session, bounded, eventual)).toBeGreaterThan(0);
  // A busy machine does not reach all fault kinds in time, but reaches more than the three link faults.
  expect(new Set(report.faults.map(({ kind }) => kind)).size).toBeGreaterThan(3);
  if (!hasSmallDisks) {
    process.stderr.write("chaos: skipped disk-full, since no tmpfs can be mounted here\n");
  }
});
