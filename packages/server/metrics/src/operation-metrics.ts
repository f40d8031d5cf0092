// Client operations by kind and outcome, with their durations. Each is counted once, at the node that the client
// called.

import { mustExist } from "@kvorum/base";
import { isTimed, OPERATION_LABELS, type OperationLabel, type OutcomeLabel } from "@kvorum/kv";
import { Counter, type Registry } from "@prometheus-io/client";
import { DurationBuckets, registerHistogram } from "./duration-buckets.ts";

/** In ms. Covers a local read, a commit across an ocean, and up to twice the default timeout. */
const OPERATION_BUCKETS_MS = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 150, 250, 500, 1_000, 2_500, 5_000, 10_000];

interface Tally {
  readonly outcomes: Map<OutcomeLabel, number>;
  readonly durations: DurationBuckets | null;
}

export class OperationMetrics {
  readonly #tallies = new Map(OPERATION_LABELS.map((operation) => [operation, createTally(operation)]));

  constructor(registry: Registry) {
    const tallies = this.#tallies;
    new Counter({
      name: "kvorum_operations_total",
      help: "Client operations received by this node. The outcome is ok, check_failed or an error code.",
      labelNames: ["operation", "outcome"],
      registers: [registry],
      collect() {
        this.reset();
        for (const [operation, { outcomes }] of tallies) {
          for (const [outcome, count] of outcomes) {
            this.inc({ operation, outcome }, count);
          }
        }
      },
    });
    registerHistogram(registry, {
      name: "kvorum_operation_duration_seconds",
      help: "From an operation's arrival at this node to its outcome, including forwarding to the leader.",
      series: [...tallies.values()].flatMap(({ durations }) => durations ?? []),
    });
  }

  answered(operation: OperationLabel, outcome: OutcomeLabel, durationMs: number): void {
    const { outcomes, durations } = mustExist(this.#tallies.get(operation), operation);
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    durations?.observe(durationMs);
  }
}

function createTally(operation: OperationLabel): Tally {
  const durations = isTimed(operation) ? new DurationBuckets(OPERATION_BUCKETS_MS, { operation }) : null;
  return { outcomes: new Map([["ok", 0]]), durations };
}
