// Waits until the cluster is quiescent: every replica has applied the last commit, and no stale-read check is pending.
// Measurements taken then are complete.
import { KvorumError } from "@kvorum/base";
import type { ClusterClock, ClusterNode } from "@kvorum/cluster";
import { QUIESCE_POLL_MS, QUIESCE_TIMEOUT_MS } from "../limits.ts";
import { statusOf } from "./node-status.ts";

export interface QuiesceOptions {
  readonly nodes: readonly ClusterNode[];
  readonly clock: ClusterClock;
  /** The log index that every replica must have applied: that of the last acknowledged write. */
  readonly throughIndex: number;
}

export type QuiesceResult =
  | { readonly ok: true; readonly tookMs: number }
  | { readonly ok: false; readonly reason: string };

/** Never throws: an unresponsive replica is reported as a reason, since the scenario may have killed it. */
export async function quiesce(options: QuiesceOptions): Promise<QuiesceResult> {
  const { clock } = options;
  const startedAtMs = clock.nowMs();
  const never = new AbortController().signal;
  for (;;) {
    const reason = await findUnsettledReason(options);
    const tookMs = clock.nowMs() - startedAtMs;
    if (reason === null) {
      return { ok: true, tookMs };
    }
    if (tookMs >= QUIESCE_TIMEOUT_MS) {
      return { ok: false, reason: `after ${Math.round(tookMs)} ms ${reason}` };
    }
    await clock.sleepUntil(clock.nowMs() + QUIESCE_POLL_MS, never);
  }
}

async function findUnsettledReason({ nodes, throughIndex }: QuiesceOptions): Promise<string | null> {
  try {
    const statuses = await Promise.all(nodes.map(statusOf));
    // Progress on a branch abandoned by a forced failover does not count.
    const epoch = Math.max(...statuses.map((status) => status.epoch));
    const current = statuses.filter((status) => status.epoch === epoch);
    const lastIndex = Math.max(epoch === 0 ? throughIndex : 0, ...current.map((status) => status.commitIndex));
    const behind = statuses.find((status) => status.epoch < epoch || status.appliedIndex < lastIndex);
    if (behind !== undefined) {
      return `${behind.datacenter} has applied index ${behind.appliedIndex} of ${lastIndex}`;
    }
    const unjudged = statuses.reduce((sum, status) => sum + status.readsAwaitingVerdict, 0);
    return unjudged > 0 ? `${unjudged} eventual reads are not yet checked` : null;
  } catch (thrown) {
    return KvorumError.from(thrown).message;
  }
}
