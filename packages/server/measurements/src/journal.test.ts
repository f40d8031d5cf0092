import { createEpoch, createInstantMs, createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { Journal } from "./journal.ts";
import { JOURNAL_BYTES_MAX, JOURNAL_RECORD_BYTES, JOURNAL_UNREAD_BYTES_MAX } from "./limits.ts";

function open(openedAtMs = 1) {
  const journal = new Journal({ now: () => createInstantMs(openedAtMs) });
  let index = 0;
  const apply = (count: number) => {
    for (let i = 0; i < count; i++) {
      journal.step(
        "applied",
        { epoch: createEpoch(0), index: createLogIndex(++index) },
        { isLearner: true, atMs: index },
      );
    }
  };
  return { journal, apply };
}

const indexesOf = ({ steps }: ReturnType<Journal["page"]>) => steps.map(({ index }) => index);

test("Journal: a reader gets the current position, then every step once, in pages", () => {
  const { journal, apply } = open();
  apply(5);
  let page = journal.page(null);
  const indexes = indexesOf(page);
  apply(10_000);
  do {
    page = journal.page(page.next);
    expect(page.isContinuous).toBe(true);
    indexes.push(...indexesOf(page));
  } while (page.hasMore);
  expect(indexes).toEqual(Array.from({ length: 10_001 }, (_, i) => 5 + i));
});

test("Journal: a page whose response was lost is read again", () => {
  const { journal, apply } = open();
  const { next } = journal.page(null);
  apply(2);
  journal.page(next);
  apply(1);
  expect(indexesOf(journal.page(next))).toEqual([1, 2, 3]);
});

test("Journal: overflow, or another reader, shows as a gap", () => {
  const { journal, apply } = open();
  const first = journal.page(null);
  const count = Math.ceil(JOURNAL_BYTES_MAX / JOURNAL_RECORD_BYTES) + 10;
  apply(count);
  const second = journal.page(first.next);
  expect([second.isContinuous, indexesOf(second)]).toEqual([false, [count]]);
  journal.page(null);
  expect(journal.page(second.next).isContinuous).toBe(false);
});

test("Journal: a restarted node keeps its first steps for the reader of its predecessor, but not for long", () => {
  const { next } = open(1).journal.page(null);
  const [early, late] = [open(2), open(3)];
  early.apply(3);
  late.apply(2 * Math.ceil(JOURNAL_UNREAD_BYTES_MAX / JOURNAL_RECORD_BYTES));
  const pages = [early, late].map(({ journal }) => journal.page(next));
  expect(pages.map(({ isContinuous, steps }) => [isContinuous, steps.length])).toEqual([
    [false, 3],
    [false, 1],
  ]);
});
