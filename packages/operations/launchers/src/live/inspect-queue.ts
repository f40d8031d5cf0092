// Reads a database's queue at the leader or, failing that, at the most advanced replica, as during an outage.
// It does not ask for the status, which a `read` token may not see.
import { KvorumError } from "@kvorum/base";
import { validateDatabaseName } from "@kvorum/kv";
import type { QueueInspection } from "@kvorum/protocol";
import { ClusterConnections } from "./cluster-connections.ts";
import type { ClusterRecord } from "./cluster-record.ts";
import { findRefusal } from "./refusal.ts";

export interface InspectQueueOptions {
  readonly database: string;
  readonly messagesMax: number;
  /** Half of it is for the leader, half for the fallback. */
  readonly timeoutMs: number;
}

/**
 * @throws KvorumError invalid_argument — not a database name
 * @throws KvorumError unauthenticated, permission_denied — the token may not read the database
 * @throws KvorumError unreachable — no node could answer; the message has each one's reason
 */
export async function inspectQueue(
  record: ClusterRecord,
  { timeoutMs, ...query }: InspectQueueOptions,
): Promise<QueueInspection> {
  validateDatabaseName(query.database);
  using connections = new ClusterConnections(record);
  const askAll = (leaderOnly: boolean): Promise<QueueInspection>[] =>
    record.datacenters.map(({ datacenter }) =>
      connections.of(datacenter).inspectQueue({ ...query, leaderOnly }, timeoutMs / 2),
    );
  return await Promise.any(askAll(true)).catch(async () =>
    mostAdvanced(record, await Promise.allSettled(askAll(false))),
  );
}

function mostAdvanced(
  record: ClusterRecord,
  results: readonly PromiseSettledResult<QueueInspection>[],
): QueueInspection {
  const [best] = results
    .flatMap((result) => (result.status === "fulfilled" ? [result.value] : []))
    .sort((a, b) => b.epoch - a.epoch || b.appliedIndex - a.appliedIndex);
  if (best !== undefined) {
    return best;
  }
  const errors = results.flatMap((result) => (result.status === "rejected" ? [KvorumError.from(result.reason)] : []));
  const [refusal] = record.datacenters.flatMap((node, i) => findRefusal(errors[i], node) ?? []);
  const reasons = new Set(errors.map(({ details, message }) => details.reason ?? message));
  throw (
    refusal ??
    new KvorumError("unreachable", `no datacenter could inspect the queue: ${[...reasons].join("; ")}`, {
      remedy: errors.some(({ code }) => code === "deadline_exceeded")
        ? "a long queue takes time to count: run kvorum queue with a longer --timeout"
        : "check kvorum status: at least one node must be running",
    })
  );
}
