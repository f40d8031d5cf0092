// The id of a queue message: the commit that enqueued it, and its position among that commit's enqueues.
import type { ByteReader, ByteWriter } from "@kvorum/base";
import { VERSIONSTAMP_BYTES, type Versionstamp, versionstampFromBytes } from "@kvorum/keyspace";

export interface MessageId {
  readonly versionstamp: Versionstamp;
  readonly position: number;
}

/** 10 bytes versionstamp, u16 position, so that byte order is commit order. */
export function writeMessageId(writer: ByteWriter, { versionstamp, position }: MessageId): void {
  writer.raw(versionstamp);
  writer.uint16(position);
}

/** The result owns its bytes. */
export function readMessageId(reader: ByteReader): MessageId {
  const versionstamp = versionstampFromBytes(reader.raw(VERSIONSTAMP_BYTES).slice());
  return { versionstamp, position: reader.uint16() };
}
