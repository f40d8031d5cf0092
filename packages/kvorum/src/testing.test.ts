// What docs/guides/test-your-application.md shows: an application's own tests on a cluster of seven datacenters, on virtual time.
import { createCluster } from "kvorum/testing";
import { expect, test } from "vitest";

const DAY_MS = 86_400_000;

test("shop: Singapore reads before the write arrives", async () => {
  await using cluster = await createCluster("deploy");
  await cluster.client("us-east4").set(["price"], 12);
  expect((await cluster.client("asia-southeast1").get(["price"], { consistency: "eventual" })).value).toBeNull();
});

test("shop: Singapore reads the write once it has arrived", async () => {
  await using cluster = await createCluster("deploy");
  const singapore = cluster.client("asia-southeast1");
  await cluster.client("us-east4").set(["price"], 12);
  await cluster.advance(200);
  expect((await singapore.get(["price"], { consistency: "eventual" })).value).toBe(12);
});

test("shop: with a session, a user who changes region reads their own writes", async () => {
  await using cluster = await createCluster("deploy");
  const home = cluster.client("us-east4").session();
  await home.set(["cart", 7], ["book"]);
  const abroad = cluster.client("asia-southeast1").session({ bookmark: home.bookmark });
  expect((await abroad.get(["cart", 7])).value).toEqual(["book"]);
});

test("shop: the test controls the replication delay to a region", async () => {
  await using cluster = await createCluster("deploy");
  const singapore = cluster.client("asia-southeast1", { consistency: "eventual" });
  cluster.pauseShipping("asia-southeast1");
  await cluster.client("us-east4").set(["price"], 12);
  await cluster.advance(10_000);
  expect((await singapore.get(["price"])).value).toBeNull();
  cluster.resumeShipping("asia-southeast1");
  await cluster.caughtUp();
  expect((await singapore.get(["price"])).value).toBe(12);
});

test("shop: an order commits exactly once when the leader crashes", async () => {
  await using cluster = await createCluster("deploy");
  const shop = cluster.client("us-east4");
  await cluster.kill(cluster.leader ?? "");
  await shop.atomic().sum(["orders"], 1n).commit();
  expect((await shop.get<{ value: bigint }>(["orders"])).value?.value).toBe(1n);
});

test("shop: a hold expires while Mumbai is cut off", async () => {
  await using cluster = await createCluster(["eu-west-1", "us-east-1", "ap-south-1"]);
  await cluster.client("eu-west-1").set(["hold", 7], "Ada", { expireIn: 5_000 });
  cluster.partition("ap-south-1");
  await cluster.advance(7_000);
  cluster.heal();
  await cluster.caughtUp();
  expect((await cluster.client("ap-south-1").get(["hold", 7], { consistency: "eventual" })).value).toBeNull();
});

test("shop: a session expires after 30 days", async () => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client("us-east4");
  await kv.set(["session"], "Ada", { expireIn: 30 * DAY_MS });
  await cluster.advance(29 * DAY_MS);
  expect((await kv.get(["session"])).value).toBe("Ada");
  await cluster.advance(2 * DAY_MS);
  expect((await kv.get(["session"])).value).toBeNull();
});

test("shop: a reminder arrives after a week", async () => {
  await using cluster = await createCluster("deploy");
  const kv = cluster.client("us-east4");
  const reminders: unknown[] = [];
  void kv.listenQueue((message) => void reminders.push(message));
  await kv.enqueue("renew", { delay: 7 * DAY_MS });
  await cluster.advance(6 * DAY_MS);
  expect(reminders).toEqual([]);
  await cluster.until(() => reminders.length > 0, 2 * DAY_MS);
  expect(reminders).toEqual(["renew"]);
});
