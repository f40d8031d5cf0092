// Finds out why a port closed a connection without TLS. A node that requires TLS does that, but so does a forwarded port whose node is
// down, and only a handshake tells them apart.
import { createSecureContext } from "node:tls";
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { TLS_PROBE_TIMEOUT_MS } from "../limits.ts";
import { CONNECTION_REASONS } from "./call-error.ts";
import { openSocket } from "./http2-connection.ts";

/** Rethrows the error of a call without TLS, with the advice to use TLS if the port does. @param address host:port */
export async function explainClosedConnection(cause: unknown, address: string): Promise<never> {
  const { closed, needsTls } = CONNECTION_REASONS;
  if (cause instanceof KvorumError && cause.details.reason === closed && (await usesTls(address))) {
    throw new KvorumError(cause.code, cause.message.replace(closed, needsTls), {
      details: { reason: needsTls },
      cause,
    });
  }
  throw cause;
}

/** Sends nothing but the handshake. A certificate that is not trusted proves TLS too. */
function usesTls(address: string): Promise<boolean> {
  const socket = openSocket(address, createSecureContext());
  const timer = realTime.setTimeout(() => socket.destroy(), TLS_PROBE_TIMEOUT_MS);
  return new Promise<boolean>((resolve) => {
    socket.on("secureConnect", () => resolve(true));
    socket.on("error", ({ message }) => resolve(/certificate/i.test(message)));
    socket.on("close", () => resolve(false));
  }).finally(() => {
    realTime.clearTimeout(timer);
    socket.destroy();
  });
}
