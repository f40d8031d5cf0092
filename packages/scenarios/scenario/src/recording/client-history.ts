// Records what SDK clients request and receive, for the consistency checkers. Scenarios, chaos runs and the simulator all use it.
//
// The checkers model keys of the default database that are set and deleted. A key is left out from the moment a client makes the
// store compute its value (sum, min, max, an undelivered message); the commit itself is still recorded. A key with an expiry disappears
// by the leader's clock, which no client knows. So its values are checked, but not its absence.
import { type ClientId, compareBytes, crc32Of, type ErrorCode } from "@kvorum/base";
import {
  commitIdToText,
  createHistoryRecorder,
  type HistoryRecorder,
  type HistoryRecorderOptions,
  type KeyObservation,
  type MutationRecord,
} from "@kvorum/checker";
import type { ClusterKv } from "@kvorum/cluster";
import {
  decodeKey,
  decodeValue,
  type EncodedValue,
  isSingleKeyRange,
  isWholeKey,
  KvU64,
  versionstampToHex,
} from "@kvorum/keyspace";
import type { AtomicWrite, KvEntry, Operation, Outcome, ReadRange } from "@kvorum/kv";
import { type KvCall, type KvObserver, v8Serializer } from "@kvorum/sdk";
import { HISTORY_RANGE_KEYS_MAX, HISTORY_VALUE_CHARS_MAX } from "../limits.ts";

type Read = Extract<Operation, { kind: "read" }>;
type ReadOutcome = Extract<Outcome, { kind: "read" }>;
type Complete = (outcome: Outcome) => void;

export interface ClientHistoryOptions extends HistoryRecorderOptions {
  /** What only a simulator knows about a read. */
  readonly inspectRead?: (
    outcome: ReadOutcome,
    invokedAtNs: number,
  ) => { readonly incarnation: number; readonly servedAtNs?: number };
}

export interface RecordedClient {
  readonly region: string;
  /** Clients that pass a bookmark on share this name. Default: each handle of the client is a session of its own. */
  readonly session?: string | undefined;
  /** Its operations are redirected to a database that the range reads of other clients do not cover. */
  readonly isSeparate?: boolean;
}

/** Thrown by a queue handler that fails on purpose; it is not printed. */
export class InjectedFailure extends Error {}

interface Client {
  readonly name: string;
  readonly region: string;
  readonly sessionOf: (call: KvCall) => string;
  readonly isSeparate: boolean;
  clientId: ClientId | "";
  /** The SDK numbers commits in the order of submission. */
  commits: number;
  inFlight: number;
  /** The last response arrived beside other operations. The application may then begin a read before it has seen that response. */
  isConcurrent: boolean;
}

const TEXT_DECODER = new TextDecoder();
const UNKNOWN_OUTCOME_CODES: readonly ErrorCode[] = ["outcome_unknown", "internal", "invariant_broken"];

export class ClientHistory {
  readonly #options: ClientHistoryOptions;
  readonly #recorder: HistoryRecorder;
  readonly #computedKeys = new Set<string>();
  readonly #expiringKeys = new Set<string>();
  /** The ids of the commits that have an unknown outcome, and a check that the history leaves out. */
  readonly #withOmittedChecks = new Set<string>();
  /** The first keys that were written. A range read that omits one of them has seen it absent. */
  readonly #rangeKeys = new Map<string, Uint8Array>();
  #isDefaultDatabaseDropped = false;
  #clients = 0;
  #readsOfOtherDatabases = 0;

  constructor(options: ClientHistoryOptions) {
    this.#options = options;
    this.#recorder = createHistoryRecorder(options);
  }

  /** The reads that succeeded in a named database, which the history leaves out. */
  get readsOfOtherDatabases(): number {
    return this.#readsOfOtherDatabases;
  }

  /** For a commit with an unknown outcome: whether it may have failed a check that the history does not show. */
  hasOmittedChecks(commitId: string): boolean {
    return this.#withOmittedChecks.has(commitId);
  }

  /** @param open opens a client with this observer, on a connection of its own */
  async record(
    { region, session, isSeparate = false }: RecordedClient,
    open: (observer: KvObserver) => Promise<ClusterKv>,
  ): Promise<ClusterKv> {
    const name = `${region}/${++this.#clients}`;
    const client: Client = {
      name,
      region,
      sessionOf: session === undefined ? namingSessions(name) : () => session,
      isSeparate,
      clientId: "",
      commits: 0,
      inFlight: 0,
      isConcurrent: false,
    };
    const kv = await open({
      needsFrames: false,
      roundTrip: async (operation, call, send) => {
        const complete = this.#invoke(client, operation, call);
        const wasIdle = client.inFlight++ === 0;
        const outcome = await send(operation);
        client.isConcurrent = --client.inFlight > 0 || !wasIdle;
        complete?.(outcome);
        return outcome;
      },
      isExpectedFailure: (error) => error instanceof InjectedFailure,
    });
    client.clientId = kv.clientId;
    return kv;
  }

