import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findMissing, run } from "./support/tools.ts";

const directory = mkdtempSync(join(tmpdir(), "kvorum secret "));
afterAll(() => rmSync(directory, { recursive: true }));

test("secret: it holds no key of the CA or of another region", { tags: ["full"] }, async ({ skip }) => {
  const missing = findMissing(["kubectl"]);
  skip(missing !== undefined, missing);
  const own = ["ca.crt", "root.token", "us-0.crt", "us-0.key"];
  for (const name of [...own, "ca.key", "client.key", "us-west-0.crt", "us-west-0.key"]) {
    writeFileSync(join(directory, name), "text");
  }
  const secret = await run(["deploy/kubernetes/secret.sh", directory, "us"]);
  expect(secret.match(/\S+\.(?:crt|key|token)/g)).toEqual(own);
});

test("secret: a region without certificates is refused", async () => {
  await expect(run(["deploy/kubernetes/secret.sh", directory, "mars"])).rejects.toThrow("expected mars-0.crt");
});
