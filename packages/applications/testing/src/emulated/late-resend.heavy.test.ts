// Commits that are resent while the dedup table is full.
import { DEDUP_CLIENTS_MAX } from "@kvorum/kv";
import { KvU64 } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { createCluster } from "./create-cluster.ts";
import type { EmulatedCluster } from "./emulated-cluster.ts";

const CONCURRENT_CLIENTS = 500;

async function fillDedupTable(cluster: EmulatedCluster): Promise<void> {
  for (let count = 0; count < DEDUP_CLIENTS_MAX; count += CONCURRENT_CLIENTS) {
    await Promise.all(
      Array.from({ length: CONCURRENT_CLIENTS }, async () => {
        using kv = cluster.client("us-east-1");
        await kv.set(["visit"], 1);
      }),
    );
  }
}

test("resend: a forgotten commit fails with outcome_unknown, and a new client's first commit survives a leader's crash", {
  timeout: 120_000,
}, async () => {
  await using cluster = await createCluster({
    name: "two",
    primaryRegion: "us-east-1",
    regions: [
      { region: "us-east-1", datacenters: ["a", "b", "c"] },
      { region: "ap-south-1", datacenters: ["d"] },
    ],
  });
  const far = cluster.client("ap-south-1", { timeoutMs: 30_000 });
  await far.get(["paid"]);
  const forgotten = far
    .atomic()
    .sum(["paid"], 25n)
    .commit()
    .catch((error: unknown) => error);
  // The commit is on its way, and its response will be lost.
  await cluster.advance(50);
  cluster.partition("ap-south-1");
  await cluster.advance(150);
  await fillDedupTable(cluster);
  cluster.heal();
  expect(await forgotten).toMatchObject({ code: "outcome_unknown", message: expect.stringContaining("forgotten") });
  expect((await far.get(["paid"])).value).toEqual(new KvU64(25n));

  const newcomer = cluster.client("ap-south-1", { timeoutMs: 30_000 });
  await newcomer.get(["paid"]);
  const first = newcomer.atomic().sum(["paid"], 1n).commit();
  await cluster.advance(50);
  cluster.kill(cluster.leader ?? "");
  expect(await first).toMatchObject({ ok: true });
  expect((await far.get(["paid"])).value).toEqual(new KvU64(26n));
});