  /** The mutations of a write as the history has them. */
  mutationsOf({ mutations, database }: AtomicWrite): readonly MutationRecord[] {
    return mutations.flatMap((mutation): MutationRecord[] => {
      const key = keyToText(mutation.key);
      if (!this.#isModeled(key, database)) {
        return [];
      }
      return [
        mutation.kind === "set" ? { kind: "set", key, value: valueToText(mutation.value) } : { kind: "delete", key },
      ];
    });
  }

  #invoke(client: Client, operation: Operation, call: KvCall): Complete | null {
    this.#isDefaultDatabaseDropped ||= operation.kind === "drop_database" && operation.database === "";
    if (operation.kind === "commit") {
      return this.#invokeCommit(client, operation.write, call);
    }
    if (operation.kind !== "read") {
      return null;
    }
    return operation.database
      ? (outcome) => {
          this.#readsOfOtherDatabases += outcome.kind === "read" ? 1 : 0;
        }
      : this.#invokeRead(client, operation, call);
  }

  #invokeCommit(client: Client, write: AtomicWrite, call: KvCall): Complete {
    if (!write.database && !client.isSeparate) {
      this.#learnKeys(write);
    }
    const checks = write.checks.map(({ key, versionstamp }) => ({
      key: keyToText(key),
      versionstamp: versionstamp && versionstampToHex(versionstamp),
    }));
    const recordedChecks = checks.filter((check) => this.#isVerifiable(check, write.database));
    // Any check may fail because its key is absent.
    const isFailureVerifiable = (): boolean =>
      checks.every(({ key }) => this.#isVerifiable({ key, versionstamp: null }, write.database));
    const commitId = { clientId: client.clientId, sequence: ++client.commits };
    const mutations = this.mutationsOf(write);
    const open = this.#recorder.invoke({
      client: client.name,
      clientRegion: client.region,
      session: client.sessionOf(call),
      f: call.method !== "commit" && mutations.length === 1 ? "write" : "commit",
      mutations,
      checks: recordedChecks,
      commitId,
    });
    return (outcome) => {
      if (outcome.kind === "committed") {
        open.ok({ f: "commit", versionstamp: versionstampToHex(outcome.versionstamp) });
      } else if (outcome.kind === "check_failed" && isFailureVerifiable()) {
        open.fail({ failedChecks: outcome.failedChecks });
      } else if (outcome.kind === "failed" && UNKNOWN_OUTCOME_CODES.includes(outcome.code)) {
        if (recordedChecks.length < checks.length) {
          this.#withOmittedChecks.add(commitIdToText(commitId));
        }
        open.info(outcome.code);
      } else {
        open.fail({ error: errorOf(outcome) });
      }
    };
  }

  #invokeRead(client: Client, { ranges, consistency }: Read, call: KvCall): Complete {
    const invokedAtNs = this.#options.nowNs();
    const { level } = consistency;
    // A read of no ranges is the SDK's confirmation of an earlier epoch's bookmark, and is held to that bookmark only.
    const isInSession = level === "strong" || (level === "session" && !client.isConcurrent && ranges.length > 0);
    const open = this.#recorder.invoke({
      client: client.name,
      clientRegion: client.region,
      session: isInSession ? client.sessionOf(call) : undefined,
      f: "read",
      keys: ranges.filter(isPoint).map(({ start }) => keyToText(start)),
      consistency: level,
      bookmark: level === "session" ? consistency.bookmark : undefined,
      maxStalenessMs: level === "bounded" ? consistency.maxStalenessMs : undefined,
    });
    return (outcome) => {
      if (outcome.kind !== "read") {
        open.fail({ error: errorOf(outcome) });
        return;
      }
      const { region, datacenter, versionstamp, ageMs } = outcome.provenance;
      const { incarnation = 0, servedAtNs } = this.#options.inspectRead?.(outcome, invokedAtNs) ?? {};
      const reads: KeyObservation[] = [];
      for (const [i, range] of ranges.entries()) {
        reads.push(...this.#observe(range, outcome.ranges[i] ?? []));
      }
      const provenance = { region, datacenter, incarnation, versionstamp: versionstampToHex(versionstamp), ageMs };
      open.ok({ f: "read", reads: reads.filter((read) => this.#isVerifiable(read, "")), provenance, servedAtNs });
    };
  }

  #observe(range: ReadRange, entries: readonly KvEntry[]): readonly KeyObservation[] {
    const present = entries.map(({ key, value, versionstamp }) => ({
      key: keyToText(key),
      value: valueToText(value),
      versionstamp: versionstampToHex(versionstamp),
    }));
    if (present.length === 1 && isSingleKeyRange(range)) {
      return present;
    }
    const covered = isPoint(range) ? [keyToText(range.start)] : this.#keysCoveredBy(range, entries);
    const absent = covered.filter((key) => !present.some((entry) => entry.key === key));
    return [...present, ...absent.map((key) => ({ key, value: null, versionstamp: null }))];
  }

  /** A full page covers its range only up to its last entry. */
  #keysCoveredBy({ start, end, limit, reverse }: ReadRange, entries: readonly KvEntry[]): readonly string[] {
    const last = entries[limit - 1]?.key;
    const [low, high] = reverse ? [last ?? start, end] : [start, last ?? end];
    return [...this.#rangeKeys]
      .filter(([, key]) => compareBytes(low, key) <= 0 && compareBytes(key, high) < 0)
      .map(([text]) => text);
  }

  #learnKeys({ mutations, enqueues = [] }: AtomicWrite): void {
    for (const mutation of mutations) {
      if (mutation.kind !== "delete" && mutation.kind !== "set") {
        this.#computedKeys.add(keyToText(mutation.key));
      } else if (mutation.kind === "set" && mutation.expireAtMs !== undefined) {
        this.#expiringKeys.add(keyToText(mutation.key));
      } else if (this.#rangeKeys.size < HISTORY_RANGE_KEYS_MAX) {
        this.#rangeKeys.set(keyToText(mutation.key), mutation.key.slice());
      }
    }
    for (const key of enqueues.flatMap(({ keysIfUndelivered }) => keysIfUndelivered)) {
      this.#computedKeys.add(keyToText(key));
    }
  }

  #isVerifiable(
    { key, versionstamp }: Pick<KeyObservation, "key" | "versionstamp">,
    database: string | undefined,
  ): boolean {
    return this.#isModeled(key, database) && (versionstamp !== null || !this.#expiringKeys.has(key));
  }

  #isModeled(key: string, database: string | undefined): boolean {
    return !database && !this.#isDefaultDatabaseDropped && !this.#computedKeys.has(key);
  }
}

