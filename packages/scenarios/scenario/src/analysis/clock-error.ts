// Which results of a run depend on the offset between two clocks, and by how much they can be off.
import { formatList, formatMs } from "@kvorum/base";
import type { Measured, Metric } from "@kvorum/report";

/** A report names the error of a clock's offset if it exceeds both. `report compare` ignores smaller differences too. */
const NOTABLE_CLOCK_ERROR = { msMin: 1, shareMin: 0.02 } as const;

import type { ReplicaRecord } from "../recording/replica-record.ts";

/** Upper bounds, in ms. Each is 0 if both ends read the same clock. */
export interface ClockError {
  readonly toRunnerMs: number;
  readonly betweenNodesMs: number;
}

export function clockErrorOf(replicas: readonly ReplicaRecord[]): ClockError {
  const [largestMs = 0, secondMs = 0] = replicas.map(({ clockErrorMs }) => clockErrorMs).sort((a, b) => b - a);
  return {
    toRunnerMs: largestMs,
    betweenNodesMs: replicas.every(({ isClockShared }) => isClockShared) ? 0 : largestMs + secondMs,
  };
}

export function clockErrorMsOf({ clocks }: Metric, { toRunnerMs, betweenNodesMs }: ClockError): number {
  return { one: 0, "runner-and-node": toRunnerMs, "two-nodes": betweenNodesMs }[clocks];
}

/** Empty unless the error is notable beside one of the results. */
export function clockWarnings({ toRunnerMs, betweenNodesMs }: ClockError, report: Measured): readonly string[] {
  const { outages, recoveries = [], spaceTimes, regions } = report;
  const spanMsOf = (timesMs: readonly number[]): number => Math.max(...timesMs) - Math.min(...timesMs);
  const affected = Object.entries({
    "the stages of an outage": outages.flatMap(({ detectMs, firstCommitMs }) => [detectMs, firstCommitMs]),
    "the time to catch up": recoveries.map(({ catchUpMs }) => catchUpMs || null),
    "a client's steps in a diagram": spaceTimes.map(({ steps }) => spanMsOf(steps.map(({ atMs }) => atMs))),
  }).flatMap(([subject, valuesMs]) => (isNotable(toRunnerMs, valuesMs) ? subject : []));
  const lagsMs = regions.map(({ replicationLagMs }) => replicationLagMs?.p50 ?? null);
  return [
    affected.length > 0 &&
      `The datacenters do not share this command's clock, so ${formatList(affected)} can be off by up to ${formatMs(toRunnerMs)}.`,
    isNotable(betweenNodesMs, lagsMs) &&
      `The datacenters have separate clocks, so lag and staleness can be off by up to ${formatMs(betweenNodesMs)}. That also affects which reads count as stale.`,
  ].filter((warning) => warning !== false);
}

function isNotable(errorMs: number, valuesMs: readonly (number | null)[]): boolean {
  const { msMin, shareMin } = NOTABLE_CLOCK_ERROR;
  return valuesMs.some((valueMs) => valueMs !== null && errorMs > Math.max(msMin, shareMin * valueMs));
}
