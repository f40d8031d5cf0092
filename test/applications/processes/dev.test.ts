// `kvorum dev` with real Deno and Node programs, on the smallest cluster that has a remote region.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Profile } from "@kvorum/profile";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { isListening, Workplace } from "../../support/kvorum.ts";
import type { CommandResult } from "../../support/run-process.ts";

const DENO = join(dirname(createRequire(import.meta.url).resolve("deno/package.json")), "deno");
const SQLITE = "SQLite format 3\0";
const FILES = {
  "topology.json": JSON.stringify(TOPOLOGY),
  "old.db": SQLITE,
  "deno.json": JSON.stringify({ unstable: ["kv"], tasks: { start: "deno serve --watch --host 127.0.0.1 served.ts" } }),
  "served.ts": `const kv = await Deno.openKv(":memory:");
    const channel = new BroadcastChannel("news");
    channel.onmessage = ({ data }) => console.log("received", data.get("from"));
    export default { async fetch() {
      channel.postMessage(new Map([["from", "v1"]]));
      await kv.atomic().sum(["visits"], 1n).commit();
      return new Response("v1 " + (await kv.get(["visits"])).value);
    } };`,
  "counter.ts": "export const FIRST = 1;",
  "suite_test.ts": `import { FIRST } from "./counter.ts";
    for (const name of ["one", "two"]) Deno.test({ name, sanitizeOps: true, sanitizeResources: true }, async () => {
      using kv = await Deno.openKv(":memory:");
      if ((await kv.get(["key"])).value !== null) throw new Error("the database is not new");
      await kv.set(["key"], FIRST);
    });`,
  "script.ts": `await (await Deno.openKv("old.db")).set(["key"], "from the script");
    new Worker(import.meta.resolve("./worker.ts"), { type: "module" }).onmessage = ({ data }) => {
      console.log(Deno.env.get("DENO_REGION"), data);
      Deno.exit(7);
    };`,
  "worker.ts": `postMessage((await (await Deno.openKv("./old.db")).get(["key"])).value);`,
  "unchanged.ts": `import { gzipSync } from "node:zlib";
    const kv = await Deno.openKv();
    const reused = new Response(null, { status: 204 });
    const serve = (port, handler) => Deno.serve({ hostname: "127.0.0.1", port, onListen() {} }, handler).addr.port;
    const compressed = serve(0, () => new Response(gzipSync("page"), { headers: { "content-encoding": "gzip" } }));
    serve(3917, async ({ url }) => (await kv.get(["a"]), url.endsWith("reused") ? reused : fetch("http://127.0.0.1:" + compressed)));
    const timing = async () => (await fetch("http://127.0.0.1:3917/reused")).headers.get("server-timing").split("kv;").length - 1;
    new BroadcastChannel("shared").postMessage(new SharedArrayBuffer(1));
    const worker = new Worker(import.meta.resolve("./relative.ts"), { type: "module" });
    const { data } = await new Promise((resolve) => (worker.onmessage = resolve));
    console.log(await (await fetch("http://localhost:3917/")).text(), await timing(), await timing(), data);
    Deno.exit();`,
  "watching.mjs": `import { watch, writeFileSync } from "node:fs";
    import { text } from "node:stream/consumers";
    const kv = await (await import("@deno/kv")).openKv();
    const [input, changed] = [await text(process.stdin), []];
    const marker = "marker-" + process.env.DENO_REGION;
    watch(".", { recursive: true }, (_, name) => {
      if (!name.startsWith("marker")) changed.push(name);
      if (name === marker) process.stdout.write(input + " saw " + changed.length + "\\n", () => process.exit());
    });
    await kv.set(["watched"], 1);
    writeFileSync(marker, "");`,
  "closing.js": `import "./node_modules/kvorum/packages/kvorum/dist/register.js";
    for (let i = 0; i < 10; i++) Deno.test({ name: "store " + i, sanitizeOps: true, sanitizeResources: true }, async () => {
      using kv = await Deno.openKv("closing-" + i);
      await kv.set(["key"], i);
    });`,
  "relative.ts": `postMessage((await (await fetch("./topology.json")).json()).name);`,
  "connections.ts": `const kv = await Deno.openKv();
    const read = async (count) => { for (let i = 0; i < count; i++) await kv.get(["row", i]); };
    const jobs = new TransformStream();
    const writer = jobs.writable.getWriter();
    (async () => { for await (const done of jobs.readable) done(await read(2)); })();
    async function* events() { await read(3); yield new TextEncoder().encode("data: 1\\n\\n"); await new Promise(() => {}); }
    const { addr } = Deno.serve({ hostname: "127.0.0.1", port: 0 }, async (request) => {
      if (request.url.endsWith("/job")) return new Response(await new Promise((done) => writer.write(done)));
      await read(1);
      if (request.url.endsWith("/events")) return new Response(ReadableStream.from(events()), { headers: { "content-type": "text/event-stream" } });
      const { socket, response } = Deno.upgradeWebSocket(request);
      socket.onmessage = async () => socket.send(String(await read(4)));
      return response;
    });
    await (await fetch("http://127.0.0.1:" + addr.port + "/events")).body.getReader().read();
    await fetch("http://127.0.0.1:" + addr.port + "/job");
    const socket = new WebSocket("ws://127.0.0.1:" + addr.port + "/chat");
    await new Promise((resolve) => (socket.onopen = resolve));
    for (const text of ["one", "two"]) await new Promise((resolve) => { socket.onmessage = resolve; socket.send(text); });
    const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const answered = fetch("http://127.0.0.1:" + listener.addr.port + "/older");
    const event = await Deno.serveHttp(await listener.accept()).nextRequest();
    await event.respondWith(new Response(await read(5)));
    await answered;
    Deno.exit();`,
  "package.json": JSON.stringify({
    scripts: { seed: "node seed.mjs npmrc && NODE_OPTIONS=--no-warnings node seed.mjs inline" },
  }),
  ".npmrc": "node-options=--max-old-space-size=512",
  "seed.mjs": `await (await (await import("@deno/kv")).openKv("seed.db")).set([process.argv[2]], 1);`,
  "my server (1).mjs": `import { createServer } from "node:http";
    import { KvU64, openKv } from "@deno/kv";
    import * as kvorum from "kvorum";
    const [kv, same] = [await openKv("node.db"), await kvorum.openKv("node.db")];
    createServer((request, response) => request.resume().on("end", async () => {
      await kv.set(["count"], new KvU64(5n));
      response.end(typeof Deno + " " + (await same.get(["count"])).value.value);
    })).listen(3000, "127.0.0.1");`,
};

