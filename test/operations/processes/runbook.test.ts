// The procedures of docs/operations/recovery.md on processes, each also with its likeliest mistake.
// @module-tag full
import { renameSync, rmSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { runInProcess } from "../../support/run-in-process.ts";

const WAIT = { timeout: 60_000, interval: 300 };
const NO_BOOTSTRAP = { KVORUM_BOOTSTRAP: "false" };
const US = ["a", "b", "c"];

async function start(regions: Record<string, string[]>) {
  const placed = Object.entries(regions).map(([region, datacenters]) => ({ region, datacenters }));
  const topology = { name: "shop", primaryRegion: "us-east4", regions: placed };
  await using started = new AsyncDisposableStack();
  const cluster = started.use(
    await ProtectedCluster.start({ topology, environment: { KVORUM_REGION_LEASE_MS: "3000" } }),
  );
  await write(cluster, "a", "order", "paid");
  await untilCaughtUp(cluster);
  started.move();
  return cluster;
}

function open(cluster: ProtectedCluster, datacenter: string, timeoutMs = WAIT.timeout) {
  return openKv(cluster.addressOf(datacenter), { ...cluster.access, timeoutMs });
}

async function write(cluster: ProtectedCluster, datacenter: string, key: string, value: string) {
  using kv = await open(cluster, datacenter);
  await kv.set([key], value);
}

async function read(cluster: ProtectedCluster, datacenter: string, key: string) {
  using kv = await open(cluster, datacenter);
  return (await kv.get([key])).value;
}

function run(cluster: ProtectedCluster, ...words: string[]) {
  return cluster.workplace.run(...words, "--cluster", "ours.json");
}

/** A new process for each poll would take the CPU from the nodes. */
async function pollStatus({ workplace }: ProtectedCluster, ...options: string[]) {
  return (await runInProcess(workplace, "status", ...options, "--cluster", "ours.json")).stdout;
}

async function untilStatus(cluster: ProtectedCluster, pattern: RegExp) {
  await expect.poll(() => pollStatus(cluster), WAIT).toMatch(pattern);
}

async function untilCaughtUp(cluster: ProtectedCluster) {
  const states = async () => {
    const { datacenters } = JSON.parse(await pollStatus(cluster, "--json"));
    return new Set(datacenters.map((node: Record<string, unknown>) => `${node.stateDigest} ${node.isRecovering}`)).size;
  };
  await expect.poll(states, WAIT).toBe(1);
}

function request(cluster: ProtectedCluster, datacenter: string, path: string) {
  const { tls, accessToken } = cluster.access;
  return new Promise<{ status: number | undefined; body: string }>((resolve, reject) => {
    const options = { ...tls, agent: false, headers: { authorization: `Bearer ${accessToken}` } };
    get(`https://${cluster.addressOf(datacenter, "httpPort")}${path}`, options, async (response) =>
      resolve({ status: response.statusCode, body: await text(response) }),
    ).on("error", reject);
  });
}

async function loseDisks(cluster: ProtectedCluster, datacenters: string[]) {
  await Promise.all(datacenters.map((datacenter) => cluster.stopNode(datacenter)));
  for (const datacenter of datacenters) {
    rmSync(cluster.path("data", datacenter), { recursive: true });
  }
}

async function startAll(cluster: ProtectedCluster, datacenters: string[], environment = {}) {
  await Promise.all(datacenters.map((datacenter) => cluster.startNode(datacenter, environment)));
}

test("runbook: a lost disk is replaced by an empty one, and a restored one in its place harms nothing", async () => {
  await using cluster = await start({ "us-east4": US });
  await cluster.json("backup", "night.backup");
  await cluster.json("export", "night.ndjson");
  await write(cluster, "a", "order", "shipped");
  await loseDisks(cluster, ["c"]);

  await cluster.json("restore", "night.backup", "--data", "restored");
  renameSync(cluster.path("restored", "c", "data"), cluster.path("data", "c"));
  await cluster.startNode("c", NO_BOOTSTRAP);
  expect(await run(cluster, "doctor")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/at a, b \(.* at c \(/),
  });
  for (const command of ["backup", "export", "import"]) {
    expect(await run(cluster, command, "night.ndjson")).toMatchObject({
      stderr: expect.stringContaining("different histories"),
    });
  }
  expect((await request(cluster, "c", "/readyz")).status).toBe(503);
  expect(await read(cluster, "a", "order")).toBe("shipped");

  await loseDisks(cluster, ["c"]);
  await cluster.startNode("c", NO_BOOTSTRAP);
  await untilCaughtUp(cluster);
  expect(await run(cluster, "doctor")).toMatchObject({ exitCode: 0 });
  await cluster.stopNode("a");
  expect(await read(cluster, "c", "order")).toBe("shipped");
});

test("runbook: the only voter refuses writes without its directory, and a backup saves its data", async () => {
  await using cluster = await start({ "us-east4": ["a"] });
  const logged = cluster.untilLogged("a", /data_directory_lost/);
  rmSync(cluster.path("data", "a"), { recursive: true });
  await logged;
  expect((await request(cluster, "a", "/readyz")).status).toBe(503);
  expect((await run(cluster, "set", '["order"]', "1")).exitCode).not.toBe(0);
  expect(await pollStatus(cluster)).toContain("its data directory was deleted");
  expect(await run(cluster, "doctor")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("kvorum backup last-copy.backup --datacenter a"),
  });

  await cluster.json("backup", "last-copy.backup", "--datacenter", "a");
  await cluster.json("restore", "last-copy.backup", "--data", "restored");
  await cluster.stopNode("a");
  renameSync(cluster.path("restored", "a", "data"), cluster.path("data", "a"));
  await cluster.startNode("a", NO_BOOTSTRAP);
  expect(await read(cluster, "a", "order")).toBe("paid");
});

