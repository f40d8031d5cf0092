// The directory of a running cluster, under another name.
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const UP = ["up", "--topology", "local", "--detach", "--data"];

test("up --data: a running cluster is locked through a symlink, and its copy is a separate cluster", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const pathOf = (name: string): string => join(workplace.directory, name);
  await workplace.json(...UP, "original");
  // The copy has the same id, and takes the original's place among the clusters that the workplace stops.
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(async () => void (await workplace.json("down", "--cluster", "original")));
  await workplace.json("set", '["a"]', "1");
  symlinkSync(pathOf("original"), pathOf("link"), "junction");
  expect((await workplace.run(...UP, "link")).stderr).toContain("is already running");

  cpSync(pathOf("original"), pathOf("copy"), { recursive: true });
  await workplace.json(...UP, "copy", "--new-ports");
  await workplace.json("set", '["a"]', "2", "--cluster", "original");
  expect(await workplace.json("get", '["a"]', "--cluster", "copy")).toMatchObject({ value: 1 });
  await workplace.json("down", "--cluster", "copy");
  expect(await workplace.json("get", '["a"]', "--cluster", "original")).toMatchObject({ value: 2 });
});
