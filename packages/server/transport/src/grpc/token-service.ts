// The Tokens service: decodes requests, calls the node's token table, and encodes responses.
import type { Metadata } from "@grpc/grpc-js";
import type { Guard, TokenTable } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import type { TokenId } from "@kvorum/kv";
import { grantFromMessage, grantToMessage, type HandlersOf, type TokenService } from "@kvorum/protocol";
import { tokenFrom } from "./caller.ts";
import { unary } from "./unary.ts";

export type TokenHandlers = Pick<TokenTable, "add" | "revoke" | "list">;

export function createTokenService(tokens: TokenHandlers, guard: Guard): HandlersOf<TokenService> {
  // The leader checks it again, so that a revoked token cannot add its own successor through a node that lags.
  const callerOf = (metadata: Metadata): TokenId | undefined => {
    const verdict = guard.authorize(tokenFrom(metadata), { rights: ["operate"] });
    if (!verdict.ok) {
      throw new KvorumError(verdict.code, verdict.message);
    }
    return verdict.id;
  };
  return {
    AddToken: unary(async ({ grant, hash }, { metadata }) => {
      await tokens.add({ grant: grantFromMessage(grant), hash }, callerOf(metadata));
      return {};
    }),
    RevokeToken: unary(async ({ name }, { metadata }) => {
      await tokens.revoke(name, callerOf(metadata));
      return {};
    }),
    ListTokens: unary(() => ({ grants: tokens.list().map(grantToMessage) })),
  };
}
