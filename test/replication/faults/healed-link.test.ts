// A fault of a link ends when it is healed: nothing that it still holds in flight delays what is sent afterwards.
import { createCluster } from "@kvorum/testing";
import { expect, test } from "vitest";

const EVENTUAL = { consistency: "eventual" } as const;

test.for([
  { fault: { rttMs: 10_000 }, forMs: 4_000 },
  { fault: { rttMs: 10_000 }, forMs: 6_000 },
  { fault: { rttMs: 10_000, lossPercent: 20 }, forMs: 4_000 },
  { fault: { rttMs: 4_000, bandwidthBytesPerSecond: 2_000 }, forMs: 4_000 },
])("heal: after $forMs ms of $fault, a write is visible within a second", async ({ fault, forMs }) => {
  await using cluster = await createCluster(["us-east-1", "eu-west-1", "ap-south-1"]);
  const [writer, reader] = [cluster.client("us-east-1"), cluster.client("ap-south-1")];
  cluster.changeLinks({ changes: [{ from: "ap-south-1", to: null, bothWays: true, ...fault }] });
  await writer.set(["price"], "x".repeat(50_000));
  await cluster.advance(forMs);
  cluster.heal();
  await writer.set(["price"], 2);
  await cluster.advance(1_000);
  expect((await reader.get(["price"], EVENTUAL)).value).toBe(2);
});
