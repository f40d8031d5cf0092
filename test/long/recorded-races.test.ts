// `kvorum races` on what `kvorum dev` recorded, with real applications under Deno and Node.
// @module-tag full
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { delimiter, join } from "node:path";
import type { RaceReport } from "kvorum/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { DevSession } from "../support/dev-session.ts";
import { isAlive, KVORUM, Workplace } from "../support/kvorum.ts";
import { waitUntil } from "../support/wait-until.ts";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";

const DEV = ["dev", "--topology", "local", "--no-console"];
const COMMANDS = { deno: ["deno", "run", "-A", "main.mjs"], node: ["node", "main.mjs"] };
const COUNT = "await kv.set([name], ((await kv.get([name])).value ?? 0) + 1);";
const SAFE_COUNT = "await kv.atomic().sum([name], 1n).commit();";

/** `routes` is the text of an object with a function per path, which gets the body and returns the response's text. */
function application(routes: string, runtime = "deno"): string {
  return `${runtime === "node" ? 'import "kvorum/register";' : ""}
    import { createServer } from "node:http";
    import { connect } from "node:net";
    import { text } from "node:stream/consumers";
    const kv = await Deno.openKv();
    const count = async (name) => { ${COUNT} };
    const routes = ${routes};
    const server = createServer(async (request, response) => {
      try {
        response.end(await routes[request.url.slice(1)](await text(request), request));
      } catch {
        response.writeHead(500).end();
      }
    }).listen(Number(process.env.PORT ?? 0), "127.0.0.1");`;
}

function createProject(source: string): Workplace {
  vi.stubEnv("PATH", [join(REPOSITORY_DIRECTORY, "node_modules", "deno"), process.env.PATH].join(delimiter));
  const project = new Workplace();
  onTestFinished(async () => {
    await project[Symbol.asyncDispose]();
    vi.unstubAllEnvs();
  });
  writeFileSync(join(project.directory, "main.mjs"), source);
  mkdirSync(join(project.directory, "node_modules", ".bin"), { recursive: true });
  symlinkSync(REPOSITORY_DIRECTORY, join(project.directory, "node_modules", "kvorum"), "junction");
  return project;
}

async function record(project: Workplace, words: readonly string[], requests: Record<string, RequestInit>) {
  const dev = new DevSession(project.start(...DEV, "--json", ...words));
  const [url] = (await dev.ready()).urls;
  for (const [path, request] of Object.entries(requests)) {
    expect((await fetch(`${url}/${path}`, { method: "POST", ...request })).status, path).toBe(200);
    await dev.logged(new RegExp(`POST /${path} `));
  }
  expect(await dev.stop()).toBe(0);
}

async function search(project: Workplace, ...words: readonly string[]) {
  const { exitCode, stdout, stderr } = await project.run("races", "--json", ...words);
  expect(stdout, stderr).not.toBe("");
  return { exitCode, ...(JSON.parse(stdout) as RaceReport) };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

for (const runtime of ["deno", "node"] as const) {
  test(`recorded races: a replay under ${runtime} sends nothing to a mail server or an API`, async () => {
    const received: string[] = [];
    const mailPort = await listen(createServer((socket) => socket.end(`${received.push("mail")}`).resume()));
    const apiPort = await listen(createHttpServer((_, response) => response.end(`${received.push("api")}`)));
    const routes = `{
      invite: async () => {
        await count("invitations");
        return await text(connect(${mailPort}, "127.0.0.1"));
      },
      pay: async () => {
        const receipt = await (await fetch("http://127.0.0.1:${apiPort}/charges", { method: "POST" })).text();
        await count("payment " + receipt);
      },
    }`;
    const project = createProject(application(routes, runtime));
    await record(project, ["--", ...COMMANDS[runtime]], { invite: {}, pay: {} });
    expect(received).toEqual(["mail", "api"]);

    expect(await search(project)).toMatchObject({
      exitCode: 1,
      // The key has the API's recorded response.
      findings: [{ ids: ["lost-update:POST /pay:payment 2"] }],
      notChecked: [{ names: ["POST /invite"], reason: expect.stringContaining(`127.0.0.1:${mailPort}`) }],
    });
    expect(received).toEqual(["mail", "api"]);
  });
}

test("recorded races: a sign-up's race is reported without its secrets, and ids and timestamps are no race", async () => {
  const project = createProject(
    application(`{
      signup: async (body, { headers }) => {
        const { name, password } = JSON.parse(body);
        if ((await kv.get(["users", name])).value !== null) return "taken";
        await kv.set(["users", name], { given: password, from: headers.cookie, by: headers.authorization });
        return "<b>welcome</b>";
      },
      post: async () => {
        const id = crypto.randomUUID();
        await kv.atomic().set(["posts", id], new Date()).sum(["total"], 1n).commit();
        return JSON.stringify({ id, at: Date.now() });
      },
    }`),
  );
  const headers = { cookie: "visitor=chocolate", authorization: "Bearer opensesame" };
  const signup = { headers, body: '{"name":"ada","password":"hunter"}' };
  await record(project, ["--", ...COMMANDS.deno], { signup, post: {} });
  const recording = join(project.directory, ".kvorum", "recording");
  expect(readFileSync(join(recording, ".gitignore"), "utf8")).toMatch(/^\*$/m);
  expect(process.platform === "win32" ? 0 : statSync(join(recording, "requests.json")).mode & 0o077).toBe(0);

  const { exitCode, stdout, stderr } = await project.run("races", "--out", "out");
  expect(stdout).toMatch(/^Race: double-create at main\.mjs:\d+, between POST \/signup and POST \/signup\n/);
  expect(stdout).toMatch(/\n1 race in 2 pairs of requests/);
  const page = readFileSync(join(project.directory, "out", "races.html"), "utf8");
  expect(page).toContain("&lt;b>welcome");
  expect(stdout + stderr + page).not.toMatch(/hunter|chocolate|opensesame/);
  expect(exitCode).toBe(1);
});

test("recorded races: a run fails if no request replays to its recorded status", async () => {
  const project = createProject(application('{ hit: () => count("hits") }'));
  await record(project, ["--", ...COMMANDS.deno], { hit: {} });
  writeFileSync(join(project.directory, "main.mjs"), application("{}"));
  expect(await search(project)).toMatchObject({
    ...{ exitCode: 1, ok: false, pairs: 0, findings: [] },
    notChecked: [{ names: ["POST /hit"], reason: "its status was 200 in the recording, and 500 in the replay" }],
  });
});

test("recorded races: --no-record writes no recording", async () => {
  const project = createProject(application('{ hit: () => count("hits") }'));
  await record(project, ["--no-record", "--", ...COMMANDS.deno], { hit: {} });
  expect(existsSync(join(project.directory, ".kvorum", "recording", "requests.json"))).toBe(false);
  expect(await project.run("races")).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("kvorum dev") });
});

