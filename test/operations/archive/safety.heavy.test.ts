// One case for each refusal and each deletion rule of the archive.
import { gunzipSync, gzipSync } from "node:zlib";
import { type ArchiveNode, listArchive, verifyArchive } from "@kvorum/backup";
import { createEpoch, mustExist } from "@kvorum/base";
import type { NodeLogPage } from "@kvorum/protocol";
import { expect, onTestFinished, test } from "vitest";
import { ArchiveWorld, NEVER, RETENTION_MS, type RunningArchiver, refuse } from "./archive-world.ts";

const DAY_MS = 86_400_000;

/** An archiver with a base that has `a`, and segments with `b` and `c`. */
async function start(options?: Parameters<ArchiveWorld["archive"]>[1]) {
  const world = new ArchiveWorld();
  onTestFinished(() => world[Symbol.dispose]());
  const cluster = await world.createCluster();
  await cluster.write("a");
  const archiver = world.archive(cluster.nodes, options);
  await world.wait(1_500);
  /** @returns a time at which it was the last write */
  const write = async (value: string, waitMs = 1_500, on = cluster): Promise<number> => {
    await on.write(value);
    await world.wait(waitMs);
    return world.nowMs - 1;
  };
  const afterB = await write("b");
  await write("c");
  const values = async (...target: Parameters<ArchiveWorld["restore"]>) => (await world.restore(...target)).values;
  const problems = async (store = world.store) => (await verifyArchive(store, NEVER)).problems.join("\n");
  const damage = (name = "") => world.objects.set(name, Uint8Array.of(1));
  const restoreCluster = async () => await world.createCluster((await world.restore(afterB)).rows);
  return { world, cluster, archiver, write, afterB, values, problems, damage, restoreCluster };
}

function altered(nodes: readonly ArchiveNode[], change: Partial<NodeLogPage>): ArchiveNode[] {
  return nodes.map((node) => ({
    ...node,
    readLog: async (request) => ({ ...(await node.readLog(request)), ...change }),
  }));
}

test.for([
  ["a digest that differs", (bytes: Buffer) => bytes.fill("x", 6, 7), "has the digest"],
  ["a later protocol", (bytes: Buffer) => bytes.fill(200, 0, 1), "needs a later release"],
  ["entries other than those of its name", (_: Buffer, other: Buffer) => other, "not those of its name"],
] as const)("restore: refuses a segment with %s", async ([, change, message]) => {
  const { world, values } = await start();
  const [first = "", second = ""] = world.names("/log/");
  const plain = (name: string) => gunzipSync(mustExist(world.objects.get(name), name));
  world.objects.set(first, gzipSync(change(plain(first), plain(second))));
  await expect(values()).rejects.toThrow(message);
});

test("restore: refuses an unknown history, a later format and an empty destination", async () => {
  const { world, values, problems, damage } = await start();
  await expect(values(undefined, "typo")).rejects.toThrow("has no history");
  damage("v4/x@y/new");
  await expect(values()).rejects.toThrow("version 4");
  world.objects.clear();
  await expect(values()).rejects.toThrow("no archive with a restorable point");
  expect(await problems()).toContain("no complete base");
});

test("restore: a stop stores the last commit and proves the end of the log", async () => {
  const { world, cluster, archiver, values, problems } = await start();
  await cluster.write("d");
  expect([await archiver.stop(), await values()]).toEqual([null, "a b c d"]);
  world.lose(world.names("/log/").slice(-1));
  await expect(values()).rejects.toThrow("are missing");
  expect(await problems()).toContain("are missing");
});

test("restore: damage after the target does not prevent it", async () => {
  const { world, values, damage, afterB } = await start();
  damage(world.names("/log/").at(-1));
  expect(await values(afterB)).toBe("a b");
});

test("restore: a base with another's part falls back to the base before it", async () => {
  const { world } = await start();
  await world.wait(10_000);
  const [older = "", newer = ""] = world.names("part-0");
  world.objects.set(newer, mustExist(world.objects.get(older), older));
  expect(await world.restore()).toMatchObject({
    values: "a b c",
    skippedBases: [expect.stringContaining("do not match")],
  });
});

