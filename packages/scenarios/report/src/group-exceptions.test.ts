import { expect, test } from "vitest";
import { groupExceptions } from "./group-exceptions.ts";

/** Each letter is one exception's message. In the result, `+` marks a count that includes other messages. */
test.for([
  ["one message", "aaa", "a3"],
  ["two messages that recur", "abbab", "a2 b3"],
  ["a rare message beside a frequent one", "abbb", "a1 b3"],
  ["messages that never recur", "abcd", "a4+"],
  ["more recurring messages than the limit", "aabbbcccdddee", "a4+ b3 c3 d3"],
])("groupExceptions: %s", ([, messages = "", expected]) => {
  const groups = groupExceptions([...messages].map((text) => ({ kind: "Error", place: "a.ts:1", text, count: 1 })));
  const texts = groups.map(({ total }) => `${total.text}${total.count}${total.hasOtherTexts ? "+" : ""}`);
  expect(texts.join(" ")).toBe(expected);
});

test("groupExceptions: a count of several messages is not added to that of its first one", () => {
  const error = { kind: "Error", place: "a.ts:1", text: "got 404" };
  const all = [
    { ...error, count: 5 },
    { ...error, count: 7, hasOtherTexts: true as const },
    { ...error, count: 2, place: "a.ts:2" },
  ];
  expect(groupExceptions(all).map(({ total }) => total)).toEqual(all);
});
