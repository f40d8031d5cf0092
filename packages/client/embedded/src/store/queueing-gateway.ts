// A replica refuses operations when it is overloaded. A store's callers are in this process, so they wait instead.
import { WeightedSemaphore } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import { sizeOfWrite } from "@kvorum/replica";
import { IN_FLIGHT_BYTES_MAX, OPERATION_BYTES_MIN } from "../limits.ts";

/** An operation's timeout starts when it leaves the queue. */
export function createQueueingGateway(replica: Gateway): Gateway {
  const queue = new WeightedSemaphore(IN_FLIGHT_BYTES_MAX);
  return {
    submit(operation, context, onOutcome) {
      // Long polls would occupy a slot, and a lease must be renewed in time.
      if (operation.kind === "watch" || operation.kind === "queue") {
        replica.submit(operation, context, onOutcome);
        return;
      }
      const sizeBytes = Math.max(OPERATION_BYTES_MIN, operation.kind === "commit" ? sizeOfWrite(operation.write) : 0);
      queue.enter(sizeBytes, () =>
        replica.submit(operation, context, (outcome) => {
          onOutcome(outcome);
          queue.leave(sizeBytes);
        }),
      );
    },
  };
}
