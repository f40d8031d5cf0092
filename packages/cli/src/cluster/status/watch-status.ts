// Polls the cluster status, with the learners' measurements since the previous poll.
import { setTimeout as delay } from "node:timers/promises";
import { mustExist } from "@kvorum/base";
import type { ClusterStatus, Situation } from "@kvorum/cluster";
import { type ClusterRecord, readSituation, withAdmin } from "@kvorum/launchers";
import type { CliContext } from "../../frame/cli-context.ts";
import { createLiveBlock } from "../../output/live-block.ts";
import { LagInterval } from "./lag-interval.ts";
import { formatLags, type LagsByDatacenter } from "./lag-table.ts";
import { statusDocument } from "./status-document.ts";
import { formatStatus } from "./status-text.ts";

/** Poll interval of `status --watch`: enough writes for a percentile, and slow enough to read. */
const STATUS_WATCH_INTERVAL_MS = 1_000;

/** Runs until the signal aborts; a refresh does not wait for a slow node. */
export async function watchStatus(
  context: CliContext,
  record: ClusterRecord,
  { json, signal, named }: { readonly json: boolean; readonly signal: AbortSignal; readonly named: string | undefined },
): Promise<void> {
  const interval = new LagInterval();
  const block = createLiveBlock(context.stdout);
  while (!signal.aborted) {
    const situation = await readSituation(record, named);
    const lags = await readLags(record, situation.status, interval);
    if (json) {
      context.stdout.write(`${JSON.stringify(watchDocument(situation, lags))}\n`);
    } else {
      block.show(`${formatStatus(situation, context.paint)}${formatLags(lags, context.paint)}`);
    }
    // An abort ends the pause; the loop then sees it.
    await delay(STATUS_WATCH_INTERVAL_MS, undefined, { signal }).catch(() => {});
  }
}

async function readLags(
  record: ClusterRecord,
  { datacenters }: ClusterStatus,
  interval: LagInterval,
): Promise<LagsByDatacenter> {
  const learners = datacenters.filter(({ node }) => node?.role === "learner");
  const taken = await Promise.all(
    learners.map(({ datacenter }) => {
      const node = mustExist(
        record.datacenters.find((candidate) => candidate.datacenter === datacenter),
        "a datacenter of the record",
      );
      // An unresponsive node has no lag to show for this poll.
      return withAdmin(node, (admin) => admin.takeFigures({ reset: false })).catch(() => null);
    }),
  );
  const lags = taken.flatMap((measurements) => {
    const since = measurements === null ? null : interval.next(measurements);
    return measurements === null || since === null ? [] : [[measurements.datacenter, since] as const];
  });
  return new Map(lags);
}

function watchDocument(situation: Situation, lags: LagsByDatacenter): object {
  return {
    ...statusDocument(situation),
    lags: [...lags].map(([datacenter, { shipLag, durableLag, replicationLag }]) => ({
      datacenter,
      shipLagMs: shipLag,
      durableLagMs: durableLag,
      replicationLagMs: replicationLag,
    })),
  };
}
