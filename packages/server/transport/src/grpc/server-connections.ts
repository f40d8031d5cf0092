// Access to a gRPC server's HTTP/2 connections. grpc-js does not expose them and sets flow-control windows only for
// clients, so this reads its internal HTTP/2 servers.
import type { Http2Server, ServerHttp2Session } from "node:http2";
import type { Socket } from "node:net";
import type { Server } from "@grpc/grpc-js";
import { assert } from "@kvorum/base";
import { CONNECTION_WINDOW_BYTES, STREAM_WINDOW_BYTES } from "@kvorum/protocol";
import { type ConnectionLimit, remoteKeyOf } from "../connection-limit.ts";

/**
 * TCP keepalive idle time, in ms. The kernel then sends ten probes a second apart, so a dead connection closes after 15
 * s.
 */
const TCP_KEEPALIVE_IDLE_MS = 5_000;

/** Precondition: the server was bound in this event loop iteration, so no client has connected yet. */
export function onConnection(
  server: Server,
  begin: (session: ServerHttp2Session) => void,
  limit?: ConnectionLimit,
): void {
  const http2Servers: ReadonlyMap<Http2Server, unknown> | undefined = Reflect.get(server, "http2Servers");
  assert(http2Servers instanceof Map && http2Servers.size > 0, "grpc-js keeps its HTTP/2 servers by themselves");
  for (const http2Server of http2Servers.keys()) {
    // Must run first: the socket may not be touched once HTTP/2 owns it.
    http2Server.prependListener("connection", (socket: Socket) => {
      socket.setKeepAlive(true, TCP_KEEPALIVE_IDLE_MS);
      limit?.add(socket);
    });
    http2Server.on("session", begin);
  }
}

/** The remote address, in the format that calls on the connection report. */
export function peerOf({ socket }: ServerHttp2Session): string {
  return remoteKeyOf(socket);
}

export function widenWindows(session: ServerHttp2Session): void {
  session.settings({ initialWindowSize: STREAM_WINDOW_BYTES });
  session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
}
