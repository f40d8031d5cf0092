// A web server that only this machine can reach.
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createAdaptorServer } from "@hono/node-server";
import { KvorumError } from "@kvorum/base";
import type { Hono } from "hono";
import { CLOSE_MS_MAX } from "./limits.ts";

/** Used if free. A stable port can be forwarded from another machine. */
const CONSOLE_PORT_DEFAULT = 7_700;
const HOST = "127.0.0.1";

/** Disposal accepts no further request, and waits up to CLOSE_MS_MAX for in-flight responses. */
export interface LoopbackServer extends AsyncDisposable {
  /** Without a path. */
  readonly url: string;
}

/**
 * @param port null: the default port, or any free port if that is in use
 * @param options.isInContainer listens on all interfaces of the container, whose port Compose publishes on the host's loopback
 * @throws KvorumError port_busy — the requested port is in use
 */
export async function listenOnLoopback(
  app: Hono,
  port: number | null,
  { isInContainer = false }: { readonly isInContainer?: boolean } = {},
): Promise<LoopbackServer> {
  const host = isInContainer ? "0.0.0.0" : HOST;
  const server = createAdaptorServer({ fetch: app.fetch }) as Server;
  if (port !== null) {
    await listen(server, host, port);
  } else {
    await listen(server, host, CONSOLE_PORT_DEFAULT).catch(() => listen(server, host, 0));
  }
  const { port: actual } = server.address() as AddressInfo;
  return { url: `http://${HOST}:${actual}`, [Symbol.asyncDispose]: () => close(server) };
}

async function listen(server: Server, host: string, port: number): Promise<void> {
  server.listen(port, host);
  try {
    await once(server, "listening");
  } catch (cause) {
    throw new KvorumError("port_busy", `cannot listen on ${host}:${port}`, { cause });
  }
}

async function close(server: Server): Promise<void> {
  const closed = once(server, "close");
  server.close();
  // Node keeps serving the connections that were not idle, and browsers reuse them.
  server.removeAllListeners("request").on("request", ({ socket }) => socket.destroy());
  const timer = setTimeout(() => server.closeAllConnections(), CLOSE_MS_MAX);
  await closed;
  clearTimeout(timer);
}
