import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { isSamePath } from "./canonical-path.ts";

test("isSamePath: where the system corrects no case, two spellings are the same only if they are one directory", ({
  skip,
}) => {
  const root = mkdtempSync(join(tmpdir(), "kvorum-canonical-path-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "Shop"));
  skip(existsSync(join(root, "shop")), "this file system ignores case");
  symlinkSync("Shop", join(root, "shop"));
  mkdirSync(join(root, "SHOP"));
  using _ = vi.spyOn(realpathSync, "native").mockImplementation(String);
  const found = ["shop", "SHOP", "sHoP"].map((name) => isSamePath(join(root, "Shop"), join(root, name)));
  expect(found).toEqual([true, false, false]);
});
