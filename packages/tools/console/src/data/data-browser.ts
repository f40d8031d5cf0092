// The server side of the Data view. It works on encoded keys and values, below the Kv API, so that an entry that cannot be decoded
// can still be listed, replaced and deleted. Every write checks the versionstamp that the user saw.
import { hexToBytes, KvorumError } from "@kvorum/base";
import {
  type EncodedValue,
  encodeKey,
  encodeValue,
  type KeyRange,
  parseVersionstampHex,
  prefixRange,
  singleKeyRange,
  versionstampToHex,
} from "@kvorum/keyspace";
import {
  EPHEMERAL_DATABASE_PREFIX,
  type KvEntry,
  type Mutation,
  type Operation,
  type Outcome,
  validateOperation,
} from "@kvorum/kv";
import { addressesOf, inspectQueue, type LiveCluster } from "@kvorum/launchers";
import { leaseDatabaseOf } from "@kvorum/scenario/isolation";
import { openSubmitter, type Submitter, v8Serializer } from "@kvorum/sdk";
import { parseKeyText, parseValueText } from "@kvorum/sdk/value-text";
import {
  type ApiInput,
  type DataApi,
  type DatabaseSummary,
  type EntryPage,
  type EntryVersion,
  type QueueOverview,
  type ReadSource,
  type StoredEntry,
  UNDECODABLE,
  type WriteResult,
} from "../protocol/api.ts";
import type { KeyVersion } from "../protocol/key-version.ts";
import { describeKey, summarizeEntry, summarizeValue, tryDecode, valueText } from "./entry-text.ts";
import { DATA_TIMEOUT_MS, QUEUE_TIMEOUT_MS } from "./limits.ts";
import { findTypeChanges, typeOf } from "./type-changes.ts";

/** Entries per page, and pending messages listed: a few screens, and about 3 MiB of values at most. */
const PAGE_ROWS = 50;

export class DataBrowser implements DataApi, AsyncDisposable {
  readonly #cluster: Pick<LiveCluster, "record">;
  /** Opened on first use: one per region, and one (null) for the whole cluster. */
  readonly #clients = new Map<string | null, Promise<Submitter>>();

  constructor(cluster: Pick<LiveCluster, "record">) {
    this.#cluster = cluster;
  }

  /** Without the databases that hold only the lease of temporary ones. */
  async listDatabases(): Promise<readonly DatabaseSummary[]> {
    const outcome = await this.#submit(null, { kind: "list_databases", timeoutMs: DATA_TIMEOUT_MS });
    return (outcome.kind === "databases" ? outcome.databases : fail(outcome))
      .filter(({ name }) => leaseDatabaseOf(name) !== name)
      .map((database) => ({
        ...database,
        isTemporary:
          leaseDatabaseOf(database.name) !== undefined || database.name.startsWith(EPHEMERAL_DATABASE_PREFIX),
      }));
  }

  /** Unlike `kv.list`, includes the key that equals the prefix: typing a whole key finds it. */
  async listEntries({ prefix, startId, ...source }: ApiInput<"listEntries">): Promise<EntryPage> {
    const encoded = parseKey(prefix);
    const { start, end } = prefixRange(encoded);
    const first = encoded.length === 0 ? start : encoded;
    const range = { start: startId === null ? first : hexToBytes(startId), end };
    const entries = (await this.#read(source, range, PAGE_ROWS + 1)).entries.map(summarizeEntry);
    return { entries: entries.slice(0, PAGE_ROWS), nextId: entries[PAGE_ROWS]?.id ?? null };
  }

  async getEntry({ id, ...source }: ApiInput<"getEntry">): Promise<StoredEntry> {
    const { entries, position } = await this.#read(source, singleKeyRange(hexToBytes(id)), 1);
    const [entry = null] = entries.map((it) => ({ ...summarizeEntry(it), text: valueText(it.value) }));
    return { entry, position: entry?.versionstamp ?? position };
  }

  async getVersion({ id, ...source }: ApiInput<"getVersion">): Promise<KeyVersion> {
    const { entries, position } = await this.#read(source, singleKeyRange(hexToBytes(id)), 1);
    const [entry] = entries.map(summarizeEntry);
    return entry === undefined
      ? { value: null, versionstamp: null, position }
      : { value: entry.preview, versionstamp: entry.versionstamp, position: entry.versionstamp };
  }

  async createEntry({ database, key, text }: ApiInput<"createEntry">): Promise<WriteResult> {
    return await this.#commit(
      { database, versionstamp: null },
      { kind: "set", key: parseKey(key), value: parseValue(text) },
    );
  }

