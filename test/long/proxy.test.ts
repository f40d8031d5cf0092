// The SDK behind nginx with its default limits and timeouts.
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { findFreePorts } from "@kvorum/cluster";
import { QUEUE_LEASE_MS } from "@kvorum/kv";
import { openKv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { NodeProcess } from "../support/node-process.ts";
import { ROOT } from "../support/run-tool.ts";
import { waitUntil } from "../support/wait-until.ts";

/** Debian installs nginx outside the PATH of ordinary users. */
const ENV = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
const LACKS_NGINX = spawnSync("nginx", ["-v"], { env: ENV }).error !== undefined;

interface Proxied extends AsyncDisposable {
  readonly address: string;
  readonly node: NodeProcess;
}

/** Runs the `server` block of the manual in front of a node. The other directives only keep nginx's files in one directory. */
async function startProxied(): Promise<Proxied> {
  await using stack = new AsyncDisposableStack();
  const node = stack.use(await NodeProcess.create());
  node.start();
  await node.untilServing();
  const address = `127.0.0.1:${await findFreePorts([0], "127.0.0.1")}`;
  const [, block = ""] =
    /```nginx\n(.*?)```/s.exec(readFileSync(join(ROOT, "docs/operations/several-hosts.md"), "utf8")) ?? [];
  const server = block.replace("listen 7500", `listen ${address}`).replace("127.0.0.1:7400", node.address);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path temp;`).join(" ");
  const settings = `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${paths} ${server} }`;
  writeFileSync(join(node.directory, "nginx.conf"), settings);
  const nginx = spawn("nginx", ["-p", node.directory, "-e", "error.log", "-c", "nginx.conf"], {
    env: ENV,
    stdio: "inherit",
  });
  const exited = once(nginx, "exit");
  stack.defer(async () => {
    nginx.kill("SIGKILL");
    await exited;
  });
  const look = async (): Promise<object | undefined> => {
    using kv = await openKv(address).catch(() => undefined);
    return kv;
  };
  await waitUntil({ what: "nginx accepts clients", timeoutMs: 60_000, look });
  const started = stack.move();
  return { address, node, [Symbol.asyncDispose]: () => started.disposeAsync() };
}

test("behind nginx: a handler that writes megabytes and then blocks for longer than its lease runs once", {
  tags: ["full"],
}, async ({ skip }) => {
  skip(LACKS_NGINX, "needs nginx");
  await using proxied = await startProxied();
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
  await using proxied = await startProxied();
  using kv = await openKv(proxied.address, { timeoutMs: 60_000 });
  const commit = (i: number): Promise<unknown> =>
    kv.atomic().set([i], new Uint8Array(4_000)).sum(["commits"], 1n).commit();
  await Promise.all(Array.from({ length: 2_000 }, (_, i) => commit(i)));
  expect((await kv.get(["commits"])).value).toMatchObject({ value: 2_000n });
  expect(readFileSync(join(proxied.node.directory, "error.log"), "utf8")).not.toContain("too large");
});
