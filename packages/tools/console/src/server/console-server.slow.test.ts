import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Cluster } from "@kvorum/cluster";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset, type Topology } from "@kvorum/wan";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ApiClient } from "../page/api/api-client.ts";
import { LiveChannel } from "../page/live-channel.ts";
import { HEARD_AT_HEADER } from "../protocol/api.ts";
import { SILENCE_MS_MAX } from "../protocol/limits.ts";
import type { Update } from "../protocol/update.ts";
import type { UserAction } from "../protocol/user-action.ts";
import { type RunningConsole, startConsole } from "./console-server.ts";
import { COMMAND_BYTES_MAX } from "./limits.ts";

const SINGAPORE = "asia-southeast1";
const CUT_OFF: UserAction = { kind: "fault", action: { kind: "partition", a: SINGAPORE, b: null, oneWay: false } };

let cluster: Cluster;
/** The number of status requests to the cluster. */
let dotStyles = 0;
let shown: RunningConsole;

beforeAll(async () => {
  const topology = findPreset("deploy") as Topology;
  const emulated = await createSimCluster({ topology, seed: 7, regionLeaseMs: null, time: "real" });
  cluster = {
    ...emulated,
    status: () => {
      dotStyles += 1;
      return emulated.status();
    },
  };
  shown = await startConsole({ cluster, port: null, onMessage: () => {} });
});
afterAll(async () => {
  await shown[Symbol.asyncDispose]();
  await cluster.close();
});

