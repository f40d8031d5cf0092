import { mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { findTraceContext, traceparentOf } from "./trace-context.ts";

const [TRACE, SPAN] = ["ab".repeat(16), "cd".repeat(8)];

test.each([`00-${TRACE}-${SPAN}-01`, `07-${TRACE}-${SPAN}-01-more`])("traceparent: %s is parsed", (text) => {
  expect(traceparentOf(mustExist(findTraceContext(text), text))).toBe(`00-${TRACE}-${SPAN}-01`);
});

test.each([
  undefined,
  `ff-${TRACE}-${SPAN}-01`,
  `00-${TRACE}-${SPAN}-01-more`,
  `00-${TRACE.toUpperCase()}-${SPAN}-01`,
  `00-${"0".repeat(32)}-${SPAN}-01`,
  `00-${TRACE}-${"0".repeat(16)}-01`,
])("traceparent: %s is none", (text) => {
  expect(findTraceContext(text)).toBeUndefined();
});
