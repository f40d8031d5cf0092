// Measuring a cluster leaves an application's records and messages as they were, and adds none.
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/scenario";
import { type KvKey, openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { firstLine, KVORUM, type UpDocument, Workplace } from "../../support/kvorum.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { ask } from "../../support/run-in-process.ts";
import { startSmallCluster } from "../../support/small-cluster.ts";

const KINDS = ["kv", "bank", "counter", "queue", "watch", "traveller", "register", "expiry", "database"];
const PREFIXES = [
  ...KINDS,
  ..."article cart document event order price profile sales scenario ticket user video".split(" "),
  ..."greeting kvorum kvorum-probe kvorum-console-traffic".split(" "),
  ...["note", "colour", "order", "price", "profile"].map((name) => `lesson-${name}`),
];
const SUFFIXES: readonly KvKey[] = [[], [0], [1], ["ready"], ["warm-up"], ["available"], ["visible", 1], ["blind"]];
/** Queue and expiry workloads name their databases after themselves. */
const DATABASES = ["", "orders", "queue", "expiry"];
const POLL = { timeout: 60_000 };
const PROBES = { timeToVisible: {}, availability: {} };
/** The built-in scenarios that need other settings than those of `kvorum up`, each with the reason that it is given. */
const REFUSALS: Readonly<Record<string, string>> = {
  adversary: "the short delays between replicas on one machine",
  "deploy-failure-table": "it needs a region lease of 2000 ms",
  "flash-crowd": "it needs a limit of 20 operations in flight",
  "long-partition": "needs bandwidthBytesPerSecond",
  "region-loss": "it needs a region lease of 2000 ms",
  "thin-link": "needs bandwidthBytesPerSecond",
};
const HANDLES_SCRIPT = `
import { strict as assert } from "node:assert";
import { defineScenario } from "kvorum/scenario";
const [kv, other] = [await Deno.openKv(), await Deno.openKv("other.db")];
async function run(client) {
  assert.equal((await kv.get(["cart", 0])).value, null);
  await Promise.all([kv.set(["cart", 1], 1), other.set(["cart", 0], 1), kv.enqueue(1), client.dropDatabase("orders")]);
  assert.equal((await client.get(["cart", 1])).value, 1);
}
export const scenario = defineScenario({
  name: "handles", topology: "topology.json", duration: "1s",
  workloads: [{ kind: "function", name: "run", clientRegion: "us-east4", ratePerSecond: 10, run }],
});`;

/** It uses the real data, and its application opens a store by a path. */
const STORE_FILES = {
  "shop.mjs": `const kv = await Deno.openKv("./shop.db");
    export const sell = async () => kv.set(["sold"], (await kv.get(["stock"])).value);`,
  "store.mjs": `import { strict as assert } from "node:assert";
    import { defineScenario } from "kvorum/scenario";
    export const scenario = defineScenario({
      name: "store", topology: "topology.json", temporaryDatabase: false, duration: "1s", application: () => import("./shop.mjs"),
      setup: (kv) => kv.set(["stock"], 10),
      workloads: [{ kind: "function", name: "sell", clientRegion: "us-east4", ratePerSecond: 10, run: (_, { app }) => app.sell() }],
      teardown: async (kv) => assert.equal((await kv.get(["sold"])).value, 10),
    });`,
};

function workloadOf(kind: string): object {
  const fields = {
    kv: { keys: { count: 20 }, mix: { write: 50, eventualRead: 50 } },
    traveller: { itinerary: ["europe-west3"] },
  }[kind];
  return { kind, name: kind, clientRegion: "us-east4", ratePerSecond: 10, ...fields };
}

function writeScenario({ directory }: Workplace, name: string, fields: object): string {
  const text = JSON.stringify({ name, topology: TOPOLOGY, duration: "2s", ...fields });
  writeFileSync(join(directory, `${name}.yaml`), text);
  return text;
}

function open({ datacenters }: UpDocument, options: { database?: string; region?: string } = {}) {
  return openKv(
    datacenters.map(({ grpc }) => grpc),
    options,
  );
}

async function seed(cluster: UpDocument): Promise<void> {
  for (const database of DATABASES) {
    using kv = await open(cluster, { database });
    const write = kv.atomic().enqueue("due").enqueue("delayed", { delay: 86_400_000 });
    for (const prefix of PREFIXES) {
      for (const [i, suffix] of SUFFIXES.entries()) {
        write.set([prefix, ...suffix], "the application's", i % 2 === 0 ? {} : { expireIn: 86_400_000 });
      }
    }
    await write.commit();
  }
}

/** One line per database, record and message. A change of a value or an expiry changes the versionstamp. */
async function contentsOf(workplace: Workplace, cluster: UpDocument): Promise<readonly string[]> {
  using admin = await open(cluster);
  const lines: unknown[] = [];
  for (const { name: database } of await admin.listDatabases()) {
    using kv = await open(cluster, { database });
    const entries = await Array.fromAsync(kv.list({ prefix: [] }));
    const { messages } = await ask<{ messages: Record<string, unknown>[] }>(workplace, "queue", "--database", database);
    lines.push(
      database,
      ...entries.map(({ key, versionstamp }) => [database, key, versionstamp]),
      ...messages.map(({ versionstamp, state, deliveries }) => [database, versionstamp, state, deliveries]),
    );
  }
  return lines.map((line) => JSON.stringify(line));
}

/** Requires the checks that do not depend on this machine's speed. */
async function run(workplace: Workplace, { cluster }: UpDocument, name: string): Promise<Report> {
  const { stdout } = await workplace.run("run", name, "--cluster", cluster, "--json");
  const report = JSON.parse(stdout) as Report;
  expect(report.checks, stdout).toBeDefined();
  expect
    .soft(
      report.checks.filter(({ name, ok }) => !ok && /^(?!links)[\w -]+: /.test(name)),
      name,
    )
    .toEqual([]);
  return report;
}

/** A scenario is refused while an earlier one has left the primary region elsewhere. */
async function restorePrimaryRegion(workplace: Workplace): Promise<void> {
  const primaryRegion = async (): Promise<string | undefined> => {
    const { stdout } = await workplace.run("status", "--json");
    return (JSON.parse(stdout) as { primaryRegion?: string }).primaryRegion;
  };
  if ((await primaryRegion()) !== "us-east4") {
    await workplace.run("failover", "--to", "us-east4");
    await expect.poll(primaryRegion, POLL).toBe("us-east4");
  }
}

/** Performs the actions of the console's clients, lessons and scenario pane, and stops it while they run. */
async function useConsole(workplace: Workplace, scenario: string): Promise<void> {
  const child = workplace.start("console", "--json");
  const url = new URL(JSON.parse(await firstLine(child)).url);
  const headers = { authorization: `Bearer ${url.hash.slice(1)}` };
  const { body } = await fetch(new URL("/api/news", url), { headers });
  let updates = "";
  const write = (text: string): void => {
    updates += text;
  };
  const reading = body
    ?.pipeThrough(new TextDecoderStream())
    .pipeTo(new WritableStream({ write }))
    .catch(() => {});
  const client = { client: "a", region: "us-east4" };
  for (const [act, awaited] of [
    [{ kind: "traffic" }, /"hasWrites":true/],
    [{ kind: "set", ...client, key: "greeting", value: "hello" }, /"written"/],
    [{ kind: "get", ...client, key: "greeting", consistency: "strong" }, /"read"[^}]*"value":"hello"/],
    [{ kind: "delete", ...client, key: "lesson-note" }, /"written"/],
    [{ kind: "enqueue", ...client, value: "order 1" }, /"written"/],
    [{ kind: "listen", ...client }, /"delivered"[^}]*order 1/],
    [{ kind: "run", scenario }, /"step":"load"/],
  ] as const) {
    updates = "";
    await fetch(new URL("/api/wishes", url), { method: "POST", headers, body: JSON.stringify({ kind: "act", act }) });
    await expect.poll(() => updates, POLL).toMatch(awaited);
  }
  child.kill("SIGINT");
  await Promise.all([once(child, "exit"), reading]);
}

