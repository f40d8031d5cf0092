// `kvorum races` on what `kvorum dev` recorded, with real applications under Deno and Node.
// @module-tag full
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, createServer, type Server } from "node:net";
import { delimiter, join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { isAlive, KVORUM, type Workplace } from "../../support/kvorum.ts";
import { waitUntil } from "../../support/wait-until.ts";
import { loadRoute, twinsOf, verdictOf } from "../races/generated-routes.ts";
import { application, COUNT, createProject, DEV, record, search } from "./recorded-project.ts";

const COMMANDS = { deno: ["deno", "run", "-A", "main.mjs"], node: ["node", "main.mjs"] };
const SAFE_COUNT = "await kv.atomic().sum([name], 1n).commit();";

beforeEach(() => {
  vi.stubEnv("PATH", [join(REPOSITORY_DIRECTORY, "node_modules", "deno"), process.env.PATH].join(delimiter));
});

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

test.each([
  ["deno", [5, 6, 7]],
  ["node", [8, 9, 10]],
] as const)(
  "recorded races: under %s, the generated routes of the seeds %j get the right verdicts",
  async (runtime, seeds) => {
    const generated = seeds.flatMap(twinsOf);
    const project = createProject(`${application("{}", runtime)}
    const require = (await import("node:module")).createRequire(import.meta.url);
    const names = ${JSON.stringify(generated.map(({ name }) => name))};
    const modules = new Map(names.map((name) => [name, require("./" + name + ".cjs")(kv)]));
    for (const [path, handle] of [...modules.values()].flatMap((it) => Object.entries(it.routes))) {
      routes[path] = async (body) => JSON.stringify(await handle(body));
    }
    kv.listenQueue((job) => modules.get(job.name).onMessage(job));
    console.log("routes are loaded");`);
    for (const route of generated) {
      loadRoute(route, project.directory);
    }
    const dev = new DevSession(project.start(...DEV, "--json", "--", ...COMMANDS[runtime]));
    const [url] = (await dev.ready()).urls;
    await dev.logged(/routes are loaded/);
    const requests = generated.flatMap(({ recorded }) => recorded);
    for (const [path, body] of requests) {
      expect((await fetch(`${url}/${path}`, { method: "POST", body })).status).toBe(200);
    }
    await dev.logged(new RegExp(`POST /${requests.at(-1)?.[0]} `));
    expect(await dev.stop()).toBe(0);
    const report = await search(project, "--runs", "24", "--time", "4m");
    expect(generated.filter((route) => verdictOf(route, report) !== "right").map(({ label }) => label)).toEqual([]);
  },
);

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
    exitCode: 1,
    ok: false,
    pairs: 0,
    findings: [],
    notChecked: [{ names: ["POST /hit"], reason: "its status was 200 in the recording, and 500 in the replay" }],
  });
});

test("recorded races: a search that checked nothing writes no baseline", async () => {
  const project = createProject(application('{ look: async () => void (await kv.get(["hits"])) }'));
  await record(project, ["--", ...COMMANDS.deno], { look: {} });
  expect(await project.run("races", "--baseline", "b.json", "--update-baseline")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("b.json was not written"),
  });
  expect(existsSync(join(project.directory, "b.json"))).toBe(false);
});

test("recorded races: an incomplete search fails, unless a baseline lists what it leaves out", async () => {
  const port = await listen(createServer((socket) => socket.end().resume()));
  const project = createProject(
    application(`{
      hit: async () => void (await kv.atomic().sum(["hits"], 1n).commit()),
      invite: () => text(connect(${port}, "127.0.0.1")).then(() => count("invitations")),
    }`),
  );
  await record(project, ["--", ...COMMANDS.deno], { hit: {}, invite: {} });
  expect(await search(project)).toMatchObject({ exitCode: 1, ok: false, findings: [], pairs: 1 });
  expect(await search(project, "--baseline", "b.json", "--update-baseline")).toMatchObject({ exitCode: 0 });
  expect(await search(project, "--baseline", "b.json")).toMatchObject({ exitCode: 0, ok: true });
});

test("recorded races: a gate without races that checked nothing fails, and writes no baseline", async () => {
  const project = createProject("");
  const gate = ["--baseline", "b.json", "--no-races", "--update-baseline"];
  expect(await project.run(...DEV, ...gate, "--", ...COMMANDS.node)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("Nothing was checked"),
  });
  expect(existsSync(join(project.directory, "b.json"))).toBe(false);
});

