// The Tokens service: wire messages in, the node's table of tokens, wire messages out.
import type { TokenTable } from "@kvorum/access";
import { grantFromMessage, grantToMessage, type TokenServiceHandlers } from "@kvorum/protocol";
import { unary } from "./unary.ts";

export type TokenHandlers = Pick<TokenTable, "add" | "revoke" | "list">;

export function createTokenService(tokens: TokenHandlers): TokenServiceHandlers {
  return {
    AddToken: unary(async ({ grant, hash }) => {
      await tokens.add({ grant: grantFromMessage(grant), hash });
      return {};
    }),
    RevokeToken: unary(async ({ name }) => {
      await tokens.revoke(name);
      return {};
    }),
    ListTokens: unary(() => ({ grants: tokens.list().map(grantToMessage) })),
  };
}