test("application data: concurrent scenarios and scripts, the console and a failover leave it unchanged", async () => {
  await using workplace = new Workplace();
  const cluster = await startSmallCluster(workplace);
  await seed(cluster);
  const before = await contentsOf(workplace, cluster);
  mkdirSync(join(workplace.directory, "node_modules"));
  symlinkSync(join(KVORUM, "..", ".."), join(workplace.directory, "node_modules", "kvorum"), "junction");
  await workplace.json("scenario", "new", "lag.mts", "--topology", "topology.json");
  const own = { probes: PROBES, workloads: ["queue", "expiry", "database"].map(workloadOf) };
  writeScenario(workplace, "real", { ...own, temporaryDatabase: false });
  const [lag] = await Promise.all(["replication-lag", "lag.mts", "real"].map((it) => run(workplace, cluster, it)));
  expect(await contentsOf(workplace, cluster)).toEqual(before);
  expect(lag?.consistency?.strong).toBeGreaterThan(0);
  expect(lag?.regions.find(({ region }) => region === "europe-west3")?.staleReads.stale).toBeGreaterThan(0);
  expect(new Set(lag?.staleGroups.map(({ keyPrefix }) => keyPrefix))).toEqual(new Set(['["cart"]']));

  writeScenario(workplace, "kinds", { workloads: KINDS.map(workloadOf) });
  writeFileSync(join(workplace.directory, "handles.mjs"), HANDLES_SCRIPT);
  await Promise.all(["kinds", "kinds", "handles"].map((name) => run(workplace, cluster, name)));
  await useConsole(workplace, writeScenario(workplace, "long", { ...own, duration: "5m" }));
  await workplace.json("failover", "--to", "europe-west3");
  expect(await contentsOf(workplace, cluster)).toEqual(before);
});

