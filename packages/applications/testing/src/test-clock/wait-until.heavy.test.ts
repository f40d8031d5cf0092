import { expect, test } from "vitest";
import { createCluster } from "../emulated/create-cluster.ts";

const DAY_MS = 86_400_000;

test("until: an async condition ends the wait just after the write that meets it", async () => {
  await using cluster = await createCluster("local");
  const kv = cluster.client("local");
  const dueAtMs = cluster.nowMs + 20 * DAY_MS;
  cluster.callAt(dueAtMs, () => void kv.set(["lock"], "held", { expireIn: 60_000 }));
  let checks = 0;
  await cluster.until(async () => ++checks > 0 && (await kv.get(["lock"])).value === "held", 30 * DAY_MS);
  expect(cluster.nowMs - dueAtMs).toBeGreaterThan(0);
  expect(cluster.nowMs - dueAtMs).toBeLessThan(100);
  expect(checks).toBeLessThan(300);
});

test("until: an async condition without KV calls is checked after every timer", async () => {
  await using cluster = await createCluster("local");
  const startMs = cluster.nowMs;
  let ticks = 0;
  const tick = (): unknown => cluster.callAt(cluster.nowMs + 1_000, () => [ticks++, tick()]);
  tick();
  await cluster.until(async () => ticks === 1_000, DAY_MS);
  expect(cluster.nowMs - startMs).toBe(1_000_000);
});

test.each(["virtual", "real"] as const)(
  "until: on %s time, an async condition that stays false times out",
  async (time) => {
    await using cluster = await createCluster("local", { time });
    const startMs = cluster.nowMs;
    await expect(cluster.until(async () => false, 50)).rejects.toMatchObject({ code: "deadline_exceeded" });
    expect(cluster.nowMs - startMs).toBeGreaterThanOrEqual(50);
  },
);

test("until: rejects with the error of its condition, and the cluster continues", async () => {
  await using cluster = await createCluster("local");
  let checks = 0;
  const failLater = (): boolean => {
    if (++checks % 3 === 0) {
      throw new Error("the condition fails");
    }
    return false;
  };
  await expect(cluster.until(failLater)).rejects.toThrow("the condition fails");
  await expect(cluster.until(async () => failLater())).rejects.toThrow("the condition fails");
  expect(await cluster.client("local").set(["a"], 1)).toMatchObject({ ok: true });
});
