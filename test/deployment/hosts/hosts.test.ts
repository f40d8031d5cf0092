// Seven datacenters on seven hosts, with TLS, tokens and real delays. All tests share one cluster.
import { X509Certificate } from "node:crypto";
import { rmSync } from "node:fs";
import { mustExist } from "@kvorum/base";
import { DurationHistogram, medianOf } from "@kvorum/measurements";
import { type AdminConnection, connectAdmin, type NodeStatus } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import { datacentersOf, findPreset } from "@kvorum/wan";
import { afterAll, beforeAll, expect, test } from "vitest";
import { askHttps } from "../../operations/security/https.ts";
import { expectAlike, type Measurements } from "../../replication/distance/measurements.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { waitUntil } from "../../support/wait-until.ts";
import { HostNetwork, PORTS } from "./host-network.ts";

const TOPOLOGY = mustExist(findPreset("deploy"), "the topology");
const NAMES = datacentersOf(TOPOLOGY);
const [VIRGINIA, FRANKFURT, SINGAPORE] = ["us-east4", "europe-west3", "asia-southeast1"] as const;
const TIMEOUT_MS = 60_000;
/** Operations of which a round takes the median. */
const SAMPLES = 7;

const opened = new AsyncDisposableStack();
const clients = new Map<string, Kv>();
let admins: readonly AdminConnection[];
let network: HostNetwork;
let cluster: ProtectedCluster;
let token: string;

beforeAll(async () => {
  network = opened.use(await HostNetwork.create(TOPOLOGY));
  cluster = opened.use(
    await ProtectedCluster.start({
      topology: TOPOLOGY.name,
      environment: { KVORUM_HOST: "0.0.0.0" },
      hostOf: (datacenter) => ({ host: network.publicAddressOf(datacenter), ...PORTS }),
      enter: (datacenter) => network.hostOf(datacenter).enter,
    }),
  );
  admins = NAMES.map((name) =>
    opened.adopt(connectAdmin(cluster.addressOf(name), cluster.access), (admin) => admin.close()),
  );
  ({ token } = await cluster.json<{ token: string }>("token", "add", "shop", "--database", "shop"));
  await untilEqual();
  for (const region of [VIRGINIA, FRANKFURT, SINGAPORE]) {
    const options = { ...cluster.access, accessToken: token, database: "shop", region, timeoutMs: TIMEOUT_MS };
    clients.set(region, opened.use(await openKv(await network.addressesFrom(region), options)));
  }
});
afterAll(() => opened.disposeAsync());

test("hosts: lag and latency over real links are those of the same links emulated, within a tenth", {
  tags: ["full"],
}, async () => {
  await expectAlike({ roundsMin: 2, differenceMax: 0.1 }, async (distance, measurements) => {
    network.setDistance(distance);
    await Promise.all(admins.map((admin) => admin.configureWan({ enabled: distance === "emulated" })));
    await measure(measurements);
  });
});

test("hosts: the demo's scenario measures the real links", { tags: ["full"] }, async () => {
  const { exitCode, stdout } = await cluster.workplace.run("run", "replication-lag", "--cluster", "ours.json");
  console.log(stdout);
  expect(exitCode).toBe(0);
  const { stdout: details } = await cluster.workplace.run("report", "show", "reports/replication-lag");
  expect(details).toContain("✓ links: the emulated WAN is off");
  expect(details).toContain("✓ asia-southeast1 staleReads.stale > 0");
});

test("hosts: the leader is killed, and every write is applied exactly once", async () => {
  const before = mustExist(
    (await untilEqual()).find(({ role }) => role === "leader"),
    "a leader",
  );
  await whileCounting("killed", () => cluster.stopNode(before.datacenter));
  await cluster.startNode(before.datacenter);
  expect((await untilEqual()).find(({ role }) => role === "leader")?.term).toBeGreaterThan(before.term);
});

test("hosts: a partitioned region serves local data, flags it as possibly stale, and catches up", async () => {
  const readThere = (): Promise<unknown> => clientIn(SINGAPORE).get(["user"], { consistency: "eventual" });
  await clientIn(VIRGINIA).set(["user"], "Ada");
  await untilEqual();
  network.cutOff([SINGAPORE, `${SINGAPORE}-a`, `${SINGAPORE}-b`]);
  await clientIn(FRANKFURT).set(["user"], "Grace");
  await expect.poll(readThere, { timeout: TIMEOUT_MS }).toMatchObject({
    value: "Ada",
    provenance: { region: SINGAPORE, ageMs: expect.toSatisfy((ageMs) => ageMs > 2_000) },
  });
  network.cutOff([]);
  await expect
    .poll(readThere, { timeout: TIMEOUT_MS })
    .toMatchObject({ value: "Grace", provenance: { region: SINGAPORE, ageMs: expect.any(Number) } });
});

