import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { PendingOperations } from "./pending-operations.ts";

/** Starts an operation that stays in flight until the test settles it. */
function start(pending: PendingOperations, kind: string): PromiseWithResolvers<never> {
  const outcome = Promise.withResolvers<never>();
  const observer = pending.recording({ needsFrames: false, roundTrip: () => outcome.promise });
  void observer.roundTrip({ kind } as never, {} as never, () => outcome.promise);
  return outcome;
}

const hasResolved = (promise: Promise<void>): Promise<boolean> =>
  Promise.race([promise.then(() => true), setImmediate(false)]);

test("PendingOperations: waits for the reads and writes in flight, even if they fail, but not for later ones", async () => {
  const pending = new PendingOperations();
  const [read, commit] = [start(pending, "read"), start(pending, "commit")];
  start(pending, "watch");
  const settled = pending.close();
  start(pending, "read");
  read.resolve({} as never);
  expect(await hasResolved(settled)).toBe(false);
  commit.reject(new Error("unreachable"));
  expect(await hasResolved(settled)).toBe(true);
  expect(pending.hasCutOff).toBe(true);
});

test("PendingOperations: abandoning ends a wait that has begun", async () => {
  const pending = new PendingOperations();
  start(pending, "commit");
  const settled = pending.close();
  expect(await hasResolved(settled)).toBe(false);
  pending.abandon();
  expect(await hasResolved(settled)).toBe(true);
});

test("PendingOperations: after closing, an operation is not sent, and counts as cut off", async () => {
  const pending = new PendingOperations();
  await pending.close();
  start(pending, "watch");
  expect(pending.hasCutOff).toBe(false);
  start(pending, "commit");
  expect(pending.hasCutOff).toBe(true);
  expect(await hasResolved(pending.close())).toBe(true);
});

test("PendingOperations: a queue handler is active until the first check after its end, and none starts after closing", async () => {
  const pending = new PendingOperations();
  const observer = pending.recording({ needsFrames: false, roundTrip: (operation, _, send) => send(operation) });
  const handler = Promise.withResolvers<void>();
  const handled = observer.message?.({} as never, () => handler.promise);
  expect([pending.takeHandlerActivity(), pending.takeHandlerActivity()]).toEqual([true, true]);
  handler.resolve();
  await handled;
  expect([pending.takeHandlerActivity(), pending.takeHandlerActivity()]).toEqual([true, false]);
  await pending.close();
  void observer.message?.({} as never, () => handler.promise);
  expect(pending.takeHandlerActivity()).toBe(false);
});
