import { addMs, createInstantMs, createLogIndex, type DatacenterId, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { DIGEST_GRACE_MS, DIGEST_STATEMENTS_AHEAD_MAX, DIGESTS_KEPT } from "../limits.ts";
import { DigestComparison } from "./digest-comparison.ts";

const NOW = createInstantMs(1000);
const AFTER_GRACE = addMs(NOW, DIGEST_GRACE_MS);
const VA = parseDatacenterId("us-a");
const VB = parseDatacenterId("us-b");
const VC = parseDatacenterId("us-c");
const LA = parseDatacenterId("asia-a");
const LB = parseDatacenterId("asia-b");
const VOTERS = [VA, VB, VC];

/** The digest at an index in the correct history, and in a diverged one. */
function right(index: number) {
  return { index: createLogIndex(index), digest: `a${index}`.padEnd(8, "0") };
}
function wrong(index: number) {
  return { index: createLogIndex(index), digest: `b${index}`.padEnd(8, "0") };
}

function watchAt(self: DatacenterId, lastIndex: number): DigestComparison {
  const watch = new DigestComparison({ self, applied: null });
  for (let index = 1; index <= lastIndex; index++) {
    watch.applied(right(index), NOW);
  }
  return watch;
}

test("DigestComparison: equal digests agree, even if reported at different times", () => {
  const watch = watchAt(VA, 10);
  watch.stated(VB, right(7), NOW);
  watch.stated(VC, right(10), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "agrees" });
});

test("DigestComparison: a voter that two others contradict has diverged, and the earliest index is named", () => {
  const watch = watchAt(VA, 10);
  watch.stated(VB, wrong(9), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "pending" });
  watch.stated(VC, wrong(8), NOW);
  expect(watch.verdict(VOTERS, NOW)).toMatchObject({
    kind: "diverged",
    index: 8,
    own: right(8).digest,
    others: [
      { datacenter: VC, index: 8, other: wrong(8).digest },
      { datacenter: VB, index: 9, other: wrong(9).digest },
    ],
  });
});

test("DigestComparison: a voter with one mismatch and one match is right, once the match is at that index or later", () => {
  const watch = watchAt(VA, 10);
  watch.stated(VC, right(5), NOW);
  watch.stated(VB, wrong(9), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "pending" });
  watch.stated(VC, right(9), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "agrees" });
});

test("DigestComparison: one against one decides nothing, however long it lasts", () => {
  const watch = watchAt(VA, 10);
  watch.stated(VB, wrong(9), NOW);
  expect(watch.verdict(VOTERS, addMs(AFTER_GRACE, -1))).toEqual({ kind: "pending" });
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toMatchObject({ kind: "suspect", index: 9 });
});

test("DigestComparison: a learner that a voter contradicts has diverged unless another voter agrees in time", () => {
  const watch = watchAt(LA, 10);
  watch.stated(VA, wrong(10), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "pending" });
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toMatchObject({ kind: "diverged", index: 10 });
});

test("DigestComparison: a sibling's mismatch makes a replica suspect until a voter resolves it", () => {
  const contradicted = () => {
    const watch = watchAt(LA, 10);
    watch.stated(LB, wrong(8), NOW);
    return watch;
  };
  expect(contradicted().verdict(VOTERS, AFTER_GRACE)).toMatchObject({ kind: "suspect", index: 8 });
  const supported = contradicted();
  supported.stated(VB, right(9), AFTER_GRACE);
  expect(supported.verdict(VOTERS, AFTER_GRACE)).toEqual({ kind: "agrees" });
  const refuted = contradicted();
  refuted.stated(VB, wrong(9), AFTER_GRACE);
  expect(refuted.verdict(VOTERS, addMs(AFTER_GRACE, DIGEST_GRACE_MS))).toMatchObject({ kind: "diverged", index: 8 });
});

test("DigestComparison: a digest ahead of apply is compared once its index is applied; only a few are kept", () => {
  const watch = watchAt(LA, 10);
  for (let index = 12; index < 12 + DIGEST_STATEMENTS_AHEAD_MAX; index++) {
    watch.stated(VA, right(index), NOW);
  }
  watch.stated(VA, wrong(40), NOW);
  watch.stated(VB, wrong(13), NOW);
  for (let index = 11; index <= 12; index++) {
    watch.applied(right(index), NOW);
  }
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toEqual({ kind: "agrees" });
  watch.applied(right(13), NOW);
  expect(watch.verdict(VOTERS, NOW)).toEqual({ kind: "pending" });
  for (let index = 14; index <= 41; index++) {
    watch.applied(right(index), NOW);
  }
  expect(watch.verdict([VA], AFTER_GRACE)).toEqual({ kind: "agrees" });
});

test("DigestComparison: a locally evicted index is not compared", () => {
  const watch = watchAt(VA, DIGESTS_KEPT + 5);
  watch.stated(VB, wrong(5), NOW);
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toEqual({ kind: "agrees" });
  watch.stated(VB, wrong(6), NOW);
  expect(watch.verdict(VOTERS, AFTER_GRACE).kind).toBe("suspect");
});

test("DigestComparison: a peer that agrees again was repaired, and its earlier mismatch is discarded", () => {
  const watch = watchAt(VA, 10);
  watch.stated(VB, wrong(5), NOW);
  watch.stated(VB, right(9), NOW);
  watch.stated(VB, wrong(6), NOW);
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toEqual({ kind: "agrees" });
});

test("DigestComparison: a replaced state starts afresh, from its own digest", () => {
  const watch = watchAt(LA, 10);
  watch.stated(VA, wrong(10), NOW);
  watch.reset(wrong(20));
  expect(watch.verdict(VOTERS, AFTER_GRACE)).toEqual({ kind: "agrees" });
  expect(watch.newest).toEqual(wrong(20));
  watch.stated(VA, right(20), NOW);
  expect(watch.verdict(VOTERS, AFTER_GRACE).kind).toBe("diverged");
});
