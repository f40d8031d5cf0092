import type { FaultRow } from "@kvorum/report";
import { expect, test } from "vitest";
import type { AvailabilitySample } from "../workload/probes/availability-probe.ts";
import { outagesFrom, samplesFromWrites, type TimedEvent, unobservedPeriodsOf } from "./outages.ts";

const EVERY_MS = 50;

/** A write every 50 ms that takes 2 ms; those marked "x" in the text failed after 100 ms. */
function samplesOf(text: string): readonly AvailabilitySample[] {
  return [...text].map((letter, i) => ({
    issuedAtMs: i * EVERY_MS,
    endedAtMs: i * EVERY_MS + (letter === "x" ? 100 : 2),
    code: letter === "x" ? "deadline_exceeded" : null,
  }));
}

function fault(atMs: number, fields: Partial<FaultRow> = {}): FaultRow {
  const nothing = { name: null, endedAtMs: null, detail: "", failure: null };
  return { atMs, kind: "kill", target: "us-east4-a", ...nothing, ...fields };
}

const NOTHING = { region: "us-east4", events: [], faults: [], unobserved: [] };
const ok = (count: number): string => ".".repeat(count);

test("outagesFrom: without a failed write there is none", () => {
  expect(outagesFrom(samplesOf(ok(20)), NOTHING)).toEqual([]);
});

test("outagesFrom: an outage goes from the issue of the first failed write to the first acknowledgement after it", () => {
  expect(outagesFrom(samplesOf(`..xxx${ok(20)}`), NOTHING)).toEqual([
    { region: "us-east4", atMs: 100, rtoMs: 152, detectMs: null, electMs: null, firstCommitMs: null, fault: null },
  ]);
});

test("outagesFrom: isolated successes do not split an outage, but a stable period does", () => {
  expect(outagesFrom(samplesOf(`.x.x..x.xx${ok(20)}`), NOTHING)).toMatchObject([{ atMs: 50, rtoMs: 452 }]);
  expect(outagesFrom(samplesOf(`.x${ok(12)}x${ok(12)}`), NOTHING)).toMatchObject([{ atMs: 50 }, { atMs: 700 }]);
});

test("outagesFrom: an outage that lasts to the end has no length", () => {
  expect(outagesFrom(samplesOf("..xxxxx"), NOTHING)).toMatchObject([{ atMs: 100, rtoMs: null, detectMs: null }]);
});

test("outagesFrom: the parts are those of the election, and add up", () => {
  const events: readonly TimedEvent[] = [
    { atMs: 40, name: "leadership_won" },
    { atMs: 180, name: "campaign_begun" },
    { atMs: 190, name: "campaign_begun" },
    { atMs: 210, name: "leadership_won" },
    { atMs: 900, name: "campaign_begun" },
  ];
  const [outage] = outagesFrom(samplesOf(`..xxx${ok(20)}`), { ...NOTHING, events });
  expect(outage).toMatchObject({ rtoMs: 152, detectMs: 80, electMs: 30, firstCommitMs: 42 });
});

test("outagesFrom: detection takes no time if a voter campaigned before the first write failed", () => {
  const events = [
    { atMs: 90, name: "campaign_begun" },
    { atMs: 120, name: "leadership_won" },
  ];
  const [outage] = outagesFrom(samplesOf(`..xxx${ok(20)}`), { ...NOTHING, events });
  expect(outage).toMatchObject({ detectMs: 0, electMs: 20, firstCommitMs: 132 });
});

test("outagesFrom: it is attributed to the fault injected between the last successful write and the end of the failed one", () => {
  const faults = [fault(20), fault(150, { name: "crash" }), fault(160, { failure: "no_leader" }), fault(400)];
  const [outage] = outagesFrom(samplesOf(`..xxx${ok(20)}`), { ...NOTHING, faults });
  expect(outage?.fault).toBe("crash");
});

test("outagesFrom: of two faults the first is the cause, since the second found the cluster down already", () => {
  const faults = [fault(110, { name: "cut" }), fault(180, { name: "kill" })];
  expect(outagesFrom(samplesOf(`..xxx${ok(20)}`), { ...NOTHING, faults })[0]?.fault).toBe("cut");
});

