// The packed form of a read's consistency: the level as one byte, then its parameters.
//
// Level: 2 strong · 3 eventual · 4 session, u16 epoch and varint index of the bookmark · 5 bounded, varint
// maxStalenessMs.
// Levels do not overlap with operation kinds: a read's level is its kind, which saves a byte in most operations.
import {
  assertNever,
  type ByteReader,
  type ByteWriter,
  createEpoch,
  createLogIndex,
  LOG_INDEX_MAX,
  type LogIndex,
} from "@kvorum/base";
import type { Consistency } from "@kvorum/kv";

const LEVELS = { strong: 2, eventual: 3, session: 4, bounded: 5 } as const satisfies Record<
  Consistency["level"],
  number
>;

/** The first byte of the packed form. The operation's encoder may add its own flags to it. */
export function levelOfConsistency(consistency: Consistency): number {
  return LEVELS[consistency.level];
}

/** Writes the parameters, without the level. */
export function writeConsistency(writer: ByteWriter, consistency: Consistency): void {
  switch (consistency.level) {
    case "strong":
    case "eventual":
      return;
    case "session":
      writer.uint16(consistency.bookmark.epoch);
      writer.varint(consistency.bookmark.index);
      return;
    case "bounded":
      writer.varint(Math.floor(consistency.maxStalenessMs));
      return;
    default:
      assertNever(consistency);
  }
}

/** @throws KvorumError with the reader's code — an unknown level, or malformed input */
export function readConsistency(reader: ByteReader, level: number): Consistency {
  switch (level) {
    case LEVELS.strong:
      return { level: "strong" };
    case LEVELS.eventual:
      return { level: "eventual" };
    case LEVELS.session:
      return { level: "session", bookmark: { epoch: createEpoch(reader.uint16()), index: readLogIndex(reader) } };
    case LEVELS.bounded:
      return { level: "bounded", maxStalenessMs: reader.varint() };
    default:
      return reader.fail(`operation or consistency of unknown kind ${level}`);
  }
}

function readLogIndex(reader: ByteReader): LogIndex {
  const index = reader.varint();
  return index <= LOG_INDEX_MAX ? createLogIndex(index) : reader.fail(`log index ${index}, at most ${LOG_INDEX_MAX}`);
}
