// A real node's Prometheus metrics, and deploy/observability checked against them.
import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { askHttps } from "../security/https.ts";

const DIRECTORY = join(import.meta.dirname, "../../../deploy/observability");
const TOPOLOGY = {
  name: "one",
  primaryRegion: "us-east4",
  regions: [{ region: "us-east4", datacenters: ["virginia"] }],
};
/** These violate Prometheus naming conventions. Ours are kept for compatibility, and the client library names the others. */
const EXEMPT_NAMES =
  /^(?:kvorum_(?:quorum|(?:ship|durable|replication)_lag|staleness|(?:freshness|rpo_exposure)_age)_ms|nodejs_active_\w+_total) /;

const read = (file: string): string => readFileSync(join(DIRECTORY, file), "utf8");
const alerts: readonly { alert: string; expr: string }[] = parse(read("alerts.yaml")).groups[0].rules;
const panels: readonly { targets?: { expr: string }[] }[] = JSON.parse(read("dashboard.json")).panels;
const expressions = [...alerts, ...panels.flatMap(({ targets = [] }) => targets)].map(({ expr }) =>
  expr.replaceAll("$__rate_interval", "1m"),
);

const lacksPromtool = promtool(["--version"]).status !== 0;
const NO_PROMTOOL = "promtool is not on the PATH; Debian has it in the package prometheus";

let cluster: ProtectedCluster;
let scrape: string;

beforeAll(async () => {
  cluster = await ProtectedCluster.start({ topology: TOPOLOGY });
  await using kv = await openKv(cluster.addressOf("virginia"), { ...cluster.access, database: "private-name" });
  await kv.set(["private-key"], 1);
  await kv
    .atomic()
    .check({ key: ["private-key"], versionstamp: null })
    .commit();
  await kv.get(["private-key"], { consistency: "eventual" });
  const url = `https://${cluster.addressOf("virginia", "httpPort")}/metrics`;
  await askHttps(url, { ...cluster.access, accessToken: "private-token" });
  scrape = (await askHttps(url, cluster.access)).body;
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

function promtool(words: readonly string[], input = ""): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync("promtool", words, { cwd: DIRECTORY, input, encoding: "utf8" });
  return { status, printed: `${stdout}${stderr}`.trim() };
}

test("metrics: they report activity and node health, and name no database, key or token", () => {
  const expiresAtMs = Date.parse(new X509Certificate(cluster.secret("virginia.crt")).validTo);
  expect(scrape.split("\n")).toEqual(
    expect.arrayContaining([
      'kvorum_operations_total{operation="commit",outcome="ok"} 1',
      'kvorum_operations_total{operation="commit",outcome="check_failed"} 1',
      'kvorum_operation_duration_seconds_count{operation="eventual_read"} 1',
      'kvorum_access_refused_total{code="unauthenticated"} 1',
      'kvorum_node_info{cluster_id="ours",datacenter="virginia",region="us-east4"} 1',
      `kvorum_certificate_expiration_timestamp_seconds ${expiresAtMs / 1_000}`,
      "kvorum_has_leader 1",
      "kvorum_is_fenced 0",
      "kvorum_is_diverged 0",
      "kvorum_is_disk_full 0",
    ]),
  );
  expect(scrape).not.toContain("private-");
});

test("dashboard and alerts: they name only metrics that a node exports", () => {
  const exported = ["up", ...(scrape.match(/(?<=^# TYPE )\w+(?= gauge| counter)|^\w+/gm) ?? [])];
  const notMetrics = /#.*|\{[^}]*\}|\b(?:by|on) \([^)]*\)|\w+\(|\b(?:sum|min|max|and|or|offset|group_left)\b/g;
  const named = expressions.flatMap((expression) => expression.replace(notMetrics, " ").match(/\b[a-z]\w*/g) ?? []);
  expect(named.length).toBeGreaterThanOrEqual(expressions.length);
  expect(named.filter((name) => !exported.includes(name))).toEqual([]);
});

test("alerts: each has a unit test", () => {
  expect(alerts.filter(({ alert }) => !read("alerts.test.yaml").includes(`alertname: ${alert}\n`))).toEqual([]);
});

test("promtool: it objects to the exempt names only", ({ skip }) => {
  skip(lacksPromtool, NO_PROMTOOL);
  const objections = promtool(["check", "metrics"], scrape).printed.split("\n");
  expect(objections.filter((line) => !EXEMPT_NAMES.test(line))).toEqual([]);
});

test("promtool: the rules are valid, and every expression of the dashboard parses", ({ skip }) => {
  skip(lacksPromtool, NO_PROMTOOL);
  const rules = expressions.map((expr, number) => ({ record: `expression:${number}`, expr }));
  writeFileSync(cluster.path("all.yaml"), JSON.stringify({ groups: [{ name: "all", rules }] }));
  const { status, printed } = promtool(["check", "rules", "alerts.yaml", cluster.path("all.yaml")]);
  expect(status, printed).toBe(0);
});

test("promtool: the alerts fire when they should", ({ skip }) => {
  skip(lacksPromtool, NO_PROMTOOL);
  const { status, printed } = promtool(["test", "rules", "alerts.test.yaml"]);
  expect(status, printed).toBe(0);
});
