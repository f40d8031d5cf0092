// Operation labels for metrics, spans and logs. Closed sets: never a database, a key or an error message.
import type { ErrorCode } from "@kvorum/base";
import type { Operation, Outcome } from "./operation.ts";

export const OPERATION_LABELS = [
  "commit",
  "strong_read",
  "session_read",
  "bounded_read",
  "eventual_read",
  "watch",
  "queue_take",
  "queue_step",
  "list_databases",
  "drop_database",
] as const;

export type OperationLabel = (typeof OPERATION_LABELS)[number];
export type OutcomeLabel = "ok" | "check_failed" | ErrorCode;

const READ_LABELS = {
  strong: "strong_read",
  session: "session_read",
  bounded: "bounded_read",
  eventual: "eventual_read",
} as const;

export function labelOfOperation(operation: Operation): OperationLabel {
  if (operation.kind === "read") {
    return READ_LABELS[operation.consistency.level];
  }
  if (operation.kind === "queue") {
    return operation.step.kind === "take" ? "queue_take" : "queue_step";
  }
  return operation.kind;
}

export function labelOfOutcome(outcome: Outcome): OutcomeLabel {
  if (outcome.kind === "failed") {
    return outcome.code;
  }
  return outcome.kind === "check_failed" ? "check_failed" : "ok";
}

/** Watches and takes are long polls. Their duration is meaningless, so they have no span either. */
export function isTimed(label: OperationLabel): boolean {
  return label !== "watch" && label !== "queue_take";
}

/** Follows OpenTelemetry's semantic conventions for databases. */
export function attributesOfOperation(label: OperationLabel): Record<string, string> {
  return { "db.system.name": "kvorum", "db.operation.name": label };
}

export function attributesOfOutcome(outcome: Outcome): Record<string, string> {
  return {
    "kvorum.outcome": labelOfOutcome(outcome),
    ...(outcome.kind === "failed" && { "error.type": outcome.code }),
    ...(outcome.kind === "read" && { "kvorum.served_by": outcome.provenance.datacenter }),
  };
}