test("histories: a drill needs a choice from its start on, answers for nothing earlier, and expires nothing else", async () => {
  const { world, cluster, archiver, write, values, afterB, restoreCluster } = await start();
  await world.wait(10_000);
  await archiver.stop();
  const before = world.names(cluster.history);
  const drill = await restoreCluster();
  world.archive(drill.nodes);
  await world.wait(1_500);
  await expect(values(afterB, drill.history)).rejects.toThrow("cannot be restored");
  const during = await write("x", 1_500, drill);
  await world.wait(200_000);
  await expect(values()).rejects.toThrow("could mean 2 histories");
  await expect(values(during)).rejects.toThrow("could mean 2 histories");
  expect([await values(afterB), await values(during, drill.history)]).toEqual(["a b", "a b x"]);
  expect(world.names(cluster.history)).toEqual(before);
  const [parent, child] = (await listArchive(world.store)).histories;
  expect(child?.parent).toBe(parent?.id);
});

test("histories: the archiver moves to a restore only when all hosts are replaced", async () => {
  const { world, cluster, archiver, write, values, restoreCluster } = await start();
  const restored = await restoreCluster();
  await cluster.kill();
  archiver.nodes = [restored.nodes[0], cluster.nodes[1]];
  await world.wait(5_000);
  expect([world.names(restored.history), restored.reports.at(-1)?.restorableAtMs]).toEqual([[], 0]);
  archiver.nodes = restored.nodes;
  const time = await write("x", 5_000, restored);
  await write("y", 1_500, restored);
  expect(await values(time)).toBe("a b x");
});

test("histories: an unrelated cluster is refused, whatever its name or past, and two at once are not chosen from", async () => {
  const { world, cluster, archiver, restoreCluster } = await start();
  const restored = await restoreCluster();
  await archiver.stop();
  world.objects.clear();
  await expect(world.archive([cluster.nodes[0], restored.nodes[0]]).stop()).rejects.toThrow(
    "cannot tell which history",
  );
  await world.archive(altered(cluster.nodes, { history: "0-0" })).stop();
  const before = world.names("");
  for (const nodes of [cluster.nodes, restored.nodes, altered(cluster.nodes, { history: "0-0", cluster: "other" })]) {
    await expect(world.archive(nodes).stop()).rejects.toThrow("unrelated cluster");
  }
  expect(world.names("")).toEqual(before);
});

test("histories: a cluster with the same id and another log adds only the record of that", async () => {
  const { world, cluster, archiver, write, values } = await start();
  await archiver.stop();
  const [before, copy] = [world.names(""), await world.createCluster()];
  const nodes = altered(copy.nodes, { history: cluster.history.slice("sim@".length) });
  expect(await world.archive(nodes).stop()).toMatch(/has not reached|does not continue/);
  for (const value of "vwxyz") {
    await write(value, 100, copy);
  }
  expect(await world.archive(nodes).stop()).toContain("does not continue the archive's");
  expect(world.names("").filter((name) => !before.includes(name))).toEqual([expect.stringContaining("/diverged/")]);
  await expect(values()).rejects.toThrow("served another log");
  await world.archive(cluster.nodes).stop();
  expect(await values()).toBe("a b c");
});

test.for(["running", "started later"])(
  "divergence: if the old primary serves again, an archiver that is %s makes a restore say so",
  async (when) => {
    const { world, cluster, archiver, write, values, problems } = await start();
    await cluster.failOver();
    const abandoned = await cluster.write("x");
    await world.wait(1_500);
    await (when === "running" || archiver.stop());
    await cluster.primary.kill();
    await cluster.primary.wipe();
    [cluster.primary, cluster.secondary] = [cluster.secondary, cluster.primary];
    await Promise.all([cluster.primary.start(), cluster.secondary.start()]);
    await write("d", 5_000);
    if (when === "running") {
      expect(cluster.reports.at(-1)).toMatchObject({
        restorableAtMs: 0,
        problem: expect.stringContaining("to a new destination"),
      });
    } else {
      await expect(world.archive(cluster.nodes).result).rejects.toThrow("to a new destination");
    }
    const finding = expect.stringContaining("served another log, in epoch 0");
    await expect(values()).rejects.toMatchObject({ code: "data_mismatch", message: finding });
    expect([await problems(), ...((await listArchive(world.store)).histories[0]?.warnings ?? [])]).toEqual([
      finding,
      finding,
    ]);
    expect(await values(abandoned)).toBe("a b c x");
  },
);

test("divergence: a node that is only behind is not recorded, even before the first base", async () => {
  const { world, cluster, archiver, write } = await start();
  await archiver.stop();
  world.objects.clear();
  world.intercept = (_, name) => name.includes("/bases/") && refuse();
  const running = world.archive(cluster.nodes);
  await world.wait(10_000);
  cluster.partition(true);
  await write("d");
  await cluster.primary.kill();
  await world.wait(5_000);
  expect(running.events.at(-1)).toMatchObject({ message: expect.stringContaining("has not reached") });
});

