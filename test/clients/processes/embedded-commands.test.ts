import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openKv } from "@kvorum/embedded";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

test("--embedded: the data commands use a store while its application runs", async () => {
  await using workplace = new Workplace();
  // A file, as Deno.openKv has it.
  const path = join(workplace.directory, "app.db");
  writeFileSync(path, "");
  using kv = await openKv(path);
  await kv.set(["a"], 1);
  const store = ["--embedded", "app.db"];
  await workplace.json("set", '["b"]', "2", ...store);
  expect(await workplace.pipe('{"key":["c"],"value":3}', "import", ...store)).toMatchObject({ exitCode: 0 });
  expect(await workplace.pipe('set ["d"] 4', "shell", ...store)).toMatchObject({ exitCode: 0 });
  expect((await Array.fromAsync(kv.list({ prefix: [] }))).map(({ value }) => value)).toEqual([1, 2, 3, 4]);
  expect(await workplace.json("get", '["a"]', ...store)).toMatchObject({ value: 1 });
  expect(await workplace.json("list", ...store)).toMatchObject({ entries: { length: 4 } });

  await workplace.json("backup", "live.backup", ...store);
  await workplace.json("restore", "live.backup", "--embedded", "--data", "restored");
  const { stdout } = await workplace.run("export", ...store);
  expect(stdout).toContain('{"key":["d"],"value":4,');
  expect((await workplace.run("export", "--embedded", "restored")).stdout).toBe(stdout);
  expect(await workplace.run("get", '["a"]', "--embedded", "misspelled")).toMatchObject({ exitCode: 2 });
});

test("export: a database that does not exist is refused and replaces no file, but an empty one is exported", async () => {
  await using workplace = new Workplace();
  const from = (database: string) => ["--embedded", "store", "--database", database];
  await workplace.json("set", '["a"]', "1", ...from("shop"));
  await workplace.json("export", "shop.ndjson", ...from("shop"));
  const readState = () => [readdirSync(workplace.directory), readFileSync(join(workplace.directory, "shop.ndjson"))];
  const before = readState();
  const refusal = { exitCode: 2, stderr: expect.stringContaining('there is no database "shpo"; found "shop"') };
  expect(await workplace.run("export", "shop.ndjson", ...from("shpo"))).toMatchObject(refusal);
  expect(await workplace.run("export", "--to-deno", "kv.db", ...from("shpo"))).toMatchObject(refusal);
  expect(readState()).toEqual(before);

  expect(await workplace.pipe('delete ["a"]', "shell", ...from("shop"))).toMatchObject({ exitCode: 0 });
  expect(await workplace.json("export", "shop.ndjson", ...from("shop"))).toMatchObject({ ok: true, records: 0 });
  expect(await workplace.json("export", "default.ndjson", ...from(""))).toMatchObject({ ok: true, records: 0 });
});

test("--embedded: a cluster's address creates no store", async () => {
  await using workplace = new Workplace();
  const before = readdirSync(workplace.directory);
  const results = [
    await workplace.run("set", '["a"]', "1", "--embedded", "kvorum://db:7400"),
    await workplace.pipe('set ["a"] 1', "shell", "--embedded", "db:7400"),
  ];
  const refusal = { exitCode: 2, stderr: expect.stringContaining("looks like a URL") };
  expect(results).toMatchObject([refusal, refusal]);
  expect(readdirSync(workplace.directory)).toEqual(before);
});

test("shell: a command that is copied from advice is told to omit its first word", async () => {
  await using workplace = new Workplace();
  const { stderr } = await workplace.pipe('kvorum set ["a"] 1', "shell", "--embedded", "app.db");
  expect(stderr).toContain("omit the word kvorum");
});