test("runbook: after two voters lose their disks, a failover keeps a write that only a learner has", async () => {
  await using cluster = await start({ "us-east4": US, "europe-west3": ["eu"] });
  await cluster.stopNode("c");
  await write(cluster, "a", "order", "shipped");
  const readInEurope = () => cluster.json("get", '["order"]', "--region", "europe-west3", "--consistency", "eventual");
  await expect.poll(readInEurope, WAIT).toMatchObject({ value: "shipped" });
  await loseDisks(cluster, ["a", "b"]);

  await startAll(cluster, US, NO_BOOTSTRAP);
  // An empty voter may also fetch the write from the learner, and is then elected.
  await untilStatus(cluster, /^leader [abc] |kvorum failover --to europe-west3 --force --primary-down/);
  await run(cluster, "failover", "--to", "europe-west3", "--force", "--primary-down");
  await untilCaughtUp(cluster);
  expect(await read(cluster, "c", "order")).toBe("shipped");
});

test("runbook: a lost region is failed over, although the files still list removed datacenters", async () => {
  await using cluster = await start({
    "us-east4": ["a"],
    "europe-west3": ["eu", "eu-older", "eu-old"],
    "asia-southeast1": ["asia"],
  });
  // This one keeps running.
  await cluster.json("datacenter", "remove", "eu-older");
  await cluster.json("datacenter", "remove", "eu-old");
  await Promise.all([cluster.stopNode("eu-old"), cluster.stopNode("a")]);
  expect(await run(cluster, "failover", "--to", "europe-west3")).toMatchObject({
    stderr: expect.stringContaining("--force"),
  });

  await cluster.json("failover", "--to", "europe-west3", "--force");
  expect(await read(cluster, "eu", "order")).toBe("paid");
  await cluster.startNode("a", NO_BOOTSTRAP);
  await cluster.json("failover", "--to", "us-east4");
  expect(await cluster.json("status")).toMatchObject({ configuration: { voters: ["a"], learners: ["eu", "asia"] } });
});

const THREE_REGIONS = { "us-east4": ["a"], "europe-west3": ["eu"], "asia-southeast1": ["asia"] };

test("runbook: the primary region survives two lost regions, and writes once they are removed", async () => {
  await using cluster = await start(THREE_REGIONS);
  await Promise.all([cluster.stopNode("eu"), cluster.stopNode("asia")]);
  await untilStatus(cluster, /kvorum datacenter remove NAME --force --cluster ours.json for each of eu, asia/);
  for (const datacenter of ["eu", "asia"]) {
    await cluster.json("datacenter", "remove", datacenter, "--force");
  }
  await write(cluster, "a", "next", "written");
  expect(await read(cluster, "a", "order")).toBe("paid");
});

