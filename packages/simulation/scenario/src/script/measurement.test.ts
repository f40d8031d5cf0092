import { type ErrorCode, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import type { Call } from "../host/task.ts";
import { Measurement } from "./measurement.ts";

const region = parseRegion("us-east-1");
const READ: Call = {
  region,
  kind: "strongRead",
  levelKind: "strongRead",
  intendedAtMs: 0,
  endedAtMs: 1,
  code: null,
  servedIn: null,
  versionstamp: null,
  place: null,
};

/** Measures a function that is labelled as a write, makes only reads with these results, and ends as the last one does. */
function measureReads(codes: readonly (ErrorCode | null)[]): { contradiction: string | null; recorded: Call[] } {
  const recorded: Call[] = [];
  const measurement = new Measurement(
    { region, kind: "write", intendedAtMs: 0 },
    { ended: (call) => recorded.push(call) },
  );
  for (const code of codes) {
    measurement.started();
    measurement.ended({ ...READ, code });
  }
  return { contradiction: measurement.end(2, codes.at(-1) ?? null), recorded };
}

test("Measurement: a write that stops at a failed read is a failed write", () => {
  expect(measureReads([null, "unreachable"])).toMatchObject({
    contradiction: null,
    recorded: [{ kind: "write", code: "unreachable", isMeasured: true }],
  });
});

test("Measurement: a write that ends with a successful read is mislabelled, and its calls count as reads", () => {
  expect(measureReads(["unreachable", null])).toEqual({
    contradiction: "it is labelled write in us-east-1, but it measured strongRead in us-east-1",
    recorded: [{ ...READ, code: "unreachable" }, READ],
  });
});
