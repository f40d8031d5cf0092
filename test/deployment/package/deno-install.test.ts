// The manual's two installations for Deno, in projects that have no package.json and an `npm:` import of their own.
// @module-tag full
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { tarballOf } from "../../support/pack-kvorum.ts";
import { INSTALL_TIMEOUT_MS, InstalledProject } from "./installed-project.ts";

const DENO = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "deno");
const OPTIONS = { timeout: INSTALL_TIMEOUT_MS };

function readGuide(name: string): string {
  return readFileSync(join(REPOSITORY_DIRECTORY, "docs", "guides", name), "utf8");
}

test("Deno: with the documented deno.json, a project imports kvorum and runs its command", OPTIONS, async () => {
  using home = new InstalledProject();
  using project = new InstalledProject();
  mkdirSync(join(home.directory, "kvorum"));
  await home.mustRun("tar", "-xzf", tarballOf("kvorum"), "-C", "kvorum");
  const settings = /```json\n([^`]*"links"[^`]*)```/.exec(readGuide("install.md"))?.[1] ?? "";
  writeFileSync(join(project.directory, "deno.json"), settings.replace("/home/you", home.directory));
  writeFileSync(
    join(project.directory, "main.test.ts"),
    `import "npm:croner";
    import { openKv } from "kvorum";
    import { createCluster } from "kvorum/testing";
    Deno.test("opens", async () => {
      using kv = await openKv("./data");
      await kv.set(["a"], "stored");
      await using _ = await createCluster("local");
    });`,
  );
  expect(await project.mustRun(DENO, "test", "-A")).toContain("1 passed");
  const get = ["npm:kvorum", "get", '["a"]', "--embedded", "data"];
  expect(await project.mustRun(DENO, "run", "-A", ...get)).toContain("stored");
  expect(
    await home.mustRun(DENO, "run", "-A", "--config", join(project.directory, "deno.json"), "npm:kvorum", "--version"),
  ).toMatch(/\d+\.\d+\.\d+/);
});

test("Deno: an unchanged project preloads a global installation", OPTIONS, async () => {
  using prefix = new InstalledProject();
  using project = new InstalledProject();
  await prefix.mustRun("npm", "install", "--global", "--prefix", ".", "--no-audit", tarballOf("kvorum"));
  const register = /REGISTER=\/usr\/local(\S+)/.exec(readGuide("leave-deno-deploy.md"))?.[1] ?? "";
  const program = 'import "npm:croner"; await (await Deno.openKv()).set(["a"], "stored");';
  writeFileSync(join(project.directory, "main.ts"), program);
  const run = [DENO, "run", "-A", "--preload", prefix.directory + register, "main.ts"];
  await project.mustRun("env", "KVORUM_KV_PATH=./data", ...run);
  const kvorum = join(prefix.directory, "bin", "kvorum");
  expect(await project.mustRun(kvorum, "get", '["a"]', "--embedded", "data")).toContain("stored");
});
