import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import { expect, test } from "vitest";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { ForwardedOperations } from "./forwarded-operations.ts";

const gateway = parseDatacenterId("europe-west3-a");
const operation: Operation = { kind: "read", ranges: [], consistency: { level: "strong" }, timeoutMs: 5000 };
const busy: Outcome = { kind: "failed", code: "resource_exhausted", message: "busy", leader: null };

test("forwarded operations: an inquiry is answered only for an unknown or already answered operation", () => {
  const sent: PeerMessage[] = [];
  const forwarded = new ForwardedOperations({
    send: (_to, message) => void sent.push(message),
    onMessage: () => undefined,
  });
  const clientRegion = parseRegion("europe-west3");
  const { onOutcome } = forwarded.take(gateway, { kind: "forward_request", requestId: 7, operation, clientRegion });
  forwarded.inquired(gateway, { requestId: 7 });
  forwarded.inquired(gateway, { requestId: 8 });
  expect(sent).toEqual([{ kind: "forward_missing", requestId: 8 }]);
  onOutcome(busy);
  forwarded.inquired(gateway, { requestId: 7 });
  expect(sent.slice(1)).toEqual([
    { kind: "forward_response", requestId: 7, outcome: busy },
    { kind: "forward_missing", requestId: 7 },
  ]);
});