test("recorded races: dev fails if it cannot save the recording", async () => {
  const project = createProject("");
  mkdirSync(join(project.directory, ".kvorum", "recording", "requests.json"), { recursive: true });
  expect(await project.run(...DEV, "--", ...COMMANDS.node)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("the recording was not saved"),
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
    if (process.env.PORT !== undefined) throw new Error("one region must not set PORT");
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

test("recorded races: dev --baseline runs a suite once on empty data, fails on a slower route, and publishes no cookie", async () => {
  const routes = `{
    join: async (_, { headers }) => {
      const key = ["visitors", headers.cookie.slice(2)];
      /* more */
      return String((await kv.atomic().check({ key, versionstamp: null }).set(key, 1).commit()).ok);
    },
  }`;
  const source = `${application(routes)}
    server.on("listening", async () => {
      const request = { method: "POST", headers: { cookie: "v=chocolate" } };
      const response = await fetch("http://127.0.0.1:" + server.address().port + "/join", request);
      process.exit((await response.text()) === "true" ? 0 : 3);
    });`;
  const project = createProject(source);
  const gate = (...words: string[]) => project.run(...DEV, "--baseline", "b.json", ...words, "--", ...COMMANDS.deno);
  expect(await gate()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("--update-baseline") });
  expect(await gate("--update-baseline", "--out", "out")).toMatchObject({ exitCode: 0 });
  for (const name of ["profile.json", "profile.html"]) {
    expect(readFileSync(join(project.directory, "out", name), "utf8")).not.toContain("chocolate");
  }
  expect(await gate()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining("Passed against the baseline") });
  writeFileSync(join(project.directory, "main.mjs"), source.replace("/* more */", "await kv.get(key);"));
  expect(await project.run("races", "--baseline", "b.json")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(
      /Regression: POST \/join makes 2 sequential round trips, up from 1: .* main\.mjs:\d+\n/,
    ),
  });
});

for (const runtime of ["deno", "node"] as const) {
  test(`recorded races: a script that stops its ${runtime} server after the tests does not end the replay`, async ({
    skip,
  }) => {
    skip(process.platform === "win32", "the script needs sh");
    const project = createProject(
      `${application('{ hit: () => count("hits") }', runtime)}
      process.once("SIGTERM", () => process.exit(0));
      server.on("listening", async () => (await import("node:fs")).writeFileSync("listening", String(server.address().port)));`,
    );
    const write = (name: string, text: string): void => writeFileSync(join(project.directory, name), text);
    write("e2e.mjs", 'await fetch("http://127.0.0.1:" + process.argv[2] + "/hit", { method: "POST" });');
    const start = `rm -f listening; ${COMMANDS[runtime].join(" ")} & until [ -s listening ]; do sleep 0.05; done`;
    write("e2e.sh", `${start}; node e2e.mjs $(cat listening); kill $!`);
    expect(await project.run(...DEV, "--", "sh", "e2e.sh")).toMatchObject({ exitCode: 0 });
    // As when the tests give up at once.
    write("e2e.sh", `${start}; kill $!`);
    expect(await search(project)).toMatchObject({ findings: [{ cause: "lost-update" }], notChecked: [] });
  });
}

