// examples/web as two servers in two regions, and the life of a client on that cluster.
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { type OpenKvOptions, openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { WebServer } from "../../support/web-server.ts";

/** So long that no load on the machine is mistaken for it. */
const RTT_MS = 600;
const SERVER = join(REPOSITORY_DIRECTORY, "examples", "web", "server.ts");

const workplace = new Workplace();
const up = () => workplace.json<UpDocument>("up", "--topology", "topology.json", "--detach");
let cluster: UpDocument;
let urls: Readonly<Record<"us-east4" | "europe-west3", string>>;

beforeAll(async () => {
  const links = [{ a: "us-east4", b: "europe-west3", rttMs: RTT_MS }];
  writeFileSync(join(workplace.directory, "topology.json"), JSON.stringify({ ...TOPOLOGY, links }));
  cluster = await up();
  ({ urls } = await workplace.json<{ urls: typeof urls }>("status"));
});

afterAll(() => workplace[Symbol.asyncDispose]());

test("web example: a visitor reads their order in the other region, whatever else a cookie holds, and sees it shipped", async () => {
  const start = (url: string) =>
    WebServer.start([process.execPath, SERVER], workplace.directory, {
      ...process.env,
      KVORUM_KV_PATH: `${url}&database=shop`,
    });
  await using america = await start(urls["us-east4"]);
  await using europe = await start(urls["europe-west3"]);
  const show = (id: string, cookie: string) => fetch(`${europe.url}/orders?id=${id}`, { headers: { cookie } });
  const { id, cookie } = await america.placeOrder();
  expect((await show(id, `theme=dark; ${cookie}`)).status).toBe(200);
  const events = await europe.watchOrder(id, cookie);
  for await (const text of events.values({ preventCancel: true })) {
    if (text.includes('data: "shipped"')) {
      break;
    }
  }
  for (const other of ["", "bookmark=", "bookmark=nonsense", "bookmark=%", "bookmark=0%3A999999999"]) {
    const response = await show(id, other);
    expect(await response.json(), other).toEqual({ state: "shipped", region: "europe-west3" });
    expect(response.headers.get("set-cookie"), other).toMatch(/^bookmark=0%3A\d{1,3};/);
  }
  expect(await Promise.all([america.terminate(), europe.terminate(), Array.fromAsync(events)])).toEqual([0, 0, []]);
  expect([...america.shipped, ...europe.shipped]).toEqual([id]);
});

test("web example: the event stream begins with the visitor's own order, also with a lost bookmark", async () => {
  const start = (url: string) =>
    WebServer.start([process.execPath, SERVER], workplace.directory, {
      ...process.env,
      KVORUM_KV_PATH: `${url}&database=events`,
    });
  await using america = await start(urls["us-east4"]);
  await using europe = await start(urls["europe-west3"]);
  const firstEvent = async (id: string, cookie: string) => {
    for await (const text of await europe.watchOrder(id, cookie)) {
      return text;
    }
    return "no event";
  };
  // The first request opens the client.
  expect(await firstEvent("none", "bookmark=0%3A999999999")).toBe("data: null\n\n");
  const { id, cookie } = await america.placeOrder();
  expect(await firstEvent(id, cookie)).toMatch(/^data: "(placed|shipped)"/);
});

test("openKv: a client is in the region of its URL, or of its addresses if they are in one replica region", async () => {
  const [virginia = "", frankfurt = ""] = cluster.datacenters.map(({ grpc }) => grpc);
  const isDistant = async (target: string, options?: OpenKvOptions): Promise<boolean> => {
    using kv = await openKv(target, { timeoutMs: 30_000, ...options });
    let fastestMs = Number.POSITIVE_INFINITY;
    for (let i = 0; i < 3; i++) {
      const startedAtMs = performance.now();
      await kv.get(["a"]);
      fastestMs = Math.min(fastestMs, performance.now() - startedAtMs);
    }
    return fastestMs > RTT_MS * 0.9;
  };
  const distant = [frankfurt, frankfurt.replace("127.0.0.1", "localhost"), `kvorum://${virginia}?region=europe-west3`];
  const near = [virginia, `${virginia},${frankfurt}`, `kvorum://${frankfurt}?region=us-east4`];
  const results = await Promise.all([...distant, ...near].map((target) => isDistant(target)));
  expect(results).toEqual([true, true, true, false, false, false]);
  expect(await isDistant(urls["europe-west3"], { region: "us-east4" })).toBe(false);
});

test("openKv: clients that have only the primary region's address read from that region", async () => {
  const regionOfRead = async (): Promise<string> => {
    using kv = await openKv(cluster.datacenters[0]?.grpc, { timeoutMs: 30_000 });
    return (await kv.get(["a"], { consistency: "eventual" })).provenance.region;
  };
  expect(new Set(await Promise.all(Array.from({ length: 10 }, regionOfRead)))).toEqual(new Set(["us-east4"]));
});

test("web example: withSession adds its cookie to responses whose headers are immutable", async () => {
  const program = `import { withSession } from ${JSON.stringify(pathToFileURL(join(SERVER, "..", "session.ts")))};
    const responses = [Response.redirect("http://shop.test/next", 303), await fetch("data:,text"), Response.error()];
    for (const response of responses) {
      const sent = await withSession(new Request("http://shop.test"), async () => response);
      console.log(sent.status, sent.headers.get("location"), sent.headers.getSetCookie().length, await sent.text());
    }`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, KVORUM_KV_PATH: ":memory:", NO_COLOR: "1", FORCE_COLOR: undefined },
  });
  expect(stdout).toBe("303 http://shop.test/next 1 \n200 null 1 text\n0 null 0 \n");
});

test("signal: a commit that is on the wire has an unknown outcome, and a timeout names what was set", async () => {
  using kv = await openKv(urls["europe-west3"], { timeoutMs: 30_000 });
  await kv.get(["a"]);
  const request = new AbortController();
  const write = kv.set(["a"], 1, request);
  await kv.get(["a"], { consistency: "eventual" });
  request.abort();
  await expect(write).rejects.toMatchObject({ code: "outcome_unknown" });
  const { stderr } = await workplace.run("get", '["a"]', "--region", "europe-west3", "--timeout", "500ms");
  expect(new Set(stderr.match(/within \d+ ms/g))).toEqual(new Set(["within 500 ms"]));
});

test("openKv: a client may start before its cluster, and a lazy one takes the settings of a KV Connect URL", async () => {
  const accessToken = cluster.accessToken;
  const eventualUrl = cluster.kvConnect["europe-west3"]?.eventualUrl;
  await workplace.json("down");
  using lazy = await openKv(eventualUrl, { lazy: true, accessToken, timeoutMs: 60_000 });
  await expect(lazy.get(["a"], { timeoutMs: 1_000 })).rejects.toMatchObject({ code: "unreachable" });
  const [eager] = await Promise.all([openKv(urls["us-east4"], { timeoutMs: 60_000 }), up()]);
  eager.close();
  expect((await lazy.get(["a"])).provenance).toMatchObject({ strong: false, region: "europe-west3" });
});
