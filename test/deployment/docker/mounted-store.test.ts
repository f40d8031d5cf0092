// @module-tag full
// A real container uses an embedded store through a mount, with its own path, user, processes and network.
import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chmodSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { INITIAL_PID_NAMESPACE, readPidNamespace } from "@kvorum/runtime/platform";
import { expect, test } from "vitest";
import { BUILT, STORE_PROGRAM, StoreProcess } from "../../clients/life-cycle/store-process.ts";
import { KVORUM, Workplace } from "../../support/kvorum.ts";
import { runProcess } from "../../support/run-process.ts";
import { findMountObstacle } from "../laptop/lockless-mount.ts";
import { MountedStore, REFUSAL, type Side } from "../laptop/mounted-store.ts";

const IMAGE = process.env.BASE_IMAGE ?? "node:26-bookworm-slim";
const CHECKOUT = fileURLToPath(new URL("../..", BUILT));
const RECORD = '{"key":["session"],"value":"secret"}';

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

test("a store on a bind mount: a container under another user cannot read a new one, and can use a directory made for it", async () => {
  await using workplace = new Workplace();
  chmodSync(workplace.directory, 0o755);
  const volumes = [`--volume=${workplace.directory}:/shared`, `--volume=${CHECKOUT}:${CHECKOUT}:ro`];
  const runAsOtherUser = (...words: readonly string[]) =>
    runProcess(["docker", "run", "--rm", "--network=none", "--user=4321", ...volumes, IMAGE, ...words]);
  await workplace.pipe(RECORD, "import", "--embedded", "private");
  expect(await runAsOtherUser("ls", "/shared/private")).toMatchObject({
    stderr: expect.stringContaining("Permission denied"),
  });

  const shared = join(workplace.directory, "shared");
  mkdirSync(shared);
  chmodSync(shared, 0o777);
  writeFileSync(join(workplace.directory, "records.ndjson"), RECORD);
  const imported = await runAsOtherUser(
    "node",
    KVORUM,
    "import",
    "/shared/records.ndjson",
    "--embedded",
    "/shared/shared",
  );
  expect(imported).toMatchObject({ exitCode: 0 });
  expect(statSync(shared).mode & 0o777).toBe(0o777);
  // The test's own user may be unable to delete these files.
  await runAsOtherUser("find", "/shared/shared", "-mindepth", "1", "-delete");
});
