// The objects of an archive. Their names hold everything that a listing needs, so no object is ever rewritten.
//
// Under vVERSION/CLUSTER@HISTORY/:
//
//   bases/EPOCH-INDEX-MS-TAKENMS/        part-N, and header-PARTS, which is written last
//   log/EPOCH-FIRST-LAST-FROMMS-TOMS     a segment; the times are its earliest and its latest
//   merged/EPOCH-FIRST-LAST-FROMMS-TOMS  replaces segments. It sorts after them, so a listing during a merge has one or the other
//
// and empty marks:
//
//   origin/EPOCH-INDEX-MS[.PARENT]       the history began at that time (0: unknown), as a restore of its parent at that position
//   epochs/EPOCH-START-PARENT            the epoch continues its parent from that index
//   idle/EPOCH-INDEX-MS                  nothing was committed after the index until that time
//   gaps/EPOCH-INDEX-LAST                the entries after the index, up to the last, were compacted before they were read
//   replaced/EPOCH-INDEX-MS              at that time, another history had taken over all its hosts
//   diverged/EPOCH-INDEX-MS-SERVED       while the archive ended there, the cluster served another log, of that epoch
//   retention/N-MS-PREVIOUSMS-UNTILMS    the Nth retention period. Until that time the previous one applies (0: unknown)
//
// Version 2 lacks diverged and retention. Version 1 also lacks merged, origin, replaced and a gap's LAST. One history may have objects
// of several versions.
//
// A segment is gzip of a batch: u8 protocol version · the state's digest after its last entry, or "" · entry frames with their lengths.
// A merged segment is gzip of batches with their lengths.
// The header of a base and its decompressed parts, in order, are a backup file.
import { gunzipSync, gzipSync } from "node:zlib";
import { ByteReader, ByteWriter, KvorumError, mustExist } from "@kvorum/base";
import { decodeEntry, type Entry } from "@kvorum/raft";
import { CLUSTER_VERSION_MAX } from "@kvorum/replica";
import { ARCHIVE_REQUESTS_IN_FLIGHT } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";

export const ARCHIVE_VERSION = 3;
const NAME =
  /^v\d+\/([^/]+@[0-9a-z-]+)\/(bases|log|merged|origin|epochs|idle|gaps|replaced|diverged|retention)\/(\d+(?:-\d+)+)(?:\/(part|header)-(\d+)|\.([0-9a-z-]+))?$/;
/** Names sort in log order. */
const INDEX_DIGITS = 15;
const EPOCH_DIGITS = 5;

type Directory =
  "bases" | "log" | "merged" | "origin" | "epochs" | "idle" | "gaps" | "replaced" | "diverged" | "retention";

