// One command of a branch, mostly an atomic write, as JSON: keys and values typed as `kvorum get` prints them.
import { decodeKey, decodeValue, partsOfVersionstamp, versionstampToHex } from "@kvorum/keyspace";
import {
  type AtomicWrite,
  type Check,
  type Command,
  decodeCommand,
  type EncodedValue,
  type Enqueue,
  type Mutation,
  type SumBounds,
} from "@kvorum/kv";
import type { BranchCommand, BranchInfo } from "@kvorum/protocol";
import { v8Serializer } from "@kvorum/sdk";
import type { Json, JsonObject } from "@kvorum/sdk/typed-json";
import { encodeJsonValue } from "@kvorum/sdk/typed-json";

/** A line of an export; names and meaning are in docs/operations/operate.md. */
export interface CommandDocument {
  /** Non-write commands (a queue listener's step, a sweep, a database drop) report only their database. */
  readonly kind: Command["kind"];
  /** "": the default one. */
  readonly database: string;
  /** Its versionstamp on the branch. */
  readonly versionstamp: string;
  /** When the leader accepted it, ISO 8601. */
  readonly takenAt: string;
  /** Whether the node that keeps the branch knew it to be committed; otherwise it may never have been acknowledged. */
  readonly committed: boolean;
  /** The client's id; null if it sends none. */
  readonly client: string | null;
  readonly sequence: number | null;
  readonly checks: readonly { readonly key: Json; readonly versionstamp: string | null }[];
  readonly mutations: readonly Json[];
  readonly enqueues: readonly Json[];
}

/** @throws KvorumError data_corrupt — the bytes are not a valid command */
export function commandDocument(
  { versionstamp, command, leaderTimeMs }: BranchCommand,
  branch: BranchInfo,
): CommandDocument {
  const decoded = decodeCommand(command);
  const { commitId, checks, mutations, enqueues = [] } = decoded.kind === "write" ? decoded.write : NO_WRITE;
  return {
    kind: decoded.kind,
    database: databaseOf(decoded),
    versionstamp: versionstampToHex(versionstamp),
    takenAt: new Date(leaderTimeMs).toISOString(),
    committed: partsOfVersionstamp(versionstamp).index <= branch.commitIndex,
    client: commitId?.clientId ?? null,
    sequence: commitId?.sequence ?? null,
    checks: checks.map(checkDocument),
    mutations: mutations.map(mutationDocument),
    enqueues: enqueues.map(enqueueDocument),
  };
}

const NO_WRITE: AtomicWrite = { commitId: null, checks: [], mutations: [] };

function databaseOf(command: Command): string {
  switch (command.kind) {
    case "write":
      return command.write.database ?? "";
    case "queue":
    case "drop_database":
      return command.database;
    case "sweep":
      return "";
  }
}

/** A stored key as typed in a shell. A non-tuple key, which only a third-party client can write, is shown as bytes. */
export function keyDocument(key: Uint8Array): Json {
  try {
    return encodeJsonValue(decodeKey(key));
  } catch {
    return encodeJsonValue(key);
  }
}

function checkDocument({ key, versionstamp }: Check): CommandDocument["checks"][number] {
  return { key: keyDocument(key), versionstamp: versionstamp === null ? null : versionstampToHex(versionstamp) };
}

function mutationDocument(mutation: Mutation): Json {
  const { kind: type } = mutation;
  const key = keyDocument(mutation.key);
  switch (mutation.kind) {
    case "delete":
      return { type, key };
    case "set":
    case "set_versionstamped": {
      const { value, expireAtMs } = mutation;
      return { type, key, value: valueDocument(value), ...(expireAtMs === undefined ? {} : { expireAtMs }) };
    }
    case "sum": {
      const { operand, bounds } = mutation;
      return { type, key, value: valueDocument(operand), ...(bounds === undefined ? {} : boundsDocument(bounds)) };
    }
    case "min":
    case "max":
      return { type, key, value: valueDocument(mutation.operand) };
  }
}

function boundsDocument({ min, max, clamp }: SumBounds): JsonObject {
  return {
    ...(min === null ? {} : { min: v8Document(min) }),
    ...(max === null ? {} : { max: v8Document(max) }),
    clamp,
  };
}

function enqueueDocument({ payload, deliverAtMs, keysIfUndelivered, backoffMs }: Enqueue): Json {
  return {
    message: v8Document(payload),
    deliverAtMs,
    keysIfUndelivered: keysIfUndelivered.map(keyDocument),
    backoffMs: [...backoffMs],
  };
}

function v8Document(data: Uint8Array): Json {
  return valueDocument({ encoding: "v8", data });
}

function valueDocument(value: EncodedValue): Json {
  return encodeJsonValue(decodeValue(value, v8Serializer));
}
