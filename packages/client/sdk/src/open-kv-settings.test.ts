// How openKv() combines its options, the settings of a URL and the environment, and what it passes to the backend.
import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { realTime } from "@kvorum/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { Kv } from "./kv.ts";
import { type OpenKvOptions, type OpenStore, openKv, openKvUnredirected, openKvWith } from "./open-kv.ts";
import { redirectStores } from "./store-redirect.ts";
import { NODE_REGION, serveNode, serveUrl } from "./testing/loopback-node.ts";
import { MemorySubmitter } from "./testing/memory-submitter.ts";

const IN_URL = { region: "asia-east2", database: "shop", consistency: "eventual" };

const createOpenStore = () => vi.fn<OpenStore>(async () => new MemorySubmitter());

/** The operation that `get` submits. A store in memory executes it, since the node on loopback has none. */
async function readOf(kv: Kv): Promise<unknown> {
  const memory = new MemorySubmitter();
  vi.spyOn(Kv.partsOf(kv).submitter, "submit").mockImplementation((operation) => memory.submit(operation));
  await kv.get(["a"]);
  return memory.operations[0];
}

const PRECEDENCE = [
  ["apply without options", {}, { region: "asia-east2", level: "eventual" }],
  [
    "yield to the options",
    { region: "us-west1", consistency: "strong", database: "shop" },
    { region: "us-west1", level: "strong" },
  ],
] as const;

for (const form of ["kvorum://", "KV Connect"]) {
  test.for(PRECEDENCE)(`openKv: the settings of a ${form} URL %s`, async ([, options, { region, level }]) => {
    const node = await serveNode();
    const url =
      form === "kvorum://"
        ? `kvorum://${node.address}?${new URLSearchParams(IN_URL)}`
        : await serveUrl(node, () => IN_URL);
    using kv = await openKv(url, { ...options, accessToken: "secret", timeoutMs: 40_000 });
    expect(await readOf(kv)).toMatchObject({ consistency: { level }, database: "shop", timeoutMs: 40_000 });
    expect(node.calls[0]).toMatchObject({ "kvorum-client-region": region, authorization: "Bearer secret" });
  });
}

test("openKv: without settings, reads are strong, and the client is in the region of its address", async () => {
  const node = await serveNode();
  using kv = await openKv(node.address, { database: "orders" });
  expect(await readOf(kv)).toMatchObject({ consistency: { level: "strong" }, database: "orders", timeoutMs: 5_000 });
  expect(node.calls.at(-1)).toMatchObject({ "kvorum-client-region": NODE_REGION });
});

test("openKv: a second database is refused, and the error names both and the URL, also one from KVORUM_KV_PATH", async () => {
  const node = await serveNode();
  const url = `kvorum://${node.address}?database=shop`;
  await expect(openKv(url, { database: "orders" })).rejects.toThrow(url);
  vi.stubEnv("KVORUM_KV_PATH", url);
  await expect(openKv(undefined, { database: "orders" })).rejects.toThrow(/"shop".*"orders".*kvorum:\/\/127/);
  expect(node.calls).toEqual([]);
});

test.for(['{"consistency":"weak"}', '{"database":"a b"}', '{"timeoutMs":0}', '{"region":"Mars!"}', '{"signal":true}'])(
  "openKv: %s is refused before a store is opened",
  async (json) => {
    const openStore = createOpenStore();
    await expect(openKvWith(openStore, ":memory:", JSON.parse(json))).rejects.toThrow(TypeError);
    expect(openStore).not.toHaveBeenCalled();
  },
);

test("openKv: a quoted value is not taken for the path of a new store", async () => {
  const openStore = createOpenStore();
  await expect(openKvWith(openStore, '"data"', {})).rejects.toThrow(TypeError);
  expect(openStore).not.toHaveBeenCalled();
});

test.for([
  ["./data", false, { kind: "folder", directory: "./data" }],
  ["./data", true, { kind: "folder", directory: resolve("data") }],
  [":memory:", true, { kind: "memory" }],
] as const)(
  "openKv: %s with lazy: %s is opened by the engine, a lazy path as of the call",
  async ([target, lazy, store]) => {
    const openStore = createOpenStore();
    using kv = await openKvWith(openStore, target, { lazy, timeoutMs: 40_000 });
    expect(openStore).toHaveBeenCalledTimes(lazy ? 0 : 1);
    await kv.get(["a"]);
    expect(openStore).toHaveBeenCalledExactlyOnceWith(store, { timeoutMs: 40_000 });
  },
);

