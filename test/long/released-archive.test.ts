// The archive that a release wrote (test/compat), read by today's commands.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../support/kvorum.ts";

const RELEASE = join(import.meta.dirname, "..", "compat", "2dd0e12");

test("released archive: that of 2dd0e12 verifies, and restores each recorded point whole", async () => {
  await using place = new Workplace();
  execFileSync("tar", ["-xzf", join(RELEASE, "archive.tgz"), "-C", place.directory]);
  const { points } = JSON.parse(readFileSync(join(RELEASE, "archive-expected.json"), "utf8"));
  const exported = async (...flags: string[]) =>
    (await place.run("export", "-", "--embedded", ...flags)).stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
      .filter((line) => "key" in line);
  expect(await place.json("archive", "verify", "archive")).toMatchObject({ ok: true, objects: 6 });
  expect(points).toHaveLength(2);
  for (const { versionstamp, entries, databases } of points) {
    expect(
      await place.json("restore", "archive", "--to", versionstamp, "--embedded", "--data", versionstamp),
    ).toMatchObject({ point: { isDigestVerified: true } });
    expect(await exported(versionstamp)).toMatchObject(entries);
    expect(await exported(versionstamp, "--database", "shop")).toMatchObject(databases.shop);
  }
});