function createProject(): Workplace {
  const workplace = new Workplace();
  for (const [name, text] of Object.entries(FILES)) {
    writeFileSync(join(workplace.directory, name), text);
  }
  mkdirSync(join(workplace.directory, "node_modules"));
  symlinkSync(join(REPOSITORY_DIRECTORY, "node_modules", "@deno"), join(workplace.directory, "node_modules", "@deno"));
  symlinkSync(REPOSITORY_DIRECTORY, join(workplace.directory, "node_modules", "kvorum"));
  return workplace;
}

let shared: Workplace;

beforeEach(() => {
  vi.stubEnv("NO_COLOR", "1");
});

beforeAll(async () => {
  shared = createProject();
  await shared.json("up", "--detach", "--topology", "topology.json", "--data", "cluster");
});

afterAll(() => shared[Symbol.asyncDispose]());

const serve = (...command: string[]): DevSession =>
  new DevSession(shared.start("dev", "--cluster", "cluster", "--json", "--no-console", "--", ...command));
const runInEurope = (...words: string[]): Promise<CommandResult> =>
  shared.run("dev", "--cluster", "cluster", "--region", "europe-west3", "--no-console", ...words);
const textOf = async (url = "", init?: RequestInit): Promise<string> => (await fetch(url, init)).text();

