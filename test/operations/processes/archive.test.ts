// The archiver as a process, with a cluster of processes and a real S3 server.
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { openStore } from "@kvorum/backup";
import { createPrng, mustExist } from "@kvorum/base";
import { openKv } from "@kvorum/sdk";
import { afterEach, expect, test, vi } from "vitest";
import { Bank, epochOf, indexOf } from "../../support/archived-bank.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { HAS_S3_SERVER, startS3Server } from "../../support/s3-server.ts";
import { POLL_INTERVAL_MS } from "../../support/wait-until.ts";

const BUCKET = "s3://bucket/some prefix/";

afterEach(() => vi.unstubAllEnvs());

async function startArchiver(place: Workplace, location: string, until: string): Promise<ChildProcess> {
  const archiver = place.start("archive", "run", location, "--json");
  for await (const line of createInterface({ input: mustExist(archiver.stdout ?? undefined, "its output") })) {
    if (JSON.parse(line).kind === until) {
      archiver.stdout?.resume();
      return archiver;
    }
    expect(JSON.parse(line)).not.toHaveProperty("error");
  }
  throw new Error(`the archiver ended before its event ${until}`);
}

async function untilArchived(place: Workplace, location: string, versionstamp: string): Promise<void> {
  type Listing = { ranges: { to: { versionstamp: string } }[] };
  const isArchived = async (): Promise<boolean> =>
    (await place.json<Listing>("archive", "list", location)).ranges.some(({ to }) => to.versionstamp >= versionstamp);
  await vi.waitUntil(isArchived, { timeout: 300_000, interval: POLL_INTERVAL_MS });
}

const addressesOf = (up: UpDocument, region: string) =>
  up.datacenters.filter((one) => one.region === region).map(({ grpc }) => grpc);

test("archive: restores from S3 equal the history, with the archiver and the leader killed and a forced failover", {
  tags: ["full"],
  timeout: 400_000,
}, async ({ skip }) => {
  skip(!HAS_S3_SERVER, "SeaweedFS is not installed: micromamba create -p DIR -c conda-forge seaweedfs");
  await using place = new Workplace();
  const [s3, up] = await Promise.all([
    startS3Server(place.directory),
    place.json<UpDocument>("up", "--detach", "--no-wan", "--region-lease", "2s"),
  ]);
  await using _server = s3;
  for (const [name, value] of Object.entries(s3.environment)) {
    vi.stubEnv(name, value);
  }
  const store = await openStore(".", BUCKET, new AbortController().signal);
  // They sort before the archive, so that all of it is past the first page of a listing.
  for (let first = 0; first < 1_100; first += 20) {
    await Promise.all(Array.from({ length: 20 }, (_, i) => store.create(`v0/${first + i}`, Uint8Array.of(1))));
  }
  await store.create("v0/0", Uint8Array.of(2));
  expect([...((await store.get("v0/0")) ?? [])]).toEqual([1]);

  const [bank, random] = [new Bank(), createPrng(1, "bank")];
  using kv = await openKv(addressesOf(up, "us-east4").join());
  await kv.set(["opened"], true);
  const first = await startArchiver(place, BUCKET, "base");
  await bank.transfer(kv, random, 60);
  first.kill("SIGKILL");
  const [leader, ...followers] = up.datacenters
    .filter(({ region }) => region === "us-east4")
    .sort((a) => (a.role === "leader" ? -1 : 1));
  process.kill(mustExist(leader, "the leader").pid, "SIGKILL");
  await bank.transfer(kv, random, 30);
  const archivers = await Promise.all([1, 2].map(() => startArchiver(place, BUCKET, "following")));
  await bank.transfer(kv, random, 60);
  await untilArchived(place, BUCKET, [...bank.commits.keys()].sort().at(-1) ?? "");
  for (const { pid } of followers) {
    process.kill(pid, "SIGKILL");
  }
  await place.json("failover", "--to", "europe-west3", "--force");
  using later = await openKv(addressesOf(up, "europe-west3").join());
  await bank.transfer(later, random, 60);
  const all = [...bank.commits.keys()].sort();
  await untilArchived(place, BUCKET, all.at(-1) ?? "");
  expect((await place.run("doctor", "--cluster", up.cluster)).stdout).toMatch(
    /archive: the newest restorable point is [\d.]+ m?s old/,
  );
  for (const archiver of archivers) {
    archiver.kill("SIGTERM");
    expect(await once(archiver, "exit")).toEqual([0, null]);
  }

  const epochs = (await Array.fromAsync(store.list())).find((name) => name.includes("/epochs/"));
  const forkIndex = Number(epochs?.split("-").at(-2)) - 1;
  expect(forkIndex).toBeLessThan(indexOf(all.find((one) => epochOf(one) > 0) ?? ""));
  for (let i = 0; i < 20; i++) {
    await bank.expectRestored(store, all[Math.floor(random.float() * all.length)] ?? "", forkIndex);
  }
  expect(await place.json("archive", "verify", BUCKET)).toMatchObject({ ok: true });
  expect(await place.run("archive", "list", "s3://absent")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("bucket"),
  });
});

