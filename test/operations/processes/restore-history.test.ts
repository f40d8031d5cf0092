// Restores of one backup are separate histories: they share no versionstamp, bookmark or peer.
// @module-tag full
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, renameSync, rmSync } from "node:fs";
import { openKv as openStore } from "@kvorum/embedded";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { TOPOLOGY } from "../security/topology.ts";

const TIMEOUT_MS = 60_000;

test("restore: a check and a bookmark of one restore mean nothing in another of the same backup", async () => {
  await using workplace = new Workplace();
  await workplace.pipe('{"key":["balance"],"value":0}', "import", "--embedded", "original");
  await workplace.json("backup", "night.backup", "--embedded", "original");
  const restore = async (name: string) => {
    await workplace.json("restore", "night.backup", "--embedded", "--data", name);
    const kv = await openStore(`${workplace.directory}/${name}`);
    const session = kv.session();
    await session.set(["balance"], name);
    return { kv, entry: await session.get(["balance"]), bookmark: session.bookmark };
  };
  const [first, second] = await Promise.all([restore("first"), restore("second")]);
  for (const [{ kv }, other] of [
    [first, second],
    [second, first],
  ] as const) {
    expect(await kv.atomic().check(other.entry).commit()).toEqual({ ok: false });
    await expect(kv.session({ bookmark: other.bookmark }).get(["balance"])).rejects.toMatchObject({
      code: "bookmark_lost",
    });
    kv.close();
  }
});

test("restore: the directory of a killed restore is refused until a restore finishes", async () => {
  await using workplace = new Workplace();
  const target = `${workplace.directory}/target`;
  await workplace.pipe('{"key":["balance"],"value":7}', "import", "--embedded", "original");
  await workplace.json("backup", "night.backup", "--embedded", "original");
  // A pipe without a writer blocks the restore.
  execFileSync("mkfifo", [`${workplace.directory}/pipe`]);
  const restore = workplace.start("restore", "pipe", "--embedded", "--data", "target");
  await expect.poll(() => existsSync(`${target}/.restoring`), { timeout: TIMEOUT_MS }).toBe(true);
  restore.kill("SIGKILL");
  await once(restore, "exit");
  await expect(openStore(target)).rejects.toThrow("has not finished");
  expect((await workplace.run("up", "--detach", "--data", "target")).stderr).toContain("has not finished");
  await workplace.json("restore", "night.backup", "--embedded", "--data", "target");
  using kv = await openStore(target);
  expect((await kv.get(["balance"])).value).toBe(7);
});

test("restore: a node that kept its old data is rejected and named by doctor, and joins once it is wiped", async () => {
  await using cluster = await ProtectedCluster.start({ topology: TOPOLOGY });
  await cluster.json("backup", "night.backup");
  await cluster.json("restore", "night.backup", "--data", "restored");
  await Promise.all([cluster.stopNode("virginia"), cluster.stopNode("frankfurt", "SIGTERM")]);
  rmSync(cluster.path("data", "virginia"), { recursive: true });
  renameSync(cluster.path("restored", "virginia", "data"), cluster.path("data", "virginia"));
  await Promise.all([
    cluster.untilLogged("frankfurt", /not from the same restore/),
    cluster.startNode("virginia"),
    cluster.startNode("frankfurt"),
  ]);
  expect(await cluster.workplace.run("doctor", "--cluster", "ours.json")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/history \w{12} at virginia .*history \w{12} at frankfurt /s),
  });

  await cluster.stopNode("frankfurt");
  rmSync(cluster.path("data", "frankfurt"), { recursive: true });
  await cluster.startNode("frankfurt");
  const region = "europe-west3";
  using kv = await openKv(cluster.addressOf("frankfurt"), { ...cluster.access, region, timeoutMs: TIMEOUT_MS });
  await kv.set(["a"], 1);
  await expect
    .poll(() => kv.get(["a"], { consistency: "eventual" }), { timeout: TIMEOUT_MS })
    .toMatchObject({ value: 1, provenance: { datacenter: "frankfurt" } });
});
