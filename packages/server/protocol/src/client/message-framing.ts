// gRPC's length-prefixed messages: a compression flag, a 32-bit big-endian length, the message.
import { type ByteSource, ByteWriter, KvorumError, PartsWriter } from "@kvorum/base";
import { MESSAGE_BYTES_MAX } from "../limits.ts";

export const PREFIX_BYTES = 5;

export function frameMessage(message: ByteSource): Buffer {
  const framed = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  framed[0] = 0;
  framed.writeUInt32BE(message.length, 1);
  ByteWriter.fill(new Uint8Array(framed.buffer, framed.byteOffset + PREFIX_BYTES, message.length), message);
  return framed;
}

/** As `frameMessage`, for a stream that can write several parts at once. Large fields are not copied. */
export function frameMessageInParts(message: ByteSource): readonly Uint8Array[] {
  const writer = new PartsWriter();
  writer.uint8(0);
  writer.uint32(message.length);
  writer.source(message);
  return writer.takeParts();
}

/** Reassembles the messages of one stream. */
export class MessageDecoder {
  #chunks: Buffer[] = [];
  #bufferedBytes = 0;
  /** Chunks are joined only when this much is buffered, so a large message is copied once. */
  #neededBytes = PREFIX_BYTES;

  /** The messages that `chunk` completes. @throws KvorumError invalid_argument — a compressed or oversized message */
  push(chunk: Buffer): Buffer[] {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes < this.#neededBytes) {
      return [];
    }
    const messages: Buffer[] = [];
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    for (let end = neededBytes(rest); end <= rest.length; end = neededBytes(rest)) {
      messages.push(rest.subarray(PREFIX_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#bufferedBytes = rest.length;
    this.#neededBytes = neededBytes(rest);
    return messages;
  }
}

function neededBytes(buffered: Buffer): number {
  if (buffered.length < PREFIX_BYTES) {
    return PREFIX_BYTES;
  }
  const length = buffered.readUInt32BE(1);
  if (buffered[0] !== 0 || length > MESSAGE_BYTES_MAX) {
    const expected = `an uncompressed gRPC message of at most ${MESSAGE_BYTES_MAX} bytes`;
    throw new KvorumError("invalid_argument", `expected ${expected}, found flag ${buffered[0]} and length ${length}`);
  }
  return PREFIX_BYTES + length;
}
