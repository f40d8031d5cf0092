// Records responses to clients that send no context, and derives which session guarantees their stale reads violated.
//
// A client may use any node, so each records its own responses. The node that detects a stale read checks its records;
// merge-audits.ts checks the other nodes'. A response counts if it arrived before the read was sent. Evicted or
// unreported responses are ignored.
import type { InstantMs } from "@kvorum/base";
import { partsOfVersionstamp, type Versionstamp, versionstampToHex } from "@kvorum/keyspace";
import type { Bookmark } from "@kvorum/kv";
import type { AuditResponse } from "@kvorum/protocol";
import { AUDIT_RESPONSES_MAX } from "./limits.ts";

interface Delivered {
  /** The acknowledgement time of each commit, by versionstamp. */
  readonly commits: Map<string, InstantMs>;
  /** In chronological order. Invariant: each state is newer than the previous one. */
  readonly states: (Bookmark & { readonly atMs: InstantMs })[];
}

/** The responses that one node delivered. */
export class DeliveredResponses {
  #told: AuditResponse[] = [];
  readonly #clients = new Map<string, Delivered>();

  constructor(told: readonly AuditResponse[] = []) {
    for (const each of told) {
      this.#learn(each);
    }
  }

  /** In chronological order; the oldest are evicted. */
  get told(): readonly AuditResponse[] {
    return this.#told.slice(-AUDIT_RESPONSES_MAX);
  }

  /** Precondition: `atMs` never decreases. */
  add(told: AuditResponse): void {
    this.#learn(told);
    if (this.#told.length >= 2 * AUDIT_RESPONSES_MAX) {
      const kept = this.told;
      this.#told = [];
      this.#clients.clear();
      for (const each of kept) {
        this.#learn(each);
      }
    }
  }

  /** Whether the commit was this client's, and had been acknowledged by `byMs`. */
  hadAcknowledged(client: string, { versionstamp }: Missed, byMs: InstantMs): boolean {
    const atMs = this.#clients.get(client)?.commits.get(versionstampToHex(versionstamp));
    return atMs !== undefined && atMs <= byMs;
  }

  /** Whether the client had seen a state with this version. States are compared within an epoch. */
  hadShown(client: string, { versionstamp }: Missed, byMs: InstantMs): boolean {
    const { epoch, index } = partsOfVersionstamp(versionstamp);
    const newest = this.#clients.get(client)?.states.findLast(({ atMs }) => atMs <= byMs);
    return newest !== undefined && newest.epoch === epoch && newest.index >= index;
  }

  #learn(told: AuditResponse): void {
    const { client, kind, versionstamp, atMs } = told;
    const known: Delivered = this.#clients.getOrInsertComputed(client, () => ({ commits: new Map(), states: [] }));
    if (kind === "acknowledged") {
      known.commits.set(versionstampToHex(versionstamp), atMs);
    } else {
      const state = partsOfVersionstamp(versionstamp);
      if (!isBeyond(state, known.states.at(-1))) {
        return;
      }
      known.states.push({ epoch: state.epoch, index: state.index, atMs });
    }
    this.#told.push(told);
  }
}

interface Missed {
  readonly versionstamp: Versionstamp;
}

/** A stale read by a client that the nodes track. */
interface RememberedRead<Version extends Missed> {
  readonly client: string;
  /** Responses delivered up to this time count. */
  readonly knownUntilMs: InstantMs;
  readonly missed: readonly Version[];
}

/** For each guarantee, the first missed version that violates it, given these nodes' responses; null if none does. */
export function findViolations<Version extends Missed>(
  { client, knownUntilMs, missed }: RememberedRead<Version>,
  nodes: readonly DeliveredResponses[],
): { readonly readYourWrites: Version | null; readonly monotonicReads: Version | null } {
  const firstOf = (had: "hadAcknowledged" | "hadShown"): Version | null =>
    missed.find((version) => nodes.some((node) => node[had](client, version, knownUntilMs))) ?? null;
  return { readYourWrites: firstOf("hadAcknowledged"), monotonicReads: firstOf("hadShown") };
}

function isBeyond(state: Bookmark, before: Bookmark | undefined): boolean {
  return (
    before === undefined || state.epoch > before.epoch || (state.epoch === before.epoch && state.index > before.index)
  );
}