test("archiver: refuses a node of an earlier epoch, and keeps the branch for the retention period", async () => {
  const { world, cluster, archiver, write, values } = await start();
  cluster.partition(true);
  const discarded = await cluster.write("x");
  await world.wait(1_500);
  await cluster.failOver();
  await write("d", 40_000);
  expect([await values(discarded), await values()]).toEqual(["a b c x", "a b c d"]);
  await cluster.primary.kill();
  await cluster.secondary.start();
  await world.wait(5_000);
  expect(await archiver.stop()).toContain("start a datacenter of epoch");
  await expect(world.archive(cluster.nodes).stop()).rejects.toThrow("start a datacenter of epoch");
  await cluster.primary.start();
  await world.wait(5_000);
  expect(await world.archive(cluster.nodes).stop()).toBeNull();
  expect(await values()).toBe("a b c d");
});

test("archiver: a base that is not on the log stays unfinished", async () => {
  const { world, cluster, archiver } = await start();
  archiver.nodes = cluster.nodes.map((node) => ({
    ...node,
    async *readState() {
      for await (const chunk of node.readState()) {
        yield { ...chunk, position: chunk.position && { ...chunk.position, epoch: createEpoch(7) } };
      }
    },
  }));
  await world.wait(10_000);
  expect([world.names("header").length, cluster.reports.at(-1)?.problem]).toEqual([
    1,
    expect.stringContaining("not on the archived log"),
  ]);
});

test("status: nothing newer is restorable while the store cannot be listed", async () => {
  const { world, cluster, write } = await start();
  const seenAtMs = world.nowMs;
  world.intercept = (kind) => kind === "list" && refuse();
  await write("d", 70_000);
  expect(cluster.reports.at(-1)?.restorableAtMs).toBeLessThan(seenAtMs);
});

test("status: an idle cluster writes once a minute, and stays restorable long past its retention period", async () => {
  const { world, archiver, values } = await start();
  await world.wait(200_000);
  archiver.requests.splice(0);
  await world.wait(180_000);
  expect(
    new Set(archiver.requests.flatMap(({ kind, name }) => (kind === "create" ? name : []))).size,
  ).toBeLessThanOrEqual(3);
  expect(world.names("/idle/").length).toBeLessThanOrEqual(2);
  expect(await values(world.nowMs - 62_000)).toBe("a b c");
});

test.for(["cluster", "archiver"])("retention: a clock of the %s that is ahead expires nothing", async (owner) => {
  let aheadMs = 0;
  const { world, cluster, write, values, afterB } = await start({ aheadMs: () => aheadMs });
  await world.wait(10_000);
  aheadMs = owner === "archiver" ? DAY_MS : 0;
  cluster.primary.clock.setWall(DAY_MS - aheadMs);
  await write("d", 30_000);
  expect(await values(afterB)).toBe("a b");
});

const retentionsOf = ({ events }: RunningArchiver) => events.filter((event) => event.kind === "retention");

test("retention: it is kept when the option is omitted, and a restored cluster inherits it", async () => {
  const { world, cluster, archiver, restoreCluster } = await start({ retentionMs: 30 * DAY_MS });
  await archiver.stop();
  for (const { nodes } of [cluster, await restoreCluster()]) {
    const next = world.archive(nodes, { retentionMs: null });
    await next.stop();
    expect(retentionsOf(next)).toEqual([{ kind: "retention", retentionMs: 30 * DAY_MS, warning: "" }]);
  }
});

test("retention: a shorter one warns, and neither deletes nor adds bases until its grace period ends", async () => {
  const { world, cluster, archiver, write, values, afterB } = await start({ retentionMs: 420_000 });
  await archiver.stop();
  await world.archive(cluster.nodes, { retentionMs: 80_000 }).stop();
  // A second mistake and a restart do not end the grace period.
  await world.archive(cluster.nodes, { retentionMs: 60_000 }).stop();
  const next = world.archive(cluster.nodes, { retentionMs: null });
  await write("d", 400_000);
  const warning = expect.stringMatching(/shortened from 7 minutes.*older than 1 minute will be deleted/);
  expect([retentionsOf(next), cluster.reports.at(-1)?.problem]).toMatchObject([[{ warning }], warning]);
  expect(await values(afterB)).toBe("a b");
  expect(world.names("header").length).toBeLessThanOrEqual(8);
  await write("e", 150_000);
  await expect(values(world.nowMs - 200_000)).rejects.toThrow("cannot be restored");
  expect(cluster.reports.at(-1)?.problem).toBe("");
});

