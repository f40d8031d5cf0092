import { expect, test } from "vitest";
import { FlowGroups } from "./flow-groups.ts";

const MESSAGE = { kind: "ship", from: "us-east4-a", to: "europe-west3-a" } as const;

function flowsOf(spanMs: number): readonly number[] {
  const groups = new FlowGroups();
  groups.spanMs = spanMs;
  for (let atMs = 0; atMs < 1_000; atMs += 1) {
    groups.add(MESSAGE, atMs, atMs + 44);
  }
  return groups.take().map(({ messages }) => messages);
}

test("FlowGroups: a higher speed gives fewer flows, and no message is missing", () => {
  expect(flowsOf(9)).toEqual(Array(100).fill(10));
  expect(flowsOf(499)).toEqual([500, 500]);
});

test("FlowGroups: lost messages form their own flow, and nothing is reported twice", () => {
  const groups = new FlowGroups();
  groups.add(MESSAGE, 0, 44);
  groups.add(MESSAGE, 1, null);
  expect(groups.take().map(({ arrivesAtMs }) => arrivesAtMs)).toEqual([44, null]);
  expect(groups.take()).toEqual([]);
});
