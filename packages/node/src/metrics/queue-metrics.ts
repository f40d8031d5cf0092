// Queue length over all databases. The cost of a scrape does not depend on the backlog.
import { countMessages } from "@kvorum/kv";
import type { StateStore } from "@kvorum/replica";
import { Gauge, type Registry } from "prom-client";

export function registerQueueLength(registry: Registry, state: Pick<StateStore, "read" | "countRows">): void {
  new Gauge({
    name: "kvorum_queue_messages",
    help: "Pending messages of all databases in this replica's state; waiting includes delayed ones.",
    labelNames: ["state"],
    registers: [registry],
    collect() {
      const { waiting, inFlight } = state.read((reader) => countMessages(reader, state.countRows("queue")));
      this.set({ state: "waiting" }, waiting);
      this.set({ state: "in_flight" }, inFlight);
    },
  });
}