export interface Segment {
  readonly name: string;
  readonly isMerged: boolean;
  readonly epoch: number;
  readonly first: number;
  readonly last: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The state after an entry, and a time at which it was current. */
export interface Point {
  readonly epoch: number;
  readonly index: number;
  readonly atMs: number;
}

export interface ParsedName {
  readonly history: string;
  readonly kind: Exclude<Directory, "bases"> | "part" | "header";
  readonly numbers: readonly number[];
  /** The number of a part, or a header's count of parts. */
  readonly count: number;
  /** The parent history that an origin object names; null for other kinds. */
  readonly parent: string | null;
}

export function objectName(history: string, kind: Directory, [epoch, index, ...rest]: readonly number[]): string {
  const position = [String(epoch).padStart(EPOCH_DIGITS, "0"), String(index).padStart(INDEX_DIGITS, "0")];
  return `v${ARCHIVE_VERSION}/${history}/${kind}/${[...position, ...rest].join("-")}`;
}

/** Null: not an object of an archive. */
export function parseName(name: string): ParsedName | null {
  const [, history, directory, numbers, kind = directory, count, parent = null] = NAME.exec(name) ?? [];
  return history === undefined || numbers === undefined || kind === "bases" || (parent !== null && kind !== "origin")
    ? null
    : {
        parent,
        history,
        kind: kind as ParsedName["kind"],
        numbers: numbers.split("-").map(Number),
        count: Number(count),
      };
}

/** Leader time has fractions, and the times that users name have none. */
export function timeOf({ leaderTimeMs }: Pick<Entry, "leaderTimeMs">): number {
  return Math.floor(leaderTimeMs);
}

export function compress(bytes: Uint8Array): Uint8Array {
  return gzipSync(bytes, { level: 1 });
}

/** Whether an object is missing or damaged, as opposed to a store that fails. */
export function isDamage(error: unknown): error is KvorumError {
  return error instanceof KvorumError && error.code === "data_corrupt";
}

/** @throws KvorumError data_corrupt — the object is missing, or `decode` fails */
export async function readObject<T>(store: ObjectStore, name: string, decode: (bytes: Uint8Array) => T): Promise<T> {
  return decodeObject(store, name, await store.get(name), decode);
}

function decodeObject<T>(
  store: ObjectStore,
  name: string,
  bytes: Uint8Array | null,
  decode: (bytes: Uint8Array) => T,
): T {
  const refusal = (found: string): KvorumError =>
    new KvorumError("data_corrupt", `${name} in ${store.location} is ${found}`, {
      details: { object: name, isMissing: bytes === null },
      remedy:
        "put the object back, or restore to a point that does not need it; kvorum archive verify names all such objects",
    });
  if (bytes === null) {
    throw refusal("missing");
  }
  try {
    return decode(bytes);
  } catch (error) {
    throw refusal(`damaged: ${KvorumError.from(error).message}`);
  }
}

/** The entries of one read from a node. */
export interface Batch {
  readonly entries: readonly Entry[];
  /** Empty if the node had applied later entries. */
  readonly digest: string;
}

/** @param content consecutive entries of one epoch; a list of batches makes a merged segment */
export async function writeSegment(store: ObjectStore, history: string, content: Batch | Batch[]): Promise<Segment> {
  const isMerged = Array.isArray(content);
  const entries = [content].flat().flatMap((batch) => batch.entries);
  const { epoch, index: first } = mustExist(entries[0], "the first entry of a segment");
  const last = first + entries.length - 1;
  const fromMs = entries.reduce((min, entry) => Math.min(min, timeOf(entry)), Number.POSITIVE_INFINITY);
  const toMs = entries.reduce((max, entry) => Math.max(max, timeOf(entry)), 0);
  const name = objectName(history, isMerged ? "merged" : "log", [epoch, first, last, fromMs, toMs]);
  const plain = isMerged ? encodeItems(new ByteWriter(), content.map(encodeBatch)) : encodeBatch(content);
  await store.create(name, compress(plain));
  return { name, isMerged, epoch, first, last, fromMs, toMs };
}

export interface FetchedSegment {
  readonly segment: Segment;
  /** @throws as readObject */
  decode(): readonly Batch[];
}

/** In order, with several requests in flight. Each is decoded on demand, since entries take far more memory than their bytes. */
export async function* fetchSegments(store: ObjectStore, segments: readonly Segment[]): AsyncGenerator<FetchedSegment> {
  const inFlight: Promise<FetchedSegment>[] = [];
  for (const segment of segments) {
    const fetched = store.get(segment.name).then((bytes) => ({
      segment,
      decode: () => decodeObject(store, segment.name, bytes, (found) => decodeSegment(found, segment)),
    }));
    fetched.catch(() => undefined); // thrown below, unless the caller stops before it
    inFlight.push(fetched);
    yield* inFlight.splice(0, inFlight.length < ARCHIVE_REQUESTS_IN_FLIGHT ? 0 : 1);
  }
  yield* inFlight;
}

/** @throws as readObject */
export function readSegment(store: ObjectStore, segment: Segment): Promise<readonly Batch[]> {
  return readObject(store, segment.name, (bytes) => decodeSegment(bytes, segment));
}

function decodeSegment(bytes: Uint8Array, { isMerged, epoch, first, last }: Segment): readonly Batch[] {
  const plain = gunzipSync(bytes);
  const batches = (isMerged ? decodeItems(readerOf(plain)) : [plain]).map(decodeBatch);
  const entries = batches.flatMap((batch) => batch.entries);
  if (
    entries.length !== last - first + 1 ||
    entries.some((entry, i) => entry.epoch !== epoch || entry.index !== first + i)
  ) {
    throw new KvorumError("data_corrupt", "its entries are not those of its name");
  }
  return batches;
}

function encodeBatch({ entries, digest }: Batch): Uint8Array {
  const writer = new ByteWriter();
  writer.uint8(CLUSTER_VERSION_MAX);
  writer.string(digest);
  return encodeItems(
    writer,
    entries.map(({ frame }) => frame),
  );
}

function decodeBatch(bytes: Uint8Array): Batch {
  const reader = readerOf(bytes);
  const protocol = reader.uint8();
  if (protocol > CLUSTER_VERSION_MAX) {
    reader.fail(`it is of protocol version ${protocol}, and needs a later release of kvorum`);
  }
  return { digest: reader.string(), entries: decodeItems(reader).map(decodeEntry) };
}

function encodeItems(writer: ByteWriter, items: readonly Uint8Array[]): Uint8Array {
  for (const item of items) {
    writer.bytes(item);
  }
  return writer.take();
}

function decodeItems(reader: ByteReader): Uint8Array[] {
  const items: Uint8Array[] = [];
  while (reader.remaining > 0) {
    items.push(reader.bytes());
  }
  return items;
}

function readerOf({ buffer, byteOffset, length }: Uint8Array): ByteReader {
  return new ByteReader(new Uint8Array(buffer, byteOffset, length), { what: "segment", code: "data_corrupt" });
}