test("outagesFrom: a forced failover's election ends when the new epoch has a leader, not when the epoch begins", () => {
  const events = [
    { atMs: 120, name: "epoch_claim" },
    { atMs: 150, name: "epoch_begun" },
    { atMs: 230, name: "leadership_won" },
  ];
  const [outage] = outagesFrom(samplesOf(`..xxx${ok(20)}`), { ...NOTHING, events });
  expect(outage).toMatchObject({ detectMs: 20, electMs: 110, firstCommitMs: 22 });
});

test("outagesFrom: a fault that was over long before is not the cause", () => {
  const late = samplesOf(`${ok(500)}x${ok(20)}`);
  expect(outagesFrom(late, { ...NOTHING, faults: [fault(0, { endedAtMs: 1_000 })] })[0]?.fault).toBeNull();
  expect(outagesFrom(late, { ...NOTHING, faults: [fault(0)] })[0]?.fault).toBe("kill us-east4-a");
});

test.for([
  { what: "an election", code: null, pauseMs: 800, events: [{ atMs: 1_700, name: "leadership_won" }], rtoMs: [800] },
  { what: "a crash", code: null, pauseMs: 800, faults: [fault(990)], rtoMs: [800] },
  { what: "nothing", code: null, pauseMs: 3_000, rtoMs: [] },
  { what: "a failure in a long pause", code: "outcome_unknown", pauseMs: 3_000, rtoMs: [3_000] },
  { what: "a failure in a short pause", code: "outcome_unknown", pauseMs: 800, rtoMs: [] },
] as const)(
  "samplesFromWrites: a waiting write and $what give the outages $rtoMs",
  ({ code, pauseMs, rtoMs, ...rest }) => {
    const writes = [
      { issuedAtMs: 900, endedAtMs: 902, code: null },
      { issuedAtMs: 1_000, endedAtMs: 1_000 + pauseMs, code },
      { issuedAtMs: 998 + pauseMs, endedAtMs: 1_000 + pauseMs, code: null },
    ];
    const context = { ...NOTHING, ...rest };
    const outages = outagesFrom(samplesFromWrites(writes, context, 100), context);
    expect(outages.map((outage) => [outage.atMs, outage.rtoMs])).toEqual(rtoMs.map((ms) => [1_000, ms]));
  },
);

test("outages: a failure that began before a slow success was acknowledged belongs to the same outage", () => {
  const samples = [
    { issuedAtMs: 0, endedAtMs: 500, code: "deadline_exceeded" },
    { issuedAtMs: 1_100, endedAtMs: 1_730, code: null },
    { issuedAtMs: 1_710, endedAtMs: 2_210, code: "deadline_exceeded" },
    { issuedAtMs: 1_735, endedAtMs: 1_870, code: null },
  ] as const;
  expect(outagesFrom(samples, NOTHING)).toMatchObject([{ atMs: 0, rtoMs: 1_870 }]);
});

test.for([
  { what: "without a pause is exact", issuedAtMs: [1_900, 2_100, 7_000, 11_900], bounds: undefined },
  { what: "after a pause may have begun in it", issuedAtMs: [0, 6_000, 10_900], bounds: [6_000, 11_990] },
  { what: "before a pause may have ended in it", issuedAtMs: [1_900, 2_100, 30_000], bounds: [5_010, 27_910] },
  { what: "that no write follows has no upper bound", issuedAtMs: [1_900, 2_100], bounds: [5_000, null] },
])("outages: an outage $what", ({ issuedAtMs, bounds }) => {
  // The cluster is down from 2 s to 12 s. A write takes 10 ms, and waits for up to 5 s.
  const writes = issuedAtMs.map((atMs) => {
    const ackedAtMs = atMs >= 2_000 && atMs < 12_000 ? 12_000 : atMs + 10;
    const code = ackedAtMs > atMs + 5_000 ? ("deadline_exceeded" as const) : null;
    return { issuedAtMs: atMs, endedAtMs: Math.min(ackedAtMs, atMs + 5_000), code };
  });
  const context = { ...NOTHING, faults: [fault(2_000)], unobserved: unobservedPeriodsOf(writes, 40_000) };
  const outages = outagesFrom(samplesFromWrites(writes, context, 100), context);
  expect(outages.map(({ unmeasured }) => unmeasured?.bounds.rtoMs)).toEqual([bounds]);
});