test("application data: a script's kv follows its application to a store of its own", async () => {
  await using workplace = new Workplace();
  const cluster = await startSmallCluster(workplace);
  using kv = await open(cluster);
  await kv.set(["stock"], "the application's");
  for (const [name, source] of Object.entries(STORE_FILES)) {
    writeFileSync(join(workplace.directory, name), source);
  }
  const { checks } = await run(workplace, cluster, "store.mjs");
  expect(checks.find(({ name }) => name === "script: teardown")).toMatchObject({ ok: true });
  expect(await Array.fromAsync(kv.list({ prefix: [] }))).toMatchObject([{ value: "the application's" }]);
  const database = (await kv.listDatabases()).find(({ name }) => name.startsWith("path-"))?.name ?? "";
  using shop = await open(cluster, { database });
  expect(await Array.fromAsync(shop.list({ prefix: [] }), ({ value }) => value)).toEqual([10, 10]);
});

test("application data: a run cleans up after Ctrl-C, and after a killed run", { tags: ["full"] }, async () => {
  await using workplace = new Workplace();
  const cluster = await startSmallCluster(workplace);
  using kv = await open(cluster);
  const before = await kv.listDatabases();
  writeScenario(workplace, "long", { duration: "5m", workloads: [workloadOf("kv")] });
  for (const signal of ["SIGKILL", "SIGINT"] as const) {
    const known = (await kv.listDatabases()).map(({ name }) => name);
    const child = workplace.start("run", "long", "--cluster", cluster.cluster);
    await expect
      .poll(async () => (await kv.listDatabases()).some((it) => !known.includes(it.name) && it.records > 3), POLL)
      .toBe(true);
    child.kill(signal);
    await once(child, "exit");
  }
  expect(await kv.listDatabases()).toEqual(before);
});

