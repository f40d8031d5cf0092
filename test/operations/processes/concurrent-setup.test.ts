// Commands that set up one data directory at the same time: one succeeds, and the other changes nothing.
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { loadTopology } from "@kvorum/cluster";
import { launchCluster, linkDataDirectory } from "@kvorum/launchers";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const BACKUP = join(import.meta.dirname, "../compat/735264e/cluster.backup");

beforeEach(({ skip }) => skip(process.platform === "win32", "Windows has no lock for the set-up of a directory"));

async function outcomesOf(attempts: Promise<unknown>[]) {
  return (await Promise.allSettled(attempts)).map((it) => (it.status === "fulfilled" ? "ok" : it.reason.code)).sort();
}

test("up: of two starts on one directory, new or existing, one runs and can be stopped", async () => {
  await using workplace = new Workplace();
  const start = () =>
    launchCluster({
      startDirectory: workplace.directory,
      dataDirectory: "data",
      topology: loadTopology("/", "local"),
      seed: 1,
      settings: {},
      detached: true,
      wan: false,
      adversaryBoundMs: null,
      signal: new AbortController().signal,
      onProgress: () => {},
      onRecord: () => {},
    });
  for (const kind of ["new", "existing"]) {
    expect(await outcomesOf([start(), start()]), kind).toEqual(["data_locked", "ok"]);
    expect((await workplace.run("down")).stdout).toContain("stopped 3 datacenters");
  }
});

test("dev: two first starts in one project create one data directory", async () => {
  await using workplace = new Workplace();
  const state = join(workplace.directory, "state");
  vi.stubEnv("XDG_STATE_HOME", state);
  onTestFinished(() => void vi.unstubAllEnvs());
  const link = () => linkDataDirectory(join(workplace.directory, "data"), "project");
  expect(await outcomesOf([link(), link()])).toEqual(["data_locked", "ok"]);
  await link();
  expect(readdirSync(join(state, "kvorum", "dev"))).toHaveLength(1);
});

test("restore: a second restore is refused while the first still reads its backup", async () => {
  await using workplace = new Workplace();
  const target = join(workplace.directory, "target");
  // A pipe without a writer blocks the restore.
  execFileSync("mkfifo", [join(workplace.directory, "pipe")]);
  const first = workplace.start("restore", "pipe", "--embedded", "--data", "target");
  try {
    await expect.poll(() => existsSync(join(target, ".restoring")), { timeout: 60_000 }).toBe(true);
    expect(await workplace.run("restore", BACKUP, "--embedded", "--data", "target")).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining("another command"),
    });
    expect(readdirSync(target)).toEqual([".gitignore", ".restoring"]);
  } finally {
    first.kill("SIGKILL");
  }
});
