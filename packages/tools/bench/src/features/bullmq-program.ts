// The client program for BullMQ, with a queue and its worker. Its arguments are BullMQ's main file and the port of the server.
import { createRequire } from "node:module";
import { VALUES } from "./feature-task.ts";
import { QueueRoundTrips, serveFeatures } from "./serve-features.ts";

/** The part of BullMQ that is used. */
interface BullMq {
  readonly Queue: new (name: string, options: object) => { add(name: string, data: object): Promise<unknown> };
  readonly Worker: new (name: string, handle: (job: { data: { id: number } }) => unknown, options: object) => unknown;
}

/** The default of `listenQueue`. */
const CONCURRENCY = 100;

const [, , main = "", port] = process.argv;
const { Queue, Worker }: BullMq = createRequire(import.meta.url)(main);
const connection = { host: "127.0.0.1", port: Number(port) };
const queue = new Queue("bench", { connection, defaultJobOptions: { removeOnComplete: true } });
const roundTrips = new QueueRoundTrips();
new Worker("bench", async ({ data }) => roundTrips.handle(data), { connection, concurrency: CONCURRENCY });

await serveFeatures(async ({ value }) => roundTrips.stepOf(VALUES[value], (message) => queue.add("job", message)));
