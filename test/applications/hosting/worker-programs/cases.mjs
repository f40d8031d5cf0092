// The ways in which an application uses workers. create-worker.mjs comes from threads/ or web/.
import { createWorker } from "./create-worker.mjs";

const WORKER_URL = new URL("worker.mjs", import.meta.url);

const sleep = (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs));

function start() {
  const listeners = new Set();
  const worker = createWorker(WORKER_URL, (data) => {
    for (const listener of listeners) {
      listener(data);
    }
  });
  return {
    /** Resolves with the message `awaited`; without one, with the next message. */
    ask(task, input, awaited) {
      return new Promise((resolve) => {
        listeners.add((data) => {
          if (awaited === undefined || data === awaited) {
            resolve(data);
          }
        });
        worker.postMessage([task, input]);
      });
    },
    post: (message, transferred) => worker.postMessage(message, transferred),
    stop: () => worker.terminate(),
  };
}

const pool = [start(), start()];

export const cases = {
  "short-lived"() {
    const worker = start();
    return worker.ask("compute", 150).finally(worker.stop);
  },
  pool: () => Promise.all([150, 1, 80, 2].map((ms, i) => pool[i % 2].ask("compute", ms, ms))),
  "a listener's message and timer"() {
    return new Promise((resolve) => {
      const worker = createWorker(WORKER_URL, (computedMs) => {
        if (computedMs === 1) {
          worker.postMessage(["compute", 150]);
        } else {
          setTimeout(resolve, 10, computedMs);
        }
      });
      worker.postMessage(["compute", 1]);
    });
  },
  async "idle pool"() {
    await sleep(1_000);
    return "slept";
  },
  sleep: () => pool[0].ask("sleep", 100),
  error: () => start().ask("fail"),
  async close() {
    const result = await start().ask("close");
    await sleep(10);
    return result;
  },
  "close while another computes": () => Promise.all([pool[0].ask("compute", 500), start().ask("close")]),
  async terminate() {
    const worker = start();
    await worker.ask("endless");
    await worker.stop();
    await sleep(10);
    return "stopped";
  },
  async port() {
    const worker = start();
    const { port1, port2 } = new MessageChannel();
    worker.post(["port", port2], [port2]);
    port1.postMessage("echo");
    const { data } = await new Promise((resolve) => {
      port1.onmessage = resolve;
    });
    port1.close();
    await worker.stop();
    return data;
  },
  progress: () => pool[0].ask("progress", 0, "done"),
  "never answers": () => pool[0].ask("silent"),
  asynchronous: () => pool[0].ask("hash", 0, "done"),
  async blocked() {
    const worker = start();
    const cells = new Int32Array(new SharedArrayBuffer(4));
    cells[0] = 1;
    const result = await worker.ask("block", cells);
    await sleep(10);
    await worker.stop();
    return result;
  },
  async order() {
    const order = [];
    await Promise.all([150, 1].map(async (ms, i) => order.push(await pool[i].ask("compute", ms))));
    return order;
  },
  "long sleep": () => pool[0].ask("sleep", 600_000),
  "long computation": () => pool[0].ask("compute", 600_000),
};
