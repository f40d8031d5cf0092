import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const RUNNER = new URL("../../packages/node/bin/run-bundle.mjs", import.meta.url).href;

test("code cache: one that is damaged, or of another source of the same length, is ignored and replaced", () => {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-bundle-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "program.cjs");
  const script = `const program = (await import("${RUNNER}")).compileBundle(process.argv[1]);
    console.log(program.run().answer()); program.saveCache();`;
  const env = { ...process.env, NODE_COMPILE_CACHE: join(directory, "cache") };
  const run = () =>
    execFileSync(process.execPath, ["--input-type=module", "-e", script, file], { env }).toString().trim();

  writeFileSync(file, 'exports.answer = () => "one";');
  expect([run(), run()]).toEqual(["one", "one"]);
  writeFileSync(file, 'exports.answer = () => "two";');
  expect(run()).toBe("two");

  const [cache = ""] = globSync(join(directory, "cache/**/*.cache"));
  const damaged = readFileSync(cache);
  damaged.write("ten", damaged.indexOf("two"));
  writeFileSync(cache, damaged);
  expect(run()).toBe("two");
  expect(readFileSync(cache).includes("ten")).toBe(false);
});
