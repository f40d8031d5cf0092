// A program whose queue handler blocks the event loop forever. Prints "began" on its first message, and "computing"
// once that has outlasted a lease.
//
// Usage: node computing-listener.ts ADDRESS
import { writeSync } from "node:fs";
import { QUEUE_LEASE_MS } from "@kvorum/kv";
import { openKv } from "../open-kv.ts";

const [address = ""] = process.argv.slice(2);
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const kv = await openKv(address);
await kv.listenQueue(() => {
  writeSync(process.stdout.fd, "began\n");
  Atomics.wait(neverNotified, 0, 0, 1.5 * QUEUE_LEASE_MS);
  writeSync(process.stdout.fd, "computing\n");
  Atomics.wait(neverNotified, 0, 0);
});
