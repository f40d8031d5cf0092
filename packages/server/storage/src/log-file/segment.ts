// One log segment, named after its first group. The header is "kvorumlog", a version and the group mark. The first
// group follows the slots of tail-copies.ts (in version 1, the header) and restates the current records, so
// earlier segments can be deleted once their entries are not needed.
import { concatBytes } from "@kvorum/base";
import { BLOCK_BYTES } from "../limits.ts";
import { MARK_BYTES } from "./group.ts";
import type { LogFile } from "./log-directory.ts";
import { SLOTS_END_OFFSET, type TailCopy } from "./tail-copies.ts";

const MAGIC = new TextEncoder().encode("kvorumlog");
const VERSION = 2;
const VERSION_WITHOUT_SLOTS = 1;
const SEGMENT_HEADER_BYTES = MAGIC.length + 1 + MARK_BYTES;
const NAME_DIGITS = 15;
const NAME = /^(?<number>\d{15})\.log$/;

export interface Segment {
  readonly name: string;
  readonly file: LogFile;
  readonly mark: Uint8Array;
  readonly hasSlots: boolean;
  /** The first index that is read from this segment; its entries end where the next segment's begin. */
  firstIndex: number;
  /** Parts of the file that are right only in its slots. */
  copies: readonly TailCopy[];
}

export function segmentName(groupNumber: number): string {
  return `${String(groupNumber).padStart(NAME_DIGITS, "0")}.log`;
}

/** Parses the number of the first group from a file name; undefined if it is not a segment name. */
export function firstGroupOf(name: string): number | undefined {
  const digits = NAME.exec(name)?.groups?.number;
  return digits === undefined ? undefined : Number(digits);
}

export interface SegmentHeader {
  readonly mark: Uint8Array;
  readonly hasSlots: boolean;
  readonly firstGroupOffset: number;
}

/** The header fills its block. A later write to that block could destroy it in a power failure. */
export function encodeSegmentHeader(mark: Uint8Array): Uint8Array {
  return concatBytes([MAGIC, Uint8Array.of(VERSION), mark, new Uint8Array(BLOCK_BYTES - SEGMENT_HEADER_BYTES)]);
}

/** Null: the bytes do not begin with the header of a known version. */
export function segmentHeaderOf(bytes: Uint8Array): SegmentHeader | null {
  const version = bytes[MAGIC.length];
  const isOurs = bytes.length >= SEGMENT_HEADER_BYTES && MAGIC.every((byte, i) => bytes[i] === byte);
  if (!isOurs || (version !== VERSION && version !== VERSION_WITHOUT_SLOTS)) {
    return null;
  }
  const mark = bytes.slice(SEGMENT_HEADER_BYTES - MARK_BYTES, SEGMENT_HEADER_BYTES);
  const hasSlots = version === VERSION;
  return { mark, hasSlots, firstGroupOffset: hasSlots ? SLOTS_END_OFFSET : SEGMENT_HEADER_BYTES };
}
