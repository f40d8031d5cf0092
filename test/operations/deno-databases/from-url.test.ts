// What an import from a URL says and refuses. The source is Deno's engine on loopback.
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { HAS_ENGINE, HostedDatabase, NO_ENGINE, SOURCE_TOKEN, send } from "../../support/hosted-database.ts";
import { type CommandResult, resultOf } from "../../support/run-process.ts";
import { Project } from "./project.ts";

const STORE = ["--embedded", "store"];
/** Four pages, and an empty one. */
const READS_PER_SCAN = 5;

let project: Project;
let hosted: HostedDatabase;

beforeEach(async ({ skip }) => {
  skip(!HAS_ENGINE, NO_ENGINE);
  project = new Project();
  await project.inDeno(
    "source.db",
    `for (const [name, count] of [["session", 600], ["user", 1000]]) {
      const atomic = kv.atomic();
      for (let i = 0; i < count; i++) atomic.set([name, i], i);
      await atomic.commit();
    }`,
  );
  hosted = await HostedDatabase.start(project.pathOf("source.db"));
  onTestFinished(() => hosted[Symbol.asyncDispose]());
});

function wordsWith(words: readonly string[], url = hosted.url): readonly string[] {
  const expiry = words.includes("--expire-in") ? [] : ["--expire-in", "none"];
  return ["import", "--from-deno", url, ...STORE, ...expiry, ...words];
}

const importUrl = (...words: string[]) => project.run(...wordsWith(words));

/** Presses Ctrl-C during that read of the command. */
async function interruptAt(read: number, ...words: string[]): Promise<CommandResult> {
  const child = project.start(...wordsWith(words));
  const stopAt = hosted.reads + read;
  hosted.onRead = (number) => (number === stopAt && child.kill("SIGINT") ? "503" : undefined);
  return await resultOf(child);
}

test("it does not start until the user has said which keys expire", async () => {
  const result = await project.run("import", "--from-deno", hosted.url, ...STORE);
  expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("--expire-in none") });
  expect([hosted.requests, existsSync(project.pathOf("store"))]).toEqual([[], false]);
});

test("a prefix that no record has gives exit code 1, and no store with permanent sessions", async () => {
  const prefixes = ['["sessio"]', '["user",7]', "[]", '["user",7,"a"]'];
  const { exitCode, stdout } = await importUrl(...prefixes.flatMap((it) => ["--expire-in", `${it}=1d`]), "--json");
  const unusedPrefixes = [["sessio"], ["user", 7, "a"]];
  expect([exitCode, JSON.parse(stdout)]).toEqual([1, { ok: false, records: 0, unusedPrefixes }]);
  expect(existsSync(project.pathOf("store"))).toBe(false);
});

test("a database without expiry arrives with --expire-in none, and the notice of billing comes before the first read", async () => {
  const child = project.start(...wordsWith([]));
  const noticed = Promise.withResolvers<undefined>();
  child.stderr?.on("data", (text) => /bill.*twice.*--no-verify/.test(text) && noticed.resolve(undefined));
  hosted.onRead = () => noticed.promise;
  const { exitCode, stdout, stderr } = await resultOf(child);
  expect(exitCode).toBe(0);
  expect(stderr).toMatch(/records imported so far\n.*records compared so far/s);
  expect(stdout).toMatch(/^1600 records imported\nfirst key part/);
  expect(stdout).toMatch(/\[ 'session' \] +600 +0 +600\n\[ 'user' \] +1000 +0 +1000\n/);
  expect(stdout).toMatch(/cannot read queues.*source unchanged/s);
  expect(hosted.reads).toBe(2 * READS_PER_SCAN);
  expect(readdirSync(project.directory).filter((name) => name.includes("position"))).toEqual([]);
});

test("--no-verify reads the source once, and says that nothing was compared", async () => {
  expect(JSON.parse((await importUrl("--no-verify", "--json")).stdout)).toMatchObject({ ok: true, verified: false });
  expect(hosted.reads).toBe(READS_PER_SCAN);
});

test("--expire-in: the longest prefix decides, and records that expire meanwhile are no change of the source", async () => {
  const rules = ['["session"]=1ms', '["session",7]=1h'].flatMap((rule) => ["--expire-in", rule]);
  const { exitCode, stdout } = await importUrl(...rules, "--json");
  expect([exitCode, JSON.parse(stdout).prefixes[0]]).toEqual([0, { prefix: ["session"], records: 600, expiring: 600 }]);
  const exported = await project.run("export", "--prefix", '["session"]', ...STORE);
  const [, expireAtMs] = /"session",7\].*"expireAtMs":(\d+)/.exec(exported.stdout) ?? [];
  expect(Number(expireAtMs)).toBeGreaterThan(Date.now() + 3_000_000);
});

test.for([
  ['set(["session", 0], "other")', { changed: 1 }],
  ['set(["session", 0], 0)', { changed: 1 }],
  ['set(["session", -1], 0)', { onlyInSource: 1 }],
  ['delete(["session", 0])', { onlyInTarget: 1 }],
] as const)("the second scan finds a %s after the first page, and exits with 1", async ([write, found]) => {
  hosted.onRead = async (read) => void (read === 1 && (await project.inDeno("source.db", `await kv.${write}`)));
  const { exitCode, stdout } = await importUrl("--json");
  const differences = { changed: 0, onlyInSource: 0, onlyInTarget: 0, ...found };
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { ok: false, verified: false, differences }]);
  expect(JSON.parse(stdout).differences.prefixes).toEqual([{ prefix: ["session"], records: 1 }]);
});

