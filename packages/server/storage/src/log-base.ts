// The log's base, the entry that it starts after. On disk: u32 crc32 of what follows · varint index · varint term ·
// varint epoch · f64 leader time in ms · u8 whether the log is being emptied.
import { ByteReader, ByteWriter, createEpoch, createLogIndex, createTerm, createWallMs } from "@kvorum/base";
import type { Entry, LogBase } from "@kvorum/raft";
import { checkedBody, withChecksum } from "./checksummed.ts";

/** The base of a log from which no entry was ever dropped. */
export const INITIAL_LOG_BASE: LogBase = {
  index: createLogIndex(0),
  term: createTerm(0),
  epoch: createEpoch(0),
  leaderTimeMs: createWallMs(0),
};

/** A base as stored on disk. */
export interface LogBaseRecord {
  readonly base: LogBase;
  /**
   * The log was reset: any remaining entries, even after the base, belong to the previous log and are being removed.
   */
  readonly isEmptying: boolean;
}

/** The base of a log that is compacted through this entry. */
export function logBaseFromEntry({ index, term, epoch, leaderTimeMs }: Entry): LogBase {
  return { index, term, epoch, leaderTimeMs };
}

export function encodeLogBase({ base, isEmptying }: LogBaseRecord): Uint8Array {
  const body = new ByteWriter();
  body.varint(base.index);
  body.varint(base.term);
  body.varint(base.epoch);
  body.float64(base.leaderTimeMs);
  body.uint8(isEmptying ? 1 : 0);
  return withChecksum(body.take());
}

/** @throws KvorumError data_corrupt — a checksum mismatch or invalid fields */
export function decodeLogBase(bytes: Uint8Array): LogBaseRecord {
  const reader = new ByteReader(checkedBody(bytes, "log base"), { what: "log base", code: "data_corrupt" });
  const base = {
    index: createLogIndex(reader.varint()),
    term: createTerm(reader.varint()),
    epoch: createEpoch(reader.varint()),
    leaderTimeMs: createWallMs(reader.float64()),
  };
  const isEmptying = reader.uint8() === 1;
  reader.end();
  return { base, isEmptying };
}