test("retention: a running archiver adopts another's longer one, and replaces the record if it is lost", async () => {
  const { world, cluster, archiver, write, values, afterB } = await start();
  const other = world.archive(cluster.nodes, { retentionMs: DAY_MS });
  await other.stop();
  await write("d", 40_000);
  world.lose(world.names("/retention/").slice(-1));
  await write("e", 200_000);
  expect(retentionsOf(archiver)).toMatchObject([{ retentionMs: RETENTION_MS }, { retentionMs: DAY_MS, warning: "" }]);
  expect([await values(afterB), (await listArchive(world.store)).histories[0]?.retentionMs]).toEqual(["a b", DAY_MS]);
});

test.for([
  [60_000, "did not record"],
  [null, "^$"],
] as const)("format 2: the first recorded retention, %s, has a grace period", async ([retentionMs, problem]) => {
  const { world, cluster, archiver, write, values, afterB } = await start({ retentionMs: 210_000 });
  await write("d", 150_000);
  await archiver.stop();
  world.lose(world.names("/retention/"));
  for (const [name, bytes] of [...world.objects]) {
    world.objects.set(name.replace("v3/", "v2/"), bytes).delete(name);
  }
  const bases = world.names("header");
  const next = world.archive(cluster.nodes, { retentionMs });
  await write("e", 100_000);
  expect(retentionsOf(next)).toMatchObject([{ warning: expect.stringContaining("did not record") }]);
  expect([await values(afterB), await values(), world.names("header")]).toEqual(["a b", "a b c d e", bases]);
  expect(cluster.reports.at(-1)?.problem).toMatch(new RegExp(problem));
});

test("restore: names the destinations to which the cluster was archived", async () => {
  const { world } = await start();
  const copy = { ...world.store, destination: "copy" };
  expect((await world.restore(undefined, undefined, copy)).archives).toEqual(["memory", "elsewhere"]);
});

test("retention: denied deletes are reported, and retried less and less often", async () => {
  const { world, cluster, archiver } = await start();
  world.intercept = (kind) => kind === "remove" && refuse();
  await world.wait(400_000);
  archiver.requests.splice(0);
  await world.wait(120_000);
  expect(archiver.requests.filter(({ kind }) => kind === "remove").length).toBeLessThanOrEqual(2);
  expect(cluster.reports.at(-1)?.problem).toBe("injected failure");
});

test("retention: a damaged base does not expire the one before it, and is replaced", async () => {
  const { world, values, damage } = await start();
  await world.wait(10_000);
  damage(world.names("part-0").at(-1));
  for (let i = 0; i < 24; i++) {
    await world.wait(10_000);
    expect(await values()).toBe("a b c");
  }
  expect((await world.restore()).skippedBases).toEqual([]);
});

test("merge: a restore and a verification that listed before it continue from the merged segment", async () => {
  const { world, write, values, problems } = await start({ retentionMs: 700_000 });
  await write("d");
  const segments = world.names("/log/");
  const merged = world.wait(230_000);
  const store = world.openStore((kind) => kind === "get" && merged);
  expect(await Promise.all([world.restore(undefined, undefined, store), problems(store)])).toMatchObject([
    { values: "a b c d", isDigestVerified: true },
    "",
  ]);
  expect([segments.filter((name) => world.objects.has(name)), await values()]).toEqual([[], "a b c d"]);
});

test("merge: segments stay if the merged one is damaged", async () => {
  const { world, cluster, values, damage } = await start({ retentionMs: 700_000 });
  const inLog = await cluster.write("d");
  world.intercept = (kind, name) => kind === "create" && name.includes("/merged/") && damage(name);
  await world.wait(230_000);
  expect([await values(inLog), cluster.reports.at(-1)?.problem]).toEqual([
    "a b c d",
    expect.stringContaining("is damaged"),
  ]);
});

test("format 1: an archiver continues its log and its base", async () => {
  const { world, cluster, archiver, write, values, problems, afterB } = await start({ retentionMs: DAY_MS });
  await archiver.stop();
  world.lose([...world.names("/origin/"), ...world.names("/retention/")]);
  for (const [name, bytes] of [...world.objects]) {
    world.objects.set(name.replace("v3/", "v1/"), bytes).delete(name);
  }
  await write("d");
  await world.archive(cluster.nodes, { retentionMs: DAY_MS }).stop();
  expect([await values(afterB), await values(), await problems(), world.names("header").length]).toEqual([
    "a b",
    "a b c d",
    "",
    1,
  ]);
});
