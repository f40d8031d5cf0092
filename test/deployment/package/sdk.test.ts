// @kvorum/sdk alone in an empty project, as the client of a cluster with TLS and tokens.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { InstalledProject } from "./installed-project.ts";

const INSTALLED_MIB_MAX = 1;
const MINIFIED_BYTES_MAX = 200_000;
const TOPOLOGY = {
  name: "one",
  primaryRegion: "us-east4",
  regions: [{ region: "us-east4", datacenters: ["ashburn"] }],
};
const ALL_LEVELS = { exitCode: 0, output: "strong found\nsession found\nbounded found\neventual found\nok\n" };

const tarballs = new InstalledProject();
let packed: string;
let project: InstalledProject;
let cluster: ProtectedCluster;

const tool = (name: string): string => join(REPOSITORY_DIRECTORY, "node_modules", ".bin", name);
const installed = (file: string): string => join(project.directory, "node_modules", "@kvorum", "sdk", file);
const connection = (access = cluster.access): readonly string[] => [
  cluster.addressOf("ashburn"),
  JSON.stringify(access),
];

beforeAll(async () => {
  const script = ["npm", "--prefix", REPOSITORY_DIRECTORY, "run", "--silent", "pack:sdk"];
  const [{ filename }] = JSON.parse(
    await tarballs.mustRun(...script, "--", "--json", "--pack-destination", tarballs.directory),
  );
  packed = join(tarballs.directory, filename);
  project = await InstalledProject.create(packed);
  cluster = await ProtectedCluster.start({ topology: TOPOLOGY });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  project?.[Symbol.dispose]();
  tarballs[Symbol.dispose]();
});

test("sdk: it is one small package with kvorum's version, its licences and no script", async () => {
  expect(project.installedPackages()).toEqual(["node_modules/@kvorum/sdk"]);
  expect(await project.installedMib()).toBeLessThanOrEqual(INSTALLED_MIB_MAX);
  const [manifest, { version }] = [installed("package.json"), join(REPOSITORY_DIRECTORY, "package.json")].map((file) =>
    JSON.parse(readFileSync(file, "utf8")),
  );
  expect(manifest.version).toBe(version);
  expect(manifest).not.toHaveProperty("scripts");
  expect(existsSync(installed("LICENSE"))).toBe(true);
  expect(project.licenseOf("@kvorum/sdk", "crc-32")).toContain("Apache License");
});

test.each([
  ["Node", ["node"]],
  ["Deno", [tool("deno"), "run", "--no-prompt", "--allow-net=127.0.0.1"]],
])("sdk: %s reads at every consistency level", async (_, runtime) => {
  expect(await project.run([...runtime, "levels.mjs", ...connection()])).toEqual(ALL_LEVELS);
});

test.each([
  ["esm", "mjs"],
  ["cjs", "cjs"],
])("sdk: a minified bundle in %s is small, and reads away from node_modules", async (format, extension) => {
  const bundle = join(tarballs.directory, `bundle.${extension}`);
  const flags = ["--bundle", "--minify", "--platform=node", `--format=${format}`, `--outfile=${bundle}`];
  await project.mustRun(tool("esbuild"), "levels.mjs", ...flags);
  expect(readFileSync(bundle).length).toBeLessThanOrEqual(MINIFIED_BYTES_MAX);
  expect(await tarballs.run(["node", bundle, ...connection()])).toEqual(ALL_LEVELS);
});

test("sdk: a wrong token is refused", async () => {
  expect(await project.run(["node", "levels.mjs", ...connection({ ...cluster.access, accessToken: "wrong" })])).toEqual(
    {
      exitCode: 1,
      output: expect.stringMatching(/^unauthenticated: /),
    },
  );
});

test.each(["./data", ":memory:"])("sdk: the error for the store %s names the package that opens it", async (target) => {
  expect(await project.run(["node", "levels.mjs", target])).toEqual({
    exitCode: 1,
    output: expect.stringMatching(/^TypeError: .*the package kvorum/),
  });
});

test("sdk: a strict program has its types, and publint and are-the-types-wrong find nothing", async () => {
  const types = ["--typeRoots", join(REPOSITORY_DIRECTORY, "node_modules", "@types")];
  await project.mustRun(tool("tsc"), "--noEmit", "--strict", "--module", "nodenext", ...types, "sdk-typed.ts");
  await project.mustRun(tool("publint"), "--strict", packed);
  await project.mustRun(tool("attw"), "--profile", "esm-only", packed);
});
