// openKv() against a datacenter process, with every form of cluster address.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { openKv } from "@kvorum/embedded";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";

const ACCESS_TOKEN = "let-me-in";
const PROGRAM = join(import.meta.dirname, "../../../packages/client/embedded/src/testing/program.ts");

let node: NodeProcess;
let url: string;

beforeAll(async () => {
  node = await NodeProcess.create();
  node.start({ accessToken: ACCESS_TOKEN });
  await node.untilServing();
  url = `http://127.0.0.1:${node.settings.httpPort}`;
});

afterAll(async () => {
  await node[Symbol.asyncDispose]();
});

test("openKv: an address, a kvorum: URL, the KV Connect URL and the environment open one cluster", async () => {
  vi.stubEnv("DENO_KV_ACCESS_TOKEN", ACCESS_TOKEN);
  vi.stubEnv("KVORUM_KV_PATH", `kvorum://${node.address}`);
  const targets = [
    node.address,
    `kvorum://${node.address}`,
    [`us-east4-a=${node.address}`],
    url,
    new URL(url),
    undefined,
  ];
  for (const [number, target] of targets.entries()) {
    using kv = await openKv(target);
    await kv.atomic().sum(["opened"], 1n).commit();
    const { value, provenance } = await kv.get<{ value: bigint }>(["opened"]);
    expect([value?.value, provenance.datacenter, provenance.strong]).toEqual([BigInt(number + 1), "us-east4-a", true]);
  }
});

test("openKv: the path of a KV Connect URL supplies the default options", async () => {
  const options = { accessToken: ACCESS_TOKEN };
  using shop = await openKv(url, { ...options, database: "shop" });
  await shop.set(["price"], 12);
  using eventual = await openKv(`${url}/us-east4/eventual/db/shop`, options);
  const read = await eventual.get(["price"]);
  expect([read.value, read.provenance.strong]).toEqual([12, false]);
  using strong = await openKv(`${url}/us-east4/eventual/db/shop`, { ...options, consistency: "strong" });
  expect((await strong.get(["price"])).provenance.strong).toBe(true);
  using empty = await openKv(`${url}/:memory:`, options);
  await empty.set(["mine"], 1);
  using other = await openKv(`${url}/:memory:`, options);
  expect((await other.get(["mine"])).value).toBeNull();
});

test("openKv: an unknown region and a wrong token are rejected", async () => {
  const options = { accessToken: ACCESS_TOKEN };
  const refusal = (message: string): object => ({
    code: "invalid_argument",
    message: expect.stringContaining(message),
  });
  await expect(openKv(`${url}/mars`, options)).rejects.toMatchObject(refusal('No region "mars" here'));
  await expect(openKv(url, { accessToken: "guessed" })).rejects.toMatchObject(refusal("received another one"));
});

test("openKv: a program that never closes its cluster ends by itself", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, node.address, "few"]);
  expect(stdout.trim().split("\n")).toHaveLength(20);
});
