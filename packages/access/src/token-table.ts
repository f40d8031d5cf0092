// The tokens of a cluster are records of a database that no client can name. So they are replicated, and in snapshots and backups, as all
// data is. Each datacenter judges by its own copy: one that is cut off goes on serving eventual reads to those whom it knows.
//
// Key: [name]. Value: JSON of version (1), grant, and the token's SHA-256 in hex.
import { bytesToHex, hexToBytes, KvorumError, type Region } from "@kvorum/base";
import { AFTER_EVERY_PART, encodeKey, singleKeyRange } from "@kvorum/keyspace";
import { type AtomicWrite, type Gateway, type Outcome, type ReadRange, readRanges, type StateReader } from "@kvorum/kv";
import { type Grant, validateTokenName } from "./grant.ts";
import { TOKEN_COMMIT_TIMEOUT_MS, TOKENS_MAX } from "./limits.ts";
import { TOKEN_HASH_BYTES } from "./token.ts";

export const TOKEN_DATABASE = "@tokens";

export interface KeptToken {
  readonly grant: Grant;
  readonly hash: Uint8Array;
}

export interface TokenTableOptions {
  readonly state: { read<T>(work: (reader: StateReader) => T): T };
  /** The replica itself, without a guard. */
  readonly gateway: Gateway;
  readonly region: Region;
}

const RECORD_VERSION = 1;

export class TokenTable {
  readonly #options: TokenTableOptions;

  constructor(options: TokenTableOptions) {
    this.#options = options;
  }

  find(name: string): KeptToken | undefined {
    return this.#read(singleKeyRange(encodeKey([name])))[0];
  }

  /** By name. */
  list(): readonly Grant[] {
    return this.#read({ start: new Uint8Array(), end: Uint8Array.of(AFTER_EVERY_PART) }).map(({ grant }) => grant);
  }

  /** @throws KvorumError invalid_argument — the name is taken, or there are too many; and what a commit fails with */
  async add({ grant, hash }: KeptToken): Promise<void> {
    if (hash.length !== TOKEN_HASH_BYTES) {
      throw new KvorumError("invalid_argument", `a token's hash has ${TOKEN_HASH_BYTES} bytes, found ${hash.length}`);
    }
    if (this.list().length >= TOKENS_MAX) {
      throw new KvorumError("invalid_argument", `a cluster has at most ${TOKENS_MAX} tokens: revoke one first`);
    }
    const key = encodeKey([grant.name]);
    const data = new TextEncoder().encode(JSON.stringify({ version: RECORD_VERSION, grant, hash: bytesToHex(hash) }));
    const outcome = await this.#commit({
      checks: [{ key, versionstamp: null }],
      mutations: [{ kind: "set", key, value: { encoding: "bytes", data } }],
    });
    if (outcome.kind === "check_failed") {
      throw new KvorumError(
        "invalid_argument",
        `there is a token ${grant.name} already: revoke it, or take another name`,
      );
    }
  }

  /** Harmless when there is none. @throws KvorumError — what a commit fails with */
  async revoke(name: string): Promise<void> {
    validateTokenName(name);
    await this.#commit({ checks: [], mutations: [{ kind: "delete", key: encodeKey([name]) }] });
  }

  #read({ start, end }: Pick<ReadRange, "start" | "end">): readonly KeptToken[] {
    // Tokens that are added at the same moment may pass the bound by a few.
    const range = { start, end, limit: 2 * TOKENS_MAX, reverse: false };
    const [entries = []] = this.#options.state.read((reader) => readRanges(reader, [range], TOKEN_DATABASE));
    return entries.flatMap(({ value }) => {
      const { version, grant, hash } = JSON.parse(new TextDecoder().decode(value.data));
      // One of a later release may have limits that this one would overlook.
      return version === RECORD_VERSION ? [{ grant, hash: hexToBytes(hash) }] : [];
    });
  }

  async #commit(change: Pick<AtomicWrite, "checks" | "mutations">): Promise<Outcome> {
    const { gateway, region } = this.#options;
    const write = { ...change, commitId: null, database: TOKEN_DATABASE };
    const outcome = await new Promise<Outcome>((resolve) =>
      gateway.submit({ kind: "commit", write, timeoutMs: TOKEN_COMMIT_TIMEOUT_MS }, { clientRegion: region }, resolve),
    );
    if (outcome.kind === "failed") {
      throw new KvorumError(outcome.code, `change the tokens: ${outcome.message}`);
    }
    return outcome;
  }
}
