// @module-tag full
// A real container uses an embedded store through a mount without locks, with its own path, processes and network.
import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { fileURLToPath } from "node:url";
import { INITIAL_PID_NAMESPACE, readPidNamespace } from "@kvorum/runtime/platform";
import { expect, test } from "vitest";
import { BUILT, STORE_PROGRAM, StoreProcess } from "../../clients/life-cycle/store-process.ts";
import { Workplace } from "../../support/kvorum.ts";
import { findMountObstacle } from "../laptop/lockless-mount.ts";
import { MountedStore, REFUSAL, type Side } from "../laptop/mounted-store.ts";

const IMAGE = process.env.BASE_IMAGE ?? "node:24-bookworm-slim";
const CHECKOUT = fileURLToPath(new URL("../..", BUILT));

/** It starts with its first command. */
function createContainer({ target }: MountedStore): Side & Disposable {
  const name = `kvorum-store-${randomUUID()}`;
  const volumes = [`${target}:/shared`, `${CHECKOUT}:${CHECKOUT}:ro`, `${STORE_PROGRAM}:/program.mjs:ro`];
  const flags = ["--interactive", "--network=none", `--name=${name}`, ...volumes.map((it) => `--volume=${it}`)];
  return {
    name,
    root: "/shared",
    process: new StoreProcess("docker", "run", ...flags, IMAGE, "node", "/program.mjs", BUILT),
    [Symbol.dispose]: () => void spawnSync("docker", ["rm", "--force", name]),
  };
}

test("a store on a mount without locks: a container and its host never hold it together", async ({ skip }) => {
  const obstacle = process.getuid?.() === 0 ? findMountObstacle() : "needs root, to share a FUSE mount with the engine";
  skip(obstacle !== null, obstacle ?? "");
  await using workplace = new Workplace();
  await using store = new MountedStore(workplace.directory);
  const host = store.addSide("host");
  using first = createContainer(store);
  await store.open(first);
  await store.write(first);
  expect(await store.tryOpen(host)).toEqual(REFUSAL);

  store.run(`docker pause ${first.name}; docker cp ${first.name}:/shared/data copy`);
  expect(await store.tryOpen(host)).toEqual(REFUSAL);
  await store.open(host, "copy");
  execFileSync("docker", ["unpause", first.name]);
  await store.write(first);

  execFileSync("docker", ["rm", "--force", first.name]);
  using recreated = createContainer(store);
  await store.open(recreated);
  await store.write(recreated);

  // A stopped container's namespace number is reused, so the next one starts only after this.
  execFileSync("docker", ["rm", "--force", recreated.name]);
  await (readPidNamespace() === INITIAL_PID_NAMESPACE ? store.open(host) : store.openByRemedy(host));
  using last = createContainer(store);
  expect(await store.tryOpen(last)).toEqual(REFUSAL);
  await store.write(host);

  await host.process.end("kill");
  await store.open(last);
});
