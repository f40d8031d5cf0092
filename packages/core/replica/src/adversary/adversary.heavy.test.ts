import { createEpoch, createInstantMs, createLogIndex, type InstantMs } from "@kvorum/base";
import { expect, test } from "vitest";
import { HELD_BACK_BYTES_MAX, HELD_BACK_ENTRIES_MAX } from "../limits.ts";
import type { EntryWrites } from "../observer.ts";
import { Adversary } from "./adversary.ts";

const BOUND_MS = 100;
const UNKNOWN = createInstantMs(Number.NaN);
const at = createInstantMs;
const APPLIED_AT_MS = at(60);

function adversary(): Adversary {
  const on = new Adversary();
  on.configure(BOUND_MS);
  return on;
}

function writes(index: number, commitAtMs: InstantMs): EntryWrites {
  const epoch = createEpoch(0);
  return { epoch, index: createLogIndex(index), commands: [], writtenKeys: [], droppedDatabases: [], commitAtMs };
}

function apply(
  held: Adversary,
  index: number,
  commitAtMs: InstantMs,
  { unreportedAtMs, sizeBytes = 1 }: { readonly unreportedAtMs?: InstantMs; readonly sizeBytes?: number } = {},
): void {
  const position = { epoch: createEpoch(0), index: createLogIndex(index - 1) };
  held.applied({ position, rows: [], sizeBytes }, writes(index, commitAtMs), {
    previousAsOfMs: createInstantMs(Number.NaN),
    appliedAtMs: unreportedAtMs ?? APPLIED_AT_MS,
    isCommitTimePending: unreportedAtMs !== undefined,
  });
}

function shown(entries: readonly EntryWrites[]): readonly number[] {
  return entries.map(({ index }) => index);
}

test("Adversary: an entry is due at the wake-up time, regardless of rounding", () => {
  const held = adversary();
  apply(held, 1, at(0.1 + 0.2));
  expect(shown(held.advance(at(held.wakeAtMs)))).toEqual([1]);
  expect(held.wakeAtMs).toBe(Number.POSITIVE_INFINITY);
});

test("Adversary: an entry with a pending commit time is held from its apply time, then from its commit time", () => {
  const held = adversary();
  apply(held, 1, UNKNOWN, { unreportedAtMs: at(50) });
  apply(held, 2, UNKNOWN, { unreportedAtMs: at(51) });
  expect(held.wakeAtMs).toBe(150);
  held.told(writes(1, at(20)));
  expect([held.wakeAtMs, held.view?.missed[0]?.commitAtMs]).toEqual([120, 20]);
  held.told(writes(2, UNKNOWN));
  expect(shown(held.advance(at(120)))).toEqual([1, 2]);
});

test("Adversary: regardless of the leader's clock, an entry is held for at most the bound after it was applied", () => {
  const held = adversary();
  apply(held, 1, at(1_000_000));
  expect(held.wakeAtMs).toBe(160);
});

test("Adversary: entries over the limit are shown early, oldest first", () => {
  const held = adversary();
  apply(held, 1, at(10), { sizeBytes: HELD_BACK_BYTES_MAX });
  apply(held, 2, at(10), { sizeBytes: 1 });
  expect(shown(held.advance(at(10)))).toEqual([1]);
  const many = adversary();
  for (let index = 1; index <= HELD_BACK_ENTRIES_MAX + 2; index++) {
    apply(many, index, at(10));
  }
  expect(shown(many.advance(at(10)))).toEqual([1, 2]);
});

test("Adversary: disabling it shows everything at the next iteration, and so does replacing the state", () => {
  const held = adversary();
  apply(held, 1, at(10));
  held.configure(null);
  expect(shown(held.advance(at(11)))).toEqual([1]);
  held.configure(BOUND_MS);
  apply(held, 2, at(12));
  held.stateReplaced();
  expect([held.view, shown(held.advance(at(13)))]).toEqual([null, []]);
});
