// The entry point for client operations of every protocol. Each operation is authorized separately, so revoking or
// expiring a token ends its open streams and watches.
import { failedOutcome, type Gateway, type Outcome, TOKEN_DATABASE } from "@kvorum/kv";
import { coversDatabase, needOf } from "./grant.ts";
import type { Authorization, Guard } from "./guard.ts";

export function guardedGateway(gateway: Gateway, guard: Guard): Gateway {
  return {
    submit(requested, context, onOutcome): void {
      const need = needOf(requested);
      const verdict = guard.authorize(context.token, need);
      if (!verdict.ok) {
        onOutcome(failedOutcome(verdict.code, verdict.message));
        return;
      }
      const operation = verdict.id === undefined ? requested : { ...requested, tokenId: verdict.id };
      if (operation.kind === "watch" || operation.kind === "queue" || operation.kind === "list_databases") {
        // The token may have become invalid while a watch or take was waiting.
        gateway.submit(operation, context, (outcome) =>
          onOutcome(authorizedOutcome(outcome, guard.authorize(context.token, need))),
        );
      } else {
        gateway.submit(operation, context, onOutcome);
      }
    },
  };
}

function authorizedOutcome(outcome: Outcome, verdict: Authorization): Outcome {
  if (!verdict.ok) {
    return failedOutcome(verdict.code, verdict.message);
  }
  if (outcome.kind !== "databases") {
    return outcome;
  }
  const databases = outcome.databases.filter(
    ({ name }) => name !== TOKEN_DATABASE && coversDatabase(verdict.grant, name),
  );
  return { kind: "databases", databases };
}
