// Prometheus metrics of the node's own history, and of other histories that it has heard from.
import type { HistoryStatus, HistorySummary } from "@kvorum/replica";
import { Gauge, type Registry } from "@prometheus-io/client";
import { MS_PER_SECOND } from "./duration-buckets.ts";
import { registerGauge } from "./scraped.ts";

export function registerHistories(registry: Registry, status: () => HistoryStatus | null): void {
  const perHistory = (name: string, help: string, read: (history: HistorySummary) => number): void => {
    new Gauge({
      name,
      help,
      labelNames: ["history", "own"],
      registers: [registry],
      collect() {
        this.reset();
        const own = status();
        // If several nodes have one history, the most advanced is set last.
        for (const history of own === null ? [] : [own, ...own.others.toSorted((a, b) => a.lastIndex - b.lastIndex)]) {
          this.set(
            { history: history.id, own: String(history === own) },
            history.lastIndex === 0 ? Number.NaN : read(history),
          );
        }
      },
    });
  };
  perHistory(
    "kvorum_history_last_commit_timestamp_seconds",
    "The last write of each history that this node has or has heard from, since 1970. 0 without writes, NaN if unknown.",
    ({ lastCommitAtMs }) => lastCommitAtMs / MS_PER_SECOND,
  );
  perHistory(
    "kvorum_history_size_bytes",
    "The state size of each such history. NaN if unknown.",
    ({ sizeBytes }) => sizeBytes,
  );
  registerGauge(
    registry,
    "kvorum_other_histories",
    "Histories besides its own that this node has heard from recently, or was stopped by.",
    () => new Set(status()?.others.map(({ id }) => id)).size,
  );
}
