import { Metadata } from "@grpc/grpc-js";
import { CLIENT_REGION_KEY, DATACENTER_KEY } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { Handshakes } from "./handshakes.ts";

const CALLER = "127.0.0.1:50000";

function leftMsOf(reported: Readonly<Record<string, string>>, nowMs: number): number {
  const handshakes = new Handshakes({ networkRttMs: () => 90 });
  handshakes.begin(CALLER, 1_000);
  return handshakes.leftMs(Metadata.fromHttp2Headers(reported), { caller: CALLER, nowMs });
}

test("handshakes: a client's first call waits for one round trip, and later ones for the remainder", () => {
  const reported = { [CLIENT_REGION_KEY]: "far" };
  expect([1_000, 1_050, 1_180, 5_000].map((nowMs) => leftMsOf(reported, nowMs))).toEqual([90, 40, 0, 0]);
});

test("handshakes: a peer's lane is accepted one round trip later, even on an established connection", () => {
  const reported = { [DATACENTER_KEY]: "far-a" };
  expect([1_000, 5_000].map((nowMs) => leftMsOf(reported, nowMs))).toEqual([270, 90]);
});

test("handshakes: a caller that names no place is treated as local", () => {
  expect(leftMsOf({}, 1_000)).toBe(0);
});
