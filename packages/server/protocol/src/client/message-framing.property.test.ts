import { fc, test } from "@fast-check/vitest";
import { PART_BYTES_MIN } from "@kvorum/base";
import { expect } from "vitest";
import { frameMessage, frameMessageInParts, MessageDecoder } from "./message-framing.ts";

test.prop([fc.array(fc.uint8Array()), fc.integer({ min: 1, max: 40 })])(
  "MessageDecoder: chunk boundaries do not matter",
  (messages, chunkBytes) => {
    const bytes = Buffer.concat(messages.map(frameMessage));
    const decoder = new MessageDecoder();
    const decoded: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += chunkBytes) {
      decoded.push(...decoder.push(bytes.subarray(at, at + chunkBytes)));
    }
    expect(decoded).toEqual(messages.map((message) => Buffer.from(message)));
  },
);

test("frameMessageInParts: has the bytes of frameMessage, and does not copy a large message", () => {
  const large = new Uint8Array(PART_BYTES_MIN).fill(7);
  for (const message of [new Uint8Array(0), Uint8Array.of(1, 2), large]) {
    expect(Buffer.concat(frameMessageInParts(message))).toEqual(frameMessage(message));
  }
  expect(frameMessageInParts(large).at(-1)).toBe(large);
});
