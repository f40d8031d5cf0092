// A protected cluster of real processes, whose second region is ten minutes late.
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { askHttps } from "./https.ts";
import { TOPOLOGY } from "./topology.ts";

test("a delayed region is ready, permits no forced failover, and refuses a revoked token", async () => {
  const regions = [
    { region: "us-east4", datacenters: ["virginia"] },
    { region: "europe-west3", datacenters: ["frankfurt"], replicationDelayMs: 600_000 },
  ];
  await using cluster = await ProtectedCluster.start({ topology: { ...TOPOLOGY, regions } });
  const added = await cluster.json<{ token: string; behind: string[] }>("token", "add", "shop");
  expect(added.behind).toEqual([]);
  const access = { ...cluster.access, accessToken: added.token };
  using near = await openKv(`kvorums://${cluster.addressOf("virginia")}`, access);
  const frankfurt = `https://${cluster.addressOf("frankfurt", "httpPort")}`;
  // More entries than a replica may lack while it is ready.
  for (let count = 0; count < 1_200; count++) {
    await near.set(["count"], count);
  }
  const { datacenters } = await cluster.json<{ datacenters: { heldEntries: number }[] }>("status");
  expect(datacenters[1]?.heldEntries).toBeGreaterThan(1_000);
  expect(await askHttps(`${frankfurt}/readyz`, access)).toMatchObject({ status: 200 });
  await expect(cluster.json("failover", "--to", "europe-west3", "--force", "--primary-down")).rejects.toThrow(
    "without data loss",
  );

  (await openKv(frankfurt, access)).close();
  expect(await cluster.json("token", "revoke", "shop")).toMatchObject({ behind: [] });
  await expect(openKv(frankfurt, access)).rejects.toMatchObject({ code: "unauthenticated" });
});
