// A hand-written protobuf codec for SessionFrame and PeerFrame: bytes fields, and a few numbers and flags. For a
// lone operation, proto-loader's generic codec takes several us per frame and this one takes 1 us. The bytes are
// identical.
import { assert } from "@kvorum/base";
import type { PeerFrame as PeerFrameMessage } from "./gen/replication.ts";
import { readVarint, skip, take } from "./protobuf-reader.ts";

/** The encoder and decoder that a gRPC method needs. */
export interface FrameCodec<Input, Output> {
  readonly encode: (frame: Input) => Buffer;
  /** `packed` is a view into `bytes`. @throws KvorumError invalid_argument — malformed */
  readonly decode: (bytes: Buffer) => Output;
}

/** `traces` and `options` are absent unless an operation has them (operation-codec.ts). */
export type PackedFrame = {
  readonly packed: Uint8Array;
  readonly traces?: Uint8Array;
  readonly options?: Uint8Array;
  readonly wantsReceipts?: boolean;
  readonly receipt?: number;
  readonly withdrawn?: boolean;
};
type PeerFrame = {
  readonly packed: Uint8Array;
  readonly sentAtMs: number;
  readonly unfinished: boolean;
  readonly sharedUse?: Uint8Array;
  readonly history?: Uint8Array;
};

/** Tags are field number * 8 + wire type (protobuf encoding guide). */
const PACKED_TAG = 0x0a;
const TRACES_TAG = 0x12;
const OPTIONS_TAG = 0x1a;
const WANTS_RECEIPTS_TAG = 0x20;
const RECEIPT_TAG = 0x28;
const WITHDRAWN_TAG = 0x30;
const SENT_AT_TAG = 0x11;
const UNFINISHED_TAG = 0x18;
const SHARED_USE_TAG = 0x22;
const HISTORY_TAG = 0x2a;
const DOUBLE_BYTES = 8;
const EMPTY = Buffer.alloc(0);

export const sessionFrameCodec: FrameCodec<PackedFrame, PackedFrame> = {
  encode: ({ packed, traces, options, wantsReceipts, receipt, withdrawn }) => {
    const numberBytes = numberFieldBytes(wantsReceipts) + numberFieldBytes(receipt) + numberFieldBytes(withdrawn);
    const frame = Buffer.allocUnsafe(fieldBytes(packed) + fieldBytes(traces) + fieldBytes(options) + numberBytes);
    let end = writeField(frame, 0, PACKED_TAG, packed);
    end = writeField(frame, end, TRACES_TAG, traces);
    end = writeField(frame, end, OPTIONS_TAG, options);
    end = writeNumberField(frame, end, WANTS_RECEIPTS_TAG, wantsReceipts);
    end = writeNumberField(frame, end, RECEIPT_TAG, receipt);
    end = writeNumberField(frame, end, WITHDRAWN_TAG, withdrawn);
    assert(end === frame.length, `a frame is as long as was announced: ${frame.length}, found ${end}`);
    return frame;
  },
  decode: readSessionFrame,
};

export const peerFrameCodec: FrameCodec<PeerFrame, PeerFrameMessage> = {
  encode: ({ packed, sentAtMs, unfinished, sharedUse, history }) => {
    const optionalBytes = fieldBytes(sharedUse) + fieldBytes(history);
    const frame = Buffer.allocUnsafe(fieldBytes(packed) + 1 + DOUBLE_BYTES + 2 + optionalBytes);
    const sentAt = writeField(frame, 0, PACKED_TAG, packed);
    frame[sentAt] = SENT_AT_TAG;
    const unfinishedAt = frame.writeDoubleLE(sentAtMs, sentAt + 1);
    frame[unfinishedAt] = UNFINISHED_TAG;
    let end = frame.writeUInt8(unfinished ? 1 : 0, unfinishedAt + 1);
    end = writeField(frame, end, SHARED_USE_TAG, sharedUse);
    end = writeField(frame, end, HISTORY_TAG, history);
    assert(end === frame.length, `a frame is as long as was announced: ${frame.length}, found ${end}`);
    return frame;
  },
  decode: readPeerFrame,
};

function fieldBytes(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 0 : numberFieldBytes(bytes.length) + bytes.length;
}

function numberFieldBytes(value: number | boolean | undefined): number {
  if (value === undefined) {
    return 0;
  }
  let varintBytes = 1;
  for (let rest = Number(value); rest >= 0x80; rest >>>= 7) {
    varintBytes++;
  }
  return 1 + varintBytes;
}

/** @returns the end offset */
function writeField(frame: Buffer, offset: number, tag: number, packed: Uint8Array | undefined): number {
  if (packed === undefined) {
    return offset;
  }
  const at = writeNumberField(frame, offset, tag, packed.length);
  frame.set(packed, at);
  return at + packed.length;
}

/** @returns the end offset */
function writeNumberField(frame: Buffer, offset: number, tag: number, value: number | boolean | undefined): number {
  let at = offset;
  if (value === undefined) {
    return at;
  }
  frame[at++] = tag;
  let rest = Number(value);
  for (; rest >= 0x80; rest >>>= 7) {
    frame[at++] = (rest & 0x7f) | 0x80;
  }
  frame[at++] = rest;
  return at;
}

/** Accepts fields in any order. Absent fields are empty, and unknown ones are skipped. */
function readSessionFrame(bytes: Buffer): PackedFrame {
  const frame: { -readonly [Field in keyof PackedFrame]: PackedFrame[Field] } = { packed: EMPTY };
  for (const cursor = { bytes, at: 0 }; cursor.at < bytes.length; ) {
    const tag = readVarint(cursor);
    if (tag === PACKED_TAG) {
      frame.packed = take(cursor, readVarint(cursor));
    } else if (tag === TRACES_TAG || tag === OPTIONS_TAG) {
      frame[tag === TRACES_TAG ? "traces" : "options"] = take(cursor, readVarint(cursor));
    } else if (tag === WANTS_RECEIPTS_TAG || tag === WITHDRAWN_TAG) {
      frame[tag === WITHDRAWN_TAG ? "withdrawn" : "wantsReceipts"] = readVarint(cursor) !== 0;
    } else if (tag === RECEIPT_TAG) {
      frame.receipt = readVarint(cursor);
    } else {
      skip(cursor, tag);
    }
  }
  return frame;
}

function readPeerFrame(bytes: Buffer): PeerFrameMessage {
  const frame: { -readonly [Field in keyof PeerFrameMessage]: PeerFrameMessage[Field] } = {
    packed: EMPTY,
    sentAtMs: 0,
    unfinished: false,
  };
  for (const cursor = { bytes, at: 0 }; cursor.at < bytes.length; ) {
    const tag = readVarint(cursor);
    if (tag === PACKED_TAG) {
      frame.packed = take(cursor, readVarint(cursor));
    } else if (tag === SENT_AT_TAG) {
      frame.sentAtMs = take(cursor, DOUBLE_BYTES).readDoubleLE();
    } else if (tag === UNFINISHED_TAG) {
      frame.unfinished = readVarint(cursor) !== 0;
    } else if (tag === SHARED_USE_TAG || tag === HISTORY_TAG) {
      frame[tag === HISTORY_TAG ? "history" : "sharedUse"] = take(cursor, readVarint(cursor));
    } else {
      skip(cursor, tag);
    }
  }
  return frame;
}
