// Compares the hand-written frame codec with proto-loader's: the bytes are equal, and each decodes the other's output.
import { deepStrictEqual } from "node:assert";
import { fileURLToPath } from "node:url";
import { loadSync, type MessageTypeDefinition } from "@grpc/proto-loader";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { peerFrameCodec, sessionFrameCodec } from "./frame-codec.ts";

const PROTO_DIRECTORY = fileURLToPath(new URL("../../../../proto/", import.meta.url));
const definition = loadSync(["kvorum/v1/kv.proto", "kvorum/v1/replication.proto"], {
  defaults: true,
  includeDirs: [PROTO_DIRECTORY],
});
const reference = {
  session: definition["kvorum.v1.SessionFrame"] as MessageTypeDefinition<object, object>,
  peer: definition["kvorum.v1.PeerFrame"] as MessageTypeDefinition<object, object>,
};

/** Includes the lengths at which a varint grows by a byte. */
const packed = fc.oneof(
  fc.uint8Array({ maxLength: 300 }),
  fc.constantFrom(127, 128, 16_383, 16_384, 70_000).map((length) => new Uint8Array(length).fill(7)),
);
const peerFrame = fc.record({ packed, sentAtMs: fc.double(), unfinished: fc.boolean() });

// The next two tests use deepStrictEqual, because Vitest compares bytes one property at a time.
test("frame codec: session frames match proto-loader's byte for byte, and round-trip", async () => {
  await fc.assert(
    fc.property(packed, (bytes) => {
      const frame = sessionFrameCodec.encode({ packed: bytes });
      expect(frame.equals(reference.session.serialize({ packed: bytes }))).toBe(true);
      deepStrictEqual(sessionFrameCodec.decode(frame), { packed: Buffer.from(bytes) });
      deepStrictEqual(sessionFrameCodec.decode(frame), reference.session.deserialize(frame));
    }),
  );
});

test("frame codec: so do the fields of a receipt", async () => {
  const fields = { wantsReceipts: fc.boolean(), receipt: fc.nat(2 ** 32 - 1), withdrawn: fc.boolean() };
  await fc.assert(
    fc.property(fc.record(fields, { requiredKeys: [], noNullPrototype: true }), (drawn) => {
      const message = { packed: Buffer.alloc(0), ...drawn };
      const frame = sessionFrameCodec.encode(message);
      expect(frame.equals(reference.session.serialize(message))).toBe(true);
      deepStrictEqual(sessionFrameCodec.decode(frame), message);
    }),
  );
});

test("frame codec: peer frames match proto-loader's byte for byte, and round-trip", async () => {
  await fc.assert(
    fc.property(peerFrame, (message) => {
      const frame = peerFrameCodec.encode(message);
      expect(frame.equals(reference.peer.serialize(message))).toBe(true);
      deepStrictEqual(peerFrameCodec.decode(frame), { ...message, packed: Buffer.from(message.packed) });
      deepStrictEqual(peerFrameCodec.decode(frame), reference.peer.deserialize(frame));
    }),
  );
});

test("frame codec: reordered, absent and unknown fields are decoded as protobuf specifies", async () => {
  const newer = [
    [0x41, 1, 2, 3, 4, 5, 6, 7, 8], // field 8, 64 bits
    [0x38, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01], // field 7, a varint of ten bytes
    [0x2a, 2, 9, 9], // field 5, bytes
    [0x35, 1, 2, 3, 4], // field 6, 32 bits
    [0x82, 0x01, 0], // field 16, a tag of two bytes
  ];
  const known = [
    [0x0a, 1, 42],
    [0x11, 0, 0, 0, 0, 0, 0, 0xf8, 0x3f],
    [0x0a, 0],
    [0x18, 1],
    [0x18, 0],
    [0x22, 2, 7, 7],
  ];
  await fc.assert(
    fc.property(fc.shuffledSubarray([...newer, ...known]), (fields) => {
      const bytes = Buffer.from(fields.flat());
      expect(peerFrameCodec.decode(bytes)).toEqual(reference.peer.deserialize(bytes));
    }),
  );
});

test("frame codec: a frame truncated within a field is rejected with invalid_argument", () => {
  const frame = peerFrameCodec.encode({ packed: new Uint8Array(200).fill(1), sentAtMs: 1.5, unfinished: false });
  const fieldEnds = [0, frame.length - 11, frame.length - 2, frame.length];
  for (let length = 0; length <= frame.length; length++) {
    const decode = (): unknown => peerFrameCodec.decode(frame.subarray(0, length));
    if (fieldEnds.includes(length)) {
      expect(decode).not.toThrow();
    } else {
      expect(decode).toThrow(expect.objectContaining({ code: "invalid_argument" }));
    }
  }
  for (const bytes of [[0x0b], [0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f], Array.from({ length: 11 }, () => 0xff)]) {
    expect(() => sessionFrameCodec.decode(Buffer.from(bytes))).toThrow(/^malformed frame: /);
  }
});
