import { createCluster } from "kvorum/testing";
import { expect, test } from "vitest";
import { testFaultCalls } from "../../support/fault-calls.ts";

testFaultCalls("simulated", createCluster);

test("simulated: link and disk methods take effect, and throw, synchronously", async () => {
  await using cluster = await createCluster("local");
  cluster.slow("local-a", "local-b", 50);
  cluster.slowDisk("local-a", 10);
  cluster.heal();
  expect([cluster.links, cluster.slowDisks]).toEqual([[], {}]);
  cluster.slowDisk("local-b", 20);
  await cluster.advance(1);
  expect(cluster.slowDisks).toEqual({ "local-b": 20 });
  expect(() => cluster.partition("local-a", "local-a")).toThrow("two ends");
});
