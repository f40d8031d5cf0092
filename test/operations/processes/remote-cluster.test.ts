// The command line against a protected cluster of which it knows only the addresses. One cluster: each test continues from the last.
// @module-tag full
import { spawnSync } from "node:child_process";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { mustExist } from "@kvorum/base";
import type { ClusterStatus } from "@kvorum/cluster";
import { findFreePorts, LiveCluster, mustFindCluster, withAdmin } from "@kvorum/launchers";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { documentOf, firstLine } from "../../support/kvorum.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import type { CommandResult } from "../../support/run-process.ts";
import { waitUntil } from "../../support/wait-until.ts";

const EAST = ["east-a", "east-b", "east-c"];
const TOPOLOGY = {
  name: "ours",
  primaryRegion: "east",
  regions: [
    { region: "east", datacenters: EAST },
    { region: "west", datacenters: ["west-a"] },
    { region: "north", datacenters: ["north-a"] },
  ],
  links: [
    { a: "east", b: "west", rttMs: 2_000 },
    { a: "east", b: "north", rttMs: 2_000 },
    { a: "west", b: "north", rttMs: 2_000 },
  ],
};
const OTHER_CLOCK = ["--map-root-user", "--time", "--monotonic", "5000"];
const HAS_OTHER_CLOCKS = spawnSync("unshare", [...OTHER_CLOCK, "true"]).status === 0;

let cluster: ProtectedCluster;

beforeAll(async () => {
  cluster = await ProtectedCluster.start({
    topology: TOPOLOGY,
    // Without the lease a region that is cut off continues acknowledging, however slow this machine is.
    environment: { KVORUM_REGION_LEASE_MS: "0" },
    enter: (datacenter) => {
      const isAhead = datacenter === "north-a";
      return isAhead
        ? ["env", "KVORUM_WALL_OFFSET_MS=30000", ...(HAS_OTHER_CLOCKS ? ["unshare", ...OTHER_CLOCK] : [])]
        : [];
    },
  });
  await settled();
});

afterAll(() => cluster?.[Symbol.asyncDispose]());

function run(line: string, file = "ours.json"): Promise<CommandResult> {
  return cluster.workplace.run(...line.split(" "), "--cluster", file);
}

async function json<T>(line: string, file?: string): Promise<T> {
  return documentOf<T>([line], await run(`${line} --json`, file));
}

async function printed(line: string, file?: string): Promise<string> {
  const { exitCode, stdout, stderr } = await run(line, file);
  return `exit ${exitCode}\n${stdout}${stderr}`;
}

function rewrite(file: string, change: object, as = file): string {
  writeFileSync(
    cluster.path(as),
    JSON.stringify({ ...JSON.parse(readFileSync(cluster.path(file), "utf8")), ...change }),
  );
  return as;
}

/** A cluster file with a new token. */
async function fileFor(name: string, words: string): Promise<string> {
  const { token } = await json<{ token: string }>(`token add ${name} ${words}`);
  writeFileSync(cluster.path(name), token);
  return rewrite("ours.json", { tokenFile: name }, `${name}.json`);
}

function open(): LiveCluster {
  return new LiveCluster(mustFindCluster(cluster.path(), "ours.json"));
}

/** Waits until there is a leader and all replicas have caught up. */
async function settled(): Promise<ClusterStatus> {
  await using live = open();
  const look = async (): Promise<ClusterStatus | undefined> => {
    const status = await live.status();
    const isLevel = status.datacenters.every(
      ({ node, lagEntries }) => node?.epoch === status.epoch && node.appliedIndex > 0 && lagEntries === 0,
    );
    return status.leader !== null && isLevel ? status : undefined;
  };
  return await waitUntil({ what: "all have caught up", timeoutMs: 60_000, look });
}

test("remote: status and doctor see all, name a wrong clock, and print no secret", async () => {
  const status = await printed("status --json");
  expect(status).toContain("https://127.0.0.1");
  expect(status).not.toContain(cluster.access.accessToken);
  expect(await printed("doctor")).toMatch(
    /^exit 0.*✓ TLS.*✓ token.*✓ leader.*✓ peer links: 20.*! clocks: north-a: (29|30)(\.\d)? s ahead/s,
  );
});

