// Keeps a resent commit out of the log if the dedup table may have evicted the result of its first attempt. The leader decides this
// before it proposes, so replicas of every release apply the log alike.
import { type ClientId, createLogIndex } from "@kvorum/base";
import { DEDUP_CLIENTS_MAX } from "@kvorum/kv";
import type { Applier } from "../apply/applier.ts";
import { commitRecordsBetween } from "../apply/commit-records.ts";
import type { Request } from "../requests/request.ts";
import type { VoterRole } from "../roles/voter-role.ts";

type Waiting = readonly { readonly request: Request }[];
type Applied = Pick<Applier, "appliedIndex" | "recognizes">;
type Log = Pick<VoterRole, "entries" | "lastIndex">;

const TOO_LATE = `the cluster remembers the commits of ${DEDUP_CLIENTS_MAX} clients, and may have forgotten its first attempt`;

/** @param waiting the requests that the leader is about to propose */
export function refuseLateResends(waiting: Waiting, applier: Applied, log: Log): void {
  let clients: ReadonlySet<ClientId> | undefined;
  for (const { request } of waiting) {
    const { operation, firstSentAfter } = request;
    if (firstSentAfter !== undefined && operation.kind === "commit" && operation.write.commitId !== null) {
      clients ??= listUnappliedClients(waiting, applier, log);
      const { commitId } = operation.write;
      if (!applier.recognizes({ commitId, firstSentAfter, clientsAhead: clients.size - 1 })) {
        request.fail("sequence_reused", TOO_LATE);
      }
    }
  }
}

/** Each of them may evict a session before the resend is applied. */
function listUnappliedClients(waiting: Waiting, { appliedIndex }: Applied, log: Log): ReadonlySet<ClientId> {
  const logged = [...commitRecordsBetween(log, createLogIndex(appliedIndex + 1), log.lastIndex)].flat();
  const queued = waiting.map(({ request: { operation } }) =>
    operation.kind === "commit" ? operation.write.commitId : null,
  );
  return new Set([...logged, ...queued].flatMap((commit) => commit?.clientId ?? []));
}