test("runbook: a learner region survives two lost regions; the old primary returns, serves nothing, and is added again", async () => {
  await using cluster = await start(THREE_REGIONS);
  await Promise.all([cluster.stopNode("a"), cluster.stopNode("asia")]);
  const advice = /a, asia are down and stay down.*run kvorum failover --to europe-west3 --force --primary-down/;
  await untilStatus(cluster, advice);
  expect(await cluster.json("failover", "--to", "europe-west3", "--force", "--primary-down")).toMatchObject({
    advice: expect.stringContaining("for each of a, asia"),
  });
  for (const datacenter of ["a", "asia"]) {
    await cluster.json("datacenter", "remove", datacenter, "--force");
  }
  await write(cluster, "eu", "order", "shipped");

  await Promise.all([cluster.untilLogged("a", /"epoch":\d+,.*"msg":"not_a_member"/), cluster.startNode("a")]);
  expect((await request(cluster, "a", "/readyz")).status).toBe(503);
  await untilStatus(cluster, /a: has stopped serving: eu reports that the cluster continues without it/);
  await cluster.json("datacenter", "add", "a");
  await expect.poll(async () => (await request(cluster, "a", "/readyz")).status, WAIT).toBe(200);
  expect(await read(cluster, "a", "order")).toBe("shipped");

  await cluster.stopNode("eu");
  const warning = /the primary region, but the log says europe-west3.*kvorum failover --to us-east4/;
  await Promise.all([cluster.untilLogged("eu", warning), cluster.startNode("eu")]);
  expect((await run(cluster, "doctor")).stdout).toMatch(/eu: its settings make us-east4 the primary region/);
  await write(cluster, "eu", "next", "written");
});

test("runbook: a rebuilt region that bootstraps by mistake stops, keeps its write, and joins once it is empty", async () => {
  await using cluster = await start({ "us-east4": US, "europe-west3": ["eu"] });
  await loseDisks(cluster, US);
  await cluster.json("failover", "--to", "europe-west3", "--force", "--primary-down");
  await write(cluster, "eu", "order", "shipped");
  using established = await open(cluster, "eu", 5_000);
  await cluster.stopNode("eu");

  await startAll(cluster, US);
  await write(cluster, "a", "visit", "early");
  await untilStatus(cluster, /provisional: it was created without hearing from eu/);
  await expect(established.get(["order"])).rejects.toThrow(/this client has used history/);
  await Promise.all([...US.map((node) => cluster.untilLogged(node, /"msg":"diverged"/)), cluster.startNode("eu")]);
  expect([await read(cluster, "eu", "order"), await read(cluster, "a", "order")]).toEqual(["shipped", "shipped"]);
  expect((await request(cluster, "a", "/readyz")).status).toBe(503);
  const [, advised = ""] = /kvorum (backup \S+ --datacenter \w)/.exec((await run(cluster, "status")).stdout) ?? [];
  await cluster.json(...advised.split(" "));
  await cluster.workplace.json("restore", "new-cluster.backup", "--embedded", "--data", "new-cluster");
  await cluster.workplace.json("export", "new-cluster.ndjson", "--embedded", "new-cluster");

  await Promise.all([loseDisks(cluster, US), cluster.stopNode("eu")]);
  await startAll(cluster, US, NO_BOOTSTRAP);
  await untilStatus(cluster, /a, b, c: empty, and waiting for a peer that has data/);
  await cluster.startNode("eu");
  await untilCaughtUp(cluster);
  await cluster.json("failover", "--to", "us-east4");
  await cluster.json("import", "new-cluster.ndjson");
  expect([await read(cluster, "a", "order"), await read(cluster, "a", "visit")]).toEqual(["shipped", "early"]);
});

test("runbook: a restore drill has the backup's data, and does not disturb production even with its peer list", async () => {
  await using cluster = await start({ "us-east4": ["a"], "europe-west3": ["eu"] });
  const { workplace } = cluster;
  await cluster.json("backup", "night.backup");
  await write(cluster, "a", "order", "shipped");
  await workplace.json("restore", "night.backup", "--data", "drill", "--topology", "topology.yaml");
  await workplace.json("up", "--data", "drill", "--topology", "topology.yaml", "--detach", "--pause-timers");
  expect(await workplace.json("get", '["order"]', "--cluster", "drill")).toMatchObject({ value: "paid" });
  await workplace.json("down", "--cluster", "drill");

  await cluster.json("restore", "night.backup", "--data", "spares");
  const spare = await cluster.startSpare("a", cluster.path("spares", "a", "data"));
  await untilStatus(
    cluster,
    /history \w{12} at a, eu \(last commit .*history \w{12} at hosts that call themselves a \(last commit/,
  );
  expect((await request(cluster, "eu", "/metrics")).body).toMatch(
    /^kvorum_history_size_bytes\{history="\w{12}",own="false"\} [1-9]/m,
  );
  using drill = await openKv(spare, { ...cluster.access, region: "europe-west3", timeoutMs: WAIT.timeout });
  expect((await drill.get(["order"], { consistency: "eventual" })).value).toBe("paid");
  await drill.set(["order"], "drilled");
  await loseDisks(cluster, ["eu"]);
  await cluster.startNode("eu", NO_BOOTSTRAP);
  await write(cluster, "a", "next", "written");
  await untilCaughtUp(cluster);
  expect(await read(cluster, "eu", "order")).toBe("shipped");
  expect(await run(cluster, "doctor")).toMatchObject({ exitCode: 0 });
});
