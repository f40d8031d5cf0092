import { createInstantMs, createLogIndex } from "@kvorum/base";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { AGE_PROOFS_PENDING_MAX } from "../limits.ts";
import { StateAge, TimestampEcho } from "./state-age.ts";

const ms = createInstantMs;
const at = createLogIndex;

function answer(echoMs: number, completeAgeMs: number, commitIndex: number) {
  return { echoMs: ms(echoMs), completeAgeMs, commitIndex: at(commitIndex) };
}

function asking(...askedAtMs: readonly number[]): StateAge {
  const age = new StateAge({ clockDriftShareMax: 0 });
  for (const instant of askedAtMs) {
    age.asked(ms(instant));
  }
  return age;
}

test("StateAge: nothing is proven before a response's commit index is applied", () => {
  const age = asking(100);
  expect(age.provenAsOfMs(at(5))).toBeNaN();
  age.answered(answer(100, 20, 7));
  expect(age.provenAsOfMs(at(6))).toBeNaN();
  expect(age.knownAsOfMs(at(7))).toBe(80);
  expect(age.knownAsOfMs(at(6))).toBeNaN();
  expect(age.provenAsOfMs(at(7))).toBe(80);
});

test("StateAge: the proven instant follows the applied index, and never decreases", () => {
  const age = asking(100, 300);
  age.answered(answer(100, 0, 10));
  age.answered(answer(200, 0, 20));
  age.answered(answer(150, 0, 21));
  age.answered(answer(300, 0, 30));
  expect([9, 10, 25, 30, 31].map((index) => age.provenAsOfMs(at(index)))).toEqual([Number.NaN, 100, 200, 300, 300]);
});

test("StateAge: a later proof at a lower index supersedes the earlier one", () => {
  const age = asking(100, 200);
  age.answered(answer(100, 0, 50));
  age.answered(answer(200, 0, 40));
  expect(age.provenAsOfMs(at(40))).toBe(200);
});

test("StateAge: an echo from before a restart proves nothing, nor does a source of unknown age", () => {
  const age = asking(100, 200);
  age.answered(answer(99, 0, 1));
  age.answered(answer(201, 0, 1));
  age.answered(answer(Number.NaN, 0, 1));
  age.answered(answer(150, Number.NaN, 1));
  age.answered(answer(150, -101, 1));
  expect(age.provenAsOfMs(at(1))).toBeNaN();
});

test("StateAge: a duration measured by another clock is scaled up by the drift", () => {
  const age = new StateAge({ clockDriftShareMax: 0.05 });
  age.asked(ms(1000));
  age.answered(answer(1000, 100, 1));
  expect(age.provenAsOfMs(at(1))).toBe(895);
  age.answered(answer(1000, -100, 1));
  expect(age.provenAsOfMs(at(1))).toBe(1095);
});

test("StateAge: a lagging learner keeps its oldest proofs and the newest, so that it knows its age during and after catch-up", () => {
  const age = asking(0, 10_000);
  for (let i = 1; i <= AGE_PROOFS_PENDING_MAX + 50; i++) {
    age.answered(answer(i, 0, 10 * i));
  }
  expect(age.provenAsOfMs(at(10))).toBe(1);
  expect(age.provenAsOfMs(at(10_000_000))).toBe(AGE_PROOFS_PENDING_MAX + 50);
});

test("StateAge: after a reset nothing is proven, and old echoes are invalid", () => {
  const age = asking(100);
  age.answered(answer(100, 0, 1));
  age.reset();
  age.answered(answer(100, 0, 1));
  expect(age.provenAsOfMs(at(1))).toBeNaN();
});

test("TimestampEcho: returns the latest timestamp and the age of the source's knowledge on its receipt", () => {
  const echo = new TimestampEcho();
  expect(echo.answer(ms(5))).toEqual({ echoMs: Number.NaN, completeAgeMs: Number.NaN });
  echo.received(ms(7000), ms(100));
  echo.received(ms(7100), ms(200));
  expect(echo.answer(ms(150))).toEqual({ echoMs: 7100, completeAgeMs: 50 });
  expect(echo.answer(ms(260))).toEqual({ echoMs: 7100, completeAgeMs: -60 });
  expect(echo.answer(ms(900))).toEqual({ echoMs: 7100, completeAgeMs: -100 });
  expect(echo.answer(ms(Number.NaN)).completeAgeMs).toBeNaN();
});

interface Round {
  readonly isConfirmed: boolean;
  /** One-way delays: learner to relay, relay to leader, leader to relay, relay to learner. */
  readonly delaysMs: readonly [number, number, number, number];
}

/** Clocks with arbitrary offsets that run up to 2 % fast or slow. */
const clock = fc
  .record({ offset: fc.integer({ min: -1e6, max: 1e6 }), drift: fc.double({ min: -0.02, max: 0.02, noNaN: true }) })
  .map(
    ({ offset, drift }) =>
      (realMs: number) =>
        ms(offset + realMs * (1 + drift)),
  );
/** Rounding tolerance for floating-point sums of a few delays and instants up to 1e6 ms. */
const ROUNDING_MS = 1e-6;
const delayMs = fc.double({ min: 0, max: 500, noNaN: true });
const round: fc.Arbitrary<Round> = fc.record({
  isConfirmed: fc.boolean(),
  delaysMs: fc.tuple(delayMs, delayMs, delayMs, delayMs),
});

test("StateAge: over any delays, offsets and allowed drifts, and over a relay, no commit before the proven instant is missing", async () => {
  await fc.assert(
    fc.property(fc.tuple(clock, clock, clock), fc.array(round), ([leaderAt, relayAt, learnerAt], rounds) => {
      // Two rates within 2 % of real time differ by at most 0.04 / 0.98.
      const options = { clockDriftShareMax: 0.041 };
      const [relay, learner] = [new StateAge(options), new StateAge(options)];
      const [leaderEcho, relayEcho] = [new TimestampEcho(), new TimestampEcho()];
      let realMs = 0;
      // One commit is acknowledged per ms of real time, index n at n ms. The leader knows those up to its last
      // leadership confirmation: later ones may have been acknowledged without its knowledge.
      let confirmed = { commitIndex: at(0), asOfMs: leaderAt(0) };
      for (const { isConfirmed, delaysMs } of rounds) {
        confirmed = isConfirmed ? { commitIndex: at(Math.floor(realMs)), asOfMs: leaderAt(realMs) } : confirmed;
        const [relayStamp, learnerStamp] = [relayAt(realMs), learnerAt(realMs)];
        relay.asked(relayStamp);
        learner.asked(learnerStamp);
        realMs += delaysMs[0];
        relayEcho.received(learnerStamp, relayAt(realMs));
        realMs += delaysMs[1];
        leaderEcho.received(relayStamp, leaderAt(realMs));
        const { commitIndex } = confirmed;
        const answer = { ...leaderEcho.answer(confirmed.asOfMs), commitIndex };
        realMs += delaysMs[2];
        relay.answered(answer);
        learner.answered({ ...relayEcho.answer(relay.knownAsOfMs(commitIndex)), commitIndex });
        realMs += delaysMs[3];
        const tooMuchMs = learner.provenAsOfMs(commitIndex) - learnerAt(commitIndex + 1);
        expect(Number.isNaN(tooMuchMs) || tooMuchMs < ROUNDING_MS).toBe(true);
      }
    }),
  );
});
