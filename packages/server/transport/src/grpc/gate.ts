// Authorizes calls: peers by certificate, other callers by token. Unlisted methods require the `operate` right.
import type { PeerCertificate } from "node:tls";
import { type Metadata, ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";
import {
  type Guard,
  hasPeerName,
  NO_CERTIFICATE,
  peerName,
  type Refusal,
  type Right,
  type ServerTls,
} from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { errorToStatus } from "@kvorum/protocol";
import type { ConnectionLimit } from "../connection-limit.ts";
import { peerFrom, tokenFrom } from "./caller.ts";

export interface GateOptions {
  readonly guard: Guard;
  /** Null: plaintext, and a peer's claimed identity is trusted. */
  readonly tls: ServerTls | null;
  /** Called for certificate rejections; the guard reports token rejections itself. */
  readonly onRefused: (refusal: Refusal) => void;
}

/** Matched by path prefix; the first match wins. Kv operations are authorized individually, later. */
const CALLERS: readonly (readonly [path: string, who: "public" | "peer" | readonly Right[]])[] = [
  ["/grpc.health.v1.Health/", "public"],
  // A client with an expired token should get that error, not conclude that every datacenter is down.
  ["/kvorum.v1.Kv/Ping", "public"],
  ["/kvorum.v1.Replication/", "peer"],
  ["/kvorum.v1.Kv/", []],
  ["/grpc.reflection.", []],
  ["/kvorum.v1.Admin/GetStatus", ["monitor"]],
  ["/kvorum.v1.Admin/InspectQueue", ["read"]],
];

interface IncomingCall {
  readonly path: string;
  readonly reported: Metadata;
  /** Undefined unless it is valid and signed by a trusted CA. */
  readonly certificate: () => PeerCertificate | undefined;
}

export function createGate(options: GateOptions, connectionLimit?: ConnectionLimit): ServerInterceptor {
  return ({ path }, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (reported, accept) => {
            const refusal = refusalOf(
              { path, reported, certificate: () => call.getAuthContext().sslPeerCertificate },
              options,
            );
            if (refusal === null) {
              const who = callerOf(path);
              if (who !== "public") {
                connectionLimit?.keep(call.getPeer(), who === "peer" ? "peer" : "client");
              }
              accept(reported);
            } else {
              call.sendStatus(errorToStatus(new KvorumError(refusal.code, refusal.message)));
            }
          },
        }),
    });
}

function callerOf(path: string): (typeof CALLERS)[number][1] {
  return CALLERS.find(([start]) => path.startsWith(start))?.[1] ?? ["operate"];
}

function refusalOf(
  { path, reported, certificate }: IncomingCall,
  { guard, tls, onRefused }: GateOptions,
): Refusal | null {
  const who = callerOf(path);
  if (who === "public") {
    return null;
  }
  if (tls !== null && (who === "peer" || tls.wantsClientCertificates)) {
    const refusal = verifyCertificate(certificate(), who === "peer" ? peerName(peerFrom(reported)) : null);
    if (refusal !== null) {
      onRefused(refusal);
      return refusal;
    }
  }
  const verdict = who === "peer" ? null : guard.authorize(tokenFrom(reported), { rights: who });
  return verdict?.ok === false ? verdict : null;
}

/** @param name the name that the certificate must contain; null: any */
function verifyCertificate(shown: PeerCertificate | undefined, name: string | null): Refusal | null {
  // A certificate may expire while its connection is open.
  if (shown === undefined || Date.parse(shown.valid_to) < Date.now()) {
    return { ok: false, code: "unauthenticated", message: NO_CERTIFICATE };
  }
  return name === null || hasPeerName(shown.subjectaltname, name)
    ? null
    : {
        ok: false,
        code: "permission_denied",
        message: `a peer calls as ${name}, its certificate names ${shown.subjectaltname ?? "no datacenter"}`,
      };
}
