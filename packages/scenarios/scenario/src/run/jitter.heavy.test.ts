import { expect, test } from "vitest";
import { runText } from "../testing/run-text.ts";

const SCENARIO = `
name: jitter
duration: 2s
workloads: [{ kind: kv, clientRegion: us-east4, ratePerSecond: 20, mix: { write: 100 }, keys: { count: 10 } }]
`;

test.for([4, 100, 1_000])("a correct run passes every check with a jitter of %i ms", async (jitterMs) => {
  const { checks, links } = await runText(SCENARIO, { extends: "deploy", profile: { jitterMs } });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(new Set(links.map((link) => link.jitterMs))).toEqual(new Set([undefined, jitterMs]));
});
