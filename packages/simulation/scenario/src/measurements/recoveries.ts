// What each fault cost each region: how long it took to catch up, and how far it was behind until then.
import type { Region } from "@kvorum/base";
import { CAUGHT_UP_MARGIN_MS, FELL_BEHIND_MS } from "../limits.ts";
import type { FaultRow, Recovery } from "../report/trace-schema.ts";
import { peakExposureOf, roundMs } from "./exposure.ts";
import type { ReplicaRecord } from "./replica-record.ts";
import type { RunRecord } from "./run-record.ts";

/** On virtual time a wiped replica is empty in the instant in which its fault ends. Covers rounding, in ms. */
const SAME_INSTANT_MS = 0.001;

/** @param rttMs the configured round trip between two regions */
export function recoveriesOf(
  record: RunRecord,
  faults: readonly FaultRow[],
  rttMs: (a: Region, b: Region) => number,
): readonly Recovery[] {
  const { history, originAtMs, loadEndMs, endMs } = record;
  const byRegion = [...Map.groupBy(record.replicas, ({ region }) => region)];
  return [...faults.entries()]
    .filter(([, { failure }]) => failure === null)
    .flatMap(([fault, { name, atMs, endedAtMs }]) =>
      byRegion.map(([region, replicas]): Recovery => {
        const fromMs = originAtMs + atMs;
        const healedAtMs = Math.min(originAtMs + (endedAtMs ?? Infinity), endMs);
        const normalMs = rttMs(history.primaryRegionAt(healedAtMs), region) + CAUGHT_UP_MARGIN_MS;
        const caughtUpAtMs = Math.max(
          ...replicas.map((replica) => findCaughtUp(record, replica, healedAtMs, normalMs)),
        );
        const toMs = Math.min(caughtUpAtMs, endMs);
        const peakLagMs = roundMs(Math.max(...replicas.map((replica) => peakLagMsOf(record, replica, fromMs, toMs))));
        return {
          fault,
          name,
          region,
          // A backlog drains faster once the load has ended, so a later catch-up would understate the time.
          catchUpMs: caughtUpAtMs <= Math.max(healedAtMs, loadEndMs) ? roundMs(caughtUpAtMs - healedAtMs) : null,
          peakLagMs,
          fellBehind: peakLagMs > normalMs + FELL_BEHIND_MS,
          peakExposure: peakExposureOf(record, region, fromMs, toMs),
          neededSnapshot: replicas.some((replica) => replica.stepsBetween("snapshot", fromMs, toMs).length > 0),
        };
      }),
    );
}

/** The first time from `fromMs` on at which the oldest entry that it lacks is no older than `normalMs`; Infinity if there is none. */
function findCaughtUp({ history, endMs }: RunRecord, replica: ReplicaRecord, fromMs: number, normalMs: number): number {
  if (history.backlogOf(replica.positionBefore("applied", fromMs + SAME_INSTANT_MS), fromMs).ageMs <= normalMs) {
    return fromMs;
  }
  const steps = replica.stepsBetween("applied", fromMs, endMs);
  return steps.find((step) => history.backlogOf(step, step.atMs).ageMs <= normalMs)?.atMs ?? Infinity;
}

function peakLagMsOf({ history }: RunRecord, replica: ReplicaRecord, fromMs: number, toMs: number): number {
  const lagBeforeMs = (atMs: number): number => history.backlogOf(replica.positionBefore("furthest", atMs), atMs).ageMs;
  return replica
    .stepsBetween("furthest", fromMs, toMs)
    .reduce((peakMs, { atMs }) => Math.max(peakMs, lagBeforeMs(atMs)), lagBeforeMs(toMs));
}
