// A hand-written protobuf codec for SessionFrame and PeerFrame: bytes fields, plus a double and a flag for peers. For a
// lone operation, proto-loader's generic codec takes several us per frame and this one takes 1 us. The bytes are
// identical.
import { assert } from "@kvorum/base";
import type { PeerFrame__Output } from "./gen/kvorum/v1/PeerFrame.ts";
import { readVarint, skip, take } from "./protobuf-reader.ts";

/** The encoder and decoder that a gRPC method needs. */
export interface FrameCodec<Input, Output> {
  readonly encode: (frame: Input) => Buffer;
  /** `packed` is a view into `bytes`. @throws KvorumError invalid_argument — malformed */
  readonly decode: (bytes: Buffer) => Output;
}

/** `traces` is field 2, absent unless an operation is traced (operation-codec.ts). */
export type PackedFrame = { readonly packed: Uint8Array; readonly traces?: Uint8Array };
type PeerFrame = {
  readonly packed: Uint8Array;
  readonly sentAtMs: number;
  readonly unfinished: boolean;
  readonly sharedUse?: Uint8Array;
};

/** Tags are field number * 8 + wire type (protobuf encoding guide). */
const PACKED_TAG = 0x0a;
const TRACES_TAG = 0x12;
const SENT_AT_TAG = 0x11;
const UNFINISHED_TAG = 0x18;
const SHARED_USE_TAG = 0x22;
const DOUBLE_BYTES = 8;
const EMPTY = Buffer.alloc(0);

export const sessionFrameCodec: FrameCodec<PackedFrame, PackedFrame> = {
  encode: ({ packed, traces }) => {
    const tracesBytes = traces === undefined ? 0 : packedFieldBytes(traces.length);
    const frame = Buffer.allocUnsafe(packedFieldBytes(packed.length) + tracesBytes);
    let end = writePacked(frame, PACKED_TAG, packed);
    if (traces !== undefined) {
      end += writePacked(frame.subarray(end), TRACES_TAG, traces);
    }
    assert(end === frame.length, `a frame is as long as was announced: ${frame.length}, found ${end}`);
    return frame;
  },
  decode: readSessionFrame,
};

export const peerFrameCodec: FrameCodec<PeerFrame, PeerFrame__Output> = {
  encode: ({ packed, sentAtMs, unfinished, sharedUse }) => {
    const sharedUseBytes = sharedUse === undefined ? 0 : packedFieldBytes(sharedUse.length);
    const frame = Buffer.allocUnsafe(packedFieldBytes(packed.length) + 1 + DOUBLE_BYTES + 2 + sharedUseBytes);
    const sentAt = writePacked(frame, PACKED_TAG, packed);
    frame[sentAt] = SENT_AT_TAG;
    const unfinishedAt = frame.writeDoubleLE(sentAtMs, sentAt + 1);
    frame[unfinishedAt] = UNFINISHED_TAG;
    let end = frame.writeUInt8(unfinished ? 1 : 0, unfinishedAt + 1);
    if (sharedUse !== undefined) {
      end += writePacked(frame.subarray(end), SHARED_USE_TAG, sharedUse);
    }
    assert(end === frame.length, `a frame is as long as was announced: ${frame.length}, found ${end}`);
    return frame;
  },
  decode: readPeerFrame,
};

function packedFieldBytes(length: number): number {
  let varintBytes = 1;
  for (let rest = length; rest >= 0x80; rest >>>= 7) {
    varintBytes++;
  }
  return 1 + varintBytes + length;
}

/** @returns the end offset */
function writePacked(frame: Buffer, tag: number, packed: Uint8Array): number {
  let at = 0;
  frame[at++] = tag;
  let rest = packed.length;
  for (; rest >= 0x80; rest >>>= 7) {
    frame[at++] = (rest & 0x7f) | 0x80;
  }
  frame[at++] = rest;
  frame.set(packed, at);
  return at + packed.length;
}

/** Accepts fields in any order. Absent fields are empty, and unknown ones are skipped. */
function readSessionFrame(bytes: Buffer): PackedFrame {
  let packed: Buffer = EMPTY;
  let traces: Buffer | undefined;
  for (const cursor = { bytes, at: 0 }; cursor.at < bytes.length; ) {
    const tag = readVarint(cursor);
    if (tag === PACKED_TAG) {
      packed = take(cursor, readVarint(cursor));
    } else if (tag === TRACES_TAG) {
      traces = take(cursor, readVarint(cursor));
    } else {
      skip(cursor, tag);
    }
  }
  return traces === undefined ? { packed } : { packed, traces };
}

function readPeerFrame(bytes: Buffer): PeerFrame__Output {
  let packed: Buffer = EMPTY;
  let sentAtMs = 0;
  let unfinished = false;
  let sharedUse: Buffer | undefined;
  for (const cursor = { bytes, at: 0 }; cursor.at < bytes.length; ) {
    const tag = readVarint(cursor);
    if (tag === PACKED_TAG) {
      packed = take(cursor, readVarint(cursor));
    } else if (tag === SENT_AT_TAG) {
      sentAtMs = take(cursor, DOUBLE_BYTES).readDoubleLE();
    } else if (tag === UNFINISHED_TAG) {
      unfinished = readVarint(cursor) !== 0;
    } else if (tag === SHARED_USE_TAG) {
      sharedUse = take(cursor, readVarint(cursor));
    } else {
      skip(cursor, tag);
    }
  }
  return sharedUse === undefined ? { packed, sentAtMs, unfinished } : { packed, sentAtMs, unfinished, sharedUse };
}
