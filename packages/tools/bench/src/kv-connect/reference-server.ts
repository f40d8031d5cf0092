// The baseline for KV Connect: the Deno KV reference engine on a file, behind a minimal KV Connect server (HTTP
// without TLS, authentication or input validation). Data path bytes pass to and from the engine unchanged.

import { createServer as createHttp1Server, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import { createRequire } from "node:module";
import { join } from "node:path";
import { REFERENCE_PACKAGE } from "./find-peers.ts";

/** The part of the engine's package that is used. */
interface ReferenceEngine {
  open(path: string, inMemory: boolean | undefined, debug: boolean): number;
  snapshotRead(databaseId: number, request: Uint8Array, debug: boolean): Promise<Uint8Array>;
  atomicWrite(databaseId: number, request: Uint8Array, debug: boolean): Promise<Uint8Array>;
  startWatch(databaseId: number, request: Uint8Array, debug: boolean): Promise<number>;
  dequeueNextWatchMessage(databaseId: number, watchId: number, debug: boolean): Promise<Uint8Array>;
}

type Call = (request: Uint8Array) => Promise<Uint8Array>;

/** Starts a watch. The result waits for its next message. */
type Watch = (request: Uint8Array) => Promise<() => Promise<Uint8Array>>;

/** Node's defaults would throttle concurrent large values, and refuse them beyond 10 MB. */
const HTTP2_OPTIONS = { maxSessionMemory: 1_000, settings: { initialWindowSize: 4 * 1024 * 1024 } };
const SESSION_WINDOW_BYTES = 16 * 1024 * 1024;

/** Outlasts the process, so that a client never has to refresh. */
const VALID_UNTIL = "2999-01-01T00:00:00Z";

/** The engine's file in the server's directory. */
export const REFERENCE_FILE = "reference.sqlite";

export interface ReferenceOptions {
  readonly directory: string;
  /** Deno speaks only HTTP/2, and Node's `fetch` only HTTP/1.1. */
  readonly protocol: "http1" | "http2";
}

/** Serves on a free port of loopback for as long as the process lives. @returns the URL to open */
export function startReferenceServer({ directory, protocol }: ReferenceOptions): Promise<string> {
  const engine = createRequire(import.meta.url)(REFERENCE_PACKAGE) as ReferenceEngine;
  const database = engine.open(join(directory, REFERENCE_FILE), undefined, false);
  const calls: Readonly<Record<string, Call>> = {
    "/": () => Promise.resolve(metadata()),
    "/data/snapshot_read": (request) => engine.snapshotRead(database, request, false),
    "/data/atomic_write": (request) => engine.atomicWrite(database, request, false),
  };
  const watch: Watch = async (request) => {
    const id = await engine.startWatch(database, request, false);
    return () => engine.dequeueNextWatchMessage(database, id, false);
  };
  const server =
    protocol === "http2"
      ? createServer(HTTP2_OPTIONS)
          .on("session", (session) => session.setLocalWindowSize(SESSION_WINDOW_BYTES))
          .on("stream", (stream: ServerHttp2Stream, headers) => void answer(stream, headers, { calls, watch }))
      : createHttp1Server((request, response) => void answerHttp1(request, response, calls));
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      resolve(`http://127.0.0.1:${typeof address === "object" ? address?.port : address}`);
    });
  });
}

async function answer(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  { calls, watch }: { readonly calls: Readonly<Record<string, Call>>; readonly watch: Watch },
): Promise<void> {
  // Ignores errors of disconnected clients.
  stream.on("error", () => {});
  const path = headers[":path"]?.toString() ?? "";
  const chunks: Buffer[] = [];
  for await (const chunk of stream) {
    chunks.push(chunk as Buffer);
  }
  if (path === "/data/watch") {
    return await streamWatch(stream, await watch(Buffer.concat(chunks)));
  }
  const call = calls[path];
  if (call === undefined) {
    stream.respond({ ":status": 404 }, { endStream: true });
    return;
  }
  const body = await call(Buffer.concat(chunks));
  stream.respond({ ":status": 200, "content-type": contentTypeOf(path) });
  stream.end(body);
}

async function streamWatch(stream: ServerHttp2Stream, next: () => Promise<Uint8Array>): Promise<void> {
  stream.respond({ ":status": 200, "content-type": "application/octet-stream" });
  while (!stream.destroyed) {
    const message = await next();
    const length = Buffer.alloc(4);
    length.writeUInt32LE(message.length);
    stream.write(Buffer.concat([length, message]));
  }
}

async function answerHttp1(
  request: IncomingMessage,
  response: ServerResponse,
  calls: Readonly<Record<string, Call>>,
): Promise<void> {
  const { url: path = "" } = request;
  const body = await calls[path]?.(Buffer.concat(await request.toArray()));
  response.writeHead(body === undefined ? 404 : 200, { "content-type": contentTypeOf(path) }).end(body);
}

function contentTypeOf(path: string): string {
  return path === "/" ? "application/json" : "application/x-protobuf";
}

function metadata(): Uint8Array {
  return Buffer.from(
    JSON.stringify({
      version: 3,
      databaseId: "00000000-0000-4000-8000-000000000000",
      endpoints: [{ url: "/data", consistency: "strong" }],
      token: "none",
      expiresAt: VALID_UNTIL,
    }),
  );
}
