// A worker's end of its channel, with node:worker_threads.
import { parentPort } from "node:worker_threads";

export const post = (data) => parentPort.postMessage(data);
export const listen = (listener) => parentPort.on("message", listener);
export const close = () => process.exit();
