// What an import from a file says about its target, and what `export --to-deno` leaves on disk.
import { readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { openKv as openDenoKv } from "@deno/kv";
import { openKv } from "@kvorum/embedded";
import { expect, onTestFinished, test, vi } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { Project } from "./project.ts";

const STORE = ["--embedded", "store"];
const OF_DEPLOY = "01000000016f5e500000";

const line = (key: unknown, versionstamp?: string): string =>
  `${JSON.stringify({ key: [key], value: 1, versionstamp })}\n`;
const lines = (count: number, versionstamp?: string): string =>
  Array.from({ length: count }, (_, i) => line(i, versionstamp)).join("");

async function importText(project: Project, text: string): Promise<object> {
  const { stdout, stderr, exitCode } = await project.pipe(text, "import", ...STORE, "--json");
  expect(exitCode, stderr).toBe(0);
  return JSON.parse(stdout);
}

async function nextVersionstampOf(project: Project): Promise<string> {
  return (await project.json<{ versionstamp: string }>("set", '["next"]', "1", ...STORE)).versionstamp;
}

test("import: counts the target's records that the source lacks, whatever the order of its keys", async () => {
  const project = new Project();
  expect(await importText(project, lines(1_200))).toEqual({ ok: true, records: 1_200 });
  const unsorted = [7, 3, "new", 7].map((key) => line(key)).join("");
  expect(await importText(project, unsorted)).toEqual({ ok: true, records: 4, otherRecords: 1_198 });
  expect(await importText(project, "")).toEqual({ ok: true, records: 0, otherRecords: 1_201 });
  expect(await importText(project, lines(1_200) + line("new"))).toEqual({ ok: true, records: 1_201 });
  expect((await project.pipe(lines(1_200), "import", ...STORE)).stdout).toContain("already had 1 record that");
});

test("import: through a symbolic link, it finds the records that are only in SQLite's write-ahead log", async () => {
  const project = new Project();
  const source = await openDenoKv(project.pathOf("source.sqlite3"));
  onTestFinished(() => source.close());
  await source.set(["a"], 1);
  symlinkSync(project.pathOf("source.sqlite3"), project.pathOf("link"));
  expect(statSync(project.pathOf("source.sqlite3-wal")).size).toBeGreaterThan(0);
  expect(await project.json("import", "--from-deno", "link", ...STORE)).toMatchObject({ records: 1 });
});

test("import: a file with a queue message gives exit code 1, and one without gives 0", async () => {
  const project = new Project();
  await project.inDeno("source.db", 'await kv.set(["a"], 1)');
  expect(await project.json("import", "--from-deno", "source.db", ...STORE)).toEqual({ ok: true, records: 1 });
  await project.inDeno("source.db", 'await kv.enqueue("mail", { delay: 86_400_000 })');
  expect(await project.run("import", "--from-deno", "source.db", ...STORE)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^1 record imported\n1 queue message not imported/),
  });
});

test("import: stops counting in a large target, and says so", async () => {
  const project = new Project();
  await importText(project, lines(102_000));
  // A slow machine reaches the limit of time first.
  expect(await importText(project, line(0))).toEqual({
    ok: true,
    records: 1,
    otherRecords: expect.toSatisfy((count: number) => count >= 499 && count <= 100_499),
    isLowerBound: true,
  });
});

test("import --resume: keeps the count and the versionstamps of the first run, and refuses a store that was replaced", async () => {
  const project = new Project();
  await importText(project, line("old"));
  const run = async (tail: string, ...words: string[]) => {
    writeFileSync(project.pathOf("all.ndjson"), lines(600, OF_DEPLOY) + tail);
    return await project.run("import", "all.ndjson", ...STORE, "--json", ...words);
  };
  await run("malformed\n");
  expect(JSON.parse((await run(line("last"), "--resume")).stdout)).toMatchObject({
    records: 1,
    otherRecords: 1,
    outOfOrder: { source: OF_DEPLOY },
  });
  await run("malformed\n");
  rmSync(project.pathOf("store"), { recursive: true });
  expect(await run(line("last"), "--resume")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("no longer"),
  });
});

test("import: a new store continues above a versionstamp that comes last in a pipe, also after a failed import", async () => {
  const project = new Project();
  expect(await project.pipe("malformed\n", "import", ...STORE)).toMatchObject({ exitCode: 2 });
  const text = lines(1_200, OF_DEPLOY) + line("last", "0203ffffffffffff0000");
  expect(await importText(project, text)).toEqual({ ok: true, records: 1_201 });
  expect(await nextVersionstampOf(project)).toMatch(/^0204/);
  expect(await project.json("export", "all.ndjson", ...STORE)).toMatchObject({ records: 1_202 });
});

test("import: says what is out of order in a store that has data, that a program holds, or that cannot go higher", async () => {
  const [used, held, exhausted] = [new Project(), new Project(), new Project()];
  await importText(used, line(0));
  const { exitCode, stdout } = await used.pipe(line(0, OF_DEPLOY), "import", ...STORE);
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/seem older.*new --embedded store.*restore/s)]);
  expect(await importText(used, line(0, "00000000000000010000"))).toEqual({ ok: true, records: 1 });

  using kv = await openKv(held.pathOf("store"));
  expect(await importText(held, line(0, OF_DEPLOY))).toMatchObject({ outOfOrder: { source: OF_DEPLOY } });
  expect((await kv.get([0])).value).toBe(1);

  expect(await importText(exhausted, line(0, "f".repeat(20)))).toHaveProperty("outOfOrder");
});

