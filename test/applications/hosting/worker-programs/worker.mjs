// A worker that runs the task that each message names. parent-port.mjs comes from threads/ or web/.
import { close, listen, post } from "./parent-port.mjs";

/** In real time, and longer than any tool waits for work that it does not know. */
const STEP_MS = 80;

function compute(durationMs) {
  const endAtMs = Date.now() + durationMs;
  while (Date.now() < endAtMs) {}
}

const tasks = {
  compute(durationMs) {
    compute(durationMs);
    post(durationMs);
  },
  silent() {},
  progress() {
    for (const step of [1, 2, "done"]) {
      compute(STEP_MS);
      post(step);
    }
  },
  async hash() {
    post("started");
    const key = await crypto.subtle.importKey("raw", new Uint8Array(8), "PBKDF2", false, ["deriveBits"]);
    const algorithm = { name: "PBKDF2", hash: "SHA-256", salt: new Uint8Array(8), iterations: 400_000 };
    await crypto.subtle.deriveBits(algorithm, key, 256);
    post("done");
  },
  sleep(durationMs) {
    setTimeout(post, durationMs, "done");
  },
  endless() {
    post("started");
    compute(Number.POSITIVE_INFINITY);
  },
  fail() {
    compute(STEP_MS);
    throw new Error("failed");
  },
  close() {
    compute(STEP_MS);
    post("done");
    close();
  },
  port(port) {
    port.onmessage = ({ data }) => {
      compute(STEP_MS);
      port.postMessage(data);
    };
  },
  block(cells) {
    for (let seen = 0; ; seen++) {
      Atomics.wait(cells, 0, seen);
      compute(STEP_MS);
      post("done");
    }
  },
};

listen(([name, input]) => void tasks[name](input));
