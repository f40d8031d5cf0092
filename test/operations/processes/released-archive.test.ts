// The archives that releases wrote (test/operations/compat), read by today's commands.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

test.for([
  { commit: "2dd0e12", format: 1, objects: 6 },
  { commit: "17739d4", format: 2, objects: 7 },
  { commit: "3c95083", format: 3, objects: 7 },
  { commit: "735264e", format: 3, objects: 7 },
  { commit: "51b9769", format: 3, objects: 7 },
  { commit: "09c7feb", format: 3, objects: 7 },
  { commit: "797c451", format: 3, objects: 7 },
  { commit: "be0c5b9", format: 3, objects: 6 },
  { commit: "19b61cd", format: 3, objects: 7 },
  { commit: "8992c65", format: 3, objects: 5 },
])(
  "released archive: format $format of $commit verifies, and restores each recorded point whole",
  async ({ commit, objects }) => {
    const release = join(import.meta.dirname, "../compat", commit);
    await using place = new Workplace();
    execFileSync("tar", ["-xzf", join(release, "archive.tgz"), "-C", place.directory]);
    const { points } = JSON.parse(readFileSync(join(release, "archive-expected.json"), "utf8"));
    const exported = async (...flags: string[]) =>
      (await place.run("export", "-", "--embedded", ...flags)).stdout
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line))
        .filter((line) => "key" in line);
    expect(await place.json("archive", "verify", "archive")).toMatchObject({ ok: true, objects });
    expect(points).toHaveLength(2);
    for (const { versionstamp, entries, databases } of points) {
      expect(
        await place.json("restore", "archive", "--to", versionstamp, "--embedded", "--data", versionstamp),
      ).toMatchObject({ point: { isDigestVerified: true } });
      expect(await exported(versionstamp)).toMatchObject(entries);
      expect(await exported(versionstamp, "--database", "shop")).toMatchObject(databases.shop);
    }
  },
);
