// Limits the bytes read per iteration. A tiny request may return 66 MB: a thousand at once would exhaust memory and
// block the loop for seconds. Lists have a separate budget, so that point reads do not wait behind them.
import type { Outcome } from "@kvorum/kv";
import { ANSWER_ENTRY_BYTES, ITERATION_RESPONSE_BYTES_MAX } from "../limits.ts";
import type { ReadOperation } from "./read-context.ts";

export class ResponseBudget {
  readonly #spentBytes = { list: 0, keys: 0 };

  allows(operation: ReadOperation): boolean {
    return this.#spentBytes[kindOf(operation)] < ITERATION_RESPONSE_BYTES_MAX;
  }

  spend(operation: ReadOperation, outcome: Outcome): void {
    let bytes = 0;
    for (const range of outcome.kind === "read" ? outcome.ranges : []) {
      for (const { key, value } of range) {
        bytes += ANSWER_ENTRY_BYTES + key.length + value.data.length;
      }
    }
    this.#spentBytes[kindOf(operation)] += bytes;
  }
}

function kindOf(operation: ReadOperation): "list" | "keys" {
  return operation.kind === "read" && operation.ranges.some(({ limit }) => limit > 1) ? "list" : "keys";
}
