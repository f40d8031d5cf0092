// The committed types of src/gen are those of proto/.
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

function filesIn(directory: string): Readonly<Record<string, string>> {
  const names = globSync("**/*.ts", { cwd: directory }).sort();
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(directory, name), "utf8")]));
}

test("generated types: a fresh run of npm run generate changes nothing", () => {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-gen-"));
  try {
    execFileSync(process.execPath, [join(ROOT, "tools/generate-proto.mjs"), "--out", directory]);
    const fresh = filesIn(directory);
    expect(Object.keys(fresh).length).toBeGreaterThan(10);
    expect(filesIn(join(ROOT, "packages/server/protocol/src/gen"))).toEqual(fresh);
  } finally {
    rmSync(directory, { recursive: true });
  }
});
