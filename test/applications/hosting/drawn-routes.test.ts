// Every row of a drawn application's routes is within 2% of the arithmetic. KVORUM_ROUTE_SEEDS=1..200 tries more seeds.
import { seedsOf } from "@kvorum/runtime/testing";
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { drawPlan, expectedRowsOf, filesOf } from "./drawn-routes.ts";
import { PROGRAM, Project } from "./project.ts";

const PLANS = seedsOf("KVORUM_ROUTE_SEEDS", "1..8").map(drawPlan);
const TOLERANCE = 0.02;

test("a report has the rows that its routes' calls imply", { timeout: 120_000 + 5_000 * PLANS.length }, async () => {
  using project = new Project(Object.assign({}, ...PLANS.map(filesOf)));
  // One command runs them all, since a process takes longer to start than a script to run.
  const scripts = PLANS.map(({ name }) => `${name}.mjs`);
  const { stdout, stderr, exitCode } = await project.run([
    "node",
    PROGRAM,
    "run",
    ...scripts,
    "--on",
    "sim",
    "--seeds",
    "1..1",
  ]);
  expect(exitCode, `${stdout}${stderr}`).toBe(0);
  for (const plan of PLANS) {
    const { routes = [] }: Report = JSON.parse(project.read(`reports/${plan.name}-seeds/report.json`));
    const expected = expectedRowsOf(plan);
    expect.soft(routes.length, plan.name).toBe(expected.length);
    for (const { name, region, durationMs, succeeded, failed, roundTrips, weakestRead } of expected) {
      const near = expect.toSatisfy((ms) => Math.abs(ms - durationMs) <= TOLERANCE * durationMs, `${durationMs} ms`);
      const row = routes.find((it) => it.name === name && it.region === region);
      expect.soft(row, `${plan.name}: ${name} in ${region}, ${durationMs} ms`).toMatchObject({
        routeMs: { count: succeeded, min: near, p50: near, ...(failed === 0 && { p99: near }) },
        failed,
        roundTrips: { p50: roundTrips, max: roundTrips },
        weakestRead,
        ...(failed > 0 && { caveats: { "routeMs.p99": ["failed"] } }),
      });
    }
  }
});
