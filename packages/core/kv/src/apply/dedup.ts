// The dedup table: client -> session, in memory, with one record per client in the store.
//
// The table is part of the replicated state: evictions depend only on the log, never on how entries were grouped into
// transactions or when a replica was restarted. Changes are staged separately and merged only after the store's
// transaction has committed, so a failed transaction leaves the table unchanged.
import { assert, type ClientId, mustExist, successorOf } from "@kvorum/base";
import { compareVersionstamps, type Versionstamp } from "@kvorum/keyspace";
import { clientIdFromBytes, clientIdToBytes } from "../codec/client-id-codec.ts";
import type { CommandResult, CommitId } from "../operations/command.ts";
import { type ClientSession, decodeSession, SessionDraft } from "../state/client-session.ts";
import type { StateReader, StateWriter } from "../state/state-access.ts";

const LOAD_BATCH_ROWS = 1_000;
const CLIENT_KEY_FIRST = new Uint8Array(16);
/** Sorts after every 16-byte key. */
const CLIENT_KEYS_END = new Uint8Array(17).fill(0xff);

export interface DedupOptions {
  /** Maximum number of clients; the least recently used one is evicted. */
  readonly clientsMax: number;
}

/** A commit that is sent again. */
export interface Resend {
  readonly commitId: CommitId;
  /** An earlier attempt can only have been applied after this versionstamp. */
  readonly firstSentAfter: Versionstamp;
  /** An upper bound on the other clients whose commits will be applied between now and the resend. */
  readonly clientsAhead: number;
}

/** What one transaction changed in the table. Immutable. */
export interface DedupChanges {
  readonly evicted: ReadonlySet<ClientId>;
  /** Least recently used first. */
  readonly used: readonly { readonly clientId: ClientId; readonly session: ClientSession }[];
}

/** Sessions as of the last committed transaction. */
export class DedupTable {
  /** Least recently used first. Invariant: at most clientsMax, strictly ascending by lastUsed. */
  readonly #sessions: Map<ClientId, ClientSession>;
  readonly #options: DedupOptions;

  /** @throws KvorumError data_corrupt — a dedup record that cannot be decoded */
  constructor(reader: StateReader, options: DedupOptions) {
    this.#options = options;
    this.#sessions = new Map(loadSessions(reader).sort(([, a], [, b]) => compareVersionstamps(a.lastUsed, b.lastUsed)));
  }

  /** Starts staging one transaction's changes. One stage at a time; an uncommitted stage is discarded. */
  stage(): DedupStage {
    return new DedupStage(this.#sessions, this.#options);
  }

  /** Whether the table would deduplicate the resend if an earlier attempt was applied. */
  recognizes({ commitId, firstSentAfter, clientsAhead }: Resend): boolean {
    const session = this.#sessions.get(commitId.clientId);
    // A session without the result may have been opened by a later commit, after an eviction.
    const usedAfter = session?.results.has(commitId.sequence) ? session.lastUsed : firstSentAfter;
    // Evictions take the oldest sessions. If one from before that use remains, none from after it was evicted.
    let evictions = this.#sessions.size + clientsAhead - this.#options.clientsMax;
    for (const { lastUsed } of this.#sessions.values()) {
      if (evictions < 0 || compareVersionstamps(lastUsed, usedAfter) > 0) {
        break;
      }
      evictions--;
    }
    return evictions < 0;
  }

  /** Merges a stage's changes, after its transaction has committed. */
  commit({ evicted, used }: DedupChanges): void {
    for (const clientId of evicted) {
      this.#sessions.delete(clientId);
    }
    for (const { clientId, session } of used) {
      this.#sessions.delete(clientId);
      this.#sessions.set(clientId, session);
    }
  }
}

/** One transaction's changes to the table. */
export class DedupStage {
  readonly #base: ReadonlyMap<ClientId, ClientSession>;
  readonly #options: DedupOptions;
  /** Clients used in this transaction, least recently used first. All are more recent than those of the base. */
  readonly #used = new Map<ClientId, SessionDraft>();
  /** Evicted clients, from the base or from earlier in this transaction. */
  readonly #forgotten = new Set<ClientId>();
  /** Iterates over the base in LRU order, so that a transaction's evictions visit each client at most once. */
  readonly #oldest: Iterator<ClientId>;
  /** The last of #used. */
  #latest: { readonly clientId: ClientId; readonly draft: SessionDraft } | undefined;
  #count: number;