test("remote: a rejected token or certificate is not reported as an unreachable cluster", async () => {
  writeFileSync(cluster.path("wrong"), "wrong");
  const wrong = rewrite("ours.json", { tokenFile: "wrong" }, "wrong.json");
  const untrusting = rewrite("ours.json", { tls: {} }, "untrusting.json");
  for (const line of ["status", "get [1]", "audit start", "fault heal"]) {
    const answers = await Promise.all([printed(line, wrong), printed(line, untrusting)]);
    expect(answers, line).toEqual([
      expect.stringContaining("unauthenticated"),
      expect.stringContaining("untrusted CA"),
    ]);
  }
  expect(await printed("status", rewrite("ours.json", { tls: undefined }, "plain.json"))).toContain("TLS");
  expect(await printed("doctor", wrong)).toMatch(/^exit 1.*✓ TLS.*✗ token/s);
  expect(await printed("doctor", untrusting)).toMatch(/^exit 1.*✓ reachability.*✗ TLS.*not trusted/s);
});

test("remote: a token for one database allows data access and nothing else", async () => {
  const shop = await fileFor("shop", "--database shop");
  for (const line of ["set [1] 7", "export shop.ndjson", "delete [1]", "import shop.ndjson"]) {
    await json(`${line} --database shop`, shop);
  }
  expect(await json("get [1] --database shop", shop)).toMatchObject({ value: 7 });
  expect(await printed("status", shop)).toContain("permission_denied");
  expect(await printed("token list", shop)).toContain("not operate");
});

test("remote: a client can be opened after an earlier one failed to connect", async () => {
  await using live = open();
  const options = { region: live.topology.primaryRegion, name: "shop", timeoutMs: 30_000 };
  vi.spyOn(live, "links").mockRejectedValueOnce(new Error("nobody answers"));
  await expect(live.openClient(options)).rejects.toThrow("nobody answers");
  const kv = await live.openClient(options);
  expect(await kv.get(["nothing"])).toMatchObject({ value: null });
  kv.close();
});

test("remote: events, traces and audits use this machine's clocks", async () => {
  await using live = open();
  const north = mustExist(live.nodes.at(-1), "north-a");
  const { traces } = await north.traceEntries([(await north.status()).appliedIndex]);
  const { events } = await north.takeFigures({ reset: false });
  for (const atMs of [traces[0]?.appliedAtMs, events[0]?.atMs]) {
    expect(Math.abs(live.clock.nowMs() - (atMs ?? Number.NaN))).toBeLessThan(1_000_000);
  }
  await north.startAudit({ auditId: "clocks", prefixParts: 1, examplesMax: 1 });
  expect(Math.abs((await north.takeAudit()).startedAtMs - Date.now())).toBeLessThan(10_000);
});

test("remote: a node slows its links and disk and pauses itself; other faults are rejected with a reason", async () => {
  expect(await json("fault slow east west --rtt 100")).toMatchObject({ wanEnabled: false, active: [{ rttMs: 100 }] });
  expect(await json("fault slow-disk west-a --flush-ms 5")).toMatchObject({ slowDisks: { "west-a": 5 } });
  await using live = open();
  const west = mustExist(live.record.datacenters[3], "west-a");
  const links = await withAdmin(west, (admin) => admin.measureLinks({ samples: 1 }));
  expect(links[0]?.measuredRttMs).toBeGreaterThan(90);
  expect(links.at(-1)?.measuredRttMs).toBeLessThan(1_900);
  expect(await json("fault heal")).toMatchObject({ wanEnabled: false, active: [] });

  const pausedAtMs = performance.now();
  await live.inflict({ kind: "pause", datacenters: [west.datacenter] }, { forMs: 1_000 });
  await live.inflict({ kind: "resume", datacenters: [west.datacenter] });
  expect(performance.now() - pausedAtMs).toBeGreaterThan(1_000);
  await expect(withAdmin(west, (admin) => admin.pause(1e9))).rejects.toMatchObject({ code: "invalid_argument" });
  expect(await printed("fault kill west-a")).toMatch(/^exit 2.*other hosts.*isolate/s);
});

test("remote: a scenario runs with its faults on the real links, and the console starts", async () => {
  const scenario = {
    name: "brief",
    topology: "topology.yaml",
    duration: "1s",
    warmup: "0s",
    workloads: [{ clientRegion: "east", ratePerSecond: 10, mix: { write: 100 }, keys: { count: 5 } }],
    timeline: [{ at: "0s", fault: { kind: "pause", target: "west-a" }, for: "300ms" }],
  };
  writeFileSync(cluster.path("brief.yaml"), JSON.stringify(scenario));
  expect(await printed("run brief.yaml")).toMatch(/^exit 0/);
  expect((await cluster.workplace.run("report", "show", "reports/brief")).stdout).toContain(
    "✓ links: the emulated WAN is off",
  );
  const shown = cluster.workplace.start("console", "--cluster", "ours.json");
  expect(await firstLine(shown)).toContain("http://127.0.0.1");
  shown.kill();
});

