// Removes a datacenter from a running cluster: first from the configuration, then from its peers' member lists.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";
import { pruneFaults } from "./active-faults.ts";
import { callNode } from "./call-nodes.ts";
import { awaitMembersAgreed, type ChangeRun, changeConfiguration, without } from "./change-run.ts";
import { mustFindDatacenter } from "./cluster-record.ts";
import { withoutMember } from "./membership.ts";

/** Fewer voters cannot tolerate the loss of one. */
const VOTERS_SAFE_MIN = 3;

/**
 * Returns once its peers have removed it.
 * @param options.stop stops its process, if that is possible from here
 * @throws KvorumError invalid_argument — it is the last voter, or removing it is unsafe and `force` is not set
 * @throws KvorumError unreachable, deadline_exceeded — as reconcile does
 */
export async function removeFromCluster(
  run: ChangeRun,
  datacenter: DatacenterId,
  { force, stop }: { readonly force: boolean; readonly stop?: () => Promise<unknown> },
): Promise<void> {
  const changed = await changeConfiguration(run, (present) => {
    requireRemovable({ run, datacenter, force }, present);
    return { voters: without(present.voters, datacenter), learners: without(present.learners, datacenter) };
  });
  await stop?.();
  const shrunk = withoutMember(changed, datacenter);
  await pruneFaults(changed, shrunk.topology);
  await shrunk.site.saveMembership(shrunk);
  // A node that is down learns of the removal from the log, and only keeps an unused address.
  const agreed = await awaitMembersAgreed({ ...run, record: shrunk });
  const others = shrunk.datacenters.filter((node) => agreed.includes(node.datacenter));
  await Promise.all(others.map((other) => callNode(shrunk, other, (admin) => admin.removeMember(datacenter))));
}

interface Removal {
  readonly run: ChangeRun;
  readonly datacenter: DatacenterId;
  readonly force: boolean;
}

function requireRemovable({ run, datacenter, force }: Removal, { voters }: Configuration): void {
  const { region } = mustFindDatacenter(run.record, datacenter);
  const left = without(voters, datacenter);
  const siblings = run.record.datacenters.filter((node) => node.region === region && node.datacenter !== datacenter);
  if (left.length === 0) {
    throw new KvorumError("invalid_argument", `${datacenter} is the only voter and cannot be removed`);
  }
  if (!force && voters.includes(datacenter) && left.length < VOTERS_SAFE_MIN) {
    throw new KvorumError(
      "invalid_argument",
      `without ${datacenter} ${left.length} voters are left (${left.join(", ")}), and writes stop if one of them fails; add another voter first, or use --force`,
    );
  }
  if (!force && siblings.length === 0) {
    throw new KvorumError(
      "invalid_argument",
      `${datacenter} is the last datacenter of ${region}: its clients would read from another region; --force removes it`,
    );
  }
}
