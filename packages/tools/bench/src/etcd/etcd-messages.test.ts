import { expect, test } from "vitest";
import { putRequest, rangeRequest } from "./etcd-messages.ts";

const key = Buffer.from("k1");

test("putRequest: key and value are protobuf fields 1 and 2, after the length prefix", () => {
  expect(putRequest(key, Buffer.from("abc"))).toEqual(
    Buffer.concat([Buffer.of(0, 0, 0, 0, 9), Buffer.from("\x0a\x02k1"), Buffer.from("\x12\x03abc")]),
  );
});

test("rangeRequest: field 7 is present only for a serializable read", () => {
  const linearizable = Buffer.from("\x0a\x02k1");
  expect(rangeRequest(key, { serializable: false })).toEqual(Buffer.concat([Buffer.of(0, 0, 0, 0, 4), linearizable]));
  expect(rangeRequest(key, { serializable: true })).toEqual(
    Buffer.concat([Buffer.of(0, 0, 0, 0, 6), linearizable, Buffer.of(0x38, 1)]),
  );
});

test("putRequest: a value whose length needs more than one byte is refused", () => {
  expect(() => putRequest(key, Buffer.alloc(128))).toThrow("at most 127 bytes, found 128");
});
