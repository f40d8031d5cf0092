// Protects acknowledged groups from the append that follows them.
//
// Disks write whole blocks, so an append rewrites the block that holds the end of the previous groups, and a power failure can
// destroy that block. Therefore each append also writes the log's last block to one of two slots at the start of the file,
// alternately and in the same flush. The slot that is not being written always has the acknowledged part of that block.
// A group that ends in the block where it begins is written to the slot alone, so that its flush costs one write. The block is
// written in place by the group that leaves it.
//
//   slot: u32 crc32 of the rest · u32 offset at which the log ends · the bytes of the last block up to there
import { concatBytes, crc32Of, equalBytes } from "@kvorum/base";
import { BLOCK_BYTES } from "../limits.ts";
import type { ReusedBuffer } from "../reused-buffer.ts";
import type { LogFile } from "./log-directory.ts";

const SLOT_HEADER_BYTES = 8;
/** No block is shared between a slot and the file's header, the other slot or a group. */
const SLOT_BYTES = 2 * BLOCK_BYTES;
const SLOT_OFFSETS = [BLOCK_BYTES, BLOCK_BYTES + SLOT_BYTES] as const;
export const SLOTS_END_OFFSET: number = BLOCK_BYTES + 2 * SLOT_BYTES;

export interface TailCopy {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** Appends to the log's last file, and writes its slots. */
export class TailCopies {
  readonly #file: LogFile;
  readonly #slot = new Uint8Array(SLOT_BYTES);
  readonly #header = new DataView(this.#slot.buffer);
  #endOffset: number;
  /** The bytes from here to the end are in the slots only. */
  #inPlaceEndOffset: number;
  #nextSlot: 0 | 1 = 0;

  /** Overwrites both slots, so the file's groups must be flushed, and the slots flushed before the next append. */
  constructor(file: LogFile, endOffset: number) {
    this.#file = file;
    this.#endOffset = endOffset;
    this.#inPlaceEndOffset = endOffset;
    this.#slot.set(file.read(endOffset - tailBytesOf(endOffset), tailBytesOf(endOffset)), SLOT_HEADER_BYTES);
    this.writeSlot();
    this.writeSlot();
  }

  /** What the file lacks in place. Valid until the next append. */
  get pending(): TailCopy {
    const end = SLOT_HEADER_BYTES + tailBytesOf(this.#endOffset);
    const offset = this.#inPlaceEndOffset;
    return { offset, bytes: this.#slot.subarray(end - (this.#endOffset - offset), end) };
  }

  /** Adds a group, which is durable after `writeSlot` and a flush. Changes nothing if it throws, so it can be retried. */
  append(parts: readonly Uint8Array[], { inPlace }: { readonly inPlace: boolean }): void {
    const addedBytes = parts.reduce((sum, { length }) => sum + length, 0);
    const endOffset = this.#endOffset + addedBytes;
    let at = tailBytesOf(endOffset) - addedBytes;
    // Only preallocated space is certain to be there later.
    if (inPlace || at <= 0 || endOffset >= this.#file.sizeBytes) {
      const { offset, bytes } = this.pending;
      this.#file.write(offset, bytes.length === 0 ? parts : [bytes, ...parts]);
      this.#inPlaceEndOffset = endOffset;
    }
    this.#endOffset = endOffset;
    for (const part of parts) {
      if (at + part.length > 0) {
        this.#slot.set(at >= 0 ? part : part.subarray(-at), SLOT_HEADER_BYTES + Math.max(0, at));
      }
      at += part.length;
    }
  }

  /** Call once per flush. */
  writeSlot(): void {
    const used = this.#slot.subarray(0, SLOT_HEADER_BYTES + tailBytesOf(this.#endOffset));
    this.#header.setUint32(4, this.#endOffset);
    this.#header.setUint32(0, crc32Of(used.subarray(4)));
    this.#file.write(SLOT_OFFSETS[this.#nextSlot], [used]);
    this.#nextSlot = this.#nextSlot === 0 ? 1 : 0;
  }
}

/** Reads a range of a file as it is with the copies applied. */
export function readWithCopies(
  file: LogFile,
  copies: readonly TailCopy[],
  from: number,
  to: number,
  buffer?: ReusedBuffer,
): Uint8Array {
  const stored = file.read(from, Math.max(0, Math.min(to, copies.length === 0 ? to : file.sizeBytes) - from), buffer);
  const bytes = stored.length === to - from ? stored : concatBytes([stored, new Uint8Array(to - from - stored.length)]);
  for (const copy of copies.filter(({ offset }) => offset < to)) {
    const part = copy.bytes.subarray(Math.max(0, from - copy.offset), to - copy.offset);
    bytes.set(part, Math.max(0, copy.offset - from));
  }
  return bytes;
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
