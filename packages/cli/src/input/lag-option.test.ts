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

test.each([
  ["2s", "expected a region and a duration"],
  ["Mumbai=11m", "to 10m"],
  ["Tokyo=2s", "no region"],
  ["Virginia=2s", "it is the primary region"],
])("--lag %s is refused", (text, message) => {
  expect(() => withLags(TOPOLOGY, parse(text))).toThrow(message);
});
