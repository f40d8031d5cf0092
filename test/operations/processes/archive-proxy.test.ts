// An archive on S3 behind a proxy. The proxy and the bucket are on loopback, and both answer with an empty listing.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { openStore } from "@kvorum/backup";
import { expect, onTestFinished, test, vi } from "vitest";

async function listen(name: string, calls: string[]): Promise<string> {
  const server = createServer((_, response) => {
    calls.push(name);
    response.end("<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.for([
  ["", "proxy"],
  ["127.0.0.1", "bucket"],
])("with NO_PROXY=%j, an archive calls the %s, and other requests stay direct", async ([bypassed, expected]) => {
  const calls: string[] = [];
  const [bucket, proxy] = [await listen("bucket", calls), await listen("proxy", calls)];
  onTestFinished(() => void vi.unstubAllEnvs());
  const variables = {
    http_proxy: proxy,
    no_proxy: bypassed,
    NO_PROXY: bypassed,
    AWS_ENDPOINT_URL_S3: bucket,
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    AWS_PROFILE: undefined,
    AWS_EC2_METADATA_DISABLED: "true",
  };
  for (const [name, value] of Object.entries(variables)) {
    vi.stubEnv(name, value);
  }
  const store = await openStore(".", "s3://backups/shop", new AbortController().signal);
  await Array.fromAsync(store.list());
  await (await fetch(bucket)).text();
  expect(calls).toEqual([expected, "bucket"]);
});
