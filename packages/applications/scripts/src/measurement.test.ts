import { type ErrorCode, parseRegion } from "@kvorum/base";
import type { Call } from "@kvorum/script-host";
import { expect, test } from "vitest";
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

const FAILED = { code: "unreachable" } as const;
const WRITE = { kind: "write", levelKind: "write" } as const;

test.for<[string, Call["kind"], Partial<Call>[], string[]]>([
  ["no calls", "write", [], ["measured write"]],
  ["a list, by its method", "list", [{ kind: "list" }], ["measured list"]],
  ["a list, by its consistency", "strongRead", [{ kind: "list" }], ["measured strongRead"]],
  ["a transaction", "transaction", [{}, WRITE], ["measured transaction"]],
  ["a read in another region", "strongRead", [{ region: parseRegion("eu-west-1") }], ["strongRead"]],
  [
    "a watch of a write in another region",
    "watch",
    [{ ...WRITE, region: parseRegion("eu-west-1") }],
    ["measured watch"],
  ],
  ["a caught failure", "write", [{}, { ...WRITE, ...FAILED }], ["failed measured write"]],
  ["a successful retry", "strongRead", [FAILED, {}], ["failed measured strongRead", "measured strongRead"]],
  ["a caught failure of another kind", "transaction", [FAILED, WRITE], ["failed strongRead", "measured transaction"]],
])("Measurement: what a function that returns records for %s", ([, kind, calls, expected]) => {
  const recorded: string[] = [];
  const ended = (call: Call) =>
    recorded.push(`${call.code ? "failed " : ""}${call.isMeasured ? "measured " : ""}${call.kind}`);
  const measurement = new Measurement({ region, kind, intendedAtMs: 0 }, { ended });
  for (const call of calls) {
    measurement.started();
    measurement.ended({ ...READ, ...call });
  }
  measurement.end(2, null);
  expect(recorded).toEqual(expected);
});

test("Measurement: after it is cancelled, only its calls count", () => {
  const recorded: Call[] = [];
  const measurement = new Measurement(READ, { ended: (call) => recorded.push(call) });
  expect([measurement.cancel(), measurement.cancel()]).toEqual([true, false]);
  measurement.ended(READ);
  expect([measurement.end(2, null), recorded]).toEqual([null, [READ]]);
});