test("recorded races: dev --races fails on a race in what the command requested, and passes once it is fixed", async () => {
  const source = `${application('{ hit: () => count("hits") }')}
    server.on("listening", async () => {
      await (await fetch("http://127.0.0.1:" + server.address().port + "/hit", { method: "POST" })).text();
      process.exit(0);
    });`;
  const project = createProject(source);
  const words = [...DEV, "--races", "--", ...COMMANDS.deno];
  expect(await project.run(...words)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("Race: lost-update"),
  });
  writeFileSync(
    join(project.directory, "main.mjs"),
    source.replace(COUNT, SAFE_COUNT.replace("[name]", '[name, "sum"]')),
  );
  expect(await project.run(...words)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining("No races") });
});

test("recorded races: the emitted test fails under Node and Deno until the race is fixed", async ({ skip }) => {
  skip(process.platform === "win32", "npx finds kvorum through a symbolic link");
  const source = application('{ hit: () => count("hits") }');
  const project = createProject(source);
  symlinkSync(KVORUM, join(project.directory, "node_modules", ".bin", "kvorum"));
  writeFileSync(join(project.directory, "package.json"), "{}");
  await record(project, ["--", ...COMMANDS.deno], { hit: {} });
  await project.run("races", "--emit-test", "race.test.mjs");
  const runTests = () =>
    ["node --test race.test.mjs", "deno test -A --no-check race.test.mjs"].map((command) => {
      const { status, stdout } = spawnSync(command, { cwd: project.directory, shell: true, encoding: "utf8" });
      return { status, hasRace: stdout.includes("Race: lost-update") };
    });
  expect(runTests()).toEqual(Array(2).fill({ status: 1, hasRace: true }));
  writeFileSync(join(project.directory, "main.mjs"), source.replace(COUNT, SAFE_COUNT));
  expect(runTests()).toEqual(Array(2).fill({ status: 0, hasRace: false }));
});

test("recorded races: a handler that hashes a password leaves time for the other pairs", async () => {
  const project = createProject(
    application(`{
      login: async () => {
        (await import("node:crypto")).scryptSync("password", "salt", 32, { N: 2 ** 14, p: 4 });
        for (const name of "abcdefgh") await kv.atomic().sum([name], 1n).commit();
      },
      hit: () => count("hits"),
    }`),
  );
  await record(project, ["--", ...COMMANDS.deno], { login: {}, hit: {} });
  const { findings, pairs, notChecked } = await search(project, "--time", "10s");
  expect(findings).toMatchObject([{ cause: "lost-update", pairs: [["POST /hit", "POST /hit"]] }]);
  expect(pairs + notChecked.length).toBe(2);
});

test("recorded races: Ctrl-C stops the replayed application", async () => {
  const project = createProject(application('{ hit: () => count("hits") }'));
  await record(project, ["--", ...COMMANDS.deno], { hit: {} });
  writeFileSync(
    join(project.directory, "main.mjs"),
    'Deno.writeTextFileSync("pid", String(Deno.pid)); setInterval(Date, 1e3);',
  );
  const child = project.start("races");
  const file = join(project.directory, "pid");
  const look = async () => (existsSync(file) && Number(readFileSync(file, "utf8"))) || undefined;
  const pid = await waitUntil({ what: "the application runs", timeoutMs: 60_000, look });
  child.kill("SIGINT");
  expect(await once(child, "close")).toEqual([1, null]);
  expect(isAlive(pid)).toBe(false);
});
