// Traces of real processes: two voters, and a learner in another region.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { Metadata } from "@grpc/grpc-js";
import { dial, loadServices } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { encodeMessage } from "../../../packages/server/kv-connect/src/testing/datapath-client.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { Collector, outline } from "./collector.ts";

const TOPOLOGY = {
  name: "three",
  primaryRegion: "us-east4",
  regions: [
    { region: "us-east4", datacenters: ["ashburn", "reston"] },
    { region: "europe-west3", datacenters: ["frankfurt"] },
  ],
};
const CALLER = "00f067aa0ba902b7";
const SET = {
  mutations: [{ key: Buffer.from("026100", "hex"), value: { data: Buffer.of(1), encoding: 3 }, mutationType: 1 }],
};

const collector = new Collector();
let endpoint: string;
let cluster: ProtectedCluster;

beforeAll(async () => {
  endpoint = await collector.listen();
  cluster = await ProtectedCluster.start({
    topology: TOPOLOGY,
    environment: {
      OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${endpoint}/v1/traces`,
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
      OTEL_BSP_SCHEDULE_DELAY: "10",
      OTEL_RESOURCE_ATTRIBUTES: "team=storage",
      KVORUM_LOG_LEVEL: "debug",
    },
  });
  await using kv = await openClient();
  await kv.set(["first"], 1);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await collector[Symbol.asyncDispose]();
});

const randomHex = (bytes: number): string => randomBytes(bytes).toString("hex");

function openClient(accessToken = cluster.access.accessToken): Promise<Kv> {
  const options = {
    ...cluster.access,
    accessToken,
    database: "private-name",
    timeoutMs: 30_000,
  };
  return openKv(cluster.addressOf(leader()), options);
}

function leader(): string {
  return JSON.parse(cluster.logged.findLast((line) => line.includes("leadership_won")) ?? "").datacenter;
}

function replication(indent: string): readonly string[] {
  const stepsOf = (name: string): string => (name === leader() ? "appended flushed committed" : "received flushed");
  return ["ashburn", "frankfurt", "reston"].map((name) => `${indent}replicate @${name} ${stepsOf(name)} applied`);
}

/** Until the test ends. @returns the id of its trace */
function traceThisProgram(): string {
  const traceId = randomHex(16);
  const provider = new TracerProvider({
    idGenerator: { generateTraceId: () => traceId, generateSpanId: () => randomHex(8) },
    spanProcessors: [new SimpleSpanProcessor({ exporter: new OTLPTraceExporter({ url: `${endpoint}/v1/traces` }) })],
  });
  trace.setGlobalTracerProvider(provider);
  onTestFinished(() => {
    trace.disable();
    return provider.shutdown();
  });
  return traceId;
}

/** At the learner, which forwards it. */
async function writeByKvConnect(traceparent: string): Promise<void> {
  const { tls, accessToken } = cluster.access;
  const post = async (url: URL, headers: Record<string, string>, body: string | Uint8Array): Promise<string> => {
    const [response] = await once(
      request(url, { ...tls, method: "POST", headers, agent: false }).end(body),
      "response",
    );
    expect(response.statusCode).toBe(200);
    return await text(response);
  };
  const url = new URL(`https://${cluster.addressOf("frankfurt", "httpPort")}`);
  const { endpoints, token, databaseId } = JSON.parse(
    await post(url, { authorization: `Bearer ${accessToken}` }, '{"supportedVersions":[3]}'),
  );
  const headers = {
    traceparent,
    authorization: `Bearer ${token}`,
    "x-denokv-version": "3",
    "x-denokv-database-id": databaseId,
  };
  const strong = endpoints.find(({ consistency }: { consistency: string }) => consistency === "strong");
  await post(new URL(`${strong.url}/atomic_write`, url), headers, encodeMessage("AtomicWrite", SET));
}

test("traces: a commit of the SDK is followed to every replica, by the wall clock and without its data", async () => {
  await using kv = await openClient();
  const traceId = traceThisProgram();
  const beforeMs = Date.now();
  await kv.set(["private-key"], "private-value");
  const spans = await collector.trace(traceId, 5);
  expect(outline(spans)).toEqual(["commit @client", `  gateway commit @${leader()}`, ...replication("    ")]);
  for (const { startTimeUnixNano, endTimeUnixNano } of spans) {
    expect(Number(startTimeUnixNano) / 1e6).toBeGreaterThan(beforeMs - 100);
    expect(Number(endTimeUnixNano) / 1e6).toBeLessThan(Date.now() + 100);
  }
  expect(collector.received).not.toContain("private-");
  expect(collector.received).not.toContain(cluster.access.accessToken);
});

test("traces: KV Connect takes a traceparent, and a commit that is forwarded has a span at the leader", async () => {
  const traceId = randomHex(16);
  const logged = cluster.untilLogged("frankfurt", new RegExp(`"trace_id":"${traceId}".*operation_answered`));
  await writeByKvConnect(`00-${traceId}-${CALLER}-01`);
  const spans = await collector.trace(traceId, 5);
  expect(outline(spans, CALLER)).toEqual([
    "gateway commit @frankfurt",
    `  leader commit @${leader()}`,
    ...replication("    "),
  ]);
  expect(spans.find(({ parentSpanId }) => parentSpanId === CALLER)).toMatchObject({
    spanId: JSON.parse(await logged).span_id,
    printed: { "service.name": "kvorum", team: "storage", "kvorum.client.source": "kv-connect" },
  });
});

test("traces: one that is not sampled has no spans, and a malformed traceparent does no harm", async () => {
  const [unsampled, sampled] = [randomHex(16), randomHex(16)];
  await writeByKvConnect(`00-${unsampled}-${CALLER}-00`);
  await writeByKvConnect("nonsense");
  await writeByKvConnect(`00-${sampled}-${CALLER}-01`);
  await collector.trace(sampled, 5);
  expect(collector.received).not.toContain(unsampled);
});

test("traces: a unary call of gRPC takes a traceparent", async () => {
  const client = dial(loadServices().Kv, cluster.addressOf("frankfurt"), cluster.access);
  onTestFinished(() => client.close());
  const traceId = randomHex(16);
  const metadata = Metadata.fromHttp2Headers({ traceparent: `00-${traceId}-${CALLER}-01` });
  expect(await new Promise((resolve) => client.listDatabases({}, metadata, resolve))).toBeNull();
  expect(outline(await collector.trace(traceId, 2), CALLER)).toEqual([
    "gateway list_databases @frankfurt",
    `  leader list_databases @${leader()}`,
  ]);
});

test("traces: a failure is in the spans, and in a log line with their id", async () => {
  const { token } = await cluster.json<{ token: string }>("token", "add", "reader", "--rights", "read");
  await using kv = await openClient(token);
  const traceId = traceThisProgram();
  const logged = cluster.untilLogged(leader(), /operation_failed/);
  await expect(kv.set(["a"], 1)).rejects.toMatchObject({ code: "permission_denied" });
  const failed = { status: { code: 2 }, printed: { "error.type": "permission_denied" } };
  expect(await collector.trace(traceId, 2)).toMatchObject([failed, failed]);
  expect(JSON.parse(await logged)).toMatchObject({ trace_id: traceId, outcome: "permission_denied" });
});

test("traces: a node starts its own, flushes them on shutdown, and uses protobuf by default", async () => {
  await cluster.stopNode("frankfurt");
  await cluster.startNode("frankfurt", { OTEL_EXPORTER_OTLP_PROTOCOL: "", OTEL_BSP_SCHEDULE_DELAY: "600000" });
  await writeByKvConnect("");
  await cluster.stopNode("frankfurt", "SIGTERM");
  expect(collector.received).toMatch(/application\/x-protobuf .*gateway commit/s);
});
