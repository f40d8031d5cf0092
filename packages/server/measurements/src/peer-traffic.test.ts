import { createEpoch, createLogIndex, createTerm, parseDatacenterId } from "@kvorum/base";
import type { PeerMessage, PeerTransport } from "@kvorum/replica";
import { expect, test } from "vitest";
import { PeerTraffic } from "./peer-traffic.ts";

const [HERE, NEAR, FAR] = ["dc-here", "dc-near", "dc-far"].map(parseDatacenterId) as [never, never, never];

const HEARTBEAT: PeerMessage = {
  kind: "raft",
  epoch: createEpoch(0),
  message: {
    kind: "heartbeat",
    from: HERE,
    to: NEAR,
    term: createTerm(1),
    commitIndex: createLogIndex(1),
    round: 1,
  },
};

test("peer traffic: messages are forwarded, and counted by destination and kind", () => {
  const sent: unknown[] = [];
  const transport: PeerTransport = { send: (to, message) => sent.push([to, message.kind]), onMessage: () => {} };
  const traffic = new PeerTraffic();
  const counting = traffic.counting(transport);
  counting.send(NEAR, HEARTBEAT);
  counting.send(NEAR, HEARTBEAT);
  counting.send(FAR, { kind: "ping", pingId: 1 });
  expect(sent).toEqual([
    [NEAR, "raft"],
    [NEAR, "raft"],
    [FAR, "ping"],
  ]);
  expect(traffic.totals).toEqual([
    { to: NEAR, append: 0, ship: 0, request: 0, answer: 0, heartbeat: 2, other: 0 },
    { to: FAR, append: 0, ship: 0, request: 0, answer: 0, heartbeat: 0, other: 1 },
  ]);
});
