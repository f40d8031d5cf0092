// A node process past its capacity.
import { expect, test } from "vitest";
import { FLOODS } from "./floods.ts";
import { runFlood } from "./run-flood.ts";

const NOT_LINUX = "the memory of a process is read from /proc";
/** The requested responses total 900 MB. */
const GROWTH_MEGABYTES_MAX = 600;
const UNREAD = ["connect-unread", "session-unread", "grpc-unread"] as const;

test("a node with too many operations: rejects them with a typed error, then accepts writes again", async (context) => {
  context.skip(process.platform !== "linux", NOT_LINUX);
  const { outcomes } = await runFlood(FLOODS["grpc-small"], { operationsOpenMax: 100 });
  expect(Object.keys(outcomes).toSorted()).toEqual(["gRPC 0", "gRPC 8"]);
});

test.for(UNREAD)(
  "a client that does not read (%s): costs bounded memory, and others are served",
  async (name, context) => {
    context.skip(process.platform !== "linux", NOT_LINUX);
    const { beforeMegabytes, peakMegabytes } = await runFlood(FLOODS[name]);
    expect(peakMegabytes - beforeMegabytes).toBeLessThan(GROWTH_MEGABYTES_MAX);
  },
);
