import { expect, test } from "vitest";
import { sessionFrameCodec } from "./frame-codec.ts";
import { decodeOperations, packSessionFrames } from "./operation-codec.ts";

const operation = { kind: "list_databases", timeoutMs: 5 } as const;
const trace = { traceId: "ab".repeat(16), spanId: "cd".repeat(8), traceFlags: 1, isRemote: true };
const traced = { ...operation, trace };

test.each([10, 1_000])("session frames of %i bytes: each trace arrives with its operation", (frameBytes) => {
  const items = [traced, operation, traced, operation].map((one, requestId) => ({ requestId, operation: one }));
  const frames = packSessionFrames(items, frameBytes).map(sessionFrameCodec.encode).map(sessionFrameCodec.decode);
  expect(frames.flatMap(({ packed, traces }) => decodeOperations(packed, traces))).toEqual(items);
});

test("session frames: a trace is an extra protobuf field after otherwise identical bytes", () => {
  const [without, withTrace] = [operation, traced]
    .flatMap((one) => packSessionFrames([{ requestId: 1, operation: one }], 1_000))
    .map((frame) => sessionFrameCodec.encode(frame).toString("hex"));
  expect(without).toBe("0a050201010805");
  expect(withTrace).toMatch(/^0a0502010108051239.{114}$/);
});
