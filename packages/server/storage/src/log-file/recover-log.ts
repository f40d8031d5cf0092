// Reads the log files. The last group may be torn; it was never acknowledged, so it is discarded. Any other damage
// affects acknowledged data and is an error.
import { KvorumError } from "@kvorum/base";
import { ENTRY_HEADER_BYTES, peekEntry } from "@kvorum/raft";
import { BLOCK_BYTES } from "../limits.ts";
import { ReusedBuffer } from "../reused-buffer.ts";
import { findGroups, type Group, type GroupStart } from "./group.ts";
import { decodeLogChange, type FramePlace } from "./log-change.ts";
import { LogContents, type PlacedEntry } from "./log-contents.ts";
import type { LogDirectory } from "./log-directory.ts";
import { firstGroupOf, segmentHeaderOf } from "./segment.ts";
import { applyTailCopies, flushedEndOffsetOf } from "./tail-copies.ts";

/** The maximum size of a file whose header was not yet flushed, in bytes. A longer file was in use, so it must be readable. */
const BEGINNING_BYTES_MAX = BLOCK_BYTES;

export interface RecoveredLog {
  readonly contents: LogContents;
  /** The position of the next group in the last file. */
  readonly next: GroupStart;
  /** Files that are not part of the log: one that was created but never used, or ones whose removal was interrupted. */
  readonly leftovers: readonly string[];
}

/** Read-only. @throws KvorumError data_corrupt — acknowledged data is missing or damaged */
export function recoverLog(directory: LogDirectory): RecoveredLog {
  const names = directory.names().filter((name) => firstGroupOf(name) !== undefined);
  const leftovers: string[] = [];
  const buffer = new ReusedBuffer();
  let contents = new LogContents();
  let next: GroupStart = { number: 1, offset: 0 };
  try {
    for (const name of names) {
      const number = firstGroupOf(name) ?? next.number;
      if (number !== next.number) {
        // Files before a gap are obsolete; otherwise the final check reports their entries as missing.
        leftovers.push(...contents.segments.map((segment) => segment.name));
        closeFiles(contents);
        contents = new LogContents();
        next = { number, offset: 0 };
      }
      const found = recoverFile(contents, directory, { name, number, isLast: name === names.at(-1), buffer });
      leftovers.push(...(found === null ? [name] : []));
      next = found ?? next;
    }
    contents.checkBeginning();
    return { contents, next, leftovers };
  } catch (error) {
    closeFiles(contents);
    throw error;
  }
}

export function closeFiles({ segments }: LogContents): void {
  for (const { file } of segments) {
    file.close();
  }
}

interface NumberedFile {
  readonly name: string;
  /** The number of the file's first group. */
  readonly number: number;
  readonly isLast: boolean;
  /** Only the repairs of the last file refer to it afterwards. */
  readonly buffer: ReusedBuffer;
}

/** @returns the end of the file's groups; null if it has none */
function recoverFile(
  contents: LogContents,
  directory: LogDirectory,
  { name, number, isLast, buffer }: NumberedFile,
): GroupStart | null {
  const file = directory.open(name);
  const stored = file.read(0, file.sizeBytes, buffer);
  const header = segmentHeaderOf(stored);
  const { bytes, repairs } = isLast && header?.hasSlots ? applyTailCopies(stored) : { bytes: stored, repairs: [] };
  const found = header === null ? null : findGroups(bytes, header.mark, { number, offset: header.firstGroupOffset });
  const isWhole = found !== null && found.endOffset === bytes.length;
  const isCutShort = isLast && header?.hasSlots === true && (found?.endOffset ?? 0) < flushedEndOffsetOf(stored);
  const isTorn = isLast && found?.isDamaged !== true && (found !== null || bytes.length <= BEGINNING_BYTES_MAX);
  if (isCutShort || !(isWhole || isTorn)) {
    file.close();
    throw new KvorumError("data_corrupt", `the log's file ${name} is damaged at byte ${found?.endOffset ?? 0}`);
  }
  if (header === null || found === null || found.groups.length === 0) {
    file.close();
    return null;
  }
  contents.segments.push({
    name,
    file,
    mark: header.mark,
    hasSlots: header.hasSlots,
    firstIndex: contents.terms.lastIndex + 1,
    copies: repairs,
  });
  for (const group of found.groups) {
    try {
      takeGroup(contents, group);
    } catch (error) {
      // Only the last group's checksum is verified here, so a flipped bit in an entry's header shows as an impossible entry.
      throw new KvorumError(
        "data_corrupt",
        `the log's file ${name} is damaged in the group at byte ${group.bodyOffset}`,
        {
          cause: error,
        },
      );
    }
  }
  return { number: number + found.groups.length, offset: found.endOffset };
}

function takeGroup(contents: LogContents, { body, bodyOffset }: Group): void {
  const { frames, ...change } = decodeLogChange(body);
  contents.take(
    change,
    frames.map((frame) => entryAt(frame, body, bodyOffset)),
  );
}

function entryAt({ offset, lengthBytes }: FramePlace, body: Uint8Array, bodyOffset: number): PlacedEntry {
  if (lengthBytes < ENTRY_HEADER_BYTES) {
    throw new KvorumError(
      "data_corrupt",
      `the log has an entry of ${lengthBytes} bytes at byte ${bodyOffset + offset}`,
    );
  }
  return { ...peekEntry(body.subarray(offset, offset + lengthBytes)), offset: bodyOffset + offset, lengthBytes };
}