test("recorded races: the emitted test fails under Node and Deno until the race is fixed", async ({ skip }) => {
  skip(process.platform === "win32", "the test finds kvorum through a symbolic link");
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

/** Records `POST /action` for each "action user". `routes` return a status or a text. */
async function recordUsers(routes: string, steps: readonly string[], until?: RegExp): Promise<Workplace> {
  const project = createProject(`const kv = await Deno.openKv();
    ${routes}
    Deno.serve({ hostname: "127.0.0.1" }, async (request) => {
      const result = await routes[new URL(request.url).pathname.slice(1)](request.headers.get("x-user"));
      return typeof result === "number" ? new Response(null, { status: result }) : new Response(String(result));
    });`);
  const dev = new DevSession(project.start(...DEV, "--json", "--", "deno", "run", "-A", "--unstable-cron", "main.mjs"));
  const [url] = (await dev.ready()).urls;
  for (const [action, user = ""] of steps.map((step) => step.split(" "))) {
    await (await fetch(`${url}/${action}`, { method: "POST", headers: { "x-user": user }, redirect: "manual" })).text();
  }
  await dev.logged(until ?? new RegExp(`(?:POST /[^]*?){${steps.length}}`));
  expect(await dev.stop()).toBe(0);
  return project;
}

test("recorded races: a refused user races with the first, also after signing in later, and in a recording of version 1", async () => {
  const project = await recordUsers(
    `const routes = {
      login: (user) => kv.set(["member", user], true),
      link: async () => (await kv.atomic().check({ key: ["link"], versionstamp: null }).set(["link"], 1).commit()).ok ? 201 : 409,
      claim: async (user) => {
        if (!(await kv.get(["member", user])).value) return 401;
        if (((await kv.get(["owner"])).value ?? user) !== user) return 409;
        await kv.set(["owner"], user);
      },
    };`,
    ["login ada", "claim ada", "login bob", "claim bob", "link ada", "link bob"],
  );
  const expected = { findings: [{ cause: "double-create", routes: ["POST /claim"] }], notChecked: [] };
  expect(await search(project, "--emit-test", "race.test.mjs")).toMatchObject(expected);
  const [, json = ""] =
    /assertNoRace\((\{.*\})\);/.exec(readFileSync(join(project.directory, "race.test.mjs"), "utf8")) ?? [];
  const { strongReads, roundTripTimes, ...recording } = JSON.parse(json);
  writeFileSync(join(project.directory, "old.json"), JSON.stringify({ ...recording, version: 1 }));
  expect(await search(project, "old.json")).toMatchObject(expected);
});

test("recorded races: a queue handler's mail and a cron job's lost update are races, and a job that never ran is listed", async () => {
  let mails = 0;
  const port = await listen(createHttpServer((_, response) => response.end(`${++mails}`)));
  const project = await recordUsers(
    `kv.listenQueue(async () => {
      if ((await kv.get(["welcomed"])).value) return;
      await (await fetch("http://127.0.0.1:${port}/mail", { method: "POST" })).text();
      await kv.set(["welcomed"], true);
    });
    Deno.cron("billing", "* * * * *", async () => {
      await kv.atomic().sum(["billed"], (await kv.get(["usage"])).value?.value ?? 0n).delete(["usage"]).commit();
    });
    Deno.cron("leap day", "0 0 29 2 *", () => {});
    const routes = { join: () => kv.enqueue(1), use: () => kv.atomic().sum(["usage"], 1n).commit() };`,
    ["join ada", "use ada"],
    /^(?=[\s\S]*cron billing)(?=[\s\S]*queue main)/,
  );
  const { findings, notChecked } = await search(project);
  expect(findings).toHaveLength(2);
  expect(findings.flatMap(({ observed }) => observed).join()).toMatch(/sent .*mail.*\(2 times\)/);
  expect(findings.map(({ routes }) => routes)).toContainEqual(["POST /join"]);
  expect(findings.map(({ routes }) => routes.toSorted())).toContainEqual(["POST /use", "cron billing"]);
  expect({ mails, notChecked }).toMatchObject({ mails: 1, notChecked: [{ names: ["cron leap day"] }] });
});

test("recorded races: each strong read gets its result, which does not change the exit code", async () => {
  const port = await listen(createHttpServer((_, response) => response.end()));
  const project = await recordUsers(
    `await kv.atomic().set(["session", "ada"], 1).set(["price"], 5).set(["terms"], 1).commit();
    const shared = async (name) => (await kv.get([name])).value;
    const routes = {
      me: async (user) => ((await kv.get(["session", user])).value ? 200 : 401),
      shop: async () => "costs " + ((await kv.get(["price"])).value.toFixed(2)) + " at " + Date.now(),
      profile: async () => "bio: " + (await kv.get(["bio"])).value,
      charge: async () => (await fetch("http://127.0.0.1:${port}/", { method: "POST", body: "sum=" + (await kv.get(["price"])).value })).text(),
      page: async () => (await shared("terms")) + " " + (await shared("price")),
      logout: (user) => kv.delete(["session", user]),
      reprice: () => kv.set(["price"], 7),
      edit: () => kv.set(["bio"], "hello").then(() => 303),
    };`,
    ["me ada", "shop ada", "reprice admin", "edit ada", "profile ada", "charge ada", "page ada", "logout ada"],
  );
  const { exitCode, reads = [] } = await search(project);
  expect(reads.map(({ result, reason }) => `${result}: ${reason}`)).toEqual([
    'not-checked: no recorded write to ["terms"], which POST /page reads',
    "keep-strong: if POST /me misses the write of POST /logout, that changes the status from 401 to 200",
    "older-data: POST /shop can miss the write of POST /reprice; no recorded user read their own write here",
    "older-data: a user can miss their own write, when POST /profile follows the write of POST /edit",
    "keep-strong: if POST /charge misses the write of POST /reprice, that changes what is sent",
  ]);
  expect(reads[4]?.example?.stale).toEqual(['get ["price"] → 5', expect.stringContaining("sum=5")]);
  expect(exitCode).toBe(0);
});

test("recorded races: the emitted test has the race between two users as well as the double click", async () => {
  const project = await recordUsers(
    `const routes = {
      book: async (user) => {
        if ((await Array.fromAsync(kv.list({ prefix: ["seat"] }))).length > 0) return 409;
        await kv.set(["seat", user], 1);
      },
    };`,
    ["book ada", "book bob"],
  );
  expect((await search(project, "--emit-test", "race.test.mjs")).findings).toHaveLength(1);
  const checks = readFileSync(join(project.directory, "race.test.mjs"), "utf8").matchAll(/assertNoRace\((\{.*\})\);/g);
  expect([...checks].map(([, json = ""]) => JSON.parse(json).requests.length).sort()).toEqual([1, 2]);
});

test("recorded races: a syntax error is reported although a file watcher keeps the command running", async () => {
  const project = createProject(application('{ hit: () => count("hits") }'));
  await record(project, ["--", "deno", "run", "-A", "--watch", "main.mjs"], { hit: {} });
  writeFileSync(join(project.directory, "main.mjs"), "const = ;");
  expect(await project.run("races")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/failed to start.*const = ;/s),
  });
});
