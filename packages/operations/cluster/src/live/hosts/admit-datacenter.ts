// Adds a datacenter that was started on another host: all nodes get its address, and it catches up as a learner. An
// existing member keeps its role, so this also changes a datacenter's address.
import { type DatacenterId, KvorumError, mustExist } from "@kvorum/base";
import { connectKv, type MemberAddress } from "@kvorum/protocol";
import { HOST_DIAL_TIMEOUT_MS } from "../../limits.ts";
import { callNode } from "../call-nodes.ts";
import { awaitMembersAgreed, type ChangeRun, changeConfiguration, configurationFrom } from "../change-run.ts";
import { ClusterConnections } from "../cluster-connections.ts";
import { type DatacenterRecord, grpcAddressOf, mustFindDatacenter } from "../cluster-record.ts";
import { awaitCaughtUp } from "../promote-datacenter.ts";

/**
 * Returns once it has caught up.
 * @throws KvorumError invalid_config — another datacenter responds at its address
 * @throws KvorumError unreachable, deadline_exceeded — it does not run; or as reconcile does
 */
export async function admitDatacenter(
  run: ChangeRun,
  datacenter: DatacenterId,
): Promise<{ readonly isVoter: boolean }> {
  const { record } = run;
  const member = await askAddress(mustFindDatacenter(record, datacenter));
  using connections = new ClusterConnections(record);
  const statuses = await connections.mustGetStatuses();
  const present = configurationFrom(statuses.filter((status) => status.datacenter !== datacenter));
  const isVoter = present.voters.includes(datacenter);
  const isNew = !isVoter && !present.learners.includes(datacenter);
  run.onProgress(`announcing to the other nodes that ${datacenter} is at ${member.grpc}`);
  await Promise.all(record.datacenters.map((node) => callNode(record, node, (admin) => admin.addMember(member))));
  if (isNew) {
    await changeConfiguration(run, () => ({ voters: present.voters, learners: [...present.learners, datacenter] }));
  }
  await awaitCaughtUp(run, datacenter);
  await awaitMembersAgreed(run);
  return { isVoter };
}

/** Its peer address is in its own settings. The cluster file has only the address from this machine. */
async function askAddress(node: DatacenterRecord): Promise<MemberAddress> {
  const connection = connectKv({ address: grpcAddressOf(node), clientRegion: null }, node.access?.());
  try {
    const { datacenters, answeredBy } = await connection.discover(HOST_DIAL_TIMEOUT_MS);
    if (answeredBy !== node.datacenter) {
      throw new KvorumError(
        "invalid_config",
        `expected ${node.datacenter} at ${connection.address}, found ${answeredBy}`,
      );
    }
    return mustExist(
      datacenters.find(({ datacenter }) => datacenter === answeredBy),
      "a node knows itself",
    );
  } finally {
    connection.close();
  }
}
