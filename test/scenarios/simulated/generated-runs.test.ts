// Reports are true on 300 generated scenarios. The first two run in test/replication/replica/true-reports.test.ts.
// @module-tag full
import { test } from "vitest";
import { expectFluidQueue, expectReportToBeTrue } from "../../support/generated-runs.ts";

const SCENARIOS = 300;

for (let seed = 3; seed <= SCENARIOS; seed++) {
  test(`report: agrees with the true record of scenario ${seed}`, async () => {
    await expectReportToBeTrue(seed);
  });
  test(`report: agrees with the fluid queue of scenario ${seed}`, () => expectFluidQueue(seed));
}
