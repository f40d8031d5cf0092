// Lets a client that knows the leader send leader-only operations directly to it.
import type { Operation } from "./operation.ts";

/**
 * Whether only the leader can serve it. An empty session read validates its bookmark, and the leader knows of the
 * latest failover.
 */
export function isForLeader(operation: Operation): boolean {
  switch (operation.kind) {
    case "read": {
      const { consistency, ranges } = operation;
      return consistency.level === "strong" || (consistency.level === "session" && ranges.length === 0);
    }
    case "watch":
      return operation.consistency.level === "strong";
    case "commit":
    case "queue":
    case "list_databases":
    case "drop_database":
      return true;
  }
}