test("dev: names the slow and the stale line of the notes example, survives a partition, and keeps the data", {
  tags: ["full"],
}, async () => {
  await using project = createProject();
  cpSync(join(REPOSITORY_DIRECTORY, "examples", "notes"), project.directory, { recursive: true });
  const lineOf = (text: string): number =>
    readFileSync(join(project.directory, "db.ts"), "utf8")
      .split("\n")
      .findIndex((line) => line.includes(text)) + 1;
  const start = (...options: string[]): DevSession =>
    new DevSession(
      project.start(
        "dev",
        "--topology",
        "topology.json",
        "--json",
        ...options,
        "--",
        DENO,
        "run",
        "--check",
        "-A",
        "main.ts",
      ),
    );
  const dev = start("--out", "out", "--max-round-trips", "10");
  const { urls, regions, cluster, console: consoleUrl } = await dev.ready();
  const europe = urls[1];
  expect(regions.map(({ region }) => region)).toEqual(["us-east4", "europe-west3"]);

  const page = await fetch(`${europe}/notes`);
  expect(await page.text()).toContain("in europe-west3");
  expect(page.headers.get("server-timing")).toContain("11 sequential round trips");
  await dev.logged(
    /europe-west3 +GET \/notes {2}200 .* 11 sequential round trips to us-east4 {2}11 reads from \S+\n.*\n/,
  );
  expect(dev.log).toMatch(
    new RegExp(`10 × get \\["note", \\*\\] strong .* db.ts:${lineOf("const { value } =")} < routes.ts:`),
  );
  expect(dev.log).toContain("use getMany, 10 keys at a time, unless a key depends on an earlier read (saves");

  await project.json("fault", "isolate", "europe-west3");
  expect(await textOf(`${europe}/notes/3`)).toContain("Sample note 3");
  await project.json("fault", "heal");
  await project.json("adversary", "on");
  await project.json("audit", "start");
  expect((await fetch(`${europe}/notes`, { method: "POST", body: "text=kept" })).status).toBe(404);
  await dev.logged(
    new RegExp(`missed the write at db.ts:${lineOf(".commit()")} .* db.ts:${lineOf('"eventual"')} < routes.ts:`),
  );
  await dev.logged(/queue db.ts:\d+ .* 1 round trip/);
  expect(dev.log).not.toMatch(/Listening on|background main|request\.signal|kvorum: /);
  expect(await project.run("audit", "report", "--fail-on", "stale")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining(`db.ts:${lineOf('"eventual"')}`),
  });

  const { origin, hash } = new URL(consoleUrl);
  const headers = { authorization: `Bearer ${hash.slice(1)}`, "content-type": "application/json" };
  expect(await textOf(`${origin}/api/getProfile`, { method: "POST", headers, body: "{}" })).toContain("GET /notes/:id");

  const { datacenters } = JSON.parse(readFileSync(join(cluster, "cluster.json"), "utf8"));
  expect(await dev.stop()).toBe(1);
  expect(readFileSync(join(project.directory, ".kvorum", ".gitignore"), "utf8")).toBe("*\n");
  expect(dev.log).toContain("GET /notes made 11 sequential round trips from europe-west3; --max-round-trips is 10");
  for (const address of [...urls.map((url) => new URL(url).host), `127.0.0.1:${datacenters[0].grpcPort}`]) {
    expect(await isListening(address)).toBe(false);
  }
  const profile: Profile = JSON.parse(readFileSync(join(project.directory, "out", "profile.json"), "utf8"));
  expect(
    profile.findings
      .filter(({ route }) => route.includes("/notes"))
      .map(({ kind }) => kind)
      .sort(),
  ).toEqual(["missed_own_write", "sequential_reads"]);
  expect(profile.estimates).toContainEqual(expect.objectContaining({ route: "GET /notes", region: "us-east4" }));
  expect(readFileSync(join(project.directory, "out", "profile.html"), "utf8")).toContain("GET /notes");

  const again = start("--region", "us-east4");
  expect(await textOf(`${(await again.ready()).urls[0]}/notes`)).toContain("kept");
  expect(await again.stop()).toBe(0);
});

test("dev: a task with deno serve --watch shares :memory: and broadcasts, and is hooked again after a change", {
  tags: ["full"],
}, async () => {
  const dev = serve(DENO, "task", "start");
  const { urls } = await dev.ready();
  expect([await textOf(urls[0]), await textOf(urls[1])]).toEqual(["v1 1", "v1 2"]);
  await dev.logged(/(?:all|europe-west3) +\| received v1/);
  writeFileSync(join(shared.directory, "served.ts"), FILES["served.ts"].replaceAll("v1", "v2"));
  await dev.logged(/europe-west3 .*Listening/);
  expect(await textOf(urls[1])).toBe("v2 1");
  expect(await dev.stop()).toBe(0);
  expect((await shared.run("database", "list")).stdout).not.toContain("memory");
});

test("dev: a Node server gets the cluster from @deno/kv and kvorum, and exits when kvorum dev is killed", async () => {
  const dev = serve(process.execPath, "my server (1).mjs");
  const { urls } = await dev.ready();
  const response = await fetch(`${urls[1]}/count?secret`, { method: "POST", body: "body" });
  expect(await response.text()).toBe("undefined 5");
  expect(response.headers.get("server-timing")).toContain("1 x set my server (1).mjs:6");
  await dev.logged(/europe-west3 +POST \/count {2}200 .* 2 sequential round trips/);
  await dev.stop("SIGKILL");
  await expect.poll(() => isListening(new URL(urls[1] ?? "").host), { timeout: 30_000 }).toBe(false);
});

