// Emulates connection setup latency. Local connections are instant and the emulated WAN delays only messages, so a call
// waits here for the round trips that its handshake would have taken.
import type { ServerHttp2Session } from "node:http2";
import { type Metadata, ServerInterceptingCall, type ServerInterceptor } from "@grpc/grpc-js";
import { CLIENT_REGION_KEY, DATACENTER_KEY } from "@kvorum/protocol";
import type { EmulatedWan } from "../emulated-wan/emulated-wan.ts";
import { monotonicNowMs } from "../monotonic-clock.ts";
import { peerOf } from "./server-connections.ts";

/** TCP's handshake: the SDK sends its first call without waiting for the server's HTTP/2 settings. */
const CLIENT_ROUND_TRIPS = 1;
/** TCP's handshake, and the HTTP/2 settings that grpc-js waits for. */
const PEER_ROUND_TRIPS = 2;
/** A peer sends a lane's first frame once it knows that the lane was accepted. */
const ACCEPTING_ROUND_TRIPS = 1;

export class Handshakes {
  readonly #emulatedWan: Pick<EmulatedWan, "networkRttMs">;
  readonly #beganAtMs = new Map<string, number>();

  constructor(emulatedWan: Pick<EmulatedWan, "networkRttMs">) {
    this.#emulatedWan = emulatedWan;
  }

  /** Must be called for each new connection. */
  follow(session: ServerHttp2Session): void {
    const caller = peerOf(session);
    this.begin(caller, monotonicNowMs());
    session.once("close", () => this.#beganAtMs.delete(caller));
  }

  /** @param caller host:port */
  begin(caller: string, atMs: number): void {
    this.#beganAtMs.set(caller, atMs);
  }

  /** The remaining handshake delay for a call that arrives now, in ms, excluding its own one-way delay. */
  leftMs(reported: Metadata, { caller, nowMs }: { readonly caller: string; readonly nowMs: number }): number {
    const [datacenter] = reported.get(DATACENTER_KEY);
    const from = datacenter ?? reported.get(CLIENT_REGION_KEY)[0];
    const rttMs = from === undefined ? 0 : this.#emulatedWan.networkRttMs(from.toString());
    const roundTrips = datacenter === undefined ? CLIENT_ROUND_TRIPS : PEER_ROUND_TRIPS;
    const connectedAtMs = (this.#beganAtMs.get(caller) ?? nowMs) + roundTrips * rttMs;
    const acceptingMs = datacenter === undefined ? 0 : ACCEPTING_ROUND_TRIPS * rttMs;
    return Math.max(0, connectedAtMs - nowMs) + acceptingMs;
  }

  /** Delays every call by its remaining handshake time. */
  readonly interceptor: ServerInterceptor = (_method, call) =>
    new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (reported, accept) => {
            const leftMs = this.leftMs(reported, { caller: call.getPeer(), nowMs: monotonicNowMs() });
            if (leftMs > 0) {
              setTimeout(accept, leftMs, reported);
            } else {
              accept(reported);
            }
          },
        }),
    });
}
