// Authorization on real processes, through the SDK, gRPC, KV Connect and the CLI.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { status } from "@grpc/grpc-js";
import { type ClientAccess, connectAdmin, connectTokens, dial, loadServices } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { askHttps } from "./https.ts";
import { TOPOLOGY } from "./topology.ts";

const DENO = join(import.meta.dirname, "../../../node_modules/.bin/deno");

let cluster: ProtectedCluster;
let shop: string;
let reader: string;

beforeAll(async () => {
  cluster = await ProtectedCluster.start({ topology: TOPOLOGY, environment: { KVORUM_LOG_LEVEL: "trace" } });
  [shop, reader] = await Promise.all([
    addToken("shop", "--database", "shop"),
    addToken("reader", "--database", "sho*", "--rights", "read"),
  ]);
  using payroll = await open(cluster.access.accessToken, "payroll");
  await payroll.set(["salary"], 1);
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function addToken(...words: readonly string[]): Promise<string> {
  const { token, behind } = await cluster.json<{ token: string; behind: string[] }>("token", "add", ...words);
  expect(behind).toEqual([]);
  return token;
}

function showing(accessToken: string | undefined): ClientAccess {
  return { tls: cluster.access.tls, accessToken };
}

function open(token: string | undefined, database = "shop"): Promise<Kv> {
  return openKv(`kvorums://${cluster.addressOf("frankfurt")}`, { ...showing(token), database });
}

function urlOf(path: string): string {
  return `https://${cluster.addressOf("frankfurt", "httpPort")}${path}`;
}

test("tokens: a missing, wrong or expired token is unauthenticated on every API", async () => {
  const expired = await addToken("brief", "--expires-in", "1ms");
  for (const token of [undefined, `${shop.slice(0, -1)}x`, expired]) {
    await expect(open(token)).rejects.toMatchObject({
      code: "unauthenticated",
      cause: { code: status.UNAUTHENTICATED },
    });
    await expect(openKv(urlOf("/db/shop"), showing(token))).rejects.toMatchObject({ code: "unauthenticated" });
    expect(await askHttps(urlOf("/strong/db/shop/snapshot_read"), showing(token), "POST")).toMatchObject({
      status: 401,
    });
    expect(await askHttps(urlOf("/metrics"), showing(token))).toMatchObject({ status: 401 });
  }
  await expect(open(expired)).rejects.toThrow("the token brief expired at");
  expect(await askHttps(urlOf("/readyz"), showing(undefined))).toMatchObject({ status: 200 });
});

test("tokens: inspecting a queue needs the right to read its database", async () => {
  const inspect = (token: string | undefined, database: string): Promise<unknown> => {
    const admin = connectAdmin(cluster.addressOf("frankfurt"), showing(token));
    return admin.inspectQueue({ database, messagesMax: 1, leaderOnly: false }, 5_000).finally(() => admin.close());
  };
  expect(await inspect(reader, "shop")).toMatchObject({ datacenter: "frankfurt", messages: [] });
  await expect(inspect(reader, "payroll")).rejects.toMatchObject({ code: "permission_denied" });
  await expect(inspect(undefined, "shop")).rejects.toMatchObject({ code: "unauthenticated" });
});

test("tokens: one for a database learns nothing of another, not even whether it exists", async () => {
  using own = await openKv(urlOf("/db/shop"), showing(shop));
  await own.set(["a"], 1);
  expect((await own.listDatabases()).map(({ name }) => name)).toEqual(["shop"]);
  for (const database of ["payroll", "never-made"]) {
    const denied = { code: "permission_denied", message: `the token shop is not for the database "${database}"` };
    using other = await open(shop, database);
    await expect(other.get(["salary"], { consistency: "eventual" })).rejects.toMatchObject(denied);
    await expect(other.set(["salary"], 2)).rejects.toMatchObject(denied);
    await expect(
      other
        .watch([["salary"]])
        .getReader()
        .read(),
    ).rejects.toMatchObject(denied);
    await expect(other.listenQueue(() => {})).rejects.toMatchObject(denied);
    await expect(own.dropDatabase(database)).rejects.toMatchObject(denied);
    expect(await askHttps(urlOf(`/db/${database}`), showing(shop), "POST")).toMatchObject({
      status: 403,
      body: denied.message,
    });
  }
  expect(await askHttps(urlOf("/metrics"), showing(shop))).toMatchObject({ status: 403 });
});

test("tokens: rights are independent, and the token table is not accessible as a database", async () => {
  using reading = await open(reader);
  expect(await reading.get(["nothing"])).toMatchObject({ value: null });
  await expect(reading.set(["a"], 2)).rejects.toMatchObject({ code: "permission_denied" });
  const monitor = showing(await addToken("prometheus", "--rights", "monitor"));
  const address = cluster.addressOf("virginia");
  const admin = connectAdmin(address, monitor);
  onTestFinished(() => admin.close());
  expect(await admin.getStatus()).toMatchObject({ role: "leader" });
  await expect(admin.listBranches()).rejects.toMatchObject({ code: "permission_denied" });
  using tokens = connectTokens(address, showing(shop));
  await expect(tokens.revoke("reader")).rejects.toMatchObject({ code: "permission_denied" });
  expect(await askHttps(urlOf("/metrics"), monitor)).toMatchObject({
    status: 200,
    body: expect.not.stringContaining("payroll"),
  });
  using root = await open(cluster.access.accessToken);
  expect((await root.listDatabases()).map(({ name }) => name)).not.toContain("@tokens");
  for (const [token, database, code] of [
    [cluster.access.accessToken, "@tokens", status.INVALID_ARGUMENT],
    [shop, "payroll", status.PERMISSION_DENIED],
  ] as const) {
    const unary = dial(loadServices().Kv, address, showing(token));
    onTestFinished(() => unary.close());
    expect(await new Promise((resolve) => unary.dropDatabase({ database }, resolve))).toMatchObject({ code });
  }
});

test("tokens: revocation applies to a connected client, and stops its watch", async () => {
  using leaving = await open(await addToken("leaving"));
  const watch = leaving.watch([["news"]]).getReader();
  await watch.read();
  const next = expect(watch.read()).rejects.toMatchObject({ code: "unauthenticated" });
  expect(await cluster.json("token", "revoke", "leaving")).toEqual({ name: "leaving", behind: [] });
  using staying = await open(shop);
  await staying.set(["news"], "not for you");
  await next;
  await expect(leaving.set(["a"], 3)).rejects.toMatchObject({ code: "unauthenticated" });
});

test("tokens: an unmodified Deno program connects over TLS, and gets permission errors", async () => {
  const program = `const kv = await Deno.openKv("${urlOf("/db/shop")}"); await kv.set(["deno"], 7);
    console.log((await kv.watch([["deno"]]).getReader().read()).value[0].value); Deno.exit(0)`;
  const run = (token: string): Promise<{ stdout: string }> =>
    promisify(execFile)(DENO, ["eval", "--unstable-kv", "--no-config", program], {
      env: {
        ...process.env,
        NO_COLOR: "1",
        DENO_NO_UPDATE_CHECK: "1",
        DENO_CERT: cluster.path("secrets", "ca.crt"),
        DENO_KV_ACCESS_TOKEN: token,
      },
    });
  expect((await run(`${shop}~till`)).stdout).toBe("7\n");
  await expect(run(reader)).rejects.toThrow("the token reader may read, not write");
});

test("tokens: under Deno the SDK connects over TLS, but not to a server that it does not trust", async () => {
  const run = (tls: ClientAccess["tls"]): Promise<{ stdout: string }> => {
    const options = JSON.stringify({ tls, accessToken: shop, database: "shop" });
    const program = `import { openKv } from "./packages/client/sdk/src/index.ts";
      using kv = await openKv("kvorums://${cluster.addressOf("frankfurt")}", ${options});
      console.log(String((await kv.set(["sdk"], 1)).ok));`;
    return promisify(execFile)(DENO, ["eval", "--no-lock", program], { cwd: join(import.meta.dirname, "../../..") });
  };
  expect((await run(cluster.access.tls)).stdout).toBe("true\n");
  await expect(run({})).rejects.toThrow("untrusted CA");
});

test("tokens: names are unique, tokens survive a restart, and no secret is in a log or on a disk", async () => {
  await expect(addToken("shop")).rejects.toThrow(/exit code 2.*a token named shop already exists/s);
  await cluster.stopNode("frankfurt", "SIGTERM");
  await cluster.startNode("frankfurt");
  expect(await askHttps(urlOf("/db/shop"), showing(shop), "POST")).toMatchObject({ status: 200 });
  const files = readdirSync(cluster.path("data"), { recursive: true, withFileTypes: true }).filter((file) =>
    file.isFile(),
  );
  const stored = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name)));
  const kept = Buffer.concat([...stored, Buffer.from(cluster.logged.join())]);
  const secrets = [shop, reader, cluster.access.accessToken].map((token) => token.slice(-40, -1));
  expect([...secrets, "PRIVATE KEY", "access_refused", "salary"].filter((text) => kept.includes(text))).toEqual([
    "access_refused",
    "salary",
  ]);
});

