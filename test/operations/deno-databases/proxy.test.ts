// An import from a URL behind a proxy. The source, the TLS server before it and the proxy are on loopback.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect, type Server } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { createServer as createTlsServer } from "node:tls";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { HAS_ENGINE, HostedDatabase, NO_ENGINE } from "../../support/hosted-database.ts";
import { Project } from "./project.ts";

const CREDENTIALS = "me:secret";

let project: Project;
let hosted: HostedDatabase;
let sourceUrl: string;
let proxyAddress: string;
/** What the proxy was asked to reach. */
let proxied: (string | undefined)[];

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function forward(client: Duplex, port: number): void {
  pipeline(client, connect(port, "127.0.0.1"), client, () => {});
}

beforeEach(async ({ skip }) => {
  skip(!HAS_ENGINE, NO_ENGINE);
  project = new Project();
  await project.inDeno("source.db", 'await kv.set(["a"], 1)');
  hosted = await HostedDatabase.start(project.pathOf("source.db"));
  onTestFinished(() => hosted[Symbol.asyncDispose]());
  await project.json("cert");
  const [cert, key] = ["crt", "key"].map((kind) => readFileSync(project.pathOf(`secrets/us-east4-a.${kind}`)));
  const { port, pathname } = new URL(hosted.url);
  const tlsPort = await listen(createTlsServer({ cert, key }, (client) => forward(client, Number(port))));
  sourceUrl = `https://127.0.0.1:${tlsPort}${pathname}`;
  proxied = [];
  const proxy = createServer(({ url }, response) => proxied.push(url) && response.writeHead(403).end());
  proxy.on("connect", ({ url, headers }, client) => {
    proxied.push(url);
    if (headers["proxy-authorization"] === `Basic ${btoa(CREDENTIALS)}`) {
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      forward(client, tlsPort);
    } else {
      client.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
    }
  });
  proxyAddress = `127.0.0.1:${await listen(proxy)}`;
});

function importWith(variables: NodeJS.ProcessEnv, url = sourceUrl) {
  project.variables = { NODE_EXTRA_CA_CERTS: project.pathOf("secrets/ca.crt"), ...variables };
  return project.run("import", "--from-deno", url, "--expire-in", "none", "--embedded", "store");
}

test("it reads through HTTPS_PROXY, with its credentials, and names a proxy that refuses or is malformed", async () => {
  for (const [value, exitCode, cause] of [
    [`http://me:wrong-secret@${proxyAddress}`, 3, /Proxy response \(407\).*HTTPS_PROXY/s],
    ["http://me:secret@[", 2, /HTTPS_PROXY is not the URL of a proxy/],
  ] as const) {
    const result = await importWith({ HTTPS_PROXY: value });
    expect(result).toMatchObject({ exitCode, stderr: expect.stringMatching(cause) });
    expect(result.stderr).not.toContain("secret");
  }
  expect(hosted.requests).toEqual([]);
  proxied = [];
  expect(await importWith({ HTTPS_PROXY: `http://${CREDENTIALS}@${proxyAddress}` })).toMatchObject({ exitCode: 0 });
  expect(new Set(proxied)).toEqual(new Set([new URL(sourceUrl).host]));
});

test("it reads directly from a host of NO_PROXY", async () => {
  const result = await importWith({ HTTPS_PROXY: `http://${proxyAddress}`, NO_PROXY: "127.0.0.1" });
  expect([result.exitCode, proxied]).toEqual([0, []]);
});

test("no proxy gets the token of a source without TLS", async () => {
  const proxy = `http://${proxyAddress}`;
  const result = await importWith({ HTTPS_PROXY: proxy, HTTP_PROXY: proxy }, hosted.url);
  expect([result.exitCode, proxied]).toEqual([0, []]);
});
