import { fc, test } from "@fast-check/vitest";
import { equalBytes, joinParts, PART_BYTES_MIN } from "@kvorum/base";
import { expect } from "vitest";
import { createTestEntry } from "../testing/entries.ts";
import { decodeLogChange, encodeLogChange } from "./log-change.ts";

test.prop([fc.array(fc.nat(2 * PART_BYTES_MIN))])(
  "encodeLogChange: small and large frames are where it says, and where a reader finds them",
  (sizes) => {
    const entries = sizes.map((sizeBytes, i) => createTestEntry({ index: i + 1, term: 1, sizeBytes }));
    const { body, lengthBytes, offsets } = encodeLogChange({}, entries);
    const bytes = joinParts(body);
    const { frames } = decodeLogChange(bytes);
    expect(lengthBytes).toBe(bytes.length);
    expect(frames).toEqual(entries.map(({ frame }, i) => ({ offset: offsets[i], lengthBytes: frame.length })));
    const found = frames.map((place) => bytes.subarray(place.offset, place.offset + place.lengthBytes));
    expect(entries.filter(({ frame }, i) => !equalBytes(frame, found[i] ?? new Uint8Array()))).toEqual([]);
  },
);
