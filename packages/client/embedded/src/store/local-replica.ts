// A single-datacenter cluster in this process: the production replica without peers. It is its own quorum, so a commit
// is acknowledged once its log is on disk.
import { createPrng, parseDatacenterId } from "@kvorum/base";
import { type ExpiredLease, QUEUE_EXPIRED_LEASES_MAX } from "@kvorum/kv";
import { type Clock, type PeerTransport, Replica, type ReplicaSettings, SILENT_OBSERVER } from "@kvorum/replica";
import type { DataIdentity, Stores } from "@kvorum/storage";
import { LOCAL_RAFT_TIMING, LOCAL_REGION } from "../limits.ts";

/** The datacenter that a local store reports in provenance. */
export const LOCAL_DATACENTER = parseDatacenterId("local");
const LOCAL_MEMBER = { datacenter: LOCAL_DATACENTER, region: LOCAL_REGION };
export const STORE_CONFIGURATION = { voters: [LOCAL_DATACENTER], outgoing: [], learners: [], members: [LOCAL_MEMBER] };
/** Marks a directory as embedded, so that it is never used as a cluster's datacenter, or vice versa. */
export const STORE_IDENTITY: DataIdentity = { cluster: "embedded", datacenter: LOCAL_DATACENTER };

export interface LocalReplicaOptions {
  readonly stores: Stores;
  readonly clock: Clock;
  readonly settings: ReplicaSettings;
  /** Called when the disk fails or an invariant is violated. The replica then stops responding. */
  readonly onFatal: (error: unknown) => void;
}

/**
 * Opens the replica. It becomes leader once its vote is on disk; operations submitted earlier wait.
 * @throws KvorumError data_corrupt — log and state are inconsistent; disk_full, disk_failed
 */
export function openLocalReplica({ stores, clock, settings, onFatal }: LocalReplicaOptions): Promise<Replica> {
  return Replica.open({
    placement: { ...LOCAL_MEMBER, members: [LOCAL_MEMBER], configuration: STORE_CONFIGURATION },
    timing: LOCAL_RAFT_TIMING,
    settings,
    ports: {
      clock,
      // The seed is irrelevant: a single voter waits for no election.
      random: createPrng(0, LOCAL_DATACENTER),
      log: stores.log,
      state: stores.state,
      branches: stores.branches,
      transport: NO_PEERS,
    },
    observer: { ...SILENT_OBSERVER, leaseExpired: warnOfExpiredLease },
    onFatal,
  });
}

/** A listener reports its handler's exceptions itself, but not its own end. */
function warnOfExpiredLease({ versionstamp, count, dueAtMs }: ExpiredLease): void {
  const result = dueAtMs === null ? "it is given up" : `it is due again at ${new Date(dueAtMs).toJSON()}`;
  process.emitWarning(
    `the lease of queue message ${versionstamp} expired (${count} of ${QUEUE_EXPIRED_LEASES_MAX}), ` +
      `because its listener ended or did not respond; ${result}`,
    { code: "queue_lease_expired" },
  );
}

const NO_PEERS: PeerTransport = {
  send: () => undefined,
  onMessage: () => undefined,
};
