import { expect, test } from "vitest";
import { createCluster } from "./create-cluster.ts";

test.each(["2028-02-28T23:59:00Z", "1970-01-02", "2000-01-01 01:00+0100", new Date(Date.UTC(9999, 0, 1))])(
  "startDate %s: the clock shows it exactly, and expiry counts from it",
  async (startDate) => {
    await using cluster = await createCluster("deploy", { startDate });
    expect(cluster.wallNowMs).toBe(new Date(startDate).getTime());
    const kv = cluster.client("us-east4");
    await kv.set(["hold"], 1, { expireIn: 3_000 });
    await cluster.advance(2_900);
    expect((await kv.get(["hold"])).value).toBe(1);
    await cluster.advance(200);
    expect((await kv.get(["hold"])).value).toBeNull();
  },
);

test.each([
  "2027-02-29",
  "next Monday",
  "1/2/2028",
  "2028-01-01T25:00Z",
  "2028-01-01T12:00",
  new Date(0),
  new Date(Number.NaN),
  1e12,
  null,
])("startDate %s is refused", async (startDate) => {
  await expect(createCluster("local", { startDate: startDate as string })).rejects.toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining("expected a date from 1970-01-02"),
  });
});

test("startDate is refused on real time", async () => {
  await expect(createCluster("local", { startDate: "2028-01-01", time: "real" })).rejects.toThrow("needs virtual time");
});

test.each([
  ["2s", [null, null]],
  [2_000, [null, null]],
  [{ Singapore: "2s" }, ["tea", null]],
])("lag %j: the delayed regions apply a write after 2 s", async (lag, afterOneSecond) => {
  await using cluster = await createCluster("deploy", { lag });
  const clients = ["europe-west3", "asia-southeast1"].map((region) => cluster.client(region));
  const read = () => Promise.all(clients.map(async (kv) => (await kv.get(["a"], { consistency: "eventual" })).value));
  await cluster.client("us-east4").set(["a"], "tea");
  await cluster.advance(1_000);
  expect(await read()).toEqual(afterOneSecond);
  await cluster.advance(1_100);
  expect(await read()).toEqual(["tea", "tea"]);
});

test.each([
  ["deploy", "2", 'found "2"'],
  ["deploy", Number.NaN, "found NaN"],
  ["deploy", { Virginia: "2s" }, "it is the primary region"],
  ["deploy", { Tokyo: "2s" }, 'no region "Tokyo"'],
  ["local", "2s", "its only region is the primary"],
])("lag: %s refuses %j", async (topology, lag, message) => {
  await expect(createCluster(topology, { lag })).rejects.toThrow(message);
});
