// Tokens are records in a database that clients cannot name, so they are replicated, snapshotted and backed up like
// other data. Each datacenter checks its local copy: when partitioned, it still serves eventual reads for the tokens it
// has.
//
// Key: [name]. Value: JSON of version (1), grant, and the token's SHA-256 in hex.
import { bytesToHex, hexToBytes, KvorumError, type Region } from "@kvorum/base";
import { AFTER_EVERY_PART, encodeKey, partsOfVersionstamp, singleKeyRange } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  type Gateway,
  type Outcome,
  type ReadRange,
  readAppliedState,
  readRanges,
  type StateReader,
  TOKEN_DATABASE,
  type TokenId,
} from "@kvorum/kv";
import { type Grant, validateTokenName } from "./grant.ts";
import { TOKEN_COMMIT_TIMEOUT_MS, TOKENS_MAX } from "./limits.ts";
import { TOKEN_HASH_BYTES } from "./token.ts";

export interface KeptToken {
  readonly grant: Grant;
  readonly hash: Uint8Array;
}

export interface StoredToken extends KeptToken {
  readonly id: TokenId;
}

export interface TokenTableOptions {
  readonly state: { read<T>(work: (reader: StateReader) => T): T };
  /** The replica itself, without a guard. */
  readonly gateway: Gateway;
  readonly region: Region;
  /** Whether the replica has received the deletion of this key, and not applied it yet. */
  readonly hasPendingRevocation: (key: Uint8Array) => boolean;
}

const RECORD_VERSION = 1;

export class TokenTable {
  readonly #options: TokenTableOptions;

  constructor(options: TokenTableOptions) {
    this.#options = options;
  }

  find(name: string): StoredToken | undefined {
    const key = encodeKey([name]);
    return this.#options.hasPendingRevocation(key) ? undefined : this.#read(singleKeyRange(key))[0];
  }

  /**
   * False until this replica has applied the token's creation: before that, a missing token does not imply revocation.
   */
  isRevoked({ name, epoch, index }: TokenId): boolean {
    const current = this.find(name)?.id;
    if (current?.epoch === epoch && current.index === index) {
      return false;
    }
    const applied = this.#options.state.read(readAppliedState).position;
    return applied.epoch > epoch || (applied.epoch === epoch && applied.index >= index);
  }

  /** Sorted by name. */
  list(): readonly Grant[] {
    return this.#read({ start: new Uint8Array(), end: Uint8Array.of(AFTER_EVERY_PART) }).map(({ grant }) => grant);
  }

  /** @throws KvorumError invalid_argument — the name is taken, or there are too many tokens; or any commit error */
  async add({ grant, hash }: KeptToken, caller?: TokenId): Promise<void> {
    if (hash.length !== TOKEN_HASH_BYTES) {
      throw new KvorumError("invalid_argument", `a token's hash has ${TOKEN_HASH_BYTES} bytes, found ${hash.length}`);
    }
    if (this.list().length >= TOKENS_MAX) {
      throw new KvorumError("invalid_argument", `a cluster has at most ${TOKENS_MAX} tokens: revoke one first`);
    }
    const key = encodeKey([grant.name]);
    const data = new TextEncoder().encode(JSON.stringify({ version: RECORD_VERSION, grant, hash: bytesToHex(hash) }));
    const outcome = await this.#commit(
      {
        checks: [{ key, versionstamp: null }],
        mutations: [{ kind: "set", key, value: { encoding: "bytes", data } }],
      },
      caller,
    );
    if (outcome.kind === "check_failed") {
      throw new KvorumError(
        "invalid_argument",
        `a token named ${grant.name} already exists: revoke it, or choose another name`,
      );
    }
  }

  /** Does nothing if the token does not exist. @throws KvorumError — any commit error */
  async revoke(name: string, caller?: TokenId): Promise<void> {
    validateTokenName(name);
    await this.#commit({ checks: [], mutations: [{ kind: "delete", key: encodeKey([name]) }] }, caller);
  }

  #read({ start, end }: Pick<ReadRange, "start" | "end">): readonly StoredToken[] {
    // Concurrent additions may exceed the limit slightly.
    const range = { start, end, limit: 2 * TOKENS_MAX, reverse: false };
    const [entries = []] = this.#options.state.read((reader) => readRanges(reader, [range], TOKEN_DATABASE));
    return entries.flatMap(({ value, versionstamp }) => {
      const { epoch, index } = partsOfVersionstamp(versionstamp);
      const { version, grant, hash } = JSON.parse(new TextDecoder().decode(value.data));
      // A record from a later release may have restrictions that this release would ignore.
      return version === RECORD_VERSION
        ? [{ grant, hash: hexToBytes(hash), id: { name: grant.name, epoch, index } }]
        : [];
    });
  }

  async #commit(change: Pick<AtomicWrite, "checks" | "mutations">, tokenId: TokenId | undefined): Promise<Outcome> {
    const { gateway, region } = this.#options;
    const write = { ...change, commitId: null, database: TOKEN_DATABASE };
    const outcome = await new Promise<Outcome>((resolve) =>
      gateway.submit(
        { kind: "commit", write, timeoutMs: TOKEN_COMMIT_TIMEOUT_MS, ...(tokenId && { tokenId }) },
        { clientRegion: region },
        resolve,
      ),
    );
    if (outcome.kind === "failed") {
      throw new KvorumError(outcome.code, `change the tokens: ${outcome.message}`);
    }
    return outcome;
  }
}