test("openKv: only the reads of a cluster are audited", async () => {
  const options: OpenKvOptions = { audit: true, auditName: "checkout", consistency: "eventual" };
  const isAudited = [];
  for (const target of [":memory:", "./data", (await serveNode()).address]) {
    using kv = await openKvWith(createOpenStore(), target, options);
    isAudited.push(JSON.stringify(await readOf(kv)).includes("checkout"));
  }
  expect(isAudited).toEqual([false, false, true]);
});

test("openKv: a store that opens after the call was cancelled is closed", async () => {
  const cancelling = new AbortController();
  const store = Promise.withResolvers<MemorySubmitter>();
  const opening = openKvWith(() => store.promise, ":memory:", cancelling);
  cancelling.abort(new Error("no longer needed"));
  await expect(opening).rejects.toThrow("no longer needed");
  const submitter = new MemorySubmitter();
  const close = vi.spyOn(submitter, "close");
  store.resolve(submitter);
  await new Promise(setImmediate);
  expect(close).toHaveBeenCalled();
});

test("openKv: a redirected client keeps its settings, and kvorum's own clients are not redirected", async () => {
  const node = await serveNode();
  const redirect = vi.fn(async () => ({ submitter: new MemorySubmitter() }));
  redirectStores(redirect, redirect);
  onTestFinished(() => redirectStores(() => undefined));
  const url = `kvorum://${node.address}?consistency=eventual`;
  using redirected = await openKv(url, { database: "orders", timeoutMs: 40_000 });
  expect(await readOf(redirected)).toMatchObject({ consistency: { level: "eventual" }, timeoutMs: 40_000 });
  expect(node.calls).toEqual([]);
  using own = await openKvUnredirected(url);
  expect(own.connectedDatacenter).toBe(`${NODE_REGION}-a`);
  expect(redirect).toHaveBeenCalledExactlyOnceWith(url, "orders");
});

test("openKv: the option tls is refused for an http:// URL, whatever its path", async () => {
  const url = `${await serveUrl(await serveNode())}/https:`;
  await expect(openKv(url, { tls: {} })).rejects.toMatchObject({
    name: "TypeError",
    message: expect.stringContaining(url),
  });
});

const SELF_SIGNED = "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1";

test("openKv: behind an https:// URL, gRPC has no TLS only if the node says so and the options do not ask for it", async ({
  skip,
}) => {
  const { status, stdout: pem } = spawnSync("openssl", SELF_SIGNED.split(" "), { encoding: "utf8" });
  skip(status !== 0, "needs openssl");
  vi.stubEnv("KVORUM_TLS_CA", pem);
  for (const { saysTls, options, scheme } of [
    { saysTls: true, options: {}, scheme: "https" },
    { saysTls: false, options: {}, scheme: "http" },
    { saysTls: false, options: { tls: {} }, scheme: "https" },
  ]) {
    const node = await serveNode(scheme === "https" ? pem : undefined);
    (await openKv(await serveUrl(node, () => ({ tls: saysTls }), pem), options)).close();
    expect(node.calls[0]).toMatchObject({ ":scheme": scheme });
  }
});

test("openKv: a node's refusal is passed on without advice about the URL's addresses", async () => {
  const node = await serveNode();
  node.respond = (stream) =>
    stream.respond(
      { "grpc-status": "16", "grpc-message": "expired", "kvorum-code": "unauthenticated" },
      { endStream: true },
    );
  await expect(openKv(await serveUrl(node))).rejects.toMatchObject({ code: "unauthenticated", message: "expired" });
});

test("openKv: the time that resolving a URL takes counts against the timeout of the attempt", async () => {
  const node = await serveNode();
  node.respond = () => undefined;
  const { nowMs } = realTime;
  const timeoutMs = 600_000;
  const cancelling = new AbortController();
  let attempts = 0;
  vi.spyOn(realTime, "nowMs").mockImplementation(() => nowMs() + (attempts + 1) * timeoutMs);
  const url = await serveUrl(node, () => {
    if (++attempts === 2) {
      cancelling.abort(new Error("a second attempt"));
    }
    return {};
  });
  await expect(openKv(url, { timeoutMs, signal: cancelling.signal })).rejects.toThrow("a second attempt");
});
