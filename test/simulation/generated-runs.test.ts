// Reports are true on 300 generated scenarios. The first few run in test/replica/true-reports.test.ts.
import { test } from "vitest";
import { expectFluidQueue, expectReportToBeTrue } from "../support/generated-runs.ts";

const SCENARIOS = 300;
const ALWAYS_RUN = 6;

for (let seed = 3; seed <= SCENARIOS; seed++) {
  const tags = seed <= ALWAYS_RUN ? [] : ["full"];
  test(`report: agrees with the true record of scenario ${seed}`, { tags }, async () => {
    await expectReportToBeTrue(seed);
  });
  test(`report: agrees with the fluid queue of scenario ${seed}`, { tags }, () => expectFluidQueue(seed));
}
