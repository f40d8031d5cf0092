import { expect, test } from "vitest";
import { prefixExpiryOption } from "./prefix-expiry-option.ts";

function parse(...words: readonly string[]): unknown {
  return words.reduce<unknown>((before, word) => prefixExpiryOption().parseArg?.(word, before), undefined);
}

test("--expire-in: takes prefixes as JSON or as the summary prints them, and they may contain =", () => {
  expect(parse('["a=b",1]=1h', "[ 'session' ]=30d")).toEqual([
    { prefix: ["a=b", 1], durationMs: 3_600_000 },
    { prefix: ["session"], durationMs: 30 * 86_400_000 },
  ]);
});

test("--expire-in: none is an answer without prefixes", () => {
  expect([parse(), parse("none")]).toEqual([undefined, []]);
});

test.for([
  ["none", '["a"]=1d'],
  ['["a"]=1d', "none"],
  ["30d"],
  ['["a"]=30'],
  ['["a"]=0s'],
  ['["a"=1d'],
  ['["a"]=1d', "[ 'a' ]=2d"],
])("--expire-in: %j is a usage error", (words) => {
  expect(() => parse(...words)).toThrow(expect.objectContaining({ code: "commander.invalidArgument" }));
});
