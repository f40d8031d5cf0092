// Probes a port step by step, since gRPC would report only that the connection failed.

import { once } from "node:events";
import { connect, isIP } from "node:net";
import { connect as connectTls } from "node:tls";
import { expiryOfChain } from "@kvorum/access";
import { codeOf } from "@kvorum/base";
import type { DatacenterRecord } from "@kvorum/launchers";
import { socketLookup } from "@kvorum/protocol";
import { DOCTOR_TIMEOUT_MS } from "./limits.ts";

/** `code` is Node's or OpenSSL's. */
export type PortProbe = { readonly address: string } & (
  | { readonly kind: "closed" | "untrusted"; readonly code: string }
  | { readonly kind: "plain" }
  /** `expiresAtMs` is the earliest expiry in the chain. */
  | { readonly kind: "trusted"; readonly names: string; readonly expiresAtMs: number }
);

/** Sends nothing but the handshake. Never rejects. */
export async function probeHandshake(node: DatacenterRecord, port: number): Promise<PortProbe> {
  const address = `${node.host}:${port}`;
  const host = node.host.replace(/^\[|\]$/g, "");
  const tls = node.access?.().tls;
  const signal = AbortSignal.timeout(DOCTOR_TIMEOUT_MS);
  using opened = new DisposableStack();
  let isOpen = false;
  try {
    const socket = opened.adopt(connect({ host, port, lookup: socketLookup }), (open) => open.destroy());
    await once(socket, "connect", { signal });
    isOpen = true;
    if (tls === undefined) {
      return { address, kind: "plain" };
    }
    const named = isIP(host) === 0 ? { servername: host } : {};
    const secure = opened.adopt(connectTls({ ...tls, ...named, socket, host, ALPNProtocols: ["h2"] }), (open) =>
      open.destroy(),
    );
    await once(secure, "secureConnect", { signal });
    const shown = secure.getPeerCertificate(true);
    return { address, kind: "trusted", names: shown.subjectaltname ?? "", expiresAtMs: expiryOfChain(shown) };
  } catch (error) {
    if (signal.aborted) {
      return { address, kind: "closed", code: "ETIMEDOUT" };
    }
    const code = String(codeOf(error) ?? error);
    // A forwarded port accepts a connection, and then closes it if its node is down.
    return { address, kind: isOpen && code !== "ECONNRESET" ? "untrusted" : "closed", code };
  }
}
