// Keeps a run's periodic reads from disturbing a live node. The journal reader's request is the only one that is sent: its response
// also has the status, the leader's new commits and the machine's delays, and the other readers wait for it.
import type { ClusterNode } from "@kvorum/cluster";
import type { Observation } from "@kvorum/protocol";
import { JOURNAL_TIMEOUT_MS } from "../limits.ts";

export interface ObservedNodeOptions {
  /** Where the next call of `readCommits` will start. */
  readonly commitsFromIndex: () => number;
  readonly onDelays: (delays: Pick<Observation, "schedulingDelaysMs" | "flushDurationsMs">) => void;
  /** Aborted when the journal is no longer read periodically. `status` then asks the node. */
  readonly signal: AbortSignal;
}

/** The node, with a `status` that resolves with the next `readJournal`. A node without the stream is called as usual. */
export function observedNode(node: ClusterNode, options: ObservedNodeOptions): ClusterNode {
  const { observe } = node;
  if (observe === undefined) {
    return node;
  }
  let latest: (Observation & { readonly fromIndex: number }) | null = null;
  const waiting: ((status: ReturnType<ClusterNode["status"]>) => void)[] = [];
  const answerWaiting = (status: ClusterNode["status"]): void => {
    for (const resolve of waiting.splice(0)) {
      resolve(status());
    }
  };
  options.signal.addEventListener("abort", () => answerWaiting(node.status), { once: true });
  return {
    ...node,
    status: () => (options.signal.aborted ? node.status() : new Promise((resolve) => waiting.push(resolve))),
    readJournal: async (cursor, timeoutMs = JOURNAL_TIMEOUT_MS) => {
      const fromIndex = options.commitsFromIndex();
      const response = observe({ cursor, commitsFromIndex: fromIndex, isMeasuring: true }, timeoutMs);
      answerWaiting(async () => (await response).status);
      latest = { ...(await response), fromIndex };
      options.onDelays(latest);
      return latest.journal;
    },
    readCommits: async function* (range) {
      if (latest?.status.role === "leader" && latest.fromIndex === range.fromIndex) {
        yield { commits: latest.commits, appliedIndex: latest.status.appliedIndex };
      } else {
        yield* node.readCommits(range);
      }
    },
  };
}
