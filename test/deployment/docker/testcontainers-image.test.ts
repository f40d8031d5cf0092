// In its own file, because testcontainers caches which images exist for the life of the process.
// @module-tag full
import { spawnSync } from "node:child_process";
import { KvorumContainer, kvorumImage } from "@kvorum/testcontainers";
import { expect, test } from "vitest";

test("image: kvorum's own is built by the first start where it is missing", async (context) => {
  if (process.env.KVORUM_IMAGE !== undefined) {
    context.skip("KVORUM_IMAGE names another image, which is not built");
  }
  expect(spawnSync("docker", ["image", "rm", "--force", kvorumImage()]).status).toBe(0);
  await using container = await new KvorumContainer().start();
  using kv = await container.openKv();
  expect(await kv.set(["a"], 1)).toMatchObject({ ok: true });
});
