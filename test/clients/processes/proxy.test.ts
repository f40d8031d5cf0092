// Clients behind nginx and Traefik, as the manual configures them: with their default limits and timeouts.
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { QUEUE_LEASE_MS } from "@kvorum/kv";
import { findFreePorts } from "@kvorum/launchers";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";
import { ROOT } from "../../support/run-tool.ts";
import { waitUntil } from "../../support/wait-until.ts";
import { ClientProcess } from "../kv-connect/client-process.ts";

/** Debian installs nginx outside the PATH of ordinary users. */
const ENV = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
const LACKS_NGINX = spawnSync("nginx", ["-v"], { env: ENV }).error !== undefined;
const LACKS_TRAEFIK = spawnSync("traefik", ["--help"]).error !== undefined;

interface Proxied extends AsyncDisposable {
  readonly address: string;
  readonly node: NodeProcess;
  /** Through nginx only. */
  readonly kvConnect: Readonly<Record<"deno" | "npm", string>>;
}

function codeBlockOf(page: string, language: "nginx" | "toml"): string {
  return (
    readFileSync(join(ROOT, "docs", page), "utf8")
      .split(`\`\`\`${language}\n`)[1]
      ?.split("```")[0] ?? ""
  );
}

/** Returns the program's arguments. The directives around the manual's blocks only keep nginx's files in one directory. */
function configureNginx({ address, node, kvConnect }: Omit<Proxied, symbol>): readonly string[] {
  const grpc = codeBlockOf("operations/proxies.md", "nginx")
    .replace("listen 7500", `listen ${address}`)
    .replace("127.0.0.1:7400", node.address);
  const http = codeBlockOf("guides/kv-connect.md", "nginx")
    .replace("listen 8500", `listen ${kvConnect.deno}`)
    .replace("listen 8501", `listen ${kvConnect.npm}`)
    .replace("127.0.0.1:8400", `127.0.0.1:${node.settings.httpPort}`);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path temp;`).join(" ");
  const settings = `daemon off; master_process off; pid nginx.pid; events {} http { access_log access.log; ${paths} ${grpc} ${http} }`;
  writeFileSync(join(node.directory, "nginx.conf"), settings);
  return ["-p", node.directory, "-e", "error.log", "-c", "nginx.conf"];
}

/** Returns the program's arguments, with which it makes no request to the internet. */
function configureTraefik({ address, node }: Omit<Proxied, symbol>): readonly string[] {
  const file = join(node.directory, "routes.toml");
  writeFileSync(file, codeBlockOf("operations/proxies.md", "toml").replace("127.0.0.1:7400", node.address));
  const offline = ["--global.checkNewVersion=false", "--global.sendAnonymousUsage=false"];
  return [...offline, `--entryPoints.kvorum.address=${address}`, `--providers.file.filename=${file}`];
}

async function startProxied(program: "nginx" | "traefik"): Promise<Proxied> {
  await using stack = new AsyncDisposableStack();
  const node = stack.use(await NodeProcess.create());
  node.start();
  await node.untilServing();
  const ports = await findFreePorts([0, 0, 0], "127.0.0.1");
  const [address = "", deno = "", npm = ""] = ports.map((port) => `127.0.0.1:${port}`);
  const proxied = { address, node, kvConnect: { deno, npm } };
  const configure = program === "nginx" ? configureNginx : configureTraefik;
  const proxy = spawn(program, configure(proxied), { env: ENV, stdio: "inherit" });
  const exited = once(proxy, "exit");
  stack.defer(async () => {
    proxy.kill("SIGKILL");
    await exited;
  });
  const look = async (): Promise<object | undefined> => {
    using kv = await openKv(address).catch(() => undefined);
    return kv;
  };
  await waitUntil({ what: `${program} accepts clients`, timeoutMs: 60_000, look });
  const started = stack.move();
  return { ...proxied, [Symbol.asyncDispose]: () => started.disposeAsync() };
}

test("behind nginx: a handler that writes megabytes and then blocks for longer than its lease runs once", {
  tags: ["full"],
}, async ({ skip }) => {
  skip(LACKS_NGINX, "needs nginx");
  await using proxied = await startProxied("nginx");
  // A redelivery would be due before the second message, so it would be handled first.
  const program = `import { openKv } from "@kvorum/sdk";
    const kv = await openKv("${proxied.address}");
    await kv.enqueue("long");
    await kv.listenQueue(async (message) => {
      console.log(message);
      if (message === "long") {
        await Promise.all(Array.from({ length: 40 }, (_, i) => kv.set([i], new Uint8Array(60_000))));
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${1.5 * QUEUE_LEASE_MS});
        await kv.enqueue("last");
      } else {
        kv.close();
      }
    });`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], {
    cwd: ROOT,
    timeout: 120_000,
  });
  expect(stdout).toBe("long\nlast\n");
});

test("behind nginx: concurrent commits far beyond its 1 MB body limit are all applied once", async ({ skip }) => {
  skip(LACKS_NGINX, "needs nginx");
  await using proxied = await startProxied("nginx");
  using kv = await openKv(proxied.address, { timeoutMs: 60_000 });
  const commit = (i: number): Promise<unknown> =>
    kv.atomic().set([i], new Uint8Array(4_000)).sum(["commits"], 1n).commit();
  await Promise.all(Array.from({ length: 2_000 }, (_, i) => commit(i)));
  expect((await kv.get(["commits"])).value).toMatchObject({ value: 2_000n });
  expect(readFileSync(join(proxied.node.directory, "error.log"), "utf8")).not.toContain("too large");
});

test("behind nginx: Deno and @deno/kv write, read and watch", async ({ skip }) => {
  skip(LACKS_NGINX, "needs nginx");
  await using proxied = await startProxied("nginx");
  for (const runtime of ["deno", "npm"] as const) {
    const url = `http://${proxied.kvConnect[runtime]}/us-east4/db/${runtime}`;
    await using client = new ClientProcess(runtime, { url, accessToken: "any" });
    await client.ask({ do: "everything", prefix: runtime });
    await client.ask({ do: "watch", key: ["watched"] });
    for (const value of ["first", "second"]) {
      await client.ask({ do: "set", key: ["watched"], value });
      await client.untilWatched(value);
    }
    // The metadata must not lead the client past the proxy.
    expect(readFileSync(join(proxied.node.directory, "access.log"), "utf8")).toMatch(
      new RegExp(`${runtime}.*/atomic_write`),
    );
  }
});

test("behind Traefik: a handler that blocks across the 60th second of its listener runs once", {
  tags: ["full"],
}, async ({ skip }) => {
  skip(LACKS_TRAEFIK, "needs traefik");
  await using proxied = await startProxied("traefik");
  // A redelivery would be due before the second message, so it would be handled first.
  const program = `import { openKv } from "@kvorum/sdk";
    const kv = await openKv("${proxied.address}");
    await kv.enqueue("long", { delay: 57_000 });
    await kv.listenQueue(async (message) => {
      console.log(message);
      if (message === "long") {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${2.5 * QUEUE_LEASE_MS});
        await kv.enqueue("last");
      } else {
        kv.close();
      }
    });`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], {
    cwd: ROOT,
    timeout: 180_000,
  });
  expect(stdout).toBe("long\nlast\n");
});
