// Verifies a caller's token. Errors never contain a token or reveal whether a name exists.
import type { TokenId } from "@kvorum/kv";
import { findMissingPermission, type Grant, type RequiredAccess, ROOT_GRANT } from "./grant.ts";
import { TOKEN_CACHE_MS } from "./limits.ts";
import { findTokenName, hashOfToken, isTokenOf } from "./token.ts";
import type { TokenTable } from "./token-table.ts";

export interface Refusal {
  readonly ok: false;
  readonly code: "unauthenticated" | "permission_denied" | "unreachable";
  readonly message: string;
}

interface Identified {
  readonly grant: Grant;
  /** Absent for the root token, which cannot be revoked. */
  readonly id?: TokenId;
}

export type Authorization = ({ readonly ok: true } & Identified) | Refusal;

export interface Guard {
  authorize(token: string | undefined, need: RequiredAccess): Authorization;
}

const ALLOWED_ALL: Authorization = { ok: true, grant: ROOT_GRANT };

/** The guard of a cluster without a root token. */
export const NO_GUARD: Guard = { authorize: () => ALLOWED_ALL };

export interface TokenGuardOptions {
  readonly rootToken: string;
  readonly tokens: Pick<TokenTable, "find">;
  /** Whether this datacenter is still catching up, and may lack tokens that have long been valid. */
  readonly isCatchingUp: () => boolean;
  readonly wallNowMs: () => number;
  readonly onRefused: (refusal: Refusal) => void;
}

export class TokenGuard implements Guard {
  readonly #options: TokenGuardOptions;
  readonly #rootHash: Uint8Array;
  /**
   * Caches only valid tokens, so unauthenticated callers cannot fill it. A Map compares strings only if their seeded
   * hashes match.
   */
  #believed = new Map<string, Identified>();
  #believedSinceMs = 0;

  constructor(options: TokenGuardOptions) {
    this.#options = options;
    this.#rootHash = hashOfToken(options.rootToken);
  }

  authorize(token: string | undefined, need: RequiredAccess): Authorization {
    if (token === undefined) {
      return this.#refuse("unauthenticated", "this cluster requires a token, and none was presented");
    }
    const nowMs = this.#options.wallNowMs();
    const identified = this.#identify(token, nowMs);
    if (identified === undefined) {
      return this.#options.isCatchingUp()
        ? this.#refuse("unreachable", "this datacenter is catching up and does not know the token yet")
        : this.#refuse("unauthenticated", "the token is unknown to this cluster, or was revoked");
    }
    const { grant } = identified;
    if (grant.expiresAtMs !== null && nowMs >= grant.expiresAtMs) {
      return this.#refuse(
        "unauthenticated",
        `the token ${grant.name} expired at ${new Date(grant.expiresAtMs).toISOString()}`,
      );
    }
    const lack = findMissingPermission(grant, need);
    return lack === null ? { ok: true, ...identified } : this.#refuse("permission_denied", lack);
  }

  #identify(token: string, nowMs: number): Identified | undefined {
    // Absolute difference, since the clock may have been set back.
    if (Math.abs(nowMs - this.#believedSinceMs) >= TOKEN_CACHE_MS) {
      this.#believed = new Map();
      this.#believedSinceMs = nowMs;
    }
    const identified = this.#believed.get(token) ?? this.#lookUp(token);
    if (identified !== undefined) {
      this.#believed.set(token, identified);
    }
    return identified;
  }

  #lookUp(token: string): Identified | undefined {
    if (isTokenOf(token, this.#rootHash)) {
      return { grant: ROOT_GRANT };
    }
    const name = findTokenName(token);
    const kept = name === undefined ? undefined : this.#options.tokens.find(name);
    return kept !== undefined && isTokenOf(token, kept.hash) ? { grant: kept.grant, id: kept.id } : undefined;
  }

  #refuse(code: Refusal["code"], message: string): Refusal {
    const refusal = { ok: false, code, message } as const;
    this.#options.onRefused(refusal);
    return refusal;
  }
}
