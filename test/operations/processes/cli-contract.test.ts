// The CLI contract on the default cluster of seven processes, in the order of a user session. One command of each kind
// runs as a subprocess, to check its exit code and side effects; the others run in-process.
import { existsSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { mustFindLeader } from "../../support/failover.ts";
import { isAlive, isListening, type UpDocument, Workplace } from "../../support/kvorum.ts";
import { STATUS_WAIT_MS_MAX } from "../../support/live-status.ts";
import { ask, runInProcess } from "../../support/run-in-process.ts";
import { waitUntil } from "../../support/wait-until.ts";

interface GetDocument {
  readonly key: unknown;
  readonly value: unknown;
  readonly versionstamp: string | null;
  readonly provenance: {
    readonly region: string;
    readonly datacenter: string;
    readonly versionstamp: string;
    readonly ageMs: number;
    readonly strong: boolean;
  };
}

interface StatusDocument {
  readonly leader: string | null;
  readonly term: number;
  readonly epoch: number;
  readonly primaryRegion: string;
  readonly datacenters: readonly {
    readonly datacenter: string;
    readonly role: string | null;
    readonly up: boolean;
    readonly appliedIndex: number | null;
    readonly stateDigest: string | null;
  }[];
}

interface ListDocument {
  readonly entries: readonly { readonly key: readonly unknown[]; readonly value: unknown }[];
  readonly cursor: string;
}

const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  cluster = await workplace.json<UpDocument>("up", "--detach", "--seed", "7");
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

/** Polls the region's local replica until `isFresh`. */
function eventually(key: string, region: string, isFresh: (found: GetDocument) => boolean): Promise<GetDocument> {
  return waitUntil({
    what: `${key} in ${region} is fresh`,
    timeoutMs: STATUS_WAIT_MS_MAX,
    look: async () => {
      const found = await ask<GetDocument>(workplace, "get", key, "--region", region, "--consistency", "eventual");
      return isFresh(found) ? found : undefined;
    },
  });
}

test("up --detach: names seven datacenters in three regions, with one leader", () => {
  const { accessToken, kvConnect } = cluster;
  expect(accessToken).toMatch(/^[\w-]{22}$/);
  for (const region of ["us-east4", "asia-southeast1", "europe-west4"]) {
    const { url, eventualUrl } = kvConnect[region] ?? {};
    expect(url).toMatch(new RegExp(`^http://127\\.0\\.0\\.1:\\d+/${region}$`));
    expect(eventualUrl).toBe(`${url}/eventual`);
  }
  expect(cluster.datacenters.map(({ datacenter }) => datacenter)).toEqual([
    "us-east4-a",
    "us-east4-b",
    "us-east4-c",
    "europe-west3-a",
    "europe-west3-b",
    "asia-southeast1-a",
    "asia-southeast1-b",
  ]);
  const roles = cluster.datacenters.map(({ role }) => role).sort();
  expect(roles).toEqual(["follower", "follower", "leader", "learner", "learner", "learner", "learner"]);
  expect(cluster.datacenters.every(({ pid }) => isAlive(pid))).toBe(true);
});

test("set and get: a typed value comes back from another continent with its provenance", async () => {
  const set = await workplace.json<{ ok: boolean; versionstamp: string }>("set", '["user",1]', '{"name":"Ada","n":1n}');
  expect(set).toMatchObject({ ok: true, versionstamp: expect.stringMatching(/^[0-9a-f]{20}$/) });
  const found = await eventually('["user",1]', "asia-southeast1", ({ versionstamp }) => versionstamp !== null);
  expect(found).toMatchObject({
    key: ["user", 1],
    value: { name: "Ada", n: { $bigint: "1" } },
    versionstamp: set.versionstamp,
    provenance: { region: "asia-southeast1", strong: false },
  });
  const strong = await workplace.json<GetDocument>("get", '["user",1]', "--region", "europe-west4");
  expect(strong.provenance).toMatchObject({ region: "us-east4", strong: true, ageMs: 0 });
});

test("get: an absent key is null, and no error", async () => {
  const found = await ask<GetDocument>(workplace, "get", '["nobody"]');
  expect(found).toMatchObject({ key: ["nobody"], value: null, versionstamp: null });
});

test("list and delete: a page, its cursor, and a deleted key", async () => {
  await ask(workplace, "set", '["page",1]', "1");
  await ask(workplace, "set", '["page",2]', '{"$bytes":"AQI="}');
  const first = await ask<ListDocument>(workplace, "list", '["page"]', "--limit", "1");
  expect(first.entries).toMatchObject([{ key: ["page", 1], value: 1 }]);
  const second = await ask<ListDocument>(workplace, "list", '["page"]', "--cursor", first.cursor);
  expect(second.entries).toMatchObject([{ key: ["page", 2], value: { $bytes: "AQI=" } }]);
  expect(await ask(workplace, "delete", '["page",1]')).toMatchObject({ ok: true });
  const rest = await ask<ListDocument>(workplace, "list", '["page"]', "--reverse");
  expect(rest.entries.map(({ key }) => key)).toEqual([["page", 2]]);
});

test("list and sum: a wildcard and an operand of another type get advice", async () => {
  await ask(workplace, "set", '["user:1"]', "10");
  expect((await runInProcess(workplace, "list", '["user:*"]')).stderr).toContain("without wildcards");
  expect((await runInProcess(workplace, "sum", '["user:1"]', "1")).stderr).toContain("1 --number");
});

test("status: every datacenter is up, and replicas at the same index have the same state", async () => {
  const status = await ask<StatusDocument>(workplace, "status");
  expect(status).toMatchObject({ epoch: 0, primaryRegion: "us-east4", leader: expect.stringMatching(/^us-east4-/) });
  expect(status.datacenters.every(({ up }) => up)).toBe(true);
  const digests = Map.groupBy(status.datacenters, ({ appliedIndex }) => appliedIndex);
  for (const group of digests.values()) {
    expect(new Set(group.map(({ stateDigest }) => stateDigest)).size).toBe(1);
  }
});

test("leader and branch list: show the leader, its term, and no quarantined branch", async () => {
  const leader = await mustFindLeader(workplace);
  expect(await ask(workplace, "leader")).toMatchObject({ leader, region: "us-east4", epoch: 0, before: leader });
  expect(await ask(workplace, "branch", "list")).toEqual({ branches: [] });
});

test("links: every ordered pair is measured, none faster than it is configured", { tags: ["full"] }, async () => {
  interface LinksDocument {
    readonly wanEnabled: boolean;
    readonly links: readonly { from: string; to: string; configuredRttMs: number; measuredRttMs: number }[];
  }
  const { wanEnabled, links } = await ask<LinksDocument>(workplace, "links");
  expect(wanEnabled).toBe(true);
  expect(links.length).toBe(7 * 6);
  // 1 ms: the coarse timers may fire half a millisecond early each way.
  expect(links.filter(({ configuredRttMs, measuredRttMs }) => measuredRttMs < configuredRttMs - 1)).toEqual([]);
});

test("get: a session resumes from the bookmark of a write in another region, and a bounded read is within its bound", async () => {
  const { bookmark } = await ask<{ bookmark: string }>(workplace, "set", '["cart"]', '"book"', "--region", "us-east4");
  const inAsia = ["get", '["cart"]', "--region", "asia-southeast1", "--consistency"];
  const found = await ask<GetDocument & { bookmark: string }>(workplace, ...inAsia, "session", "--bookmark", bookmark);
  expect(found.value).toBe("book");
  const again = await ask<GetDocument>(workplace, ...inAsia, "session", "--bookmark", found.bookmark);
  expect(again.value).toBe("book");
  const bounded = await ask<GetDocument>(workplace, ...inAsia, "bounded", "--max-staleness", "0");
  expect(bounded).toMatchObject({ value: "book", provenance: { region: "us-east4" } });
});

test("fault partition: the partitioned region serves stale values, and fresh ones after the heal", async () => {
  await ask(workplace, "set", '["flag"]', '"old"');
  await eventually('["flag"]', "asia-southeast1", ({ value }) => value === "old");
  await ask(workplace, "fault", "partition", "asia-southeast1");
  await ask(workplace, "set", '["flag"]', '"new"');
  // A subprocess: over a healthy link, the value would have arrived during its startup.
  const stale = await workplace.json<GetDocument>(
    "get",
    '["flag"]',
    "--region",
    "asia-southeast1",
    "--consistency",
    "eventual",
  );
  expect(stale).toMatchObject({ value: "old", provenance: { region: "asia-southeast1" } });
  expect(await ask(workplace, "fault", "heal")).toMatchObject({ ok: true, active: [] });
  const fresh = await eventually('["flag"]', "asia-southeast1", ({ value }) => value === "new");
  expect(fresh.value).toBe("new");
});

// Writes during the election are checked by sdk-on-a-cluster.test.ts and chaos/failover-time.test.ts.
test("fault kill and restart: another voter leads, and the killed one returns as a follower", async () => {
  const leader = await mustFindLeader(workplace);
  await workplace.json("fault", "kill", leader);
  expect(await mustFindLeader(workplace)).not.toBe(leader);
  await workplace.json("fault", "restart", leader);
  const { datacenters } = await ask<StatusDocument>(workplace, "status");
  expect(datacenters.find(({ datacenter }) => datacenter === leader)).toMatchObject({ up: true, role: "follower" });
});

test("fault pause and resume: a paused datacenter is down, then up with the WAN changes that it missed", {
  tags: ["full"],
}, async () => {
  await ask(workplace, "fault", "pause", "europe-west3-a");
  const paused = await ask<StatusDocument>(workplace, "status");
  expect(paused.datacenters.find(({ datacenter }) => datacenter === "europe-west3-a")?.up).toBe(false);
  await ask(workplace, "fault", "slow", "us-east4", "europe-west3", "--rtt", "120");
  await ask(workplace, "fault", "resume", "europe-west3-a");
  const { links } = await ask<{ links: readonly { from: string; to: string; configuredRttMs: number }[] }>(
    workplace,
    "links",
  );
  const slowed = links.filter(({ from, to }) => from === "europe-west3-a" && to.startsWith("us-east4"));
  expect(slowed.map(({ configuredRttMs }) => configuredRttMs)).toEqual([120, 120, 120]);
  await ask(workplace, "fault", "heal", "europe-west3");
});

test("usage: an invalid command prints the error and exits with 2", async () => {
  const wrong = [
    ["status", "--no-such-flag"],
    ["get", "not json"],
    ["get", '["a"]', "--consistency", "sometimes"],
    ["get", '["a"]', "--consistency", "bounded"],
    ["get", '["a"]', "--max-staleness", "10"],
    ["get", '["a"]', "--consistency", "session", "--bookmark", "yesterday"],
    ["list", "--bookmark", "0:1"],
    ["list", "--cursor", "a/b"],
    ["set", '["a"]', '{"$bigint":"x"}'],
    ["fault", "kill", "nowhere"],
    ["fault", "partition", "nowhere"],
    ["up", "--topology", "no-such-topology"],
    ["up", "--region-lease", "sometimes"],
    ["up", "--log-kept", "1"],
    ["failover"],
    ["failover", "--to", "nowhere"],
    ["failover", "--to", "us-east4"],
    ["failover", "--to", "europe-west3", "--primary-down"],
    ["leader", "--to", "nowhere"],
    ["leader", "--to", "europe-west3-a"],
    ["datacenter", "add", "us-east4-d"],
    ["datacenter", "add", "us-east4-d", "--region", "the-moon"],
    ["datacenter", "add", "us-east4-a", "--region", "us-east4"],
    ["datacenter", "remove", "nowhere"],
    ["datacenter", "remove", "us-east4-a"],
    ["branch", "show", "epoch-9-after-9"],
    ["branch", "apply"],
    ["fault", "wipe", "nowhere"],
  ];
  const results = [await workplace.run("no-such-command", "--json")];
  for (const words of wrong) {
    results.push(await runInProcess(workplace, ...words, "--json"));
  }
  expect(results.map(({ exitCode }) => exitCode)).toEqual(results.map(() => 2));
  for (const { stdout } of results) {
    expect(JSON.parse(stdout)).toHaveProperty("error.message");
  }
});

test("down: leaves no process, port or directory, and is idempotent", async () => {
  const down = await workplace.json<{ clusters: readonly { stopped: readonly string[]; killed: readonly string[] }[] }>(
    "down",
  );
  expect(down.clusters).toMatchObject([{ killed: [] }]);
  expect(down.clusters[0]?.stopped.length).toBe(7);
  const addresses = cluster.datacenters.flatMap(({ grpc, http }) => [grpc, http.replace("http://", "")]);
  expect(await Promise.all(addresses.map(isListening))).toEqual(addresses.map(() => false));
  expect(cluster.datacenters.filter(({ pid }) => isAlive(pid))).toEqual([]);
  expect(existsSync(cluster.cluster)).toBe(false);
  expect(await workplace.json("down")).toEqual({ ok: true, clusters: [] });
  const { exitCode } = await workplace.run("status");
  expect(exitCode).toBe(3);
});
