// kvorum fault lag and kvorum status --wait on real processes, with the SDK and with Deno's own client.
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { openKv } from "@kvorum/sdk";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";

const DENO = join(dirname(createRequire(import.meta.url).resolve("deno/package.json")), "deno");
const [US, INDIA] = ["us-east-1", "ap-south-1"];
const EVENTUAL = { consistency: "eventual" } as const;

const DENO_PROGRAM = `const [url, eventualUrl] = Deno.args;
const [kv, local] = [await Deno.openKv(url), await Deno.openKv(eventualUrl)];
await kv.set(["deno"], "written");
console.log(JSON.stringify([(await kv.get(["deno"])).value, (await local.get(["deno"], { consistency: "eventual" })).value]));`;

const place = new Workplace();
let up: UpDocument;

beforeAll(async () => {
  up = await place.json<UpDocument>("up", "--topology", `${US},${INDIA}`, "--detach", "--no-console");
});
afterEach(() => place.json("fault", "heal").then(() => place.json("status", "--wait")));
afterAll(() => place[Symbol.asyncDispose]());

function open(region: string) {
  return openKv(up.datacenters[0]?.grpc, { region, accessToken: up.accessToken, timeoutMs: 30_000 });
}

test("fault lag: a paused region is stale and ready, serves all else, and is named", async () => {
  using home = await open(US);
  using far = await open(INDIA);
  await home.set(["price"], 10);
  expect((await place.run("fault", "lag", "Mumbai", "pause")).stdout).toContain("replication is paused");
  await far.set(["price"], 12);

  expect(await far.get(["price"], EVENTUAL)).toMatchObject({ value: 10, provenance: { region: INDIA } });
  expect((await far.get(["price"], { consistency: "session" })).value).toBe(12);
  const delivered = Promise.withResolvers();
  void far.listenQueue(delivered.resolve);
  await far.enqueue("job");
  expect(await delivered.promise).toBe("job");

  const status = await place.json<{
    kvConnect: Record<string, { url: string; eventualUrl: string }>;
    addresses: Record<string, { http: string }>;
    datacenters: { injectedLag: unknown }[];
  }>("status", "--wait");
  const { url = "", eventualUrl = "" } = status.kvConnect[INDIA] ?? {};
  const deno = await runProcess([DENO, "eval", "--unstable-kv", DENO_PROGRAM, url, eventualUrl], {
    env: { ...process.env, DENO_KV_ACCESS_TOKEN: up.accessToken },
  });
  expect(deno.stdout).toBe('["written",null]\n');

  expect(status.datacenters.map(({ injectedLag }) => injectedLag)).toEqual([null, null, null, "pause", "pause"]);
  expect((await fetch(`${status.addresses[`${INDIA}-a`]?.http}/readyz`)).status).toBe(200);
  const named = /paused replication in ap-south-1-a, ap-south-1-b.*kvorum fault heal/s;
  expect((await place.run("status")).stdout).toMatch(named);
  expect((await place.run("doctor")).stdout).toMatch(named);
  expect((await place.run("fault", "resume", "Mumbai")).stdout).toMatch(named);
  await place.json("fault", "partition", "Mumbai");
  expect((await place.run("status")).stdout).toMatch(named);

  await place.json("fault", "heal", "Mumbai");
  await place.json("status", "--wait");
  expect((await far.get(["price"], EVENTUAL)).value).toBe(12);
});

test("fault lag: a replica that is down gets the fault when it returns", async () => {
  using home = await open(US);
  await place.json("fault", "kill", INDIA);
  await place.json("fault", "lag", INDIA, "600000");
  await place.json("fault", "restart", INDIA);
  await place.json("status", "--wait");
  await home.set(["stock"], 1);
  const waited = await place.run("status", "--wait", "2s");
  expect(waited).toMatchObject({ exitCode: 3, stdout: "" });
  expect(waited.stderr).toContain("ap-south-1-a, ap-south-1-b did not catch up within 2s");
});

test.for([
  [["Virginia", "pause"], "primary region"],
  [["leader", "2s"], "primary region"],
  [["Mombai", "2s"], 'no region or datacenter "Mombai"'],
  [["Mumbai", "11m"], "up to 10m"],
  [["Mumbai", "off"], "kvorum fault heal"],
] as const)("fault lag: %j is refused", async ([words, reason]) => {
  const { exitCode, stderr } = await place.run("fault", "lag", ...words);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(reason)]);
});

test("fault lag: a datacenter that joins a paused region is paused too", async () => {
  await place.json("fault", "lag", INDIA, "pause");
  await place.json("datacenter", "add", "new", "--region", INDIA);
  const { datacenters } = await place.json<{ datacenters: object[] }>("status");
  expect(datacenters.at(-1)).toMatchObject({ datacenter: "new", injectedLag: "pause" });
});