test("dev: a test suite passes with Deno's sanitizers, the limit applies to each test, and coverage omits the hook", async () => {
  const { exitCode, stdout } = await runInEurope(
    "--max-round-trips",
    "2",
    "--",
    DENO,
    "test",
    "-A",
    "--no-check",
    "--coverage",
  );
  expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringContaining("2 passed") });
  expect(stdout).toContain("counter.ts");
  expect(stdout).not.toContain("preload");
});

test("dev: one region passes the exit code on, hooks workers, and leaves a SQLite file alone", async () => {
  const { exitCode, stdout, stderr } = await runInEurope("--", DENO, "run", "-A", "script.ts");
  expect({ exitCode, stdout }).toEqual({
    exitCode: 7,
    stdout: expect.stringContaining("europe-west3 from the script"),
  });
  expect(stderr).toContain("kvorum import --from-deno old.db --database old.db");
  expect(readFileSync(join(shared.directory, "old.db"), "utf8")).toBe(SQLITE);
});

test("dev: responses, broadcasts and workers are as in Deno, and each copy reaches its own server at the named port", async () => {
  const { exitCode, stdout } = await shared.run(
    "dev",
    "--cluster",
    "cluster",
    "--no-console",
    "--",
    DENO,
    "run",
    "-A",
    "unchanged.ts",
  );
  expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringContaining("| page 1 1 two") });
  expect(stdout).toMatch(/europe-west3 +GET \/ /);
});

test("dev: event streams, WebSocket messages and Deno.serveHttp have routes, and an unattributed call fails the limit", async () => {
  const { exitCode, stderr } = await runInEurope(
    "--out",
    "out",
    "--max-round-trips",
    "9",
    "--",
    DENO,
    "run",
    "-A",
    "connections.ts",
  );
  expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: expect.stringContaining("cannot tell which request") });
  const { routes }: Profile = JSON.parse(readFileSync(join(shared.directory, "out", "profile.json"), "utf8"));
  expect(
    Object.fromEntries(routes.map(({ route, requests, calls }) => [route.replace(/:\d+/, ""), [requests, calls]])),
  ).toEqual({
    // A pause on a busy machine starts another group.
    "GET /events": [expect.any(Number), 4],
    "unattributed connections.ts": [expect.any(Number), 2],
    "GET /chat": [1, 1],
    "WS /chat": [expect.toSatisfy((groups: number) => groups >= 2), 8],
    "GET /older": [1, 5],
  });
});

test("dev: every copy gets standard input, no file of the project changes, and data that was in the project is kept", {
  tags: ["full"],
}, async () => {
  await using project = createProject();
  const start = () => project.json("up", "--detach", "--topology", "topology.json", "--data", ".kvorum/dev");
  await start();
  await project.json("set", '["earlier"]', "1");
  await project.json("down");
  const { stdout } = await project.pipe(
    "typed",
    "dev",
    "--topology",
    "topology.json",
    "--no-console",
    "--",
    process.execPath,
    "watching.mjs",
  );
  await start();
  expect((await project.run("export", "--cluster", ".kvorum/dev")).stdout).toMatch(/earlier.*\n.*watched/);
  expect(stdout).toMatch(/^all +\| typed saw 0$|(?:typed saw 0[\s\S]*){2}/m);
});

test("register: a test that closes a store on disk passes Deno's sanitizers", () => {
  const { status, stdout } = spawnSync(DENO, ["test", "-A", "--no-check", "closing.js"], {
    cwd: shared.directory,
    encoding: "utf8",
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: expect.stringContaining("10 passed") });
});

test("dev: a script writes to the cluster although .npmrc and its command replace NODE_OPTIONS", async () => {
  expect(await runInEurope("--", "npm", "run", "seed")).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(shared.directory, "seed.db"))).toBe(false);
  expect((await shared.run("export", "--database", "seed.db")).stdout).toMatch(/inline.*\n.*npmrc/);
});

test.each([
  [["--", "sh", "-c", `${DENO} run script.ts`], 1, "add --allow-net=127.0.0.1"],
  [["--", "env", "-u", "NODE_OPTIONS", DENO, "run", "-A", "script.ts"], 1, "has not opened a database through kvorum"],
  [["--max-round-trips", "3", "--", process.execPath, "-e", "0"], 1, "--max-round-trips checked nothing"],
  [["--", "no-such-program"], 2, "command not found"],
  [["--region", "mars", "--", "true"], 2, 'no region "mars"'],
])("dev: %j fails and says why", async (words, exitCode, message) => {
  expect(await runInEurope(...words)).toMatchObject({ exitCode, stderr: expect.stringContaining(message) });
});
