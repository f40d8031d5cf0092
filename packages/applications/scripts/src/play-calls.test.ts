import type { Recording } from "@kvorum/scenario/internals";
import type { Call } from "@kvorum/script-host";
import { expect, test } from "vitest";
import { PlayCalls } from "./play-calls.ts";

test.for<[string, Partial<Call>, number[]]>([
  ["a call is no operation", {}, [0]],
  ["a failed call is an operation", { code: "unreachable" }, [1]],
  ["a measurement is an operation", { isMeasured: true }, [1]],
  ["a measurement in the warm-up enters no metric", { isMeasured: true, intendedAtMs: 0 }, []],
])("PlayCalls: in a region with function workloads, %s", ([, given, expected]) => {
  const counted: number[] = [];
  const recorder = {
    addToSeries: () => {},
    isRecorded: (atMs: number) => atMs > 0,
    addToMetrics: ({ operations }: Recording) => counted.push(operations),
  };
  const calls = new PlayCalls(recorder as never, () => true);
  calls.ended({ region: "us", kind: "write", intendedAtMs: 1, endedAtMs: 2, code: null, ...given } as Call);
  calls.finish();
  expect(counted).toEqual(expected);
});
