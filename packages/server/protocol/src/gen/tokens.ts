// Generated from proto/kvorum/v1/tokens.proto by tools/generate-proto.ts. Do not edit.

export interface Tokens {
  readonly AddToken: { kind: "unary"; request: AddTokenRequest; response: Record<never, never> };
  readonly RevokeToken: { kind: "unary"; request: RevokeTokenRequest; response: Record<never, never> };
  readonly ListTokens: { kind: "unary"; request: Record<never, never>; response: ListTokensResponse };
}

export interface TokenGrant {
  readonly name: string;
  /** read, write, monitor, operate */
  readonly rights: readonly string[];
  /** "" is the default database; a name that ends in * matches by prefix. */
  readonly databases: readonly string[];
  /** Since 1970. Absent: never. */
  readonly expiresAtMs?: number;
}

export interface AddTokenRequest {
  readonly grant: TokenGrant | null;
  /** SHA-256 of the token, which the caller generates: "kvorum_", its name, "_", 64 random hex digits. */
  readonly hash: Buffer;
}

export interface RevokeTokenRequest {
  readonly name: string;
}

export interface ListTokensResponse {
  readonly grants: readonly TokenGrant[];
}
