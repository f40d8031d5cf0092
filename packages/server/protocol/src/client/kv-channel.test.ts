// Tests the channel against a misbehaving HTTP/2 server. transport/src/grpc tests it against the real server.
import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { TIMER_LATE_MS_MAX } from "../limits.ts";
import { KvChannel } from "./kv-channel.ts";
import { frameMessage } from "./message-framing.ts";

type Handler = (stream: ServerHttp2Stream) => void;

const TIMEOUT_MS = 20_000;
const PONG = Buffer.from("pong");

/** The n-th call goes to the n-th handler. */
async function serve(...handlers: Handler[]): Promise<{ channel: KvChannel; sessions: Set<unknown> }> {
  const sessions = new Set<unknown>();
  const server = createServer().listen(0, "127.0.0.1");
  server.on("stream", (stream: ServerHttp2Stream) => {
    sessions.add(stream.session);
    handlers.shift()?.(stream.on("error", () => undefined).resume());
  });
  await once(server, "listening");
  const channel = new KvChannel(
    { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, clientRegion: null },
    {},
  );
  onTestFinished(() => {
    channel.close();
    server.close();
  });
  return { channel, sessions };
}

function answer(stream: ServerHttp2Stream): void {
  stream.respond({}, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(frameMessage(PONG));
}

test("KvChannel: calls share a connection until one times out", async () => {
  const { channel, sessions } = await serve(answer, () => undefined, answer);
  await channel.request("Ping", TIMEOUT_MS);
  await expect(channel.request("Ping", 200)).rejects.toMatchObject({ code: "deadline_exceeded" });
  expect(sessions.size).toBe(1);
  expect(await channel.request("Ping", TIMEOUT_MS)).toEqual(PONG);
  expect(sessions.size).toBe(2);
});

test("KvChannel: a blocked event loop does not cause a timeout", async () => {
  const { channel } = await serve(answer);
  const response = channel.request("Ping", 500);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 510 + TIMER_LATE_MS_MAX);
  expect(await response).toEqual(PONG);
});

test("KvChannel: after GOAWAY the call in flight completes, and the next one reconnects", async () => {
  const { channel, sessions } = await serve((stream) => {
    stream.session?.close();
    answer(stream);
  }, answer);
  expect([await channel.request("Ping", TIMEOUT_MS), await channel.request("Ping", TIMEOUT_MS)]).toEqual([PONG, PONG]);
  expect(sessions.size).toBe(2);
});

test.each<[string, Handler, string]>([
  ["a proxy's error", (stream) => stream.respond({ ":status": 502 }), "HTTP 502"],
  ["a web page", (stream) => stream.end("<html>"), "uncompressed gRPC message"],
  ["a missing status", (stream) => stream.end(frameMessage(PONG)), "connection dropped by a proxy"],
  ["a missing response", (stream) => stream.respond({ "grpc-status": "0" }, { endStream: true }), "without a response"],
  ["a reset", (stream) => stream.destroy(new Error("reset")), "connection dropped"],
])("KvChannel: %s fails the call, and the next one succeeds", async (_, handler, message) => {
  const { channel } = await serve(handler, answer);
  await expect(channel.request("Ping", TIMEOUT_MS)).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringContaining(message),
  });
  expect(await channel.request("Ping", TIMEOUT_MS)).toEqual(PONG);
});