/** A server may create a session for each request, so none is retained. */
function namingSessions(clientName: string): Client["sessionOf"] {
  const names = new WeakMap<object, string>();
  let count = 0;
  return ({ session }) => {
    return names.getOrInsertComputed(session, () => (++count === 1 ? clientName : `${clientName}/${count}`));
  };
}

function isPoint(range: ReadRange): boolean {
  return isSingleKeyRange(range) && isWholeKey(range.start);
}

function errorOf(outcome: Outcome): string {
  return outcome.kind === "failed" ? outcome.code : outcome.kind;
}

function keyToText(key: Uint8Array): string {
  // A key is flat, so it needs no replacer, which is slow.
  return JSON.stringify(decodeKey(key).map(typedPart));
}

/** Bytes are shown as text up to their first zero, where the kv workload's unique prefix ends. */
function valueToText(value: EncodedValue): string {
  const { data, encoding } = value;
  const checksum = (): string => `${data.length} bytes, crc32 ${crc32Of(data)}`;
  try {
    const end = data.indexOf(0);
    const text =
      encoding === "bytes"
        ? TEXT_DECODER.decode(end < 0 ? data : data.subarray(0, end))
        : String(JSON.stringify(decodeValue(value, v8Serializer), (_, part) => typedPart(part)));
    return text.length <= HISTORY_VALUE_CHARS_MAX ? text : checksum();
  } catch {
    return checksum(); // a cyclic value has no JSON
  }
}

/** Keeps apart what JSON would merge or reject. */
function typedPart(part: unknown): unknown {
  if (typeof part === "number" && (!Number.isFinite(part) || Object.is(part, -0))) {
    return { number: part === 0 ? "-0" : String(part) };
  }
  const plain = part instanceof KvU64 ? part.value : part;
  return typeof plain === "bigint" ? `${plain}n` : plain;
}
