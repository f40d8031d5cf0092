import { expect, test } from "vitest";
import { readRecord, versionOf, writeRecord } from "../testing/action-records.ts";
import { TOPOLOGY } from "../testing/staged-updates.ts";
import { answerText } from "./answer-text.ts";

const V1 = versionOf("v1", { index: 1 });

test("answer: a stale one shows the missed write, its commit time, and the time of the read alone", () => {
  const records = [writeRecord(versionOf("v2", { index: 2 }), 914)];
  expect(answerText(readRecord(V1, 1_000), { records, lost: [] }, TOPOLOGY)).toMatchObject({
    label: "stale",
    headline: "Read in 1.2 ms",
    value: "v1",
    warning: { text: "It missed v2, committed 86 ms before this answer." },
  });
});

test("answer: shows the serving node and the age of its state", () => {
  const agesMs = [0, 40, null];
  expect(
    agesMs.map((ageMs) => answerText(readRecord(V1, 1_000, ageMs), { records: [], lost: [] }, TOPOLOGY).line),
  ).toEqual([
    "asia-southeast1-a in Singapore answered. It had every acknowledged commit.",
    "asia-southeast1-a in Singapore answered. Its data was at most 40 ms old.",
    "asia-southeast1-a in Singapore answered. Its replication lag was unknown.",
  ]);
});
