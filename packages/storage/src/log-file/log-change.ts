// The body of a group: what it changes of the records about the log, where it cuts the log, and the frames of new entries. Each record
// and each frame has a checksum of its own, by which it is checked whenever it is read.
import { ByteReader, ByteWriter, createLogIndex, type LogIndex } from "@kvorum/base";
import type { Entry, HardState } from "@kvorum/raft";
import type { LineageRecord } from "@kvorum/replica";
import { decodeHardState, encodeHardState } from "../hard-state-codec.ts";
import { decodeLineage, encodeLineage } from "../lineage-codec.ts";
import { decodeLogBase, encodeLogBase, type LogBaseRecord } from "../log-base.ts";

/** A base with `isEmptying` leaves no entry at all. */
export interface LogChange {
  readonly hardState?: HardState | undefined;
  readonly lineage?: LineageRecord | undefined;
  readonly truncateAfter?: LogIndex | undefined;
  readonly base?: LogBaseRecord | undefined;
}

/** Where a frame lies, from the beginning of the body or of the file. */
export interface FramePlace {
  readonly offset: number;
  readonly lengthBytes: number;
}

export interface LogChangeBytes {
  readonly body: Uint8Array;
  /** Where the frame of each entry begins in it. */
  readonly offsets: readonly number[];
}

/** Bits of the first byte: what follows it. */
const HARD_STATE = 1;
const LINEAGE = 2;
const BASE = 4;
const TRUNCATE_AFTER = 8;

/** What the records of a group and the length of a frame take at most, nearly always: a buffer that fits is not copied. */
const RECORDS_BYTES_MAX = 128;
const VARINT_BYTES_MAX = 8;

export function encodeLogChange(change: LogChange, entries: readonly Entry[]): LogChangeBytes {
  const { hardState, lineage, base, truncateAfter } = change;
  const writer = new ByteWriter(
    entries.reduce((sum, { frame }) => sum + frame.length + VARINT_BYTES_MAX, RECORDS_BYTES_MAX),
  );
  writer.uint8(
    (hardState === undefined ? 0 : HARD_STATE) |
      (lineage === undefined ? 0 : LINEAGE) |
      (base === undefined ? 0 : BASE) |
      (truncateAfter === undefined ? 0 : TRUNCATE_AFTER),
  );
  if (hardState !== undefined) {
    writer.bytes(encodeHardState(hardState));
  }
  if (lineage !== undefined) {
    writer.bytes(encodeLineage(lineage));
  }
  if (base !== undefined) {
    writer.bytes(encodeLogBase(base));
  }
  if (truncateAfter !== undefined) {
    writer.varint(truncateAfter);
  }
  const offsets = entries.map(({ frame }) => {
    writer.bytes(frame);
    return writer.length - frame.length;
  });
  return { body: writer.take(), offsets };
}

/** @throws KvorumError data_corrupt — the bytes are malformed, or a record fails its checksum; frames are not looked at */
export function decodeLogChange(body: Uint8Array): LogChange & { readonly frames: readonly FramePlace[] } {
  const reader = new ByteReader(body, { what: "group of the log", code: "data_corrupt" });
  const has = reader.uint8();
  const change = {
    ...(has & HARD_STATE ? { hardState: decodeHardState(reader.bytes()) } : {}),
    ...(has & LINEAGE ? { lineage: decodeLineage(reader.bytes()) } : {}),
    ...(has & BASE ? { base: decodeLogBase(reader.bytes()) } : {}),
    ...(has & TRUNCATE_AFTER ? { truncateAfter: createLogIndex(reader.varint()) } : {}),
  };
  const frames: FramePlace[] = [];
  while (reader.remaining > 0) {
    const lengthBytes = reader.bytes().length;
    frames.push({ offset: reader.offset - lengthBytes, lengthBytes });
  }
  return { ...change, frames };
}
