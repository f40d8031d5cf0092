import { TOKEN_CACHE_MS } from "@kvorum/access";
import { createEpoch, createLogIndex, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Operation } from "@kvorum/kv";
import type { PeerMessage, PeerTransport } from "@kvorum/replica";
import { expect, test } from "vitest";
import { guardForwards } from "./forward-guard.ts";

const LEARNER = parseDatacenterId("learner");
const tokenId = { name: "shop", epoch: createEpoch(0), index: createLogIndex(5) };
const DROP: Operation = { kind: "drop_database", database: "shop", timeoutMs: 1 };
const REFUSED = { kind: "forward_response", outcome: { kind: "failed", code: "unauthenticated" } };

function createLeader() {
  const [sent, executed]: [PeerMessage[], unknown[]] = [[], []];
  const state = { isRevoked: false, nowMs: 0 };
  let deliver: Parameters<PeerTransport["onMessage"]>[0] = () => {};
  const network: PeerTransport = {
    send: (_to, message) => sent.push(message),
    onMessage: (handler) => {
      deliver = handler;
    },
  };
  const tokens = { isRevoked: () => state.isRevoked };
  const transport = guardForwards(network, { tokens, nowMs: () => state.nowMs, onRefused: () => {} });
  transport.onMessage((_from, message) => executed.push(message));
  return {
    sent,
    executed,
    transport,
    revoke: () => Object.assign(state, { isRevoked: true, nowMs: TOKEN_CACHE_MS }),
    forward: (requestId: number, operation: Operation) =>
      deliver(LEARNER, { kind: "forward_request", requestId, operation, clientRegion: parseRegion("here") }),
  };
}

test("guardForwards: an operation with a revoked token is rejected and never reaches the replica", () => {
  const { sent, executed, forward, revoke } = createLeader();
  forward(1, { ...DROP, tokenId });
  revoke();
  forward(2, { ...DROP, tokenId });
  forward(3, DROP);
  expect(executed).toMatchObject([{ requestId: 1 }, { requestId: 3 }]);
  expect(sent).toMatchObject([{ ...REFUSED, requestId: 2 }]);
});

test("guardForwards: a watch that outlasts its token returns no data", () => {
  const { sent, transport, forward, revoke } = createLeader();
  forward(1, { kind: "watch", keys: [], seen: [], consistency: { level: "strong" }, timeoutMs: 1, tokenId });
  revoke();
  transport.send(LEARNER, { kind: "forward_response", requestId: 1, outcome: { kind: "databases", databases: [] } });
  expect(sent).toMatchObject([REFUSED]);
});