  constructor(base: ReadonlyMap<ClientId, ClientSession>, options: DedupOptions) {
    this.#base = base;
    this.#options = options;
    this.#oldest = base.keys();
    this.#count = base.size;
  }

  /** Looks up the command at `at`: returns its earlier result, `sequence_reused`, or undefined if it is new. */
  recall(commitId: CommitId, at: Versionstamp): CommandResult | undefined {
    return this.#use(commitId.clientId, at).recall(commitId, at);
  }

  /** Stores the result of a command that `recall` did not find. */
  remember(commitId: CommitId, result: CommandResult): void {
    mustExist(this.#used.get(commitId.clientId), "the draft of a client whose commit was recalled").remember(
      commitId.sequence,
      result,
    );
  }

  /** Writes one record per client used, however many commands it sent. */
  write(writer: StateWriter): void {
    for (const clientId of this.#forgotten) {
      writer.remove("dedup", clientIdToBytes(clientId));
    }
    for (const [clientId, draft] of this.#used) {
      writer.put("dedup", clientIdToBytes(clientId), draft.encode());
    }
  }

  /** Ends the stage. */
  finish(): DedupChanges {
    const used: DedupChanges["used"][number][] = [];
    for (const [clientId, draft] of this.#used) {
      used.push({ clientId, session: draft.commit() });
    }
    return { evicted: this.#forgotten, used };
  }

  /** Returns the client's draft and marks it as most recently used. */
  #use(clientId: ClientId, at: Versionstamp): SessionDraft {
    if (this.#latest?.clientId === clientId) {
      return this.#latest.draft;
    }
    const draft = this.#used.get(clientId) ?? this.#draft(clientId, at);
    this.#used.delete(clientId);
    this.#used.set(clientId, draft);
    this.#latest = { clientId, draft };
    return draft;
  }

  #draft(clientId: ClientId, at: Versionstamp): SessionDraft {
    const session = this.#forgotten.has(clientId) ? undefined : this.#base.get(clientId);
    if (session === undefined) {
      this.#makeSpace();
    }
    return new SessionDraft(session, at);
  }

  #makeSpace(): void {
    if (this.#count === this.#options.clientsMax) {
      this.#forgetOldest();
    }
    this.#count += 1;
  }

  #forgetOldest(): void {
    const clientId = this.#oldestUnused() ?? this.#used.keys().next().value;
    assert(clientId !== undefined, "a full dedup table has an oldest client");
    this.#used.delete(clientId);
    this.#forgotten.add(clientId);
    this.#count -= 1;
  }

  #oldestUnused(): ClientId | undefined {
    for (let next = this.#oldest.next(); next.done !== true; next = this.#oldest.next()) {
      if (!this.#used.has(next.value)) {
        return next.value;
      }
    }
    return undefined;
  }
}

function loadSessions(reader: StateReader): (readonly [ClientId, ClientSession])[] {
  const sessions: (readonly [ClientId, ClientSession])[] = [];
  let start: Uint8Array = CLIENT_KEY_FIRST;
  for (;;) {
    const rows = reader.range("dedup", { start, end: CLIENT_KEYS_END, limit: LOAD_BATCH_ROWS, reverse: false });
    for (const [key, record] of rows) {
      sessions.push([clientIdFromBytes(key), decodeSession(record)]);
    }
    const last = rows.at(-1);
    if (rows.length < LOAD_BATCH_ROWS || last === undefined) {
      return sessions;
    }
    start = successorOf(last[0]);
  }
}
