// Authorizes forwarded operations again at the node that executes them. The node that the client called uses its own
// copy of the tokens, which misses a revocation while its disk is full or its log lags.
import { type Refusal, TOKEN_CACHE_MS, type TokenTable } from "@kvorum/access";
import type { Outcome, TokenId } from "@kvorum/kv";
import type { PeerTransport } from "@kvorum/replica";

export interface ForwardGuardOptions {
  readonly tokens: Pick<TokenTable, "isRevoked">;
  readonly nowMs: () => number;
  readonly onRefused: (refusal: Refusal) => void;
}

/** Wraps the transport, and fails forwarded operations with `unauthenticated` if their token is revoked. */
export function guardForwards(transport: PeerTransport, options: ForwardGuardOptions): PeerTransport {
  const findRefusal = createCheck(options);
  /** The tokens of long polls, by sender and request id. A poll may outlast a revocation, so its response is checked too. */
  const longPolls = new Map<string, TokenId>();
  return {
    send(to, message) {
      if (message.kind !== "forward_response" || longPolls.size === 0) {
        transport.send(to, message);
        return;
      }
      const key = `${to} ${message.requestId}`;
      const tokenId = longPolls.get(key);
      longPolls.delete(key);
      transport.send(to, { ...message, outcome: (tokenId && findRefusal(tokenId)) ?? message.outcome });
    },
    onMessage: (handler) =>
      transport.onMessage((from, message) => {
        if (message.kind !== "forward_request" || message.operation.tokenId === undefined) {
          handler(from, message);
          return;
        }
        const { requestId, operation } = message;
        const outcome = findRefusal(message.operation.tokenId);
        if (outcome !== undefined) {
          transport.send(from, { kind: "forward_response", requestId, outcome });
          return;
        }
        if (operation.kind === "watch" || (operation.kind === "queue" && operation.step.kind === "take")) {
          longPolls.set(`${from} ${requestId}`, message.operation.tokenId);
        }
        handler(from, message);
      }),
  };
}

/**
 * Results are cached as briefly as the guard caches tokens. Reading the state for every operation would reduce
 * throughput.
 */
function createCheck({ tokens, nowMs, onRefused }: ForwardGuardOptions): (id: TokenId) => Outcome | undefined {
  const cache = new Map<string, boolean>();
  let clearedAtMs = nowMs();
  return (id) => {
    if (nowMs() - clearedAtMs >= TOKEN_CACHE_MS) {
      cache.clear();
      clearedAtMs = nowMs();
    }
    const key = `${id.name} ${id.epoch} ${id.index}`;
    const isRevoked = cache.getOrInsertComputed(key, () => tokens.isRevoked(id));
    if (!isRevoked) {
      return undefined;
    }
    const [code, message] = ["unauthenticated", `the token ${id.name} was revoked`] as const;
    onRefused({ ok: false, code, message });
    return { kind: "failed", code, message, leader: null };
  };
}
