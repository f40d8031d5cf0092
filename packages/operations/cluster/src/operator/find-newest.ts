// Finds the most up-to-date node from several statuses. Responses are not simultaneous, and a
// partitioned leader still reports itself as leader for a while, so epochs are compared, then terms.
import type { NodeStatus } from "@kvorum/protocol";

/** `role` is null if the node did not respond. */
interface RoleResponse {
  readonly role: NodeStatus["role"] | null;
  readonly epoch: number;
  readonly term: number;
}

/** The node with the newest configuration: in the latest epoch the leader, else the one with the longest log. */
export function findNewest<Status extends RoleResponse & Pick<NodeStatus, "lastIndex"> & { diverged?: object | null }>(
  statuses: readonly Status[],
): Status | undefined {
  const leads = ({ role }: Status): number => (role === "leader" ? 1 : 0);
  const isSound = ({ diverged = null }: Status): number => (diverged === null ? 1 : 0);
  return statuses
    .toSorted(
      (a, b) =>
        isSound(b) - isSound(a) ||
        b.epoch - a.epoch ||
        leads(b) - leads(a) ||
        b.term - a.term ||
        b.lastIndex - a.lastIndex,
    )
    .at(0);
}
