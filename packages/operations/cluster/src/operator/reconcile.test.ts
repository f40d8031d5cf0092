import { createEpoch, createLogIndex, type DatacenterId, KvorumError, parseDatacenterId } from "@kvorum/base";
import type { LogPosition } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { nextUntilApplied } from "../commands/change-members.ts";
import { nodeStatus } from "../testing/node-status.ts";
import { createSteppingClock } from "../testing/stepping-clock.ts";
import type { Operator } from "./operator.ts";
import { type NextStep, reconcile } from "./reconcile.ts";

const [A, B] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];
const DONE: LogPosition = { epoch: createEpoch(0), index: createLogIndex(1) };
const TRANSFER: NextStep = { kind: "ask", datacenter: A, request: { kind: "transfer_leadership", to: B } };

/** Fake datacenters that answer leadership transfers with each given response once, on a fake clock. */
function operatorThat(answers: readonly (() => Promise<LogPosition>)[]): Operator & {
  readonly asked: readonly DatacenterId[];
} {
  const asked: DatacenterId[] = [];
  return {
    asked,
    clock: createSteppingClock(),
    statuses: async () => [],
    ask: (datacenter) => {
      asked.push(datacenter);
      return (answers[asked.length - 1] ?? (async () => DONE))();
    },
  };
}

/** Returns the steps in order, repeating the last. */
async function reconcileBy(operator: Operator, steps: readonly NextStep[]): Promise<readonly string[]> {
  const reported: string[] = [];
  let position = 0;
  const next = (): NextStep => steps[Math.min(position++, steps.length - 1)] ?? { kind: "done" };
  const signal = new AbortController().signal;
  await reconcile(operator, next, { signal, onProgress: (message) => reported.push(message) });
  return reported;
}

test("reach: waits and sends requests until done, and reports progress", async () => {
  const operator = operatorThat([]);
  const reported = await reconcileBy(operator, [{ kind: "wait", why: "dc-b is behind" }, TRANSFER, { kind: "done" }]);
  expect(reported).toEqual(["dc-b is behind", "dc-a transfers leadership to dc-b"]);
  expect(operator.asked).toEqual([A]);
});

test("reach: retries transient errors, and fails on permanent ones", async () => {
  const notNow = operatorThat([() => Promise.reject(new KvorumError("change_in_flight", "another one"))]);
  await reconcileBy(notNow, [TRANSFER, TRANSFER, { kind: "done" }]);
  expect(notNow.asked).toEqual([A, A]);
  const never = operatorThat([() => Promise.reject(new KvorumError("invalid_argument", "no such voter"))]);
  await expect(reconcileBy(never, [TRANSFER])).rejects.toMatchObject({ code: "invalid_argument" });
});

test("reach: reports an impossible goal", async () => {
  const impossible = reconcileBy(operatorThat([]), [{ kind: "impossible", why: "nobody is there" }]);
  await expect(impossible).rejects.toMatchObject({ code: "unreachable", message: "nobody is there" });
});

test("reach: times out, naming the last step", async () => {
  await expect(reconcileBy(operatorThat([]), [{ kind: "wait", why: "dc-b is behind" }])).rejects.toMatchObject({
    code: "deadline_exceeded",
    message: expect.stringContaining("dc-b is behind"),
  });
});

test("nextUntilApplied: a datacenter has caught up once it has applied what was committed before", () => {
  expect(nextUntilApplied([nodeStatus({ datacenter: B, appliedIndex: 9 })], B, 10)).toEqual({
    kind: "wait",
    why: "dc-b catches up: entry 9 of 10",
  });
  expect(nextUntilApplied([], B, 10)).toMatchObject({ why: "dc-b catches up: it does not answer yet" });
  expect(nextUntilApplied([nodeStatus({ datacenter: B, appliedIndex: 10 })], B, 10)).toEqual({ kind: "done" });
});
