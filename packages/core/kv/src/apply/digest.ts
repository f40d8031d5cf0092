// The rolling digest of the applied state. Replicas that applied the same entries with the same effects have the same
// digest at each index, and a mismatch identifies the first index at which they diverged.
//
// The digest chains the entry (header fields and payload), each command's result, which depends on the prior state, and every
// written or removed row of records, queues, timers and databases. It is a CRC: it detects bugs and corruption, not
// tampering.
import { ByteWriter, crc32Of } from "@kvorum/base";
import { writeResult } from "../codec/command-result-codec.ts";
import { appendUint48 } from "../codec/uint48.ts";
import type { CommandResult } from "../operations/command.ts";
import type { CommittedEntry } from "../operations/entry.ts";

const KIND_CODES = { noop: 0, commands: 1, configuration: 2 } as const satisfies Record<CommittedEntry["kind"], number>;

/** The effect of applying an entry. */
export interface EntryEffect {
  readonly results: readonly CommandResult[];
  /** Checksum of the rows written and removed, in order (write-checksum.ts). */
  readonly writesChecksum: number;
}

/** The digest after an entry; unsigned 32 bits, 0 before the first one. */
export function nextDigest(previous: number, entry: CommittedEntry, effect: EntryEffect): number {
  const link = new ByteWriter();
  link.uint32(previous);
  link.uint16(entry.epoch);
  appendUint48(link, entry.index);
  link.uint8(KIND_CODES[entry.kind]);
  link.float64(entry.leaderTimeMs);
  link.uint32(crc32Of(entry.payload));
  link.uint32(effect.writesChecksum);
  for (const result of effect.results) {
    writeResult(link, result);
  }
  return crc32Of(link.take());
}

/** Formats a digest as eight hex digits, for status and alarms. */
export function formatDigest(digest: number): string {
  // Format in two halves: V8 formats a number above 31 bits as a floating-point number, which is slow.
  return (digest >>> 16).toString(16).padStart(4, "0") + (digest & 0xffff).toString(16).padStart(4, "0");
}