test("hosts: an audit finds the one stale read, and its age by the clocks of two hosts", async () => {
  const readThere = (): Promise<unknown> => clientIn(SINGAPORE).get(["price"], { consistency: "eventual" });
  await cluster.json("audit", "start");
  await cluster.json("adversary", "on", "--bound", "60s");
  await readThere();
  const beforeWriteMs = performance.now();
  await clientIn(FRANKFURT).set(["price"], 12);
  const afterWriteMs = performance.now();
  await untilEqual();
  const beforeReadMs = performance.now();
  await readThere();
  const afterReadMs = performance.now();
  await cluster.json("adversary", "off");
  const report = await cluster.json<{ groups: { stalenessMs: { max: number } }[] }>("audit", "report");
  await cluster.json("audit", "stop");
  expect(report.groups).toMatchObject([{ keyPrefix: '["price"]', clientRegion: SINGAPORE, reads: 2, stale: 1 }]);
  expect(report.groups[0]?.stalenessMs.max).toBeGreaterThan(beforeReadMs - afterWriteMs);
  expect(report.groups[0]?.stalenessMs.max).toBeLessThan(afterReadMs - beforeWriteMs);
});

test("hosts: every certificate is replaced while clients write", async () => {
  const inFiles = (): readonly string[] =>
    NAMES.map((name) => new X509Certificate(cluster.secret(`${name}.crt`)).serialNumber);
  const before = inFiles();
  await whileCounting("renewed", () =>
    Promise.all([...NAMES.map((name) => cluster.untilLogged(name, /certificate_replaced/)), cluster.makeSecrets()]),
  );
  const answers = await Promise.all(NAMES.map((name) => askHttps(urlOf(name, "/healthz"), cluster.access)));
  expect(answers.map(({ serialNumber }) => serialNumber)).toEqual(inFiles());
  expect(inFiles().filter((serialNumber) => before.includes(serialNumber))).toEqual([]);
});

test("hosts: a voter is replaced by a new host with an empty disk, which gets the data and the tokens, and votes", async () => {
  const replaced = `${VIRGINIA}-b`;
  await whileCounting("replaced", async () => {
    await cluster.stopNode(replaced);
    rmSync(cluster.path("data", replaced), { recursive: true });
    await network.giveNewHost(replaced);
    await cluster.startNode(replaced);
  });
  await untilEqual();
  expect(await askHttps(urlOf(replaced, "/db/shop"), { ...cluster.access, accessToken: token }, "POST")).toMatchObject({
    status: 200,
  });
  await cluster.json("leader", "--to", replaced);
  expect((await untilEqual()).find(({ role }) => role === "leader")).toMatchObject({ datacenter: replaced });
});

function clientIn(region: string): Kv {
  return mustExist(clients.get(region), `the client in ${region}`);
}

function urlOf(datacenter: string, path: string): string {
  return `https://${cluster.addressOf(datacenter, "httpPort")}${path}`;
}

/** Frankfurt increments a counter throughout `disturb`. No write fails, is lost or is applied twice. */
async function whileCounting(name: string, disturb: () => Promise<unknown>): Promise<void> {
  const kv = clientIn(FRANKFURT);
  let [counted, isOver] = [0n, false];
  const count = async (): Promise<void> => {
    for (let isLast = false; !isLast; counted++) {
      isLast = isOver;
      await kv.atomic().sum([name], 1n).commit();
    }
  };
  await Promise.all([
    count(),
    disturb().finally(() => {
      isOver = true;
    }),
  ]);
  expect(await kv.get([name])).toMatchObject({ value: { value: counted } });
}

/** Waits until all replicas have converged and three are voters. */
function untilEqual(): Promise<readonly NodeStatus[]> {
  let states: readonly string[] = [];
  return waitUntil({
    what: "all datacenters are equal",
    timeoutMs: TIMEOUT_MS,
    look: async () => {
      const statuses = await Promise.all(admins.map((admin) => admin.getStatus())).catch(() => []);
      states = statuses.map(
        ({ lastIndex, appliedIndex, stateDigest, leader }) => `${lastIndex} ${appliedIndex} ${stateDigest} ${leader}`,
      );
      const voters = statuses.filter(({ role, leader }) => role !== "learner" && leader !== null);
      return new Set(states).size === 1 && voters.length === 3 ? statuses : undefined;
    },
    describeState: () => states.join(", "),
  });
}

/** Lag as the datacenters themselves measure it, each by its own clock. */
async function measure(measurements: Measurements): Promise<void> {
  await Promise.all(admins.map((admin) => admin.takeFigures({ reset: true })));
  await Promise.all(
    [FRANKFURT, SINGAPORE].map(async (region) => {
      measurements.add(`write from ${region}`, await medianMsOf(() => clientIn(region).set(["single"], region)));
      measurements.add(`strong read from ${region}`, await medianMsOf(() => clientIn(region).get(["single"])));
    }),
  );
  const taken = await Promise.all(admins.map((admin) => admin.takeFigures({ reset: true })));
  for (const { datacenter, replicationLag } of taken.filter(({ region }) => region !== VIRGINIA)) {
    const lag = new DurationHistogram();
    lag.addEncoded(replicationLag);
    measurements.add(`lag at ${datacenter}`, lag.percentileMs(50));
  }
}

async function medianMsOf(work: () => Promise<unknown>): Promise<number> {
  const tookMs: number[] = [];
  while (tookMs.length < SAMPLES) {
    const startMs = performance.now();
    await work();
    tookMs.push(performance.now() - startMs);
  }
  return medianOf(tookMs) ?? Number.NaN;
}
