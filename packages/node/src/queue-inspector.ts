// Serves Admin.InspectQueue from a snapshot of the local state. Nothing is logged or forwarded.
import { setImmediate } from "node:timers/promises";
import { KvorumError } from "@kvorum/base";
import { QUEUE_INSPECT_MESSAGES_MAX, type QueueContents, scanQueue, validateDatabaseName } from "@kvorum/kv";
import type { QueueInspection, QueueQuery } from "@kvorum/protocol";
import type { Replica, StateStore } from "@kvorum/replica";
import { assertStateReadable } from "@kvorum/transport";
import { QUEUE_SCANS_MAX } from "./limits.ts";

export interface QueueInspectorOptions {
  readonly replica: Pick<Replica, "status">;
  readonly state: Pick<StateStore, "openSnapshot">;
  readonly wallNowMs: () => number;
}

export class QueueInspector {
  readonly #options: QueueInspectorOptions;
  #scans = 0;

  constructor(options: QueueInspectorOptions) {
    this.#options = options;
  }

  /** @throws KvorumError invalid_argument, not_leader, resource_exhausted, replica_diverged */
  async inspect(query: QueueQuery): Promise<QueueInspection> {
    validateDatabaseName(query.database);
    if (query.messagesMax > QUEUE_INSPECT_MESSAGES_MAX) {
      throw new KvorumError(
        "invalid_argument",
        `cannot list ${query.messagesMax} messages: the limit is ${QUEUE_INSPECT_MESSAGES_MAX}`,
      );
    }
    const { status } = this.#options.replica;
    const { datacenter, epoch, appliedIndex } = status;
    // Without the region lease, a leader may have been replaced by a forced failover.
    const isLeader = status.role === "leader" && status.lease?.held !== false;
    if (query.leaderOnly && !isLeader) {
      throw new KvorumError("not_leader", `${datacenter} is not the leader`);
    }
    assertStateReadable(datacenter, status);
    const readAtMs = this.#options.wallNowMs();
    return { datacenter, isLeader, epoch, appliedIndex, readAtMs, ...(await this.#scan(query, readAtMs)) };
  }

  async #scan(query: QueueQuery, nowMs: number): Promise<QueueContents> {
    if (this.#scans >= QUEUE_SCANS_MAX) {
      throw new KvorumError("resource_exhausted", `${this.#scans} queue inspections are already running: retry later`);
    }
    const snapshot = this.#options.state.openSnapshot();
    this.#scans += 1;
    try {
      const scan = scanQueue(snapshot, { ...query, nowMs });
      for (let step = scan.next(); ; step = scan.next()) {
        if (step.done) {
          return step.value;
        }
        await setImmediate(); // heartbeats and commits run between batches
      }
    } finally {
      this.#scans -= 1;
      snapshot.close();
    }
  }
}
