// Tests a session against an HTTP/2 server that stands for a node or for a proxy. test/clients/processes/proxy.test.ts has real ones.
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { isLongPoll, type Operation } from "@kvorum/kv";
import { expect, onTestFinished, test } from "vitest";
import { sessionFrameCodec } from "../frame-codec.ts";
import { PROXIED_CALL_AGE_MS_MAX, PROXIED_CALL_BYTES_MAX, STREAM_WINDOW_BYTES } from "../limits.ts";
import { decodeOperations } from "../operation-codec.ts";
import { encodeOutcomes } from "../outcome-codec.ts";
import { KvChannel } from "./kv-channel.ts";
import { frameMessage, MessageDecoder } from "./message-framing.ts";
import { SessionCalls } from "./session-calls.ts";

const PROXY_WINDOW_BYTES = 65_536;
const VALUE = { encoding: "bytes", data: new Uint8Array(60_000) } as const;
const COMMIT: Operation = {
  kind: "commit",
  write: { commitId: null, checks: [], mutations: [{ kind: "set", key: Uint8Array.of(2, 97, 0), value: VALUE }] },
  timeoutMs: 5_000,
};
const TAKE: Operation = { kind: "queue", step: { kind: "take", messagesMax: 1 }, timeoutMs: 20_000 };
const KEEP: Operation = { kind: "queue", step: { kind: "keep", deliveries: [] }, timeoutMs: 2_000 };

interface ServedCall {
  readonly stream: ServerHttp2Stream;
  readonly kinds: Set<string>;
  receivedBytes: number;
}

/** Answers everything but a take. */
function serveSession(stream: ServerHttp2Stream): ServedCall {
  const served = { stream, kinds: new Set<string>(), receivedBytes: 0 };
  const decoder = new MessageDecoder();
  stream.on("end", () => stream.end());
  stream.on("data", (chunk: Buffer) => {
    served.receivedBytes += chunk.length;
    const items = decoder.push(chunk).flatMap((message) => decodeOperations(sessionFrameCodec.decode(message).packed));
    for (const { requestId, operation } of items) {
      served.kinds.add(operation.kind);
      if (!isLongPoll(operation)) {
        const packed = encodeOutcomes([{ requestId, outcome: { kind: "database_dropped" } }]);
        stream.write(frameMessage(sessionFrameCodec.encode({ packed })));
      }
    }
  });
  return served;
}

async function openSession(initialWindowSize: number) {
  const calls: ServedCall[] = [];
  const server = createServer({ settings: { initialWindowSize } }).listen(0, "127.0.0.1");
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    stream.on("error", () => undefined).respond({}, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    if (headers[":path"]?.endsWith("Session")) {
      calls.push(serveSession(stream));
    } else {
      stream.resume().end(frameMessage(Buffer.from("pong")));
    }
  });
  await once(server, "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const channel = new KvChannel({ address, clientRegion: null }, {});
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  await channel.request("Ping", 20_000);
  const waiting = new Map<number, () => void>();
  const ended = Promise.withResolvers<"ended">();
  const clock = { nowMs: 0 };
  const session = new SessionCalls(
    channel,
    {
      onOutcomes: (outcomes) => outcomes.map(({ requestId }) => waiting.get(requestId)?.()),
      onEnd: () => ended.resolve("ended"),
    },
    undefined,
    () => clock.nowMs,
  );
  const send = (operation: Operation): Promise<"answered" | "ended"> => {
    const requestId = waiting.size + 1;
    const answered = new Promise<"answered">((resolve) => waiting.set(requestId, () => resolve("answered")));
    session.send([{ requestId, operation }]);
    return Promise.race([answered, ended.promise]);
  };
  return { calls, clock, send, ping: () => channel.request("Ping", 20_000) };
}

test("session: directly at a node, all operations share one call", async () => {
  const { calls, send } = await openSession(STREAM_WINDOW_BYTES);
  void send(TAKE);
  await Promise.all(Array.from({ length: 40 }, () => send(COMMIT)));
  expect(calls).toHaveLength(1);
});

test("session: through a proxy, no call exceeds the body limit, and a long poll keeps its own", async () => {
  const { calls, send } = await openSession(PROXY_WINDOW_BYTES);
  void send(TAKE);
  expect(new Set(await Promise.all(Array.from({ length: 40 }, () => send(COMMIT))))).toEqual(new Set(["answered"]));
  expect(calls.map(({ kinds }) => [...kinds])).toEqual([["queue"], ["commit"], ["commit"], ["commit"]]);
  expect(Math.max(...calls.map(({ receivedBytes }) => receivedBytes))).toBeLessThanOrEqual(PROXIED_CALL_BYTES_MAX);
  await expect.poll(() => calls.map(({ stream }) => stream.closed)).toEqual([false, true, true, false]);
});

test("session: a proxy that cuts a call ends the session only if an outcome is owed on it", async () => {
  const { calls, send, ping } = await openSession(PROXY_WINDOW_BYTES);
  const taking = send(TAKE);
  await send(COMMIT);
  calls[1]?.stream.destroy(new Error("timeout"));
  await ping();
  await ping();
  expect(await send(COMMIT)).toBe("answered");
  calls[0]?.stream.destroy(new Error("timeout"));
  expect(await taking).toBe("ended");
});

test("session: through a proxy, a busy call is replaced by its age, and one with a waiting take stays open", async () => {
  const { calls, clock, send } = await openSession(PROXY_WINDOW_BYTES);
  void send(TAKE);
  for (; clock.nowMs < 5 * PROXIED_CALL_AGE_MS_MAX; clock.nowMs += 1_000) {
    expect(await send(KEEP)).toBe("answered");
  }
  await expect.poll(() => calls.map(({ stream }) => stream.closed)).toEqual([false, true, true, false, false]);
});