interface Asked {
  readonly path: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** Sends a raw request, which unlike a browser's can set any header. */
async function ask({ path, method = "GET", headers = {}, body }: Asked) {
  const { hash } = new URL(shown.url);
  const asking = request(new URL(path, shown.url), {
    method,
    // A separate connection, since the server closes one after an oversized command.
    agent: false,
    headers: { authorization: `Bearer ${hash.slice(1)}`, ...headers },
  });
  asking.end(body);
  const [answer] = (await once(asking, "response")) as [IncomingMessage];
  return { status: answer.statusCode, headers: answer.headers, text: await text(answer) };
}

function send(body: string, headers: Readonly<Record<string, string>> = {}) {
  return ask({ path: "/api/wishes", method: "POST", body, headers });
}

/** Opens a page until the test ends, and collects its updates. */
function openPage(url = shown.url) {
  const channel = new LiveChannel(new ApiClient(new URL(url)), crypto.randomUUID());
  const published: Update[] = [];
  const waiting = new Set<() => void>();
  const close = channel.listen((updates) => {
    published.push(...updates);
    for (const check of waiting) {
      check();
    }
  });
  onTestFinished(close);
  const until = <Kind extends Update["kind"]>(
    kind: Kind,
    isMeant: (updates: Extract<Update, { kind: Kind }>) => boolean = () => true,
  ): Promise<Extract<Update, { kind: Kind }>> =>
    new Promise((resolve) => {
      const check = (): void => {
        const found = published.find((updates): updates is Extract<Update, { kind: Kind }> => {
          return updates.kind === kind && isMeant(updates as Extract<Update, { kind: Kind }>);
        });
        if (found !== undefined) {
          waiting.delete(check);
          resolve(found);
        }
      };
      waiting.add(check);
      check();
    });
  return { channel, published, until };
}

test("console: the cluster is not polled while no page is open", () => {
  expect(dotStyles).toBe(0);
});

test("console: a page sees another page's earlier actions", async () => {
  const first = openPage();
  first.channel.send({ kind: "act", act: CUT_OFF });
  await first.until("event", ({ event }) => event.kind === "ended");
  const later = openPage();
  const { world } = await later.until("world");
  expect(world.topology.name).toBe("deploy");
  expect(later.published.indexOf(await later.until("event", ({ event }) => event.kind === "acted"))).toBeGreaterThan(0);
  const { scene } = await later.until("scene", (updates) => updates.scene.links.some((link) => link.partitioned));
  expect(scene.links).toMatchObject([{ from: SINGAPORE, to: null, bothWays: true }]);
});

test.each([
  ["no JSON", "{", /JSON/],
  ["no act", '{"kind":"act","act":{"kind":"explode"}}', /act/],
  [
    "a region that is none",
    '{"kind":"act","act":{"kind":"fault","action":{"kind":"kill","datacenters":["<b>"]}}}',
    /<b>/,
  ],
  ["the time of a running cluster", '{"kind":"speed","speed":2}', /only actions/],
])("console: a wrong command is told what is wrong: %s", async (_, body, message) => {
  const refused = await send(body);
  expect(refused).toMatchObject({ status: 400, text: expect.stringMatching(message) });
  expect(refused.headers["content-type"]).toMatch(/^text\/plain/);
});

test("console: a command may be as long as a scenario, and no longer", async () => {
  expect(await send(" ".repeat(COMMAND_BYTES_MAX + 1))).toMatchObject({ status: 413 });
});

test("console: a page that sends an invalid command sees it among its records", async () => {
  const { channel, until } = openPage();
  const act: UserAction = { kind: "fault", action: { kind: "loss", a: SINGAPORE, b: null, percent: 101 } };
  channel.send({ kind: "act", act });
  const { event } = await until("event", (updates) => updates.event.kind === "ended" && updates.event.id < 0);
  expect(event).toMatchObject({ outcome: { kind: "failed", message: expect.stringContaining("percent") } });
});

test("console: a command expires with the update that its page had last heard", async () => {
  const body = JSON.stringify({ kind: "act", act: CUT_OFF });
  expect(await send(body, { [HEARD_AT_HEADER]: `${-SILENCE_MS_MAX}` })).toMatchObject({ status: 503 });
});

test("console: updates and commands require the URL's token", async () => {
  const headers = { authorization: "Bearer guessed" };
  expect(await ask({ path: "/api/news", headers })).toMatchObject({ status: 401 });
  expect(await send(JSON.stringify({ kind: "act", act: CUT_OFF }), headers)).toMatchObject({ status: 401 });
});

test("console: a foreign host name for this machine is refused, and so is a page of another origin", async () => {
  const { host, port } = new URL(shown.url);
  const act = JSON.stringify({ kind: "act", act: { kind: "stop_run" } });
  expect(await send(act, { host: `rebound.example:${port}` })).toMatchObject({ status: 403 });
  expect(await send(act, { origin: "http://localhost:3000" })).toMatchObject({ status: 403 });
  expect(await send(act, { origin: "null" })).toMatchObject({ status: 403 });
  expect(await send(act, { origin: `http://${host}` })).toMatchObject({ status: 202 });
  expect(await send(act, { host: `localhost:${port}`, origin: `http://localhost:${port}` })).toMatchObject({
    status: 202,
  });
});

test("console: the page may contact only its own server, cannot be framed, and sends no referrer", async () => {
  const { headers } = await ask({ path: "/api/news", headers: { authorization: "" } });
  expect(headers["content-security-policy"]).toBe(
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; worker-src 'self'; " +
      "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  );
  expect(headers).toMatchObject({
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
    "x-frame-options": "DENY",
  });
});

test("console: a busy port falls back to another, unless it was requested explicitly", async () => {
  const second = await startConsole({ cluster, port: null, onMessage: () => {} });
  onTestFinished(() => second[Symbol.asyncDispose]());
  expect(new URL(second.url).port).not.toBe(new URL(shown.url).port);
  const port = Number(new URL(second.url).port);
  await expect(startConsole({ cluster, port, onMessage: () => {} })).rejects.toMatchObject({ code: "port_busy" });
});

test("console: a page receives the results of a CLI scenario, although the command exits with it", async () => {
  const ending = await startConsole({ cluster, port: null, onMessage: () => {} });
  const { until } = openPage(ending.url);
  await until("scene");
  ending.scenarios.begin("a trace");
  ending.scenarios.end({ checks: [] });
  await ending[Symbol.asyncDispose]();
  const { scene } = await until("scene", (updates) => updates.scene.run !== null);
  expect(scene.run).toMatchObject({ title: "a trace", step: "done", fraction: 1 });
});

test("console: a page learns that its console has exited, and its clock stops", async () => {
  const ending = await startConsole({ cluster, port: null, onMessage: () => {} });
  const { until } = openPage(ending.url);
  await until("scene");
  await ending[Symbol.asyncDispose]();
  expect((await until("time", ({ time }) => time.speed === 0)).time.atMs).toBeGreaterThan(0);
  expect((await until("disconnected")).connection).toBe("lost");
});

test("console: an exiting console accepts no command on a connection that is still open", async () => {
  const ending = await startConsole({ cluster, port: null, onMessage: () => {} });
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const headers = { authorization: `Bearer ${new URL(ending.url).hash.slice(1)}` };
  const [updates] = await once(request(new URL("/api/news", ending.url), { agent, headers }).end(), "response");
  const closed = ending[Symbol.asyncDispose]();
  await text(updates);
  const command = request(new URL("/api/wishes", ending.url), { agent, headers, method: "POST" });
  command.end(JSON.stringify({ kind: "act", act: { kind: "stop_run" } }));
  await expect(once(command, "response")).rejects.toMatchObject({ code: expect.stringMatching(/^ECONN/) });
  await closed;
});

test.for(["", "#old-token", "#%20"])(
  "console: a page with the token '%s' learns that it is refused",
  async (fragment) => {
    const { until } = openPage(new URL(`/${fragment}`, shown.url).href);
    expect((await until("disconnected")).connection).toBe("refused");
  },
);
