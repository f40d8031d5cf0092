// A client's dedup session, which makes retried commits idempotent.
//
// Every commit carries the sequences that the client has finished; results of the others are kept. A sequence below
// that floor is rejected rather than applied, since its result may have been evicted.
//
// A session changes through drafts: a draft holds one transaction's changes.
import { assert, ByteReader, ByteWriter } from "@kvorum/base";
import { VERSIONSTAMP_BYTES, type Versionstamp, versionstampFromBytes } from "@kvorum/keyspace";
import { readResult, writeResult } from "../codec/command-result-codec.ts";
import { appendUint48, readUint48 } from "../codec/uint48.ts";
import { COMMIT_WINDOW_MAX } from "../limits.ts";
import type { CommandResult, CommitId } from "../operations/command.ts";

export interface ClientSession {
  /** Versionstamp of the client's newest command, which determines the eviction order. */
  readonly lastUsed: Versionstamp;
  /** Invariant: never decreases; every stored sequence is in floor..floor + COMMIT_WINDOW_MAX - 1. */
  readonly floor: number;
  /** Keyed by sequence, in log order. */
  readonly results: ReadonlyMap<number, CommandResult>;
}

const SESSION_VERSION = 1;
/** Sizes of the header (version, versionstamp and floor) and of a committed result. */
const HEADER_BYTES = 17;
const RESULT_BYTES_USUAL = 17;
const SEQUENCE_REUSED: CommandResult = { kind: "sequence_reused" };

/** A session with one transaction's changes. The session itself is unchanged until the transaction has committed. */
export class SessionDraft {
  readonly #results: ReadonlyMap<number, CommandResult>;
  readonly #added = new Map<number, CommandResult>();
  #lastUsed: Versionstamp;
  #floor: number;

  /** Continues `session`, or opens one for a client whose first command is at `at`. */
  constructor(session: ClientSession | undefined, at: Versionstamp) {
    this.#results = session?.results ?? new Map();
    this.#floor = session?.floor ?? 1;
    this.#lastUsed = at;
  }

  /**
   * Raises the floor from the commit id, then looks the commit up: returns its earlier result, a rejection if its
   * sequence is finished, or undefined if it is new. A client ahead of its window raises the floor further, so memory
   * stays bounded.
   */
  recall(commitId: CommitId, at: Versionstamp): CommandResult | undefined {
    const { sequence, finishedBelow } = commitId;
    this.#lastUsed = at;
    this.#floor = Math.max(this.#floor, finishedBelow, sequence - COMMIT_WINDOW_MAX + 1);
    return sequence < this.#floor ? SEQUENCE_REUSED : (this.#added.get(sequence) ?? this.#results.get(sequence));
  }

  /** Stores the result of a sequence that `recall` did not find. */
  remember(sequence: number, result: CommandResult): void {
    assert(sequence >= this.#floor, "a result is remembered at or above the floor");
    this.#added.set(sequence, result);
  }

  /** Encodes the draft for the store. Equal sessions have equal bytes, regardless of transaction boundaries. */
  encode(): Uint8Array {
    const count = this.#results.size + this.#added.size;
    const writer = new ByteWriter(HEADER_BYTES + count * RESULT_BYTES_USUAL);
    writer.uint8(SESSION_VERSION);
    writer.raw(this.#lastUsed);
    appendUint48(writer, this.#floor);
    this.#forEachUnfinished((sequence, result) => {
      appendUint48(writer, sequence);
      writeResult(writer, result);
    });
    return writer.take();
  }

  /** Returns the updated session. */
  commit(): ClientSession {
    const results = new Map<number, CommandResult>();
    this.#forEachUnfinished((sequence, result) => results.set(sequence, result));
    return { lastUsed: this.#lastUsed, floor: this.#floor, results };
  }

  /** Visits in log order. Finished sequences are mostly the oldest ones, but a client may finish them in any order. */
  #forEachUnfinished(visit: (sequence: number, result: CommandResult) => void): void {
    for (const results of [this.#results, this.#added]) {
      results.forEach((result, sequence) => {
        if (sequence >= this.#floor) {
          visit(sequence, result);
        }
      });
    }
  }
}

/** @throws KvorumError data_corrupt — anything that a draft does not encode, or an unknown version */
export function decodeSession(bytes: Uint8Array): ClientSession {
  const reader = new ByteReader(bytes, { what: "dedup record", code: "data_corrupt" });
  const version = reader.uint8();
  if (version !== SESSION_VERSION) {
    reader.fail(`version ${version}, known is ${SESSION_VERSION}`);
  }
  const lastUsed = versionstampFromBytes(reader.raw(VERSIONSTAMP_BYTES).slice());
  const floor = readUint48(reader);
  const results = new Map<number, CommandResult>();
  while (reader.remaining > 0) {
    const sequence = readUint48(reader);
    results.set(sequence, readResult(reader));
  }
  return { lastUsed, floor, results };
}
