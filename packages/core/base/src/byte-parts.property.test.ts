// The plain ByteWriter is the oracle.
import { fc, test } from "@fast-check/vitest";
import { expect } from "vitest";
import { crc32OfParts, joinParts, lengthOfParts, PART_BYTES_MIN, PartsWriter } from "./byte-parts.ts";
import { ByteWriter, bytesOf } from "./byte-writer.ts";
import { bytesToHex } from "./bytes.ts";
import { crc32Of } from "./checksum.ts";

const LENGTHS = fc.oneof(fc.nat(300), fc.integer({ min: PART_BYTES_MIN - 2, max: PART_BYTES_MIN + 2 }));
const BYTES = fc.tuple(LENGTHS, fc.nat()).map(([length, seed]) => Uint8Array.from({ length }, (_, i) => seed + 7 * i));
const FIELDS = fc.array(fc.oneof(fc.nat(), fc.string(), BYTES), { maxLength: 8 });

function write<Writer extends ByteWriter>(writer: Writer, fields: readonly (number | string | Uint8Array)[]): Writer {
  for (const field of fields) {
    if (typeof field === "number") {
      writer.varint(field);
    } else if (typeof field === "string") {
      writer.string(field);
    } else {
      writer.bytes(field);
    }
  }
  return writer;
}

test.prop([FIELDS, FIELDS])("PartsWriter: it writes the bytes of a ByteWriter, also when used again", (first, next) => {
  const writer = write(new PartsWriter(), first);
  const expected = write(new ByteWriter(), first).take();
  expect(writer.length).toBe(expected.length);
  const parts = writer.takeParts();
  expect(bytesToHex(write(writer, next).take())).toBe(bytesToHex(write(new ByteWriter(), next).take()));
  expect(bytesToHex(joinParts(parts))).toBe(bytesToHex(expected));
  expect([lengthOfParts(parts), crc32OfParts(parts, 5)]).toEqual([expected.length, crc32Of(expected, 5)]);
});

test("PartsWriter: a large field is kept by reference, and a small one is copied", () => {
  const [small, large] = [new Uint8Array(PART_BYTES_MIN - 1), new Uint8Array(PART_BYTES_MIN)];
  const parts = write(new PartsWriter(), [small, large]).takeParts();
  expect([parts.includes(small), parts.includes(large)]).toEqual([false, true]);
});

test("bytesOf: deferred bytes must have the length that they announce", () => {
  const writeTo = (writer: ByteWriter): void => writer.uint16(0x0102);
  expect(bytesOf({ length: 2, writeTo })).toEqual(Uint8Array.of(1, 2));
  expect(() => bytesOf({ length: 1, writeTo })).toThrow("1 bytes were announced, and 2 written");
  expect(() => bytesOf({ length: 3, writeTo })).toThrow("3 bytes were announced, and 2 written");
});

test("ByteWriter.fill: the source must fill the target exactly", () => {
  const source = { length: 3, writeTo: (writer: ByteWriter) => writer.varint(0x4000) };
  const target = new Uint8Array(3);
  ByteWriter.fill(target, source);
  expect(target).toEqual(Uint8Array.of(0x80, 0x80, 1));
  expect(() => ByteWriter.fill(new Uint8Array(2), source)).toThrow("3 bytes do not fill a target of 2");
  expect(() => ByteWriter.fill(new Uint8Array(4), source)).toThrow("3 bytes do not fill a target of 4");
});
