// @module-tag full
import { spawnSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../support/run-tool.ts";

const LACKS_TOOLS = ["protoc", "protoc-gen-go"].some((name) => spawnSync(name, ["--version"]).error !== undefined);

test("proto: protoc generates Go from every file without further options", ({ skip }) => {
  skip(LACKS_TOOLS, "needs protoc and protoc-gen-go");
  const out = mkdtempSync(join(tmpdir(), "kvorum-go-"));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const files = globSync("proto/**/*.proto", { cwd: ROOT });
  const run = spawnSync("protoc", ["-Iproto", `--go_out=${out}`, ...files], { cwd: ROOT, encoding: "utf8" });
  expect(run).toMatchObject({ status: 0, stderr: "" });
  expect(globSync("**/*.pb.go", { cwd: out })).toHaveLength(files.length);
});
