import { fc, test } from "@fast-check/vitest";
import { expect } from "vitest";
import { findLag, lagMsOf } from "./find-lag.ts";
import type { PointError } from "./point-errors.ts";
import type { SweepPoint } from "./sweep-point.ts";

const FAILED = { failures: [{ name: "check", detail: "", seeds: [2] }] };

function notFound(count: number): PointError {
  return { id: "404", failureId: "404", text: "", count, outOf: 100 };
}

function thrown(name: string, region = "east"): PointError {
  return { id: `${name} ${region}`, failureId: name, text: name, count: 1, outOf: 100 };
}

/** Most seeds pass at every point, which would satisfy the search for another setting. */
async function search(pointAt: (lagMs: number) => Partial<SweepPoint>) {
  const passing = { ok: true, saturated: false, seeds: [1, 2, 3], failures: [], errors: [], servingRegions: ["east"] };
  const found = await findLag({
    range: { low: 10, high: 10_000, kind: "duration" },
    regions: ["east"],
    run: async (lags) => lags.map((lag) => ({ ...passing, ...pointAt(lagMsOf(lag)) }) as SweepPoint),
  });
  return found?.lag;
}

/** Within 3% on the given side, or the next whole ms. */
function next(side: "below" | "from", edgeMs: number) {
  const gapMs = Math.max(1, 0.031 * edgeMs);
  return expect.toSatisfy((ms: number) =>
    side === "below" ? ms < edgeMs && ms >= edgeMs - gapMs : ms >= edgeMs && ms <= edgeMs + gapMs,
  );
}

test.prop([fc.integer({ min: 1, max: 10_000 }), fc.constantFrom(FAILED, { errors: [notFound(1)] })])(
  "findLag: brackets the lag from which one seed fails, or a new error occurs",
  async (edgeMs, failure) => {
    expect(await search((ms) => (ms >= edgeMs ? failure : {}))).toMatchObject({
      outcome: "fails_above",
      passesMs: next("below", edgeMs),
      failsMs: next("from", edgeMs),
    });
  },
);

test.prop([fc.integer({ min: 5, max: 3_000 }), fc.integer({ min: 25, max: 33 })])(
  "findLag: finds both ends of every range whose ends differ by a factor of 2.5",
  async (fromMs, tenths) => {
    const untilMs = Math.ceil((fromMs * tenths) / 10);
    expect(await search((ms) => (ms >= fromMs && ms < untilMs ? FAILED : {}))).toMatchObject({
      outcome: "fails_in_range",
      passesMs: next("below", fromMs),
      failsMs: next("from", fromMs),
      lastFailsMs: next("below", untilMs),
      passesAgainMs: next("from", untilMs),
    });
  },
);

test.prop([fc.array(fc.integer({ min: 110, max: 250 }), { minLength: 1, maxLength: 7 }), fc.boolean()])(
  "findLag: brackets each of the five lowest failures, also if each hides the one below it",
  async (percents, isHiding) => {
    // A hidden failure is certain to be found only if its range spans a factor of 2.5.
    const edgesMs = percents.map((_, i) =>
      Math.round(percents.slice(0, i).reduce((ms, percent) => ms * (isHiding ? 2.6 : percent / 100), 30)),
    );
    const found = await search((ms) => ({
      errors: edgesMs.flatMap((edgeMs, i) => (ms >= edgeMs ? thrown(`bug ${i}`) : [])).slice(isHiding ? -1 : 0),
    }));
    expect(found).toMatchObject({
      limits: edgesMs.slice(0, 5).map((edgeMs, i) => ({
        passesMs: next("below", edgeMs),
        failsMs: next("from", edgeMs),
        failures: [`bug ${i} (1 time)`],
      })),
      hasMoreFailures: edgesMs.length > 5,
    });
  },
);

test("findLag: a failure has one limit, although a second region meets it at a higher lag", async () => {
  const found = await search((ms) => ({
    errors: [...(ms >= 500 ? [thrown("bug")] : []), ...(ms >= 700 ? [thrown("bug", "west")] : [])],
  }));
  expect(found).toMatchObject({ limits: [{ failsMs: 500 }], hasMoreFailures: false });
});

test.each([
  ["two messages that recur have two limits", { message: "a", count: 9 }, { message: "b", count: 9 }, 2],
  ["a message that occurs once may contain an id", { message: "a", count: 1 }, { message: "b", count: 1 }, 1],
  ["a rare message that becomes frequent", { message: "a", count: 1 }, { message: "a", count: 9 }, 1],
  ["a count of several messages may include a later one", { message: null, count: 9 }, { message: "b", count: 9 }, 1],
] as const)("findLag: from one line, %s", async (_, lower, higher, limits) => {
  const found = await search((ms) => ({
    errors: ms < 100 ? [] : [{ ...thrown("line"), messages: [{ text: "", ...(ms < 900 ? lower : higher) }] }],
  }));
  expect(found).toHaveProperty("limits.length", limits);
});

test("findLag: an error that occurs without lag counts only if it becomes clearly more frequent", async () => {
  const rising = (count: number) => search((ms) => ({ errors: [notFound(ms >= 500 ? count : 60)] }));
  expect(await rising(66)).toMatchObject({ outcome: "passes" });
  expect(await rising(90)).toMatchObject({ outcome: "fails_above", failsMs: 500 });
});

test("findLag: tells a pass from a failure without lag, and from reads that met no delay", async () => {
  expect(await search(() => FAILED)).toEqual({ outcome: "fails_without_lag" });
  expect(await search(() => ({ servingRegions: ["west"] }))).toMatchObject({ outcome: "no_delayed_reads" });
});
