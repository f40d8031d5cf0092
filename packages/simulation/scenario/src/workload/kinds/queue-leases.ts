// Checks queue leases on a healthy cluster, with one message and four listeners: one leaves before the message exists, one crashes
// while it holds it, one holds it for longer than a lease, and one would take it meanwhile.
import type { ClusterKv } from "@kvorum/cluster";
import { DATABASE_NAME_LENGTH_MAX, QUEUE_LEASE_MS } from "@kvorum/kv";
import { sleep, waitUntil } from "../wait.ts";
import type { ClientRequest, WorkloadContext } from "../workload-driver.ts";

/** Enough for a request, or the end of a connection, to reach the leader. */
const SETTLE_MS = 1_000;
const BUSY_MS = 1.5 * QUEUE_LEASE_MS;

/** @returns what went wrong, or null. @throws KvorumError — the message cannot be enqueued */
export async function checkQueueLeases(context: WorkloadContext, request: ClientRequest): Promise<string | null> {
  // A queue of its own: a take that a follower forwarded during the faults outlives its listener, and would delay the message.
  const open = (): Promise<ClusterKv> =>
    context.openClient({ ...request, database: `leases.${request.name}`.slice(0, DATABASE_NAME_LENGTH_MAX) });
  const [leaving, crashing, busy, spare] = await Promise.all([open(), open(), open(), open()]);
  let deliveries = 0;
  const listen = (client: ClusterKv, handle: () => Promise<void> | void): void => {
    const handler = (message: unknown): Promise<void> | void => {
      if (message === spare.clientId) {
        deliveries += 1;
        return handle();
      }
    };
    client.listenQueue(handler).catch(() => {}); // shows as a missing delivery
  };
  listen(leaving, () => {});
  await sleep(context, SETTLE_MS);
  leaving.close();
  await sleep(context, SETTLE_MS);
  await spare.enqueue(spare.clientId, { backoffSchedule: [0, 0, 0] });
  listen(crashing, () => crashing.close());
  if (!(await waitUntil(context, () => deliveries > 0, QUEUE_LEASE_MS - SETTLE_MS))) {
    return "a message waited for a listener that had left";
  }
  listen(busy, () => {
    context.blockClient?.(busy, BUSY_MS);
    return sleep(context, BUSY_MS);
  });
  if (!(await waitUntil(context, () => deliveries > 1))) {
    return "the message of a crashed listener was not redelivered";
  }
  listen(spare, () => {});
  await sleep(context, BUSY_MS + SETTLE_MS);
  return deliveries > 2 ? "a message was redelivered while its listener was busy" : null;
}
