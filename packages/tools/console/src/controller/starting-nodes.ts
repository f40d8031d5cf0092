// Tells a node that is still starting from one that has stopped answering. The first connection to a node takes time too.
import type { ClusterStatus } from "@kvorum/cluster";
import { FIRST_ANSWER_MS_MAX } from "./limits.ts";

interface ProcessSeen {
  readonly pid: number | null;
  readonly firstSeenAtMs: number;
  hasAnswered: boolean;
}

export class StartingNodes {
  readonly #processes = new Map<string, ProcessSeen>();

  /** The datacenters whose present process has not answered yet, and still has time to. */
  update({ datacenters }: Pick<ClusterStatus, "datacenters">, atMs: number): ReadonlySet<string> {
    const starting = new Set<string>();
    for (const { datacenter, pid, process, node, refusal } of datacenters) {
      if (process === "gone") {
        this.#processes.delete(datacenter);
        continue;
      }
      const known = this.#processes.get(datacenter);
      const seen = known?.pid === pid ? known : { pid, firstSeenAtMs: atMs, hasAnswered: false };
      this.#processes.set(datacenter, seen);
      seen.hasAnswered ||= node !== null || refusal !== undefined;
      if (!seen.hasAnswered && atMs - seen.firstSeenAtMs < FIRST_ANSWER_MS_MAX) {
        starting.add(datacenter);
      }
    }
    return starting;
  }
}
