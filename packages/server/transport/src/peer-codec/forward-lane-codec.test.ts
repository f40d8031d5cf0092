import { ByteReader, ByteWriter, createEpoch, createLogIndex, createWallMs, parseRegion } from "@kvorum/base";
import { createVersionstamp } from "@kvorum/keyspace";
import type { PlaceMemory } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { forwardWriters, readForwardMessage } from "./forward-lane-codec.ts";

test("forward lane: a commit keeps the mark of a resend beside its options", () => {
  const operation = {
    kind: "commit",
    write: { commitId: null, checks: [], mutations: [] },
    timesFromMs: createWallMs(9),
    firstSentAfter: createVersionstamp({ epoch: createEpoch(1), index: createLogIndex(2), position: 0 }),
    timeoutMs: 5,
  } as const;
  const request = { kind: "forward_request", requestId: 3, clientRegion: parseRegion("us-west2"), operation } as const;
  // Only responses use it.
  const memory = {} as PlaceMemory;
  const writer = new ByteWriter();
  forwardWriters.forward_request(writer, request, memory);
  const reader = new ByteReader(writer.take(), { what: "forward lane", code: "data_corrupt" });
  expect(readForwardMessage(reader, memory)).toMatchObject(request);
});
