// A process whose actors use one store at the same time, on Node or Deno: `actor-program.mjs URL-of-a-built-package`.
// An actor runs in the main thread or in a worker. It appends to its tally file what it is about to commit, and what was acknowledged.
import { EventEmitter, once } from "node:events";
import { openSync, read, writeSync } from "node:fs";
import { promisify } from "node:util";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

const ENQUEUE_EVERY = 25;
const TIMEOUT_MS = 30_000;
const built = isMainThread ? process.argv[2] : workerData.built;

/** Commits until it is stopped. @returns its commands */
function startWriter({ id, lanes, commitsPerOpen }, open, note) {
  const events = new EventEmitter();
  let next = 0;
  let stop;
  const commit = async (kv) => {
    const number = next++;
    const write = kv.atomic().sum(["commit", id, number], 1n).sum(["total"], 1n);
    const hasMessage = number % ENQUEUE_EVERY === 0;
    note({ sent: number, hasMessage });
    const { versionstamp } = await (hasMessage ? write.enqueue(`${id}/${number}`) : write).commit();
    note({ acknowledged: number, versionstamp });
    events.emit("acknowledged");
  };
  const run = async () => {
    while (stop === undefined) {
      const kv = await open();
      const last = next + commitsPerOpen;
      const runLane = async () => {
        while (stop === undefined && next < last) {
          await commit(kv);
        }
      };
      await Promise.all(Array.from({ length: lanes }, runLane));
      if (stop !== "return") {
        kv.close();
      }
    }
  };
  const ended = run();
  ended.catch(({ code, message }) => note({ error: `${code}: ${message}` }));
  return {
    progress: () => Promise.race([once(events, "acknowledged"), ended]),
    stop: ({ how }) => {
      stop = how;
      return ended;
    },
  };
}

/** Keeps one watch and one listener, through every change of the holder. */
function startObserver(open, note) {
  const events = new EventEmitter();
  const messages = new Set();
  let seen = 0;
  const opened = open();
  const watch = async (kv) => {
    for await (const [{ value }] of kv.watch([["total"]])) {
      if (Number(value?.value ?? 0) < seen) {
        note({ error: `the watch went back from ${seen} to ${value}` });
      }
      seen = Number(value?.value ?? 0);
      events.emit("change");
    }
  };
  const onMessage = (message) => void events.emit("change", messages.add(message));
  const ended = opened.then((kv) => Promise.all([watch(kv), kv.listenQueue(onMessage)]));
  ended.catch(() => undefined);
  return {
    progress: () => opened,
    stop: async ({ total, enqueued }) => {
      while (seen !== total || !enqueued.every((message) => messages.has(message))) {
        await Promise.race([once(events, "change"), ended.then(() => Promise.reject(new Error("the watch ended")))]);
      }
      (await opened).close();
    },
  };
}

function startActor(plan) {
  const tally = openSync(plan.tally, "a");
  const note = (line) => writeSync(tally, `${JSON.stringify(line)}\n`);
  const open = async () => (await import(`${built}/index.js`)).openKv(plan.path, { timeoutMs: TIMEOUT_MS });
  const commands = plan.isObserver ? startObserver(open, note) : startWriter(plan, open, note);
  return (command) => commands[command.kind](command).then(() => ({}), replyFrom);
}

function startWorker(plan) {
  const worker = new Worker(new URL(import.meta.url), { workerData: { built, plan } });
  const exited = new Promise((resolve) => worker.once("exit", resolve));
  return async (command) => {
    if (command.how === "terminate") {
      await worker.terminate();
      return {};
    }
    worker.postMessage(command);
    const [reply] = await once(worker, "message");
    await (command.kind === "stop" && exited);
    return reply;
  };
}

async function list({ path }) {
  const kv = await (await import(`${built}/index.js`)).openKv(path, { timeoutMs: TIMEOUT_MS });
  const entries = await Array.fromAsync(kv.list({ prefix: [] }));
  kv.close();
  return { counts: Object.fromEntries(entries.map(({ key, value }) => [key.join("/"), Number(value.value)])) };
}

function replyFrom({ code, message }) {
  return { error: { code, message } };
}

const actors = new Map();
const COMMANDS = {
  start: (plan) => actors.set(plan.id, plan.isThread ? startWorker(plan) : startActor(plan)) && {},
  progress: (command) => actors.get(command.id)(command),
  stop: (command) => actors.get(command.id)(command),
  list: (command) => list(command).catch(replyFrom),
  exit: () => process.exit(0),
};

if (isMainThread) {
  const buffer = Buffer.alloc(1 << 20);
  let text = "";
  for (let length = 1; length > 0;) {
    length = (await promisify(read)(0, buffer, 0, buffer.length, null)).bytesRead;
    text += buffer.toString("utf8", 0, length);
    if (text.endsWith("}")) {
      const command = JSON.parse(text);
      text = "";
      const reply = Buffer.from(`${JSON.stringify(await COMMANDS[command.kind](command))}\n`);
      await new Promise((resolve) => process.stdout.write(reply, resolve));
    }
  }
} else {
  const send = startActor(workerData.plan);
  parentPort.on("message", async (command) => {
    parentPort.postMessage(await send(command));
    if (command.kind === "stop") {
      parentPort.unref();
    }
  });
}
