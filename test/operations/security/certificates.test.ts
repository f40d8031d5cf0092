// TLS between real processes: certificate authentication, and rotation of certificates and CAs.
// @module-tag full
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { Metadata, status } from "@grpc/grpc-js";
import { CLUSTER_KEY, type ClientTls, DATACENTER_KEY, type DialOptions, dial, loadServices } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { type Certified, certify, createCa } from "../../../packages/cli/src/operations/cert/certificate-authority.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { askHttps } from "./https.ts";
import { TOPOLOGY } from "./topology.ts";

const NAMES = ["virginia", "frankfurt"];
const MINUTE_MS = 60_000;

let cluster: ProtectedCluster;

beforeAll(async () => {
  cluster = await ProtectedCluster.start({
    topology: TOPOLOGY,
    environment: { KVORUM_CLIENT_CERTIFICATES: "required" },
  });
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

function pairOf(name: string): Certified {
  return { cert: cluster.secret(`${name}.crt`), key: cluster.secret(`${name}.key`) };
}

function trusting(tls: ClientTls): ClientTls {
  return { ...cluster.access.tls, ...tls };
}

function open(tls: ClientTls, target = cluster.addressOf("virginia")): Promise<Kv> {
  return openKv(target, { ...cluster.access, tls: trusting(tls), timeoutMs: MINUTE_MS });
}

/** Virginia's response to a peer that opens a lane as frankfurt. */
async function refusalOfPeer(options: DialOptions): Promise<unknown> {
  const client = dial(loadServices().Replication, cluster.addressOf("virginia"), options);
  onTestFinished(() => client.close());
  const printed = Metadata.fromHttp2Headers({ [CLUSTER_KEY]: "ours", [DATACENTER_KEY]: "frankfurt" });
  return (await once(client.forward(printed), "error"))[0];
}

async function replace(change: () => void, names = NAMES): Promise<void> {
  const replaced = names.map((name) => cluster.untilLogged(name, /certificate_replaced/));
  change();
  await Promise.all(replaced);
}

/** Replaces each file atomically. A node could otherwise read it while it is empty, and log that as its reason. */
function writePair(name: string, { cert, key }: Certified): void {
  for (const [extension, pem] of Object.entries({ crt: cert, key })) {
    const path = cluster.path("secrets", `${name}.${extension}`);
    writeFileSync(`${path}.tmp`, pem);
    renameSync(`${path}.tmp`, path);
  }
}

test("certificates: a client with none, an expired one or an untrusted one is unauthenticated, whatever its token", async () => {
  const subject = (minutes: number) => ({
    name: "client",
    datacenter: null,
    expiresAt: new Date(Date.now() + minutes * MINUTE_MS),
  });
  const url = `https://${cluster.addressOf("virginia", "httpPort")}`;
  for (const tls of [{}, await certify(pairOf("ca"), subject(-1)), await certify(await createCa(), subject(60))]) {
    await expect(open(tls)).rejects.toMatchObject({ code: "unauthenticated" });
    await expect(open(tls, url)).rejects.toMatchObject({ code: "unauthenticated" });
  }
  using kv = await open(pairOf("client"), url);
  expect(await kv.set(["a"], 1)).toMatchObject({ ok: true });
  expect(await askHttps(`${url}/healthz`, { tls: trusting({}) })).toMatchObject({ status: 200 });
});

test("certificates: both ends identify a peer by its certificate, and no token can replace it", async () => {
  expect(await refusalOfPeer(cluster.access)).toMatchObject({ code: status.UNAUTHENTICATED });
  for (const name of ["client", "virginia"]) {
    expect(await refusalOfPeer({ tls: trusting(pairOf(name)) })).toMatchObject({ code: status.PERMISSION_DENIED });
  }
  const misled = await refusalOfPeer({ tls: trusting(pairOf("frankfurt")), peerName: "kvorum://ours/oregon" });
  expect(misled).toMatchObject({ details: expect.stringContaining("must name kvorum://ours/oregon") });
});

test("certificates: a client that uses plaintext, or trusts another CA, gets a clear error", async () => {
  await expect(openKv(cluster.addressOf("virginia"))).rejects.toThrow("kvorums://");
  await expect(open({ ca: (await createCa()).cert })).rejects.toThrow(/certificate.*KVORUM_TLS_CA/);
});

test("certificates: half of a replacement changes nothing, and a client checks the host's name in the new one", async () => {
  const datacenter = { peerName: "kvorum://ours/virginia", hosts: ["virginia"] };
  const renamed = await certify(pairOf("ca"), {
    name: "virginia",
    datacenter,
    expiresAt: new Date(Date.now() + 60 * MINUTE_MS),
  });
  const kept = cluster.untilLogged("virginia", /certificate_kept/);
  writePair("virginia", { ...pairOf("virginia"), key: renamed.key });
  expect(await kept).toContain("is not the key of");
  (await open(pairOf("client"))).close();
  await replace(() => writePair("virginia", renamed), ["virginia"]);
  await expect(open(pairOf("client"))).rejects.toThrow("does not match certificate's altnames");
});

test("certificates: the CA is rotated without a restart, and the old one is rejected", async () => {
  await cluster.makeSecrets("--out", "next");
  const next = (file: string): string => readFileSync(cluster.path("next", file), "utf8");
  await replace(() => {
    for (const file of ["ca.crt", ...NAMES.flatMap((name) => [`${name}.crt`, `${name}.key`])]) {
      copyFileSync(cluster.path("next", file), cluster.path("secrets", file));
    }
  });
  await expect(open(pairOf("client"))).rejects.toMatchObject({ code: "unauthenticated" });
  const { serialNumber } = await askHttps(
    `https://${cluster.addressOf("frankfurt", "httpPort")}/healthz`,
    cluster.access,
  );
  expect(serialNumber).toBe(new X509Certificate(next("frankfurt.crt")).serialNumber);
  // Frankfurt forwards the write to Virginia over a new connection.
  const client = dial(loadServices().Kv, cluster.addressOf("frankfurt"), {
    ...cluster.access,
    tls: trusting({ cert: next("client.crt"), key: next("client.key") }),
  });
  onTestFinished(() => client.close());
  await expect.poll(() => new Promise((resolve) => client.atomicWrite({}, resolve)), { timeout: MINUTE_MS }).toBeNull();
});

test("certificates: a datacenter does not start with another one's", async () => {
  await cluster.stopNode("frankfurt");
  const starting = cluster.startNode("frankfurt", {
    KVORUM_TLS_CERT: "secrets/virginia.crt",
    KVORUM_TLS_KEY: "secrets/virginia.key",
  });
  await expect(starting).rejects.toThrow(/invalid_config.*must name URI:kvorum:\/\/ours\/frankfurt/);
});