  async updateEntry({ text, allowTypeChanges, ...seen }: ApiInput<"updateEntry">): Promise<WriteResult> {
    const key = hexToBytes(seen.id);
    const value = parseValue(text);
    const [current] = (await this.#read({ database: seen.database, region: null }, singleKeyRange(key), 1)).entries;
    if (current === undefined || versionstampToHex(current.versionstamp) !== seen.versionstamp) {
      return { kind: "conflict" };
    }
    const { expireAtMs } = current;
    const before = tryDecode(current.value);
    const after = tryDecode(value)?.value;
    const changes =
      before === null
        ? [{ path: "value", from: UNDECODABLE, to: typeOf(after) }]
        : findTypeChanges({ before: before.value, after });
    return changes.length > 0 && !allowTypeChanges
      ? { kind: "type_changes", changes }
      : await this.#commit(seen, { kind: "set", key, value, ...(expireAtMs && { expireAtMs }) });
  }

  deleteEntry(seen: EntryVersion): Promise<WriteResult> {
    return this.#commit(seen, { kind: "delete", key: hexToBytes(seen.id) });
  }

  async getQueue({ database }: ApiInput<"getQueue">): Promise<QueueOverview> {
    const query = { database, messagesMax: PAGE_ROWS, timeoutMs: QUEUE_TIMEOUT_MS };
    const { counts, datacenter, isLeader, readAtMs, messages } = await inspectQueue(this.#cluster.record, query);
    return {
      counts,
      datacenter,
      isLeader,
      messages: messages.map(({ versionstamp, position, payload, dueAtMs, ...status }) => ({
        id: `${versionstampToHex(versionstamp)}:${position}`,
        dueInMs: dueAtMs - readAtMs,
        ...status,
        ...summarizeValue({ encoding: "v8", data: payload }),
      })),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.#clients.values()].map(async (client) => (await client).close()));
  }

  async #read(
    { database, region }: ReadSource,
    range: KeyRange,
    limit: number,
  ): Promise<{ readonly entries: readonly KvEntry[]; readonly position: string }> {
    const outcome = await this.#submit(region, {
      kind: "read",
      database,
      withExpiry: true,
      ranges: [{ ...range, limit, reverse: false }],
      consistency: { level: region === null ? "strong" : "eventual" },
      timeoutMs: DATA_TIMEOUT_MS,
    });
    return outcome.kind === "read"
      ? { entries: outcome.ranges.flat(), position: versionstampToHex(outcome.provenance.versionstamp) }
      : fail(outcome);
  }

  async #commit(
    seen: { readonly database: string; readonly versionstamp: string | null },
    mutation: Mutation,
  ): Promise<WriteResult> {
    const { key } = mutation;
    const versionstamp = seen.versionstamp === null ? null : parseVersionstampHex(seen.versionstamp);
    const write = { commitId: null, database: seen.database, checks: [{ key, versionstamp }], mutations: [mutation] };
    const outcome = await this.#submit(null, { kind: "commit", write, timeoutMs: DATA_TIMEOUT_MS });
    if (outcome.kind === "committed") {
      return { kind: "committed", entry: describeKey(key), versionstamp: versionstampToHex(outcome.versionstamp) };
    }
    return outcome.kind === "check_failed" ? { kind: "conflict" } : fail(outcome);
  }

  async #submit(region: string | null, operation: Operation): Promise<Outcome> {
    validateOperation(operation);
    const client = this.#clients.getOrInsertComputed(region, () => this.#connect(region));
    return await (await client).submit(operation);
  }

  /** A region's client is confined to it: if the region is down, another one must not answer in its place. */
  #connect(region: string | null): Promise<Submitter> {
    const { datacenters, access } = this.#cluster.record;
    const nodes = datacenters.filter((node) => region === null || node.region === region);
    if (nodes.length === 0) {
      throw new KvorumError("invalid_argument", `the cluster has no datacenter in ${JSON.stringify(region)}`);
    }
    const options = { ...access, isConfined: region !== null, timeoutMs: DATA_TIMEOUT_MS };
    return openSubmitter(addressesOf(nodes), options).catch((error: unknown) => {
      this.#clients.delete(region);
      throw error;
    });
  }
}

/** An array, or a bare word for a key with one string part. */
function parseKey(text: string): Uint8Array {
  const trimmed = text.trim();
  return trimmed === "" ? new Uint8Array(0) : encodeKey(trimmed.startsWith("[") ? parseKeyText(trimmed) : [trimmed]);
}

/** @throws KvorumError invalid_argument — not typed JSON, or a value that would be read back with another type */
function parseValue(text: string): EncodedValue {
  const value = parseValueText(text);
  let encoded: EncodedValue;
  try {
    encoded = encodeValue(value, v8Serializer);
  } catch (cause) {
    throw new KvorumError("invalid_argument", `cannot store the value: ${KvorumError.from(cause).message}`, { cause });
  }
  const [change] = findTypeChanges({ before: value, after: tryDecode(encoded)?.value });
  if (change !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `cannot store a ${change.from} at ${change.path}: it would be read back as ${change.to}`,
    );
  }
  return encoded;
}

function fail(outcome: Outcome): never {
  throw outcome.kind === "failed"
    ? new KvorumError(outcome.code, outcome.message)
    : new KvorumError("internal", `unexpected outcome ${outcome.kind}`);
}
