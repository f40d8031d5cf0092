// Adapts a function from request to messages into a server-streaming handler. A thrown KvorumError becomes the status.
// The stream applies backpressure and stops when the caller disconnects.
import { type EventEmitter, once } from "node:events";
import type { handleServerStreamingCall, ServerWritableStream } from "@grpc/grpc-js";
import { KvorumError } from "@kvorum/base";
import { errorToStatus } from "@kvorum/protocol";

export function serverStream<Request, Response, Item>(
  serve: (request: Request) => Iterable<Item> | AsyncIterable<Item>,
  responseFrom: (item: Item) => Response,
): handleServerStreamingCall<Request, Response> {
  const stream = async (call: ServerWritableStream<Request, Response>): Promise<void> => {
    try {
      for await (const item of serve(call.request)) {
        if (call.cancelled) {
          return;
        }
        if (!call.write(responseFrom(item))) {
          await untilTakenOrCancelled(call);
        }
      }
      call.end();
    } catch (error) {
      call.emit("error", errorToStatus(KvorumError.from(error)));
    }
  };
  return (call) => {
    void stream(call); // it always settles by ending the call
  };
}

/** Removes its listeners, since a long stream waits many times. */
export async function untilTakenOrCancelled(call: EventEmitter): Promise<void> {
  const over = new AbortController();
  try {
    await Promise.race(["drain", "cancelled"].map((event) => once(call, event, { signal: over.signal })));
  } finally {
    over.abort();
  }
}