test("a target with records is refused before any is read, and another database of it is not", async () => {
  await project.json("set", '["token","revoked"]', "true", ...STORE);
  expect(await importUrl()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("already has records") });
  expect(hosted.reads).toBe(0);
  expect(await importUrl("--database", "other")).toMatchObject({ exitCode: 0 });
});

test("--resume reads only the rest, counts all records, and no file has the token", async () => {
  const expiry = ["--expire-in", '["session"]=1d'];
  // The first read checks the prefix.
  expect(await interruptAt(3, ...expiry)).toMatchObject({
    exitCode: 1,
    stdout: "interrupted after 1000 records; continue with --resume\n",
  });
  const files = readdirSync(project.directory, { recursive: true, encoding: "utf8" }).map((it) => project.pathOf(it));
  const contents = files.filter((file) => statSync(file).isFile()).map((file) => file + readFileSync(file, "latin1"));
  expect(contents.filter((text) => text.includes(SOURCE_TOKEN) || text.includes("data-token"))).toEqual([]);
  expect(await importUrl(...expiry)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("add --resume") });
  expect((await importUrl("--resume")).stderr).toContain(`began with --expire-in '["session"]=1d'`);

  const readsBefore = hosted.reads;
  const { stdout } = await importUrl(...expiry, "--resume", "--no-verify");
  expect(stdout).toMatch(/^600 records imported, and 1000 before.*'session' \] +600 +600 +0\n\[ 'user' \] +1000 /s);
  expect(hosted.reads - readsBefore).toBe(3);
});

test("Ctrl-C in the second scan is no success, and --resume repeats that scan", async () => {
  expect(await interruptAt(READS_PER_SCAN + 1)).toMatchObject({ exitCode: 1 });
  expect(JSON.parse((await importUrl("--resume", "--json")).stdout)).toMatchObject({ records: 0, verified: true });
});

test.for([
  ["a changed record", 'set ["session",1] 0'],
  ["a deleted record", 'delete ["session",1]'],
  ["a record after the position", 'set ["zebra"] 0'],
  ["a new store in its place", ""],
] as const)("--resume refuses a target with %s, even without the second scan", async ([, command]) => {
  await interruptAt(2);
  if (command === "") {
    rmSync(project.pathOf("store"), { recursive: true });
  } else {
    expect(await project.pipe(command, "shell", ...STORE)).toMatchObject({ exitCode: 0 });
  }
  const result = await importUrl("--resume", "--no-verify");
  expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("cannot resume") });
});

test("a source that stops answering ends the import with the advice to resume, which then works", async () => {
  hosted.intercept = (_, response) =>
    hosted.reads === 2 && response.writeHead(429, { "retry-after": "86400" }).end() !== undefined;
  const { exitCode, stderr } = await importUrl();
  expect([exitCode, stderr]).toEqual([3, expect.stringMatching(/wait for 86400 s.*1000 records imported.*--resume/s)]);
  hosted.intercept = () => false;
  expect(await importUrl("--resume")).toMatchObject({ exitCode: 0 });
});

test("a used-up quota ends the import with the source's message and the advice to resume, which then works", async () => {
  hosted.intercept = ({ url }, response) =>
    hosted.reads === 2 && url === "/data/snapshot_read" && send(response, 403, "quota used up") === undefined;
  const { exitCode, stderr } = await importUrl();
  expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/quota used up.*1000 records imported.*--resume/s)]);
  hosted.intercept = () => false;
  expect(await importUrl("--resume")).toMatchObject({ exitCode: 0 });
});

test("a wrong token, a wrong id and another kind of server each get their cause, and create no store", async () => {
  const causeOf = async (url: string, token = SOURCE_TOKEN): Promise<string> => {
    project.token = token;
    const { exitCode, stdout, stderr } = await project.run(...wordsWith(["--json"], url));
    expect([exitCode, existsSync(project.pathOf("store"))]).toEqual([2, false]);
    expect(stdout + stderr).not.toMatch(/secret/);
    return stderr;
  };
  expect(await causeOf(hosted.url, "")).toContain("needs a token in DENO_KV_ACCESS_TOKEN");
  expect(await causeOf(hosted.url, "wrong-secret")).toMatch(/rejects the token.*invalid token.*\/v2/s);
  expect(await causeOf(hosted.url.replace("0001/", "0002/"))).toMatch(/database not found.*check the database's id/s);
  hosted.intercept = (_, response) => send(response, 200, "<h1>Welcome</h1>", "text/html") === undefined;
  expect(await causeOf(`${hosted.origin}/?t=${SOURCE_TOKEN}`)).toContain("is not a KV Connect URL");
});

test("a token with the line ending of its file works", async () => {
  project.token = `${SOURCE_TOKEN}\r\n`;
  expect(await importUrl()).toMatchObject({ exitCode: 0 });
});
