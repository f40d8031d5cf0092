import { omittedSamplesOf } from "@kvorum/scenario/internals";
import type { Call } from "@kvorum/script-host";
import { expect, test } from "vitest";
import { Stalls } from "./stalls.ts";

const END_AT_MS = 3000;

const call = (intendedAtMs: number, durationMs: number, given: Partial<Call> = {}) =>
  ({ region: "us", kind: "write", intendedAtMs, endedAtMs: intendedAtMs + durationMs, code: null, ...given }) as Call;
/** Ten calls of 10 ms in one second. */
const secondFrom = (fromMs: number, given: Partial<Call> = {}) =>
  Array.from({ length: 10 }, (_, i) => call(fromMs + 100 * i, 10, given));

function omissionsOf(calls: readonly (Call | readonly Call[])[]) {
  const stalls = new Stalls();
  for (const each of calls.flat()) {
    stalls.add(each);
  }
  return stalls.omissions(END_AT_MS);
}

const STALLED = [secondFrom(0), call(1000, 1000), secondFrom(2000)];
const OMITTED = { kind: "write", fromMs: 1000, toMs: 2000, everyMs: 100, hasFailed: false };
const READ = { kind: "eventualRead" } as const;

test.for([
  ["a loop that awaits a slow call", STALLED, [OMITTED]],
  [
    "a loop that awaits a failing call",
    [secondFrom(0), call(1000, 1000, { code: "unreachable" })],
    [{ ...OMITTED, hasFailed: true }],
  ],
  ["a loop that does not await it", [...STALLED, secondFrom(1050)], []],
  ["a pause without a slow call", [secondFrom(0), secondFrom(2000)], []],
  ["a slow call that ends within two intervals", [secondFrom(0), call(1000, 150), secondFrom(1150)], []],
  ["a pause after the set-up", [call(-5000, 10), ...STALLED], [OMITTED]],
  ["a stall past the last phase", [secondFrom(0), call(1000, 9000)], [{ ...OMITTED, toMs: END_AT_MS }]],
  ["reads in the same loop", [...STALLED, secondFrom(50, READ)], [OMITTED, { ...OMITTED, ...READ }]],
  ["reads that had ended before", [...STALLED, secondFrom(-1000, READ)], [OMITTED]],
  ["a stall beside measured calls that continue", [...STALLED, secondFrom(1050, { isMeasured: true })], []],
] as const)("Stalls: the omissions of %s", ([, calls, expected]) => {
  expect(omissionsOf(calls)).toMatchObject(expected);
});

test("Stalls: each omitted operation would have lasted until the end of the stall", () => {
  const samples = omissionsOf(STALLED).flatMap((omission) => [...omittedSamplesOf(omission)]);
  expect(samples.map(({ durationMs }) => durationMs)).toEqual([900, 800, 700, 600, 500, 400, 300, 200, 100]);
});
