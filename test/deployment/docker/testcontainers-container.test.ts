// @kvorum/testcontainers: one datacenter in a container.
import { KvorumContainer, kvorumImage } from "@kvorum/testcontainers";
import { expect, test } from "vitest";
import { runProcess } from "../../support/run-process.ts";

test("container: takes writes as soon as it has started, and serves health and metrics", async () => {
  await using container = await new KvorumContainer().start();
  using kv = await container.openKv();
  expect(await kv.set(["a"], 1)).toMatchObject({ ok: true, datacentersDurable: 1 });
  expect((await kv.get(["a"])).value).toBe(1);
  const metrics = await fetch(`${container.getHttpUrl()}/metrics`);
  expect(await metrics.text()).toContain("kvorum_");
});

test("container: its ports are published on loopback only", async () => {
  await using container = await new KvorumContainer().start();
  const { stdout } = await runProcess(["docker", "port", container.getId()]);
  expect(stdout.match(/(?<=-> ).*(?=:)/g)).toEqual(["127.0.0.1", "127.0.0.1"]);
});

test("image: a datacenter without TLS and a root token does not start unless the user allows it", async () => {
  const { exitCode, stdout, stderr } = await runProcess(["docker", "run", "--rm", "--network=none", kvorumImage()]);
  expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining("set KVORUM_UNPROTECTED=")]);
});

test("container: keeps its data when it restarts", async () => {
  await using container = await new KvorumContainer().start();
  {
    using kv = await container.openKv();
    await kv.set(["a"], "kept");
  }
  await container.restart();
  using kv = await container.openKv();
  expect((await kv.get(["a"])).value).toBe("kept");
});

test("container: has a region, and the emulated WAN gives a remote client realistic latency", async () => {
  await using container = await new KvorumContainer().withRegion("europe-west3").withEmulatedWan().withSeed(7).start();
  using kv = await container.openKv({ region: "us-east4" });
  await kv.set(["a"], 1);
  const askedAtMs = performance.now();
  const { provenance } = await kv.get(["a"]);
  // The Frankfurt to Virginia round trip takes at least 90 ms, regardless of machine load.
  expect(performance.now() - askedAtMs).toBeGreaterThan(80);
  expect(provenance).toMatchObject({ region: "europe-west3", datacenter: "europe-west3-a" });
});

test("container: an invalid region is rejected before anything starts", () => {
  expect(() => new KvorumContainer().withRegion("Europe")).toThrow("region");
});

test("container: a missing image is reported, with how to get one", async () => {
  const start = new KvorumContainer("kvorum:no-such-image").start();
  await expect(start).rejects.toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining("without KVORUM_IMAGE kvorum builds its own"),
  });
});
