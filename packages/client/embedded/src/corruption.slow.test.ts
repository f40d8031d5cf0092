import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openKv } from "./open-kv.ts";

test("damaged key: an atomic check does not take its record for absent", async () => {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-embedded-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  const key = ["the account"];
  // In a process of its own, since a store closes its files in the background.
  const program = `const kv = await (await import("${new URL("open-kv.ts", import.meta.url)}")).openKv(process.argv[1]);
    await kv.set(["the account"], 1000); kv.close();`;
  execFileSync(process.execPath, ["--input-type=module", "-e", program, directory]);
  const [path = ""] = globSync(join(directory, "state*/data.mdb"));
  writeFileSync(path, readFileSync(path, "latin1").replaceAll("the account", "the bccount"), "latin1");

  using kv = await openKv(directory);
  const creation = kv.atomic().check({ key, versionstamp: null }).set(key, 0).commit();
  await expect(creation).rejects.toMatchObject({ code: "outcome_unknown" });
  expect((await kv.get(key)).value).toBe(1000);
});
