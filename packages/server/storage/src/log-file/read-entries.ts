// Reads a log's entries from its files.
import { KvorumError } from "@kvorum/base";
import { decodeEntry, type Entry } from "@kvorum/raft";
import { ReusedBuffer } from "../reused-buffer.ts";
import type { LogContents } from "./log-contents.ts";
import { readWithCopies } from "./tail-copies.ts";

interface EntryRange {
  readonly from: number;
  readonly to: number;
  readonly bytesMax: number;
}

/** Like LogReader.slice: returns at least one entry if `from` is in the log. */
export function sliceEntries(contents: LogContents, { from, to, bytesMax }: EntryRange): readonly Entry[] {
  const { terms, places } = contents;
  if (!terms.holds(from) || to < from) {
    return [];
  }
  const end = Math.min(to, terms.lastIndex);
  let last = from;
  let bytes = places.at(from).lengthBytes;
  while (last < end && bytes + places.at(last + 1).lengthBytes <= bytesMax) {
    last += 1;
    bytes += places.at(last).lengthBytes;
  }
  return readEntries(contents, from, last);
}

/** Reads the entries from..to, all of which are in the log, without keeping them. @throws KvorumError data_corrupt — one is damaged */
export function verifyEntries(contents: LogContents, from: number, to: number): void {
  const buffer = new ReusedBuffer();
  for (let next = from; next <= to;) {
    next += readRun(contents, next, to, buffer).length;
  }
}

/** Entries from..to, all of which are in the log. @throws KvorumError data_corrupt — one is damaged */
export function readEntries(contents: LogContents, from: number, to: number): readonly Entry[] {
  let entries: readonly Entry[] = [];
  while (from + entries.length <= to) {
    entries = entries.concat(readRun(contents, from + entries.length, to));
  }
  return entries;
}

/** The entries from..to, as far as one read returns them. */
function readRun(contents: LogContents, from: number, to: number, buffer?: ReusedBuffer): readonly Entry[] {
  const { segment, lastIndex } = contents.runOf(from);
  const end = Math.min(to, lastIndex);
  const first = contents.places.at(from);
  const last = contents.places.at(end);
  const bytes = readWithCopies(segment.file, segment.copies, first.offset, last.offset + last.lengthBytes, buffer);
  return Array.from({ length: end - from + 1 }, (_, i) => {
    const { offset, lengthBytes } = contents.places.at(from + i);
    const frameStart = offset - first.offset;
    return entryFrom(bytes.subarray(frameStart, frameStart + lengthBytes), from + i);
  });
}

function entryFrom(frame: Uint8Array, index: number): Entry {
  const entry = decodeEntry(frame);
  if (entry.index !== index) {
    throw new KvorumError("data_corrupt", `the place of log entry ${index} holds entry ${entry.index}`);
  }
  return entry;
}
