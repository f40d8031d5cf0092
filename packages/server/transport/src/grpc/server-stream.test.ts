import { once } from "node:events";
import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { serverStream } from "./server-stream.ts";

test("server stream: a slow reader receives every message, and waiting for it leaks no listener", async () => {
  const items = Array.from({ length: 30 }, (_, i) => `item ${i}`);
  const taken: string[] = [];
  const call = new Writable({
    objectMode: true,
    highWaterMark: 1,
    write: (item, _, done) => {
      taken.push(item);
      setImmediate(done);
    },
  });
  serverStream(() => items, String)(call as never);
  await once(call, "finish");
  expect(taken).toEqual(items);
  expect(call.listenerCount("cancelled")).toBe(0);
});

test("server stream: a reader that disconnects during backpressure closes the source", async () => {
  const closed = Promise.withResolvers<void>();
  function* endless(): Generator<string> {
    try {
      for (;;) {
        yield "item";
      }
    } finally {
      closed.resolve();
    }
  }
  const call: Writable = new Writable({
    objectMode: true,
    highWaterMark: 1,
    write: () => setImmediate(() => Object.assign(call, { cancelled: true }).emit("cancelled")),
  });
  serverStream(endless, String)(call as never);
  await closed.promise;
  expect(call.writableLength).toBe(1);
});