test("tokens: a node that missed a revocation does not get the token's write past the leader", async () => {
  const token = await addToken("stale", "--database", "shop");
  const client = dial(loadServices().Kv, cluster.addressOf("frankfurt"), showing(token));
  onTestFinished(() => client.close());
  const write = (): Promise<unknown> => new Promise((resolve) => client.atomicWrite({ database: "shop" }, resolve));
  expect(await write()).toBeNull();
  // Frankfurt applies an entry once it is on its disk.
  const admin = connectAdmin(cluster.addressOf("frankfurt"), cluster.access);
  using tokens = connectTokens(cluster.addressOf("virginia"), cluster.access);
  onTestFinished(async () => {
    await admin.configureDisk({ flushDelayMs: 0 });
    admin.close();
  });
  await admin.configureDisk({ flushDelayMs: 5_000 });
  await tokens.revoke("stale");
  await expect
    .poll(write, { timeout: 30_000 })
    .toMatchObject({ details: expect.stringContaining("the token stale was revoked") });
});

test("tokens: revoke exits with 1 if a datacenter may still accept the token", async () => {
  await addToken("missed");
  await cluster.stopNode("frankfurt");
  expect(await cluster.workplace.run("token", "revoke", "missed", "--cluster", "ours.json")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("frankfurt may accept it"),
  });
});
