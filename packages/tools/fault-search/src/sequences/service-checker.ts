// The client of a sequence, and the checks of what it is told. It writes a new key at every node that claims to lead, and then reads all
// keys there. The checks use only those responses, the hosts' stores, and the events that were injected.
import type { Failover } from "@kvorum/cluster";
import { decodeKey, encodeKey, partsOfVersionstamp, type Versionstamp, versionstampToHex } from "@kvorum/keyspace";
import type { SimDatacenter } from "@kvorum/sim-cluster";
import { RECOVERY, SEQUENCE } from "../limits.ts";
import { hasReceived } from "../recovery/write-load.ts";
import type { Violation } from "../trace/violation.ts";
import type { Hosts } from "./hosts.ts";

export interface Write {
  readonly key: string;
  readonly versionstamp: string;
  readonly epoch: number;
  readonly index: number;
  readonly atMs: number;
}

const ALL_KEYS = { start: encodeKey(["k"]), end: encodeKey(["l"]), limit: 1_000, reverse: false };

export class ServiceChecker {
  readonly acknowledged: Write[] = [];
  /** Whether the operator has asserted that a primary region stays down, which a later step may make false. */
  wasPrimaryDeclaredDown = false;
  wasFailoverForced = false;
  /** Whether a node has served without a write, in a case that consistency.md allows. Two copies of the data may exist since. */
  hasUnpreventableLoss = false;
  operations = 0;
  readonly #hosts: Hosts;
  readonly #report: (violation: Violation) => void;
  /** Since when each host has acknowledged every write that it was sent. */
  readonly #servingSinceMs = new Map<SimDatacenter, number>();
  /** The writes of earlier histories that each restored history must have. */
  readonly #inherited = new Map<number, readonly Write[]>();

  constructor(hosts: Hosts, report: (violation: Violation) => void) {
    this.#hosts = hosts;
    this.#report = report;
  }

  /** All acknowledged writes; none if a disk fault, a forced failover or a restore may have lost some. */
  get undisputed(): readonly Write[] {
    return this.#hosts.hasDiskFault || this.wasFailoverForced || this.#inherited.size > 0
      ? []
      : this.acknowledged.slice();
  }

  heldBy(host: SimDatacenter): readonly Write[] {
    return this.acknowledged.filter((write) => hasReceived(host, write));
  }

  /** A restore accepts the loss of all other writes. */
  restored(startIndex: number, writes: readonly Write[]): void {
    this.#inherited.set(historyOf(startIndex), writes);
  }

  /** @returns the hosts of the cluster file that have acknowledged a write */
  async useLeaders(): Promise<readonly SimDatacenter[]> {
    const { running, listed } = this.#hosts;
    const leaders = running.filter(({ replica }) => replica?.status.role === "leader");
    const haveServed = await Promise.all(leaders.map((host) => this.#use(host)));
    const serving = leaders.filter((_, i) => haveServed[i]);
    for (const host of [...this.#servingSinceMs.keys()].filter((it) => !serving.includes(it))) {
      this.#servingSinceMs.delete(host);
    }
    for (const one of serving) {
      for (const other of serving.filter((it) => it !== one && isOfOneHistory(it, one))) {
        this.#checkPair(one, other);
      }
    }
    return serving.filter((host) => listed.get(host.name) === host);
  }

  /** A forced failover may lose writes, but must not understate them. @param askedAtMs when the command started */
  checkCertificate({ epoch, lost, ended }: Failover, askedAtMs: number): void {
    const startIndex = [...this.#hosts.listed.values()]
      .flatMap(({ status }) => status?.lineage ?? [])
      .findLast((step) => step.epoch === epoch)?.startIndex;
    if (lost === null || startIndex === undefined || this.hasUnpreventableLoss) {
      return;
    }
    const gone = this.acknowledged.filter(
      (write) =>
        write.epoch === ended?.epoch &&
        historyOf(write.index) === historyOf(startIndex) &&
        write.index >= startIndex &&
        write.atMs < askedAtMs,
    );
    const statedMs = Number(/last (\d+) ms/.exec(lost.reason)?.[1]);
    const older = gone.find(
      ({ index, atMs }) => index >= startIndex + lost.entries && atMs < askedAtMs - statedMs - SEQUENCE.writeIntervalMs,
    );
    // A disk that was rolled back to a point after the fork looks like an intact one.
    if (older !== undefined || (lost.exact && !this.#hosts.hasDiskFault && gone.length > (lost.commits ?? 0))) {
      this.#report({
        judge: "certificate",
        message: `${gone.length} writes were lost, and the failover reports ${lost.commits}: ${lost.reason}`,
      });
    }
  }

  async #use(host: SimDatacenter): Promise<boolean> {
    const key = `k${this.operations++}`;
    const timeoutMs = SEQUENCE.operationTimeoutMs;
    const mutations = [
      { kind: "set", key: encodeKey([key]), value: { encoding: "bytes", data: new Uint8Array(0) } } as const,
    ];
    const written = await host
      .submit({ kind: "commit", write: { commitId: null, checks: [], mutations }, timeoutMs })
      .catch(() => null);
    const isAcknowledged = written?.kind === "committed";
    if (isAcknowledged) {
      this.#record(host, key, written.versionstamp);
    }
    const owed = this.acknowledged.slice();
    const read = await host
      .submit({ kind: "read", ranges: [ALL_KEYS], consistency: { level: "strong" }, timeoutMs })
      .catch(() => null);
    if (read?.kind === "read" && read.provenance.datacenter === host.name) {
      const found = new Set(read.ranges[0]?.map((entry) => decodeKey(entry.key)[0]));
      const { epoch, index } = partsOfVersionstamp(read.provenance.versionstamp);
      for (const write of owed.filter((it) => !found.has(it.key))) {
        if (historyOf(write.index) === historyOf(index)) {
          this.#checkMissing(host, write, { epoch, checker: "data-kept" });
        } else if (this.#inherited.get(historyOf(index))?.includes(write)) {
          this.#report({
            judge: "data-kept",
            message: `${host.id} serves without ${write.key}, which the restored copy had`,
          });
        }
      }
    }
    return isAcknowledged;
  }

