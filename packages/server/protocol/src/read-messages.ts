// Converts unary read and watch messages to and from operations and outcomes.
import { KvorumError } from "@kvorum/base";
import { singleKeyRange } from "@kvorum/keyspace";
import type { Consistency, KvEntry, Operation, Outcome, Provenance, ReadRange, WatchOperation } from "@kvorum/kv";
import { auditMetadataFromMessage } from "./audit-metadata-codec.ts";
import type {
  Entry as EntryMessage,
  KeyResult,
  Provenance as ProvenanceMessage,
  ReadRange as ReadRangeMessage,
  SnapshotReadRequest,
  SnapshotReadResponse,
  WatchRequest,
  WatchResponse,
} from "./gen/kv.ts";
import { keyBoundFromMessage, keyFromMessage, keyPartsToMessage } from "./key-message.ts";
import { ENTRY_OVERHEAD_BYTES, RANGES_DEFAULT_BYTES_MAX } from "./limits.ts";
import { databaseFromMessage, timeoutMsFromMessage } from "./request-fields.ts";
import type { MessageInit } from "./services.ts";
import { encodingToMessage } from "./value-message.ts";
import { bookmarkFromMessage } from "./versionstamp-message.ts";

/** The default limit of a range (kv.proto). */
const RANGE_LIMIT_DEFAULT = 100;

type ReadOperation = Extract<Operation, { readonly kind: "read" }>;
type ReadOutcome = Extract<Outcome, { readonly kind: "read" }>;

/**
 * Converts a request to a read: its keys first, each as a single-key range, then its ranges.
 * @throws KvorumError invalid_argument
 */
export function operationFromSnapshotRead(request: SnapshotReadRequest): ReadOperation {
  const keys = request.keys.map((key, i) => ({
    ...singleKeyRange(keyFromMessage(key, `keys[${i}]`)),
    limit: 1,
    reverse: false,
  }));
  return {
    kind: "read",
    ranges: [...keys, ...request.ranges.map(rangeFromMessage)],
    consistency: consistencyFromMessage(request),
    timeoutMs: timeoutMsFromMessage(request),
    ...databaseFromMessage(request),
    ...auditMetadataFromMessage(request.audit),
  };
}

/** Ranges without a limit are truncated, so that a client with gRPC's default message limit can receive the response. */
export function snapshotReadToMessage(
  outcome: ReadOutcome,
  request: SnapshotReadRequest,
): MessageInit<SnapshotReadResponse> {
  const keys = outcome.ranges.slice(0, request.keys.length).map(keyResultToMessage);
  let freeBytes = RANGES_DEFAULT_BYTES_MAX;
  const fits = (entry: KvEntry, position: number): boolean => {
    freeBytes -= entryBytesMax(entry);
    return freeBytes >= 0 || position === 0;
  };
  const ranges = request.ranges.map(({ limit }, i) => {
    const found = outcome.ranges[request.keys.length + i] ?? [];
    const entries = limit === 0 ? found.filter(fits) : found;
    const more = entries.length < found.length || found.length === (limit || RANGE_LIMIT_DEFAULT);
    return { entries: entries.map(entryToMessage), more };
  });
  return { keys, ranges, provenance: provenanceToMessage(outcome.provenance) };
}

/**
 * The first long poll of a watch, which returns immediately.
 * @param timeoutMs the timeout of each poll
 * @throws KvorumError invalid_argument
 */
export function operationFromWatch(request: WatchRequest, timeoutMs: number): WatchOperation {
  const level = request.consistency === "CONSISTENCY_UNSPECIFIED" ? "CONSISTENCY_SESSION" : request.consistency;
  if (level === "CONSISTENCY_BOUNDED") {
    throw new KvorumError("invalid_argument", "consistency: a watch is strong, session or eventual, found bounded");
  }
  return {
    kind: "watch",
    keys: request.keys.map((key, i) => keyFromMessage(key, `keys[${i}]`)),
    seen: null,
    consistency: consistencyFromMessage({ consistency: level, bookmark: request.bookmark, maxStalenessMs: 0 }),
    timeoutMs,
    ...databaseFromMessage(request),
    ...auditMetadataFromMessage(request.audit),
  };
}

export function watchToMessage({ ranges, provenance }: ReadOutcome): MessageInit<WatchResponse> {
  return { keys: ranges.map(keyResultToMessage), provenance: provenanceToMessage(provenance) };
}

function consistencyFromMessage({
  consistency,
  bookmark,
  maxStalenessMs,
}: Pick<SnapshotReadRequest, "consistency" | "bookmark" | "maxStalenessMs">): Consistency {
  switch (consistency) {
    case "CONSISTENCY_UNSPECIFIED":
    case "CONSISTENCY_STRONG":
      return { level: "strong" };
    case "CONSISTENCY_EVENTUAL":
      return { level: "eventual" };
    case "CONSISTENCY_SESSION":
      return { level: "session", bookmark: bookmarkFromMessage(bookmark) };
    case "CONSISTENCY_BOUNDED":
      return { level: "bounded", maxStalenessMs };
    default:
      throw new KvorumError("invalid_argument", `consistency: expected a level of kv.proto, found ${consistency}`);
  }
}

function rangeFromMessage(message: ReadRangeMessage, index: number): ReadRange {
  return {
    start: keyBoundFromMessage(message.start, `ranges[${index}].start`),
    end: keyBoundFromMessage(message.end, `ranges[${index}].end`),
    limit: message.limit === 0 ? RANGE_LIMIT_DEFAULT : message.limit,
    reverse: message.reverse,
  };
}

function keyResultToMessage([entry]: readonly KvEntry[]): MessageInit<KeyResult> {
  return entry === undefined ? {} : { entry: entryToMessage(entry) };
}

/**
 * An entry carries its key twice: encoded, and as a list of parts. The list takes up to five bytes per encoded byte, hence the factor
 * of six.
 */
function entryBytesMax({ key, value }: KvEntry): number {
  return 6 * key.length + value.data.length + ENTRY_OVERHEAD_BYTES;
}

function entryToMessage(entry: KvEntry): MessageInit<EntryMessage> {
  return {
    key: entry.key,
    value: { encoding: encodingToMessage(entry.value.encoding), data: entry.value.data },
    versionstamp: entry.versionstamp,
    keyParts: keyPartsToMessage(entry.key),
  };
}

function provenanceToMessage(provenance: Provenance): MessageInit<ProvenanceMessage> {
  return {
    region: provenance.region,
    datacenter: provenance.datacenter,
    versionstamp: provenance.versionstamp,
    ...(provenance.ageMs === null ? {} : { ageMs: provenance.ageMs }),
    strong: provenance.strong,
  };
}
