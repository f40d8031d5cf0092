// Protects acknowledged groups from the append that follows them.
//
// Disks write whole blocks, so an append rewrites the block that holds the end of the previous groups, and a power failure can
// destroy that block. Therefore each append also writes the log's last block to one of two slots at the start of the file,
// alternately and in the same flush. The slot that is not being written always has the acknowledged part of that block.
//
//   slot: u32 crc32 of the rest · u32 offset at which the log ends · the bytes of the last block up to there
import { concatBytes, crc32Of, equalBytes } from "@kvorum/base";
import type { LogFile } from "./log-folder.ts";

/** The largest physical sector of common disks, and the page size of their file systems. */
const BLOCK_BYTES = 4096;
const SLOT_HEADER_BYTES = 8;
/** No block is shared between a slot and the file's header, the other slot or a group. */
const SLOT_BYTES = 2 * BLOCK_BYTES;
const SLOT_OFFSETS = [BLOCK_BYTES, BLOCK_BYTES + SLOT_BYTES] as const;
export const SLOTS_END_OFFSET: number = BLOCK_BYTES + 2 * SLOT_BYTES;

export interface TailCopy {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Writes the slots of the log's last file. */
export class TailCopies {
  readonly #file: LogFile;
  #tail: Uint8Array;
  #endOffset: number;
  #nextSlot: 0 | 1 = 0;

  /** Overwrites both slots, so the file's groups must be flushed, and the slots flushed before the next append. */
  constructor(file: LogFile, endOffset: number) {
    this.#file = file;
    this.#endOffset = endOffset;
    this.#tail = file.read(endOffset - tailBytesOf(endOffset), tailBytesOf(endOffset));
    this.write();
    this.write();
  }

  /** Records bytes that were written at the end of the log. */
  extend(parts: readonly Uint8Array[]): void {
    this.#endOffset += parts.reduce((sum, { length }) => sum + length, 0);
    const joined = concatBytes([this.#tail, ...parts.map((part) => part.subarray(-BLOCK_BYTES))]);
    this.#tail = joined.subarray(joined.length - tailBytesOf(this.#endOffset));
  }

  /** Call once per flush. */
  write(): void {
    const header = new Uint8Array(SLOT_HEADER_BYTES);
    const view = new DataView(header.buffer);
    view.setUint32(4, this.#endOffset);
    view.setUint32(0, crc32Of(this.#tail, crc32Of(header.subarray(4))));
    this.#file.write(SLOT_OFFSETS[this.#nextSlot], [header, this.#tail]);
    this.#nextSlot = this.#nextSlot === 0 ? 1 : 0;
  }
}

/** Returns the file's contents with the intact slots applied, and the slots that changed anything. */
export function applyTailCopies(found: Uint8Array): { readonly bytes: Uint8Array; readonly repairs: TailCopy[] } {
  const repairs = SLOT_OFFSETS.flatMap((offset) => readSlot(found.subarray(offset, offset + SLOT_BYTES))).filter(
    ({ offset, bytes }) => !equalBytes(bytes, found.subarray(offset, offset + bytes.length)),
  );
  if (repairs.length === 0) {
    return { bytes: found, repairs };
  }
  const bytes = new Uint8Array(Math.max(found.length, ...repairs.map((copy) => copy.offset + copy.bytes.length)));
  bytes.set(found);
  for (const copy of repairs) {
    bytes.set(copy.bytes, copy.offset);
  }
  return { bytes, repairs };
}

/** The log certainly reached this offset: the older slot's append was flushed before the newer one began. */
export function flushedEndOffsetOf(found: Uint8Array): number {
  const slots = SLOT_OFFSETS.map((offset) => readSlot(found.subarray(offset, offset + SLOT_BYTES))[0]);
  return Math.min(...slots.map((slot) => (slot === undefined ? 0 : slot.offset + slot.bytes.length)));
}

function readSlot(slot: Uint8Array): readonly TailCopy[] {
  if (slot.length < SLOT_BYTES) {
    return [];
  }
  const view = new DataView(slot.buffer, slot.byteOffset);
  const endOffset = view.getUint32(4);
  const bytes = slot.subarray(SLOT_HEADER_BYTES, SLOT_HEADER_BYTES + tailBytesOf(endOffset));
  const isIntact = endOffset > SLOTS_END_OFFSET && view.getUint32(0) === crc32Of(bytes, crc32Of(slot.subarray(4, 8)));
  return isIntact ? [{ offset: endOffset - bytes.length, bytes }] : [];
}

function tailBytesOf(endOffset: number): number {
  return ((endOffset - 1) % BLOCK_BYTES) + 1;
}