test("remote: a datacenter that was started on its host joins, votes and leaves", async () => {
  expect(await printed("datacenter add east-d --region east")).toContain("start it on its host");
  const [grpcPort = 0, httpPort = 0] = await findFreePorts([0, 0], "127.0.0.1");
  cluster.datacenters.push({ datacenter: "east-d", region: "east", host: "127.0.0.1", grpcPort, httpPort });
  rewrite("topology.yaml", { regions: TOPOLOGY.regions.with(0, { region: "east", datacenters: [...EAST, "east-d"] }) });
  rewrite("ours.json", { datacenters: cluster.datacenters });
  await cluster.makeSecrets();
  await cluster.startNode("east-d", { KVORUM_BOOTSTRAP: "false" });
  await json("datacenter add east-d --voter");
  expect((await settled()).configuration.voters).toContain("east-d");

  await json("datacenter remove east-d");
  await cluster.stopNode("east-d");
  cluster.datacenters.pop();
  rewrite("topology.yaml", TOPOLOGY);
  rewrite("ours.json", { datacenters: cluster.datacenters });
  expect((await settled()).configuration.voters).toEqual(EAST);
});

/** A write that only this region has. @returns its versionstamp */
async function writeBehindCut(region: string): Promise<string> {
  await json(`fault partition ${region}`);
  return (await json<{ versionstamp: string }>(`set ["${region}"] 1 --region ${region}`)).versionstamp;
}

test("remote: a forced failover reports what is known, and produces the certificate when the old voters return", async () => {
  const versionstamp = await writeBehindCut("east");
  // These commands wait for every datacenter of their file.
  const east = rewrite("ours.json", { datacenters: cluster.datacenters.slice(0, EAST.length) }, "east.json");
  await Promise.all([json("token revoke shop", east), json("token add late", east)]);
  await Promise.all(EAST.map((datacenter) => cluster.stopNode(datacenter)));
  await json("fault heal");
  const later = `branch certificate ${EAST.join(" ")} --epoch 0`;
  expect(await printed("failover --to west --force --primary-down")).toMatch(
    new RegExp(`^exit 0.*unknown number.*${later}`, "s"),
  );
  expect(await printed("doctor")).toMatch(/^exit 1.*east-a.*nothing listens.*✓ leader: west-a/s);

  await Promise.all(EAST.map((datacenter) => cluster.startNode(datacenter)));
  await settled();
  expect(await json(later)).toMatchObject({
    certificate: {
      commits: 3,
      versionstamps: expect.arrayContaining([versionstamp]),
      keys: [["east"]],
      databases: [{ name: "@tokens" }],
    },
  });
  const { branches } = await json<{ branches: { id: string }[] }>("branch list");
  expect(await printed(`branch show ${branches[0]?.id}`)).toContain("@tokens");
  expect(await printed(`branch apply ${branches[0]?.id}`)).toMatch(/applied 2 .* refused 1 .*token/);
  expect(await json("token list")).toEqual({ tokens: [] });
});

test("remote: old voters that answer give the certificate at once; the right to operate is enough to fail over", async () => {
  const operator = await fileFor("operator", "--rights operate");
  const versionstamp = await writeBehindCut("west");
  expect(await json("failover --to north --force --primary-down", operator)).toMatchObject({
    certificate: { exact: true, versionstamps: [versionstamp] },
  });
  await json("fault heal");
  await settled();
  expect(await json("failover --to east", operator)).toMatchObject({ forced: false, pauseMs: null });
});

test("remote: a backup is restored onto the hosts, with its tokens", async () => {
  await json("backup ours.backup", "operator.json");
  await json("set [1] 8 --database shop");
  await json("restore ours.backup --data restored");
  const all = cluster.datacenters.map(({ datacenter }) => datacenter);
  for (const datacenter of all) {
    await cluster.stopNode(datacenter);
    rmSync(cluster.path("data", datacenter), { recursive: true });
    renameSync(cluster.path("restored", datacenter, "data"), cluster.path("data", datacenter));
  }
  await Promise.all(all.map((datacenter) => cluster.startNode(datacenter)));
  await settled();
  expect(await json("get [1] --database shop")).toMatchObject({ value: 7 });
  expect(await json("token list", "operator.json")).toMatchObject({ tokens: [{ name: "operator" }] });
});
