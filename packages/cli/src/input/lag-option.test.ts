import { topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";
import { type Lags, lagOption, withLags } from "./lag-option.ts";

const TOPOLOGY = topologyFrom("us-east-1,eu-west-1,ap-south-1");

function parse(...texts: readonly string[]): Lags {
  return texts.reduce<Lags>((before, text) => lagOption().parseArg?.(text, before) ?? [], []);
}

test("--lag: sets the named regions, keeps the others, and 0 leaves no trace", () => {
  const late = withLags(withLags(TOPOLOGY, parse("Mumbai=2s")), parse("eu-west-1=10m"));
  expect(late.regions.map((it) => it.replicationDelayMs)).toEqual([undefined, 600_000, 2_000]);
  expect(withLags(late, parse("Mumbai=0", "Ireland=0"))).toStrictEqual(TOPOLOGY);
});

test("--lag: without a region it delays all but the primary, and a named region wins in any order", () => {
  const delaysOf = (...texts: string[]) =>
    withLags(TOPOLOGY, parse(...texts)).regions.map((it) => it.replicationDelayMs);
  expect(delaysOf("2s")).toEqual([undefined, 2_000, 2_000]);
  expect(delaysOf("Ireland=0", "2s")).toEqual([undefined, undefined, 2_000]);
  expect(delaysOf("Mumbai=1s", "ap-south-1=2s", "Mumbai=3s")).toEqual([undefined, undefined, 3_000]);
  expect(withLags(withLags(TOPOLOGY, parse("Mumbai=2s")), parse("0"))).toStrictEqual(TOPOLOGY);
});

test.each([
  ["Mumbai", "a region and a duration"],
  ["Mumbai=", "a region and a duration"],
  ["Mumbai=11m", "to 10m"],
  ["Tokyo=2s", 'no region "Tokyo"'],
  ["Virginia=2s", "it is the primary region"],
])("--lag %s is refused", (text, message) => {
  expect(() => withLags(TOPOLOGY, parse(text))).toThrow(message);
});
