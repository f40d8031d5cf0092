// Who owns the files of a restore that root runs, as for a service with a user of its own.
import { chownSync, lstatSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const BACKUP = join(import.meta.dirname, "../compat/735264e/cluster.backup");
const SERVICE_USER = 61_234;
const KINDS = [[["--embedded"]], [["--topology", "local"]]] as const;

beforeEach(({ skip }) => skip(process.platform !== "linux" || process.getuid?.() !== 0, "needs root on Linux"));

function ownersIn(directory: string): readonly string[] {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return [...new Set(paths.map((path) => lstatSync(join(directory, path))).map(({ uid, gid }) => `${uid}:${gid}`))];
}

test.for(KINDS)("restore %j: the files get the owner of their directory, also through a link", async ([words]) => {
  await using workplace = new Workplace();
  const state = join(workplace.directory, "private");
  mkdirSync(state);
  chownSync(state, SERVICE_USER, SERVICE_USER);
  symlinkSync("private", join(workplace.directory, "state"));
  await workplace.json("restore", BACKUP, ...words, "--data", "state");
  expect(ownersIn(state)).toEqual([`${SERVICE_USER}:${SERVICE_USER}`]);
});

test("restore: a new directory stays root's, even inside another user's", async () => {
  await using workplace = new Workplace();
  chownSync(workplace.directory, SERVICE_USER, SERVICE_USER);
  await workplace.json("restore", BACKUP, "--embedded", "--data", "new");
  expect(ownersIn(join(workplace.directory, "new"))).toEqual(["0:0"]);
});
