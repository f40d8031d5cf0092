// Commands that set up one data directory at the same time: they share a store; of any others, one succeeds and the other changes nothing.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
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

const RECORD = '{"key":["user",1],"value":"Ada"}';

function createFiles(directory: string, paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(join(directory, path.endsWith("/") ? path : dirname(path)), { recursive: true });
    if (!path.endsWith("/")) {
      writeFileSync(join(directory, path), "");
    }
  }
}

test("import: several that start together share a new store", async () => {
  await using workplace = new Workplace();
  writeFileSync(join(workplace.directory, "all.ndjson"), RECORD);
  const targets = ["a", "b", "c"].map((database) => ["--embedded", "store", "--database", database]);
  await Promise.all(targets.map((target) => workplace.json("import", "all.ndjson", ...target)));
  for (const target of targets) {
    expect(await workplace.json("get", '["user",1]', ...target)).toMatchObject({ value: "Ada" });
  }
});

test.for([[["log/"]], [["log/holder/", "lock", "identity.json.new"]]])(
  "import: %j is a store that another command has begun to create",
  async ([paths = []]) => {
    await using workplace = new Workplace();
    createFiles(join(workplace.directory, "store"), paths);
    expect(await workplace.pipe(RECORD, "import", "--embedded", "store")).toMatchObject({ exitCode: 0 });
  },
);

test.for([[["log/app.log"]], [["log/", "main.ts"]], [["lock"]]])(
  "import: %j belongs to another program, and is left unchanged",
  async ([paths = []]) => {
    await using workplace = new Workplace();
    const store = join(workplace.directory, "store");
    createFiles(store, paths);
    const before = readdirSync(store, { recursive: true });
    const { exitCode, stderr } = await workplace.pipe(RECORD, "import", "--embedded", "store");
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("something else")]);
    expect(readdirSync(store, { recursive: true })).toEqual(before);
  },
);
