// The objects of an archive. Their names hold everything that a listing needs, so no object is ever rewritten.
//
//   v1/CLUSTER@HISTORY/epochs/EPOCH-START-PARENT         empty: the epoch continues its parent from that index
//   v1/CLUSTER@HISTORY/log/EPOCH-FIRST-LAST-FROMMS-TOMS  a segment; the times are its earliest and its latest
//   v1/CLUSTER@HISTORY/idle/EPOCH-INDEX-MS               empty: nothing was committed after the index until that time
//   v1/CLUSTER@HISTORY/gaps/EPOCH-INDEX                  empty: the entries after the index were compacted before they were read
//   v1/CLUSTER@HISTORY/bases/EPOCH-INDEX-MS-TAKENMS/part-N, and header-PARTS, which is written last
//
// A segment is gzip of: u8 protocol version · the state's digest after its last entry, or "" · entry frames with their lengths.
// The header of a base and its decompressed parts, in order, are a backup file.
import { gunzipSync, gzipSync } from "node:zlib";
import { ByteReader, ByteWriter, KvorumError } from "@kvorum/base";
import { decodeEntry, type Entry } from "@kvorum/raft";
import { PROTOCOL_VERSION } from "@kvorum/replica";
import type { ObjectStore } from "../stores/object-store.ts";

export const ARCHIVE_VERSION = 1;
const NAME = /^v(\d+)\/([^/]+@\d+-\d+)\/(epochs|log|idle|gaps|bases)\/(\d+(?:-\d+)+)(?:\/(part|header)-(\d+))?$/;
/** Names sort in log order. */
const INDEX_DIGITS = 15;
const EPOCH_DIGITS = 5;

export interface Segment {
  readonly name: string;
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
  readonly version: number;
  readonly history: string;
  readonly kind: "epochs" | "log" | "idle" | "gaps" | "part" | "header";
  readonly numbers: readonly number[];
  /** Of a base's object: the number after its kind. */
  readonly count: number;
}

export function objectName(
  history: string,
  kind: "epochs" | "log" | "idle" | "gaps" | "bases",
  [epoch, index, ...rest]: readonly number[],
): string {
  const position = [String(epoch).padStart(EPOCH_DIGITS, "0"), String(index).padStart(INDEX_DIGITS, "0")];
  return `v${ARCHIVE_VERSION}/${history}/${kind}/${[...position, ...rest].join("-")}`;
}

/** Null: not an object of an archive. */
export function parseName(name: string): ParsedName | null {
  const [, version, history, directory, numbers, kind = directory, count] = NAME.exec(name) ?? [];
  return history === undefined || numbers === undefined || kind === "bases"
    ? null
    : {
        version: Number(version),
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

/** @throws KvorumError data_corrupt — the object is missing, or `decode` fails */
export async function readObject<T>(store: ObjectStore, name: string, decode: (bytes: Uint8Array) => T): Promise<T> {
  const bytes = await store.get(name);
  const refusal = (found: string): KvorumError =>
    new KvorumError("data_corrupt", `${name} in ${store.location} is ${found}`, {
      details: { object: name },
      remedy:
        "put the object back, or restore to a point that does not need it; kvorum archive verify names all such objects",
    });
  if (bytes === null) {
    throw refusal("missing");
  }
  try {
    return decode(bytes);
  } catch (error) {
    throw refusal(`damaged: ${error instanceof Error ? error.message : error}`);
  }
}

export interface SegmentContents {
  readonly entries: readonly Entry[];
  /** Empty if the node had applied later entries. */
  readonly digest: string;
}

export function encodeSegment({ entries, digest }: SegmentContents): Uint8Array {
  const writer = new ByteWriter();
  writer.uint8(PROTOCOL_VERSION);
  writer.string(digest);
  for (const { frame } of entries) {
    writer.bytes(frame);
  }
  return compress(writer.take());
}

/** @throws as readObject */
export function readSegment(store: ObjectStore, { name, epoch, first, last }: Segment): Promise<SegmentContents> {
  return readObject(store, name, (bytes) => {
    const plain = gunzipSync(bytes);
    const reader = new ByteReader(new Uint8Array(plain.buffer, plain.byteOffset, plain.length), {
      what: "segment",
      code: "data_corrupt",
    });
    const protocol = reader.uint8();
    if (protocol > PROTOCOL_VERSION) {
      reader.fail(`it is of protocol version ${protocol}, and needs a later release of kvorum`);
    }
    const digest = reader.string();
    const entries: Entry[] = [];
    while (reader.remaining > 0) {
      entries.push(decodeEntry(reader.bytes()));
    }
    if (
      entries.length !== last - first + 1 ||
      entries.some((entry, i) => entry.epoch !== epoch || entry.index !== first + i)
    ) {
      reader.fail("its entries are not those of its name");
    }
    return { entries, digest };
  });
}
