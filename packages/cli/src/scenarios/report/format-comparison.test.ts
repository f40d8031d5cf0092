import type { Comparison } from "@kvorum/report";
import { expect, test } from "vitest";
import { createPaint } from "../../output/paint.ts";
import { formatComparison } from "./format-comparison.ts";

type Metric = Comparison["figures"][number];

const SAME = { a: 50, b: 50, ratio: 1, beyondNoise: false };

function changed(a: number, b: number) {
  return { a, b, ratio: b / a, beyondNoise: true };
}

function metric(figure: string, fields: Partial<Metric>): Metric {
  const counts = { countA: 100, countB: 100, failedA: [], failedB: [] };
  return { region: "asia-southeast1", figure, ...counts, p50: SAME, p99: SAME, distance: null, ...fields };
}

function textOf(fields: Partial<Comparison>, { details = false } = {}): string {
  const empty = { cautions: [], figures: [], shares: [], events: [], checksChanged: [] };
  const verdicts = { a: "passed", b: "passed" } as const;
  return formatComparison({ ...empty, verdicts, isDifferent: true, ...fields }, createPaint(false), { details });
}

test("formatComparison: says what changed and by how much: failures first, then the largest change", () => {
  const text = textOf({
    figures: [
      metric("strongReadMs", {}),
      metric("shipLagMs", { p50: changed(110, 298) }),
      metric("writeMs", { p99: changed(90, 60) }),
      metric("listMs", { distance: { ks: 0.3, wassersteinMs: 12, beyondNoise: true } }),
      metric("sign in functionMs", { p50: changed(400, 300), p99: changed(500, 900) }),
      metric("replicationLagMs", { p50: changed(111, 299) }),
    ],
    shares: [
      { region: "us-east4", share: "stale reads", ...SAME },
      { region: "us-east4", share: "failed operations", ...changed(0.125, 0.25) },
    ],
  });
  expect(text.split("\n\n")[0]?.split("\n")).toEqual([
    "Failed operations in Virginia rose from 12.5% to 25.0%.",
    "Replication lag in Singapore rose from 111 ms to 299 ms.",
    "Latency of sign in in Singapore fell from 400 ms to 300 ms; p99 rose from 500 ms to 900 ms.",
    "Write latency in Singapore fell from 90.0 ms to 60.0 ms at p99.",
    "List latency in Singapore shifted by 12.0 ms on average, although p50 and p99 are within noise.",
    "The details have 1 more changed metric.",
  ]);
});

test("formatComparison: opens with a detail metric or a check if nothing else changed", () => {
  expect(textOf({ figures: [metric("shipLagMs", { p50: changed(110, 298) })] })).toMatch(/^Ship lag in Singapore rose/);
  const check = { name: "bank: balanced", ok: true, detail: "" };
  const checksChanged = [{ name: check.name, a: check, b: { ...check, ok: false } }];
  expect(textOf({ checksChanged })).toMatch(/^bank: balanced: ✓ → ✗\n/);
});

test("formatComparison: a percentile among failed operations has no value and no ratio", () => {
  const figures = [
    metric("writeMs", { countB: 90, failedB: ["p99"], p99: changed(50, 5_000) }),
    metric("listMs", { countB: 0, failedB: ["p50", "p99"], p50: null, p99: null }),
  ];
  const text = textOf({ figures }, { details: true });
  expect(text).toContain("List latency in Singapore has no value in B, where every operation failed.");
  expect(text).toContain("Write latency in Singapore went from 50.0 ms to failing at p99.");
  expect(text).toMatch(/writeMs .* 50.0 ms → 50.0 ms +1.00 +50.0 ms → failed +– ≠/);
  expect(text).toMatch(/listMs .* failed in B +failed in B/);
});