test("import: refuses a key that ends in a versionstamp above the target's, before it writes that batch", async () => {
  const [used, unused] = [new Project(), new Project()];
  const text = line("ordinary", OF_DEPLOY) + line(OF_DEPLOY, OF_DEPLOY);
  await importText(used, line(0));
  expect(await used.pipe(text, "import", ...STORE)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(new RegExp(`${OF_DEPLOY}.*commitVersionstamp.*new --embedded store`, "s")),
  });
  expect(await used.json("export", "all.ndjson", ...STORE)).toMatchObject({ records: 1 });

  const [reached, id] = ["00000000000000010000", "9f86d081884c7d659a2f"];
  expect(await importText(used, line(reached, OF_DEPLOY) + line(id, OF_DEPLOY))).toMatchObject({ records: 2 });
  expect(await importText(unused, text)).toEqual({ ok: true, records: 2 });
  expect(await importText(unused, text)).toEqual({ ok: true, records: 2 });
});

test("backup and restore carry the versionstamps into a cluster, which an import alone cannot", async () => {
  await using workplace = new Workplace();
  await workplace.pipe(line(0, OF_DEPLOY), "import", ...STORE);
  await workplace.json("backup", "moved.backup", ...STORE);
  const up = ["up", "--detach", "--restore", "moved.backup", "--data", "cluster", "--topology", "local", "--no-wan"];
  await workplace.json<UpDocument>(...up);
  expect(await workplace.json("get", "[0]")).toMatchObject({ value: 1 });
  expect(await workplace.json("set", "[1]", "1")).toMatchObject({ versionstamp: expect.stringMatching(/^0102/) });
  const { stdout } = await workplace.pipe(line(0, "02000000000000010000"), "import", "--database", "b", "--json");
  expect(JSON.parse(stdout)).toMatchObject({ ok: true, outOfOrder: { target: expect.stringMatching(/^0102/) } });
});

test("a protected cluster: a token that cannot read still imports, and HTTPS needs a trusted certificate", async () => {
  const topology = { name: "one", primaryRegion: "us-east4", regions: [{ region: "us-east4", datacenters: ["one"] }] };
  await using cluster = await ProtectedCluster.start({ topology });
  onTestFinished(() => void vi.unstubAllEnvs());
  const { token } = await cluster.json<{ token: string }>("token", "add", "writer", "--rights", "write");
  writeFileSync(cluster.path("all.ndjson"), line(0));
  vi.stubEnv("KVORUM_TOKEN", token);
  expect(await cluster.json("import", "all.ndjson")).toEqual({ ok: true, records: 1, otherRecords: null });

  const project = new Project();
  project.token = cluster.access.accessToken;
  const words = [
    "import",
    "--from-deno",
    `https://${cluster.addressOf("one", "httpPort")}`,
    "--expire-in",
    "none",
    ...STORE,
  ];
  expect(await project.run(...words)).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("certificate") });
  vi.stubEnv("NODE_EXTRA_CA_CERTS", cluster.path("secrets", "ca.crt"));
  expect(await project.json(...words)).toMatchObject({ records: 1, verified: true });
});

test("export --to-deno: Deno and denokv's engine open the file, and its queue works", async () => {
  const project = new Project();
  await project.json("set", '["a"]', '{"$bytes":"AQI="}', ...STORE);
  const exported = await project.json("export", "--to-deno", "kv.db", ...STORE);
  expect(exported).toEqual({ ok: true, file: "kv.db", records: 1 });
  expect(statSync(project.pathOf("kv.db")).mode & 0o777).toBe(0o600);
  const kv = await openDenoKv(project.pathOf("kv.db"), { encodeV8: () => new Uint8Array(), decodeV8: () => null });
  expect([...((await kv.get<Uint8Array>(["a"])).value ?? [])]).toEqual([1, 2]);
  kv.close();
  const statements = `await kv.enqueue("hello");
    console.log(await new Promise((resolve) => kv.listenQueue(resolve)));`;
  expect(await project.inDeno("kv.db", statements)).toBe("hello\n");
});

test("export --to-deno: overwrites nothing, and refuses what SQLite cannot write", async () => {
  const project = new Project();
  await project.json("set", '["a"]', "1", ...STORE);
  writeFileSync(project.pathOf("kv.db"), "mine");
  writeFileSync(project.pathOf("old.db-wal"), "");
  const before = readdirSync(project.directory);
  const attempts = [["kv.db"], ["old.db"], ["none/kv.db"], ["-"], ["a.db.gz"], ["a.db", "b"], ["a.db", "--resume"]];
  for (const words of attempts) {
    expect(await project.run("export", ...STORE, "--to-deno", ...words), `${words}`).toMatchObject({ exitCode: 2 });
  }
  expect([readdirSync(project.directory), readFileSync(project.pathOf("kv.db"), "utf8")]).toEqual([before, "mine"]);
});
