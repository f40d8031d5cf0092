// Waits until the cluster is quiescent: every replica has applied the last commit with the same result, and no stale-read
// check is pending. Measurements taken then are complete.
import { KvorumError } from "@kvorum/base";
import type { ClusterClock, ClusterNode, ClusterNodeStatus } from "@kvorum/cluster";
import { QUIESCE_LOADS_MAX, QUIESCE_POLL_MS, QUIESCE_TIMEOUT_MS } from "../limits.ts";
import { intervalIn } from "../schema/run-plan.ts";

export interface QuiesceOptions {
  readonly nodes: readonly ClusterNode[];
  readonly clock: ClusterClock;
  /** The log index that every replica must have applied: that of the last acknowledged write. */
  readonly throughIndex: number;
  /** How long the load took. */
  readonly loadMs: number;
}

export type QuiesceResult =
  | { readonly ok: true; readonly tookMs: number }
  | { readonly ok: false; readonly reason: string };

/** Never throws: an unresponsive replica is reported as a reason, since the scenario may have killed it. */
export async function quiesce(options: QuiesceOptions): Promise<QuiesceResult> {
  const { clock } = options;
  const startedAtMs = clock.nowMs();
  const never = new AbortController().signal;
  let last = { progress: "", atMs: startedAtMs };
  for (;;) {
    const unsettled = await findUnsettled(options);
    const tookMs = clock.nowMs() - startedAtMs;
    if (unsettled === null) {
      return { ok: true, tookMs };
    }
    const { reason, progress = last.progress } = unsettled;
    last = progress === last.progress ? last : { progress, atMs: clock.nowMs() };
    if (
      unsettled.isFinal ||
      clock.nowMs() - last.atMs >= QUIESCE_TIMEOUT_MS ||
      tookMs >= QUIESCE_TIMEOUT_MS + QUIESCE_LOADS_MAX * options.loadMs
    ) {
      return { ok: false, reason: `after ${Math.round(tookMs)} ms ${reason}` };
    }
    await clock.sleepUntil(clock.nowMs() + intervalIn({ totalMs: options.loadMs }, QUIESCE_POLL_MS), never);
  }
}

interface Unsettled {
  readonly reason: string;
  /** Changes while the replicas that are behind advance. */
  readonly progress?: string;
  /** Waiting cannot help. */
  readonly isFinal?: boolean;
}

async function findUnsettled({ nodes, throughIndex }: QuiesceOptions): Promise<Unsettled | null> {
  try {
    const statuses = await Promise.all(nodes.map(statusOf));
    // Progress on a branch abandoned by a forced failover does not count.
    const epoch = Math.max(...statuses.map((status) => status.epoch));
    const current = statuses.filter((status) => status.epoch === epoch);
    const lastIndex = Math.max(epoch === 0 ? throughIndex : 0, ...current.map((status) => status.commitIndex));
    const behind = statuses.filter((status) => status.epoch < epoch || status.appliedIndex < lastIndex);
    if (behind[0] !== undefined) {
      return {
        reason: `${behind[0].datacenter} has applied index ${behind[0].appliedIndex} of ${lastIndex}`,
        progress: behind
          .map(({ appliedIndex, catchUp }) => `${appliedIndex} ${catchUp?.kind === "snapshot" && catchUp.rows}`)
          .join(),
      };
    }
    const divergence = findDivergence(statuses);
    if (divergence !== undefined) {
      return { reason: divergence, isFinal: true };
    }
    const pending = statuses.reduce((sum, status) => sum + status.readsAwaitingVerdict, 0);
    return pending > 0 ? { reason: `${pending} eventual reads are not yet checked` } : null;
  } catch (thrown) {
    return { reason: KvorumError.from(thrown).message };
  }
}

/** Compares the digests of replicas at equal positions. @param statuses of one epoch */
function findDivergence(statuses: readonly ClusterNodeStatus[]): string | undefined {
  for (const { datacenter, appliedIndex, stateDigest } of statuses) {
    const other = statuses.find((status) => status.appliedIndex === appliedIndex && status.stateDigest !== stateDigest);
    if (other !== undefined) {
      return `${datacenter} and ${other.datacenter} have different states at index ${appliedIndex}`;
    }
  }
  return undefined;
}

/** @throws KvorumError the node's error, with the datacenter's name instead of its address */
export async function statusOf(node: ClusterNode): ReturnType<ClusterNode["status"]> {
  try {
    return await node.status();
  } catch (cause) {
    const { code, message } = KvorumError.from(cause);
    const isRefused = code === "unauthenticated" || code === "permission_denied";
    const what = isRefused ? `refuses: ${message}` : `does not answer (${code})`;
    throw new KvorumError(code, `${node.datacenter} ${what}`, { cause });
  }
}
