import { createCluster } from "kvorum/testing";
import { test } from "vitest";
import { expectFaultCalls } from "../support/fault-calls.ts";

test("fault calls: a simulated cluster accepts those of a container cluster", async () => {
  await using cluster = await createCluster("deploy");
  await expectFaultCalls(cluster);
});
