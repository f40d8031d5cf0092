// A process that uses stores as its standard input says, on Node or Deno: `store-program.mjs [URL of a built package]`.
// Without a package it uses Deno's own KV. While it has no handle it blocks between commands, as a program does in spawnSync(),
// so a closed store cannot finish anything in the background. With a handle it may have clients to serve.
import fs, { readSync, writeSync } from "node:fs";
import { promisify } from "node:util";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

const built = isMainThread ? process.argv[2] : workerData.built;
const handles = new Map();

async function open({ api, path, timeoutMs }) {
  const sdk = built && (await import(`${built}/${api === "sdk" ? "index" : "register"}.js`));
  return await (sdk?.openKv ?? globalThis.Deno.openKv)(path, ...(timeoutMs ? [{ timeoutMs }] : []));
}

async function read(kv) {
  return (await Array.fromAsync(kv.list({ prefix: [] }))).map(({ key }) => key[0]);
}

async function runWorker(command) {
  const worker = new Worker(new URL(import.meta.url), { workerData: { built, command } });
  const exited = new Promise((resolve) => worker.once("exit", resolve));
  const reply = await new Promise((resolve, reject) => worker.once("message", resolve).once("error", reject));
  await (command.end === "terminate" ? worker.terminate() : exited);
  return reply;
}

async function workAsWorker(command) {
  if (command.end === "terminate") {
    setInterval(() => undefined, 1_000);
  }
  const kv = await open(command);
  const keys = await read(kv);
  await kv.set([command.key], true);
  if (command.end === "close") {
    kv.close();
  }
  return { keys };
}

const COMMANDS = {
  open: async (command) => {
    handles.set(command.handle, await open(command));
    return await COMMANDS.read(command);
  },
  read: async ({ handle }) => ({ keys: await read(handles.get(handle)) }),
  write: async ({ handle, key, sizeBytes }) => ({
    ok: (await handles.get(handle).set([key], sizeBytes ? "x".repeat(sizeBytes) : true)).ok,
  }),
  close: ({ handle }) => {
    handles.get(handle).close();
    handles.delete(handle);
    return {};
  },
  worker: runWorker,
  exit: () => process.exit(0),
};

function replyFrom({ code, message }) {
  return { error: { code, message } };
}

if (isMainThread) {
  const buffer = Buffer.alloc(4096);
  const readLater = async () => (await promisify(fs.read)(0, buffer, 0, buffer.length, null)).bytesRead;
  for (
    let length = readSync(0, buffer);
    length > 0;
    length = handles.size === 0 ? readSync(0, buffer) : await readLater()
  ) {
    const command = JSON.parse(buffer.toString("utf8", 0, length));
    const reply = COMMANDS[command.kind](command);
    writeSync(1, `${JSON.stringify(reply instanceof Promise ? await reply.catch(replyFrom) : reply)}\n`);
  }
} else {
  parentPort.postMessage(await workAsWorker(workerData.command).catch(replyFrom));
}
