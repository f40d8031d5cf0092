// Where `--data` puts a cluster, and what Git sees of it.
import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const TOPOLOGY = "{ name: one, primaryRegion: eastus, regions: [{ region: eastus, datacenters: [a] }] }";

function git({ directory }: Workplace, ...words: readonly string[]): string {
  return execFileSync("git", words, { cwd: directory, encoding: "utf8" });
}

/** The files with an access token that `git add` would stage. */
function listTokenFiles(place: Workplace): readonly string[] {
  return git(place, "ls-files", "-z", "--others", "--exclude-standard")
    .split("\0")
    .filter((name) => name !== "" && readFileSync(join(place.directory, name), "utf8").includes('"accessToken"'));
}

function up(place: Workplace, ...words: readonly string[]): Promise<UpDocument> {
  writeFileSync(join(place.directory, ".one.yaml"), TOPOLOGY);
  return place.json("up", "--detach", "--topology", ".one.yaml", ...words);
}

test("--data: Git ignores a new or restored directory, until the user removes that rule", async () => {
  await using place = new Workplace();
  git(place, "init", "--quiet");
  mkdirSync(join(place.directory, "data"));
  await up(place, "--data", "data");
  await place.json("backup", "monday.backup");
  await place.json("backup", "backups/");
  await place.json("down");
  mkdirSync(join(place.directory, "restored"));
  await place.json("restore", "monday.backup", "--data", "restored", "--topology", ".one.yaml");
  expect(git(place, "status", "--porcelain")).toBe("?? .one.yaml\n?? monday.backup\n");
  rmSync(join(place.directory, "data", ".gitignore"));
  await up(place, "--data", "data");
  expect(git(place, "status", "--porcelain")).toContain("?? data/");
  expect(listTokenFiles(place)).toEqual([]);
});

test("cert: Git ignores the keys and tokens, also those that a rotation keeps in a subdirectory", async () => {
  await using place = new Workplace();
  git(place, "init", "--quiet");
  await place.json("cert", "--out", "certs");
  mkdirSync(join(place.directory, "certs", "old"));
  for (const name of ["ca.crt", "ca.key", "root.token"]) {
    copyFileSync(join(place.directory, "certs", name), join(place.directory, "certs", "old", name));
  }
  const untracked = git(place, "ls-files", "--others", "--exclude-standard");
  expect(untracked).toContain("certs/old/ca.crt");
  expect(untracked).not.toMatch(/\.(key|token)$/m);
});

test("--data: the root of a repository is not ignored, but the files with its token are", async () => {
  await using place = new Workplace();
  git(place, "init", "--quiet");
  writeFileSync(join(place.directory, ".gitignore"), ".env");
  await up(place, "--data", ".");
  expect(git(place, "status", "--porcelain")).toContain(".one.yaml");
  expect(listTokenFiles(place)).toEqual([]);
  expect(readFileSync(join(place.directory, ".gitignore"), "utf8")).toBe(".env\n/cluster.json\n");
});

test("a new store or restore is private and ignored, and a fixture in an existing directory can be committed", async () => {
  await using place = new Workplace();
  git(place, "init", "--quiet");
  mkdirSync(join(place.directory, "fixture"));
  writeFileSync(join(place.directory, "app.db"), "");
  for (const store of ["store", "app.db", "fixture"]) {
    await place.json("set", '["session"]', '"secret"', "--embedded", store);
  }
  await place.json("backup", ".git/store.backup", "--embedded", "store");
  await place.json("restore", ".git/store.backup", "--embedded", "--data", "restored");
  expect(git(place, "status", "--porcelain")).toBe("?? app.db\n?? fixture/\n");
  const modes = ["store", "app.db.kvorum", "restored"].map((it) => statSync(join(place.directory, it)).mode & 0o777);
  expect(modes).toEqual([0o700, 0o700, 0o700]);
  git(place, "add", "fixture");
  git(place, "checkout-index", "--all", "--prefix=clone/");
  expect(await place.json("get", '["session"]', "--embedded", "clone/fixture")).toMatchObject({ value: "secret" });
});

test.each(["app.db", "data/app [1].db"])(
  "Deno.openKv(%j): a clone starts with a new store, and a store that lost its data does not",
  async (path) => {
    await using place = new Workplace();
    const register = import.meta.resolve("../../../packages/kvorum/src/register.ts");
    const program = `import "${register}"; const kv = await Deno.openKv(${JSON.stringify(path)});
      console.log(String((await kv.get(["a"])).value)); await kv.set(["a"], 1); kv.close();`;
    writeFileSync(join(place.directory, "main.mjs"), program);
    const start = (directory: string) =>
      execFileSync(process.execPath, ["main.mjs"], { cwd: join(place.directory, directory), stdio: "pipe" }).toString();
    expect([start("."), start(".")]).toEqual(["null\n", "1\n"]);
    git(place, "init", "--quiet");
    git(place, "add", "--all");
    git(place, "checkout-index", "--all", "--prefix=clone/");
    expect(git(place, "ls-files")).not.toContain(".db");
    expect(start("clone")).toBe("null\n");
    rmSync(join(place.directory, `${path}.kvorum`), { recursive: true });
    expect(() => start(".")).toThrow("data_mismatch");
  },
);

test("--embedded=~/x: is the store that openKv() opens for that path", async () => {
  await using place = new Workplace();
  vi.stubEnv("HOME", join(place.directory, "home"));
  vi.stubEnv("USERPROFILE", join(place.directory, "home"));
  onTestFinished(() => void vi.unstubAllEnvs());
  writeFileSync(join(place.directory, "empty.ndjson"), "");
  await place.json("import", "empty.ndjson", "--embedded=~/x");
  await place.json("backup", "x.backup", "--embedded=~/x");
  await place.json("restore", "x.backup", "--embedded", "--data=~/y");
  expect(["~/x", "~/y", "home"].filter((path) => existsSync(join(place.directory, path)))).toEqual(["~/x", "~/y"]);
});

test("--data=~/x: is in the home directory, unless an earlier release has created ./~/x", async () => {
  await using place = new Workplace();
  const home = join(place.directory, "home");
  vi.stubEnv("HOME", home);
  vi.stubEnv("USERPROFILE", home);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await up(place, "--data=~/x")).cluster).toBe(join(home, "x"));
  await place.json("down", "--cluster=~/x");
  expect(existsSync(join(place.directory, "~"))).toBe(false);
  mkdirSync(join(place.directory, "~", "x"), { recursive: true });
  expect((await up(place, "--data=~/x")).cluster).toContain(join("~", "x"));
});
