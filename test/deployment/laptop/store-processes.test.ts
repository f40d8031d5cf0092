// What an embedded store leaves in a container or a Deno program: processes, sockets and modes.
import { spawnSync } from "node:child_process";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect, onTestFinished, test } from "vitest";
import { BUILT, DENO, STORE_PROGRAM, StoreProcess } from "../../clients/life-cycle/store-process.ts";
import { findMountObstacle, mountMirror } from "./lockless-mount.ts";

const OPEN = `const kv = await (await import("${BUILT}/index.js")).openKv(process.argv[2]); await kv.set(["a"], 1);`;
const obstacle = findMountObstacle();

function run(files: Record<string, string>, ...[program, ...words]: readonly [string, ...string[]]): string {
  const cwd = createTestDirectory();
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(cwd, name), text);
  }
  const { status, stdout, stderr } = spawnSync(program, words, { cwd, encoding: "utf8" });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout.trim();
}

test.for(["disk", "mount"])("a job on a %s leaves no process behind where Node is process 1", (side, { skip }) => {
  skip(obstacle !== null, obstacle ?? "");
  skip(spawnSync("unshare", ["-pf", "--mount-proc", "true"]).status !== 0, "needs the right to create namespaces");
  const root = createTestDirectory();
  using _mount = mountMirror(join(root, "disk"), join(root, "mount"), []);
  const server = `import { execFileSync } from "node:child_process"; import { readdirSync } from "node:fs";
    execFileSync(process.execPath, ["job.mjs", process.argv[2]]);
    console.log(readdirSync("/proc").filter((name) => name > 0).join());`;
  const command = [process.execPath, "server.mjs", join(root, side, "data")];
  expect(run({ "server.mjs": server, "job.mjs": OPEN }, "unshare", "-pf", "--mount-proc", ...command)).toBe("1");
});

test("a Deno program can listen again on a Unix socket that was open when it opened a store", ({ skip }) => {
  skip(process.platform !== "linux", "needs abstract sockets");
  const program = `import { once } from "node:events"; import { createServer } from "node:net"; import { setImmediate } from "node:timers/promises";
    const listen = async () => { const it = createServer().listen("\\0app-" + process.pid); await once(it, "listening"); return it; };
    const first = await listen();
    ${OPEN}
    await once(first.close(), "close");
    // The watcher closes its copy of the socket as it starts, which the open does not wait for.
    let second;
    for (const signal = AbortSignal.timeout(30_000); !second; second = await listen().catch(() => setImmediate())) signal.throwIfAborted();
    second.close();
    console.log("listened twice");`;
  expect(run({ "app.mjs": program }, DENO, "run", "-A", "--no-config", "app.mjs", "./data")).toBe("listened twice");
});

test("a store that Deno creates has no file that every user may write", () => {
  const root = createTestDirectory();
  const command = [DENO, "run", "-A", "--no-config", "app.mjs", join(root, "data")];
  run({ "app.mjs": OPEN }, "sh", "-c", 'umask 022; exec "$@"', "sh", ...command);
  const names = readdirSync(root, { recursive: true, encoding: "utf8" });
  expect(names).toContain("data/state-0/data.mdb");
  expect(names.filter((name) => (statSync(join(root, name)).mode & 0o022) !== 0)).toEqual([]);
});

test.for(["Node", "Deno"])(
  "%s shares a store after a kill, on a mount that denies chmod",
  async (runtime, { skip }) => {
    skip(obstacle !== null, obstacle ?? "");
    const root = createTestDirectory();
    using _mount = mountMirror(join(root, "disk"), join(root, "mount"), ["--chmod-deny", "--perms=a+rwX"]);
    const command: [string, ...string[]] = runtime === "Node" ? [process.execPath] : [DENO, "run", "-A", "--no-config"];
    const holder = new StoreProcess(...command, STORE_PROGRAM, BUILT);
    const client = new StoreProcess(process.execPath, STORE_PROGRAM, BUILT);
    onTestFinished(() => Promise.all([holder.end("kill"), client.end("kill")]).then(() => undefined));
    const open = { kind: "open", api: "sdk", handle: "data", path: join(root, "mount", "data"), timeoutMs: 30_000 };
    await holder.send(open);
    await holder.send({ kind: "write", handle: "data", key: 1 });
    await holder.end("kill");
    expect(await holder.send(open)).toEqual({ keys: [1] });
    expect(await client.send(open)).toEqual({ keys: [1] });
  },
);
