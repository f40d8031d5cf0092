import { expect, test } from "vitest";
import type { ActionRecord } from "../model.ts";
import { readRecord, versionOf, versionstampOf, writeRecord } from "../testing/action-records.ts";
import { labelOfRead, labelOfValue, labelOfWatched, labelOfWrite } from "./data-labels.ts";

/** Epoch 1 began at index 10. */
const LOST = [{ after: versionstampOf({ index: 9 }), until: versionstampOf({ index: 2 ** 40 }) }];
const KEPT = versionOf("kept", { index: 5 });
const DISCARDED = versionOf("discarded", { index: 12 });
const LATER = versionOf("later", { epoch: 1, index: 11 });

test.for([
  ["the leader's version", KEPT, KEPT, "current"],
  ["an earlier version", KEPT, LATER, "stale"],
  ["a version of the lost branch", DISCARDED, KEPT, "lost"],
  ["a version of the lost branch, without a leader", DISCARDED, null, "lost"],
  ["any other version, without a leader", KEPT, null, "unknown"],
  ["a version that only the lost branch confirmed", KEPT, DISCARDED, "unknown"],
  ["a version after the leader's answer", LATER, KEPT, "unknown"],
  ["a key that the leader lacks too", versionOf(null, { index: 3 }), versionOf(null, { index: 8 }), "current"],
  ["a key before its first write", versionOf(null, { index: 3 }), KEPT, "stale"],
  ["a key that has been deleted", KEPT, versionOf(null, { index: 8 }), "stale"],
  ["a deletion of the lost branch", versionOf(null, { index: 12 }), KEPT, "lost"],
] as const)("value: %s", ([, seen, latest, label]) => {
  expect(labelOfValue(seen, { known: latest === null ? [] : [latest], latest, lost: LOST })).toBe(label);
});

test("read: an acknowledged write makes it stale without a leader, unless that write came after the answer", () => {
  const read = readRecord(KEPT, 1_000);
  const labelWith = (write: ActionRecord) => labelOfRead(read, { records: [write, read], lost: [] });
  expect(labelWith(writeRecord(LATER, 900))).toEqual({ label: "stale", missed: { ...LATER, committedAtMs: 900 } });
  expect(labelWith(writeRecord(LATER, 1_100))).toEqual({ label: "unknown", missed: null });
});

test("read: the leader's answer shows a write of another client, if its commit time is known", () => {
  const labelWith = (committedAtMs: number | null) =>
    labelOfRead({ ...readRecord(KEPT, 1_000), latest: { ...LATER, committedAtMs } }, { records: [], lost: [] })?.label;
  expect([900, 1_100, null].map(labelWith)).toEqual(["stale", "unknown", "unknown"]);
});

test("watched key: a write after the poll does not make its values stale", () => {
  const watched = { key: "cart", keyId: "cart", askedAtMs: 1_000, values: [], latest: KEPT };
  const labelWith = (atMs: number) => labelOfWatched(KEPT, watched, { records: [writeRecord(LATER, atMs)], lost: [] });
  expect([900, 1_100].map(labelWith)).toEqual(["stale", "current"]);
});

test("write: only a refusal is a failure", () => {
  const failed = (code: string): ActionRecord => ({
    ...writeRecord(KEPT, 5),
    ended: { atMs: 5, tookMs: 2, outcome: { kind: "failed", code, message: "" } },
  });
  const writes = [writeRecord(KEPT, 5), writeRecord(DISCARDED, 5), ...["outcome_unknown", "no_leader"].map(failed)];
  expect(writes.map((write) => labelOfWrite(write, { lost: LOST }))).toEqual(["saved", "lost", "unknown", "failed"]);
});
