// An operator's connection to the Tokens service of one node, and the conversion of grants to and from its messages.
import { type Grant, type KeptToken, parseGrant } from "@kvorum/access";
import type { ClientAccess } from "./client/client-access.ts";
import { dial } from "./dial.ts";
import type { ListTokensResponse, TokenGrant } from "./gen/tokens.ts";
import { type CallAttempt, callUnary } from "./grpc-call.ts";
import { ADMIN_TIMEOUT_MS_DEFAULT } from "./limits.ts";
import { OpenCalls } from "./open-calls.ts";
import type { MessageInit } from "./services.ts";
import { loadServices } from "./services.ts";

export interface TokenConnection extends Disposable {
  add(token: KeptToken): Promise<unknown>;
  revoke(name: string): Promise<unknown>;
  /** The tokens currently known to this node. */
  list(): Promise<readonly Grant[]>;
}

export function connectTokens(address: string, access: ClientAccess = {}): TokenConnection {
  const client = dial(loadServices().Tokens, address, access);
  const calls = new OpenCalls();
  const attempt = (what: string): CallAttempt => ({
    attempt: `${what} at ${address}`,
    timeoutMs: ADMIN_TIMEOUT_MS_DEFAULT,
    calls,
    plainAddress: access.tls === undefined ? address : undefined,
  });
  return {
    add: ({ grant, hash }) =>
      callUnary(attempt("add a token"), (options, done) =>
        client.addToken({ grant: grantToMessage(grant), hash }, options, done),
      ),
    revoke: (name) =>
      callUnary(attempt("revoke a token"), (options, done) => client.revokeToken({ name }, options, done)),
    list: async () => {
      const { grants } = await callUnary<ListTokensResponse>(attempt("list the tokens"), (options, done) =>
        client.listTokens({}, options, done),
      );
      return grants.map(grantFromMessage);
    },
    [Symbol.dispose]: () => {
      calls.close();
      client.close();
    },
  };
}

export function grantToMessage({ name, rights, databases, expiresAtMs }: Grant): MessageInit<TokenGrant> {
  return { name, rights: [...rights], databases: [...databases], ...(expiresAtMs === null ? {} : { expiresAtMs }) };
}

/** @throws KvorumError invalid_argument — see parseGrant */
export function grantFromMessage(message: TokenGrant | null): Grant {
  const { name = "", rights = [], databases = [], expiresAtMs = null } = message ?? {};
  return parseGrant({ name, rights, databases, expiresAtMs });
}
