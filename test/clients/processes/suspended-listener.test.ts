// A lease is renewed for a listener that has taken its message and is blocked, but not for one that was suspended before it arrived.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { openKv } from "@kvorum/embedded";
import { QUEUE_LEASE_MS } from "@kvorum/kv";
import { findProcessInfo } from "@kvorum/runtime/platform";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { expect, type TestContext, test, vi } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";
import { BUILT, DENO } from "../life-cycle/store-process.ts";

const root = createSharedDirectory();
const PROGRAM = join(root, "listener.mjs");
// The read follows the listener's first take, so that take is waiting when the program is ready.
writeFileSync(
  PROGRAM,
  `import { writeSync } from "node:fs";
  const kv = await (await import("${BUILT}/index.js")).openKv(process.argv[2], { timeoutMs: 60_000 });
  void kv.listenQueue((message) => {
    writeSync(1, message + "\\n");
    if (message === "computes") {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${2.5 * QUEUE_LEASE_MS});
      writeSync(1, "computed\\n");
    }
  });
  await kv.set(["ready"], true);
  await kv.get(["ready"]);
  writeSync(1, "ready\\n");
  // Each step outlasts a lease, so every message arrives during one.
  while (process.argv[3] === "busy") {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${1.2 * QUEUE_LEASE_MS});
    await new Promise((resolve) => setImmediate(resolve));
  }`,
);
const RUNTIMES = { Node: [process.execPath], Deno: [DENO, "run", "-A", "--no-config"] } as const;
const CASES = (["Node", "Deno"] as const).flatMap((runtime) =>
  ["a node", "a store", "a store whose holder changes"].map((store) => ({ runtime, store })),
);

async function start(
  { runtime, store }: (typeof CASES)[number],
  name: string,
  onTestFinished: TestContext["onTestFinished"],
) {
  // Not `await using`, which would leave a stopped process behind after a timeout.
  const resources = new AsyncDisposableStack();
  onTestFinished(() => resources.disposeAsync());
  const node = store === "a node" ? resources.use(await NodeProcess.create()) : undefined;
  node?.start();
  await node?.untilServing();
  const target = node?.address ?? join(root, `${name} ${runtime} ${store}`);
  const open = async () => resources.use(await openKv(target, { timeoutMs: 60_000 }));
  const first = await open();
  const [program, ...flags] = RUNTIMES[runtime];
  const child = spawn(program, [...flags, PROGRAM, target, name], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  resources.defer(async () => void (child.kill("SIGKILL") && (await exited)));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async () => (await lines.next()).value;
  expect(await nextLine()).toBe("ready");
  child.kill("SIGSTOP");
  await vi.waitUntil(() => findProcessInfo(child.pid ?? 0)?.state === "stopped", { timeout: 30_000 });
  /** Resolves when the message was sent to the suspended listener, with a client that is not. */
  const send = async (message: string) => {
    await first.enqueue(message, { backoffSchedule: [] });
    // The take is in the log before the second of these.
    await first.set(["sent"], 1);
    await first.set(["sent"], 2);
    if (store !== "a store whose holder changes") {
      return first;
    }
    first.close();
    return await open();
  };
  return { child, nextLine, send };
}

test.concurrent.for(CASES)(
  "a suspended $runtime listener of $store leaves a new message to another",
  async (it, { skip, onTestFinished }) => {
    skip(process.platform !== "linux", "needs /proc");
    const { child, nextLine, send } = await start(it, "suspended", onTestFinished);
    const kv = await send("first");
    const handled = Promise.withResolvers<unknown>();
    const stop = new AbortController();
    const listening = kv.listenQueue(handled.resolve, { signal: stop.signal });
    expect(await handled.promise).toBe("first");
    stop.abort();
    await listening;
    child.kill("SIGCONT");
    await kv.enqueue("second");
    expect(await nextLine()).toBe("second");
  },
);

test.concurrent.for(CASES)(
  "a $runtime listener of $store keeps a message that it has taken while it computes",
  async (it, { skip, onTestFinished }) => {
    skip(process.platform !== "linux", "needs /proc");
    const { child, nextLine, send } = await start(it, "computing", onTestFinished);
    const kv = await send("computes");
    child.kill("SIGCONT");
    expect(await nextLine()).toBe("computes");
    const handled: unknown[] = [];
    void kv.listenQueue((message) => void handled.push(message));
    expect(await nextLine()).toBe("computed");
    expect(handled).toEqual([]);
  },
);

test.concurrent.for(CASES.slice(0, 2))(
  "the only listener of $store gets its message although it is always busy",
  async (it, { skip, onTestFinished }) => {
    skip(process.platform !== "linux", "needs /proc");
    const { child, nextLine, send } = await start(it, "busy", onTestFinished);
    await send("mail");
    child.kill("SIGCONT");
    expect(await nextLine()).toBe("mail");
  },
);
