import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { LinkedAbortController } from "./abort-signals.ts";

const listenersOf = ({ signal }: AbortController) => getEventListeners(signal, "abort").length;

test("LinkedAbortController: any parent aborts it with its reason, and the others let go of it", () => {
  const [first, second] = [new AbortController(), new AbortController()];
  const children = [1, 2].map(() => new LinkedAbortController(first.signal, undefined, second.signal));
  expect(listenersOf(first)).toBe(1);
  second.abort("stopped");
  expect(children.map(({ signal }) => signal.reason)).toEqual(["stopped", "stopped"]);
  expect([first.signal.aborted, listenersOf(first)]).toEqual([false, 0]);
});

test("LinkedAbortController: a parent that is already aborted aborts it at once", () => {
  const other = new AbortController();
  const child = new LinkedAbortController(other.signal, AbortSignal.abort("early"), other.signal);
  expect([child.signal.reason, listenersOf(other)]).toEqual(["early", 0]);
});

test.for(["abort", "unlink"] as const)("LinkedAbortController: after %s its parent does not retain it", (method) => {
  const parent = new AbortController();
  new LinkedAbortController(parent.signal)[method]();
  expect([parent.signal.aborted, listenersOf(parent)]).toEqual([false, 0]);
});

test("LinkedAbortController: an abort while it is unlinked reaches it when it is linked again", () => {
  const parent = new AbortController();
  const child = new LinkedAbortController(parent.signal);
  child.unlink();
  parent.abort();
  expect(child.signal.aborted).toBe(false);
  child.link(parent.signal);
  expect(child.signal.aborted).toBe(true);
});
