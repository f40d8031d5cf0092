// Starts a worker with node:worker_threads. `emit` gets its messages, and the text of its error.
import { Worker } from "node:worker_threads";

export function createWorker(url, emit) {
  return new Worker(url).on("message", emit).on("error", ({ message }) => emit(message));
}
