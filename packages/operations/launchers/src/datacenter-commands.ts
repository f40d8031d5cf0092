// Adds a datacenter to a live cluster, or removes one. kvorum starts and stops a local process itself; on other hosts the operator does.
import { join } from "node:path";
import { type DatacenterId, KvorumError, parseRegion } from "@kvorum/base";
import {
  type Admission,
  admitDatacenter,
  type MemberRemoval,
  type RemovalResult,
  type Run,
  removeMember,
} from "@kvorum/cluster";
import { lagFromDelayMs } from "@kvorum/wan";
import { type ClusterRecord, mustFindDatacenter } from "./live/cluster-record.ts";
import { LiveMemberOperator } from "./live/live-member-operator.ts";
import { withLock } from "./live/with-lock.ts";
import { LiveCluster } from "./live-cluster.ts";
import { addProcess, discardProcess, isMember } from "./processes/change-datacenters.ts";
import { requireOwnProcesses } from "./processes/shared-processes.ts";

type AddRequest = Admission & { readonly region: string | undefined };

/** @throws KvorumError invalid_argument — the request does not match the cluster's record; or as admitDatacenter does */
export function addDatacenter(
  record: ClusterRecord,
  request: AddRequest,
  run: Run,
): Promise<{ readonly isVoter: boolean }> {
  return withRecord(record, run, async (current) => {
    const added = await add(current, request, run);
    await shareRegionLag(current.site.reread(current), request.datacenter);
    return added;
  });
}

/** A lag that all other running datacenters of its region have is the region's. */
async function shareRegionLag(record: ClusterRecord, datacenter: DatacenterId): Promise<void> {
  const { region } = mustFindDatacenter(record, datacenter);
  await using cluster = new LiveCluster(record);
  const others = (await cluster.status()).datacenters.flatMap((it) =>
    it.region === region && it.datacenter !== datacenter ? (it.node ?? []) : [],
  );
  const [lag = null, ...differing] = new Set(others.map(({ injectedLagMs }) => lagFromDelayMs(injectedLagMs)));
  if (lag !== null && differing.length === 0) {
    await cluster.faultControls().setLag([datacenter], lag);
  }
}

async function add(
  record: ClusterRecord,
  { region, ...admission }: AddRequest,
  run: Run,
): Promise<{ readonly isVoter: boolean }> {
  const { datacenter, asVoter } = admission;
  const node = record.datacenters.find((known) => known.datacenter === datacenter);
  if (record.site.kind === "hosts") {
    if (node !== undefined && region !== undefined && region !== node.region) {
      throw new KvorumError(
        "invalid_argument",
        `add ${datacenter} in ${region}: the cluster file has it in ${node.region}`,
        { remedy: "leave out --region, or correct the cluster file and the topology" },
      );
    }
    if (node === undefined) {
      throw new KvorumError(
        "invalid_argument",
        `the cluster file has no ${datacenter}${region === undefined ? "" : ` in ${region}`}`,
        { remedy: "add it there and to the topology, start it on its host, and run this command again" },
      );
    }
  } else if (node === undefined) {
    if (region === undefined) {
      throw new KvorumError("invalid_argument", `${datacenter} is a new datacenter: specify its region with --region`);
    }
    await addProcess(record, { ...admission, region: parseRegion(region) }, run);
    return { isVoter: asVoter };
  } else if (
    (!asVoter || region !== undefined) &&
    ((region ?? node.region) !== node.region || (await isMember(record, datacenter)))
  ) {
    throw new KvorumError(
      "invalid_argument",
      `${datacenter} is already in the cluster; to promote it to voter: kvorum datacenter add ${datacenter} --voter`,
    );
  }
  using operator = new LiveMemberOperator(record);
  return await admitDatacenter(operator, admission, run);
}

/** @throws KvorumError as removeMember does */
export function removeDatacenter(
  known: ClusterRecord,
  removal: Omit<MemberRemoval, "onRemoved">,
  run: Run,
): Promise<RemovalResult> {
  return withRecord(known, run, async (record) => {
    requireOwnProcesses(record, [removal.datacenter], "remove");
    using operator = new LiveMemberOperator(record);
    const onRemoved = (): Promise<void> => discardProcess(record, removal.datacenter, run);
    return await removeMember(operator, record.site.kind === "hosts" ? removal : { ...removal, onRemoved }, run);
  });
}

/** The commands on a local cluster run one at a time, because each rewrites its record and every node's settings. */
function withRecord<T>(
  record: ClusterRecord,
  { signal }: Run,
  work: (current: ClusterRecord) => Promise<T>,
): Promise<T> {
  return record.site.kind === "hosts"
    ? work(record)
    : withLock(join(record.directory, "members-lock"), () => work(record.site.reread(record)), signal);
}
