import { expect, test } from "vitest";
import { createCluster } from "./create-cluster.ts";

test.each(["2028-02-28T23:59:00Z", "1970-01-02", "2000-01-01T01:00+01:00", new Date(Date.UTC(9999, 0, 1))])(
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
