import { fc, test } from "@fast-check/vitest";
import { expect } from "vitest";
import { frameMessage, MessageDecoder } from "./message-framing.ts";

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