  #record(host: SimDatacenter, key: string, bytes: Versionstamp): void {
    const { nowMs } = this.#hosts;
    const write = { key, versionstamp: versionstampToHex(bytes), ...partsOfVersionstamp(bytes), atMs: nowMs };
    const earlier = this.acknowledged.find(({ versionstamp }) => versionstamp === write.versionstamp);
    if (earlier !== undefined) {
      this.#checkMissing(host, earlier, { epoch: write.epoch, checker: "unique-versionstamps" });
    }
    this.acknowledged.push(write);
    this.#servingSinceMs.set(host, this.#servingSinceMs.get(host) ?? nowMs);
  }

  /** The host serves in this epoch without an acknowledged write. */
  #checkMissing(
    host: SimDatacenter,
    write: Write,
    { epoch, checker }: { readonly epoch: number; readonly checker: string },
  ): void {
    // Only a forced failover begins an epoch, and that command accepts the loss of the writes after its fork.
    const epochThere = host.status?.lineage.findLast(({ startIndex }) => startIndex <= write.index)?.epoch;
    if (write.epoch < epoch && epochThere !== write.epoch) {
      return;
    }
    const { running, hasDiskFault } = this.#hosts;
    const holders = running.filter((other) => hasReceived(other, write) && isOfOneHistory(host, other));
    // A member may have received the write only when its source started again.
    const heldSinceMs = Math.max(write.atMs, ...holders.map(({ startedAtMs }) => startedAtMs));
    const holder = holders.find((other) => this.#hasReached(host, other, heldSinceMs));
    if (holder === undefined && (hasDiskFault || (write.epoch > epoch && this.wasPrimaryDeclaredDown))) {
      this.hasUnpreventableLoss = true;
      return;
    }
    const why = holder === undefined ? "no disk was lost" : `it reaches ${holder.id}, which has it`;
    this.#report({
      judge: checker,
      message: `${host.id} serves without ${write.key} of ${write.versionstamp}, although ${why}`,
    });
  }

  /** Two hosts of one name have no address of each other, so they count as connected through a member. */
  #checkPair(one: SimDatacenter, other: SimDatacenter): void {
    const sinceMs = Math.max(...[one, other].map((host) => this.#servingSinceMs.get(host) ?? this.#hosts.nowMs));
    const isBetween = (member: SimDatacenter): boolean =>
      this.#hasReached(one, member, sinceMs) &&
      this.#hasReached(member, other, sinceMs) &&
      member.status?.diverged === null &&
      member.status.removal === null &&
      member.status.appliedIndex > 0 &&
      isOfOneHistory(member, one);
    if (this.#hasReached(one, other, sinceMs) || (one.name === other.name && this.#hosts.running.some(isBetween))) {
      this.#report({ judge: "one-leader", message: `${one.id} and ${other.id} both keep serving` });
    }
  }

  /** Whether `from` has been able to call `to` for long enough, counted from `sinceMs` at the earliest. */
  #hasReached(from: SimDatacenter, to: SimDatacenter, sinceMs: number): boolean {
    const { cluster, nowMs, linksChangedAtMs } = this.#hosts;
    return (
      from !== to &&
      from.addresses.get(to.name) === to.id &&
      !cluster.network.isPartitioned(from.id, to.id) &&
      nowMs - Math.max(sinceMs, linksChangedAtMs, to.startedAtMs) >= SEQUENCE.reachableAfterMs
    );
  }
}

/** A restore continues at a multiple of this index, so an index tells the history. 0 is the first one. */
function historyOf(index: number): number {
  return Math.floor(index / RECOVERY.restoreIndex);
}

/** The nodes of different histories ignore each other. */
function isOfOneHistory(one: SimDatacenter, other: SimDatacenter): boolean {
  return historyOf(one.status?.lastIndex ?? 0) === historyOf(other.status?.lastIndex ?? 0);
}