test("archive: keys that were deleted by mistake return to the running cluster, as the manual says", {
  tags: ["full"],
}, async () => {
  await using place = new Workplace();
  const up = await place.json<UpDocument>("up", "--detach", "--topology", "local");
  using kv = await openKv(up.datacenters.map(({ grpc }) => grpc).join());
  await kv.set(["users", 1], "Ada");
  const archiver = await startArchiver(place, "archive", "base");
  await kv.set(["users", 2], "Grace");
  const last = await kv.set(["expiring"], 1, { expireIn: 1 });
  await kv.atomic().delete(["users", 1]).delete(["users", 2]).commit();
  await untilArchived(place, "archive", (await kv.set(["orders", 1], "later")).versionstamp);

  const restored = await place.run("restore", "archive", "--to", last.versionstamp, "--embedded", "--data", "before");
  expect(restored.stdout).toContain(`at versionstamp ${last.versionstamp}`);
  expect(restored.stderr).toContain("replaying the log");
  await place.json("export", "users.ndjson", "--embedded", "before", "--prefix", '["users"]');
  await place.json("import", "users.ndjson");
  expect(await Array.fromAsync(kv.list({ prefix: [] }), ({ value }) => value)).toEqual(["later", "Ada", "Grace"]);

  archiver.kill("SIGTERM");
  expect(await once(archiver, "exit")).toEqual([0, null]);
  await place.json("backup", "file.backup");
  expect((await place.run("restore", "file.backup", "--data", "copy", "--topology", "local")).stdout).toMatch(
    /the original was archived to .*archive on /,
  );
  expect(await place.run("archive", "retire", "typo")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("name one of"),
  });
  expect(await place.json("archive", "retire", "archive/")).toMatchObject({ ok: true });
  expect((await place.run("doctor", "--cluster", up.cluster)).stdout).not.toContain("archive:");

  expect(await place.run("restore", "archive", "--to", "1 day ago", "--data", "old")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("nearest:"),
  });
  await place.json("restore", "archive", "--to", last.versionstamp, "--data", "whole", "--topology", "local");
  const whole = await place.json<UpDocument>(
    "up",
    "--detach",
    "--data",
    "whole",
    "--topology",
    "local",
    "--pause-timers",
  );
  using paused = await openKv(whole.datacenters.map(({ grpc }) => grpc).join());
  await paused.set(["new"], 2);
  expect(await Array.fromAsync(paused.list({ prefix: [] }), ({ value }) => value)).toEqual([1, 2, "Ada", "Grace"]);
  expect(await place.run("doctor", "--cluster", whole.cluster)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("before it was restored, and no archiver has reported since"),
  });
  expect(await place.json("archive", "retire", "archive", "--cluster", whole.cluster)).toMatchObject({ ok: true });
});