test("application data: temporaryDatabase: false writes there, while the application is busy", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const cluster = await startSmallCluster(workplace);
  using kv = await open(cluster, { region: "us-east4" });
  using far = await open(cluster, { region: "europe-west3" });
  writeScenario(workplace, "real", { temporaryDatabase: false, probes: PROBES, workloads: [workloadOf("kv")] });
  let isRunning = true;
  const running = run(workplace, cluster, "real").finally(() => {
    isRunning = false;
  });
  while (isRunning) {
    await Promise.all([kv.set(["app"], 1), far.get(["app"], { consistency: "eventual" })]);
  }
  await running;
  expect(new Set(await Array.fromAsync(kv.list({ prefix: [] }), ({ key }) => key[0]))).toEqual(
    new Set(["app", "scenario"]),
  );
});

test("application data: a restart keeps every key", { tags: ["full"] }, async () => {
  await using workplace = new Workplace();
  const up = () => workplace.json<UpDocument>("up", "--detach", "--topology", "us-east-1", "--data", "data");
  const cluster = await up();
  await seed(cluster);
  const before = await contentsOf(workplace, cluster);
  await workplace.json("down");
  const restarted = await up();
  expect(await contentsOf(workplace, restarted)).toEqual(before);
});

test("application data: a token that allows no temporary database is refused", { tags: ["full"] }, async () => {
  await using cluster = await ProtectedCluster.start({ topology: TOPOLOGY });
  const record = JSON.parse(readFileSync(cluster.path("ours.json"), "utf8"));
  writeFileSync(cluster.path("limited.json"), JSON.stringify({ ...record, tokenFile: "limited.token" }));
  for (const words of [
    ["shop", "--database", ""],
    ["reader", "--rights", "read,operate"],
  ]) {
    writeFileSync(
      cluster.path("limited.token"),
      (await cluster.json<{ token: string }>("token", "add", ...words)).token,
    );
    const { exitCode, stderr } = await cluster.workplace.run("run", "replication-lag", "--cluster", "limited.json");
    expect(stderr).toMatch(/temporary database.*--rights read,write,operate/s);
    expect(exitCode).not.toBe(0);
  }
  expect(await cluster.json("database", "list")).toEqual({ databases: [] });
});

test("application data: every built-in scenario and template leaves it unchanged", {
  tags: ["full"],
  timeout: 1_800_000,
}, async () => {
  await using workplace = new Workplace();
  // Without --processes each datacenter has its own on any machine, so a scenario may kill or pause it.
  const cluster = await workplace.json<UpDocument>("up", "--detach");
  await seed(cluster);
  const before = await contentsOf(workplace, cluster);
  const { scenarios } = await workplace.json<{ scenarios: { name: string; clocks: string[] }[] }>("scenario", "list");
  const names = scenarios.filter(({ clocks }) => clocks.includes("live")).map(({ name }) => name);
  for (const template of ["lag", "bank", "queue", "leader-crash", "read-your-writes", "failover"]) {
    await workplace.json("scenario", "new", `my-${template}`, "--template", template);
    names.push(`my-${template}`);
  }
  expect(names).toEqual(expect.arrayContaining(Object.keys(REFUSALS)));
  for (const name of names) {
    const { stdout } = await workplace.run("run", name, "--cluster", cluster.cluster, "--json");
    const { error, checks } = JSON.parse(stdout) as Partial<Report> & { error?: object };
    const reason = REFUSALS[name];
    if (reason === undefined) {
      expect(error, name).toBeUndefined();
      expect(checks?.length, name).toBeGreaterThan(0);
    } else {
      expect(error, name).toMatchObject({ code: "invalid_argument", message: expect.stringContaining(reason) });
    }
    expect(await contentsOf(workplace, cluster), name).toEqual(before);
    await restorePrimaryRegion(workplace);
  }
});
