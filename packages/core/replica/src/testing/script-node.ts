// One process in a failover script: the real EpochCoordinator, Membership, Announcements and SerialLog. Raft, log shipping and role
// changes are reduced to their results, since they have their own tests.
import {
  createEpoch,
  createLogIndex,
  createTerm,
  createWallMs,
  type DatacenterId,
  type InstantMs,
  KvorumError,
} from "@kvorum/base";
import type { ClusterState } from "@kvorum/kv";
import { type Configuration, createEntry, encodeConfiguration } from "@kvorum/raft";
import { Membership } from "../cluster/membership.ts";
import type { Placement } from "../cluster/placement.ts";
import { Announcements } from "../failover/announcements.ts";
import { EpochCoordinator, type EpochView } from "../failover/epoch-coordinator.ts";
import { LEADERLESS_PROBE_AFTER_MS } from "../limits.ts";
import { epochAt } from "../log/lineage.ts";
import { SerialLog } from "../log/serial-log.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import type { RoleChange } from "../roles/roles.ts";
import type { ScriptDisk } from "./script-disk.ts";

export interface ScriptNodeOptions {
  readonly placement: Placement;
  readonly disk: ScriptDisk;
  readonly startedAtMs: InstantMs;
  readonly now: () => InstantMs;
  /** The leader of this node's epoch, if it is reachable. */
  readonly findLeader: () => DatacenterId | null;
  readonly send: (to: DatacenterId, message: PeerMessage) => void;
  readonly print: (text: string) => void;
}

export class ScriptNode {
  readonly id: DatacenterId;
  readonly disk: ScriptDisk;
  readonly membership: Membership;
  readonly announcements: Announcements;
  readonly epochs: EpochCoordinator;
  role: "leader" | "voter" | "learner";
  readonly #options: ScriptNodeOptions;
  #wanted: RoleChange | null = null;
  #hadLeaderAtMs: InstantMs;
  #isServing = false;

  constructor(options: ScriptNodeOptions) {
    const { placement, disk, startedAtMs, send, print } = options;
    this.#options = options;
    this.#hadLeaderAtMs = options.now();
    this.id = placement.datacenter;
    this.disk = disk;
    this.membership = new Membership(placement, clusterStateOf(disk), disk, 0);
    this.role = this.membership.configuration.voters.includes(this.id) ? "voter" : "learner";
    const want = (change: RoleChange): boolean => {
      this.#wanted ??= change;
      return this.#wanted === change;
    };
    const shared = { self: this.id, membership: this.membership, log: disk, transport: { send }, want };
    this.announcements = new Announcements({ ...shared, ranking: { answered: () => {} } });
    this.epochs = new EpochCoordinator({
      ...shared,
      announcements: this.announcements,
      serialLog: new SerialLog(disk),
      observer: { event: (name, details) => this.#printEvent(name, details) },
      histories: undefined,
      mayBootstrap: true,
      now: startedAtMs,
      onPersisted: () => {},
      onFatal: (error) => print(`fails: ${error}`),
    });
  }

  /** As housekeeping.ts and participation.ts compute it. */
  get view(): EpochView {
    const { epochs, role, disk } = this;
    const now = this.#options.now();
    const leader = this.#options.findLeader();
    const isLeaderless =
      leader === null ? now >= this.#hadLeaderAtMs + LEADERLESS_PROBE_AFTER_MS : epochs.isFencedForLong(now);
    return {
      isLeader: role === "leader",
      isLearner: role === "learner",
      leader,
      isLeaderless: role !== "learner" && isLeaderless,
      isSound: this.#wanted === null,
      isInItsEpoch: this.#wanted === null && !epochs.isStartingBlank && !epochs.isFrozen,
      appliedIndex: disk.lastIndex,
      durableIndex: disk.lastIndex,
      durableEpoch: epochAt(this.membership.lineage, disk.lastIndex),
      now,
    };
  }

  tick(): void {
    const { view } = this;
    this.#hadLeaderAtMs = view.leader === null ? this.#hadLeaderAtMs : view.now;
    this.epochs.tick(view);
    const isServing = view.isLeader && this.epochs.mayServe(true, view.now);
    if (isServing !== this.#isServing) {
      this.#isServing = isServing;
      this.#options.print(isServing ? `serves in epoch ${this.disk.lineage.epoch}` : "stops serving");
    }
  }

  /** Claims the next epoch for the datacenters of this node's region. */
  claim(terms: { readonly isPrimaryDown: boolean; readonly isMajorityDown: boolean }): void {
    const { members, region } = this.membership;
    const voters = members.filter((member) => member.region === region).map(({ datacenter }) => datacenter);
    this.epochs.begin({ ...terms, voters }, this.#options.now()).then(
      ({ epoch, forkIndex, ended }) =>
        this.#options.print(`has begun epoch ${epoch} after index ${forkIndex}, and ended epoch ${ended.epoch}`),
      (error: unknown) => this.#options.print(`${KvorumError.from(error).code}: ${KvorumError.from(error).message}`),
    );
  }

  /** Commits and applies one entry. */
  write(configuration: Configuration | null): void {
    const { disk } = this;
    const entry = createEntry({
      epoch: disk.lineage.epoch,
      term: createTerm(1),
      index: createLogIndex(disk.lastIndex + 1),
      leaderTimeMs: createWallMs(0),
      kind: configuration === null ? "noop" : "configuration",
      payload: configuration === null ? new Uint8Array(0) : encodeConfiguration(configuration),
    });
    this.setEntries([...disk.entries, entry]);
  }

  setEntries(entries: ScriptDisk["entries"]): void {
    this.disk.entries = entries;
    this.membership.learn(clusterStateOf(this.disk));
  }

  /** Completes the append in flight, or else the requested role change. @returns whether there was either */
  flush(): boolean {
    if (this.disk.flush()) {
      return true;
    }
    const change = this.#wanted;
    if (change !== null) {
      this.#wanted = null;
      this.#changeRole(change);
      this.epochs.roleChanged(this.#options.now());
    }
    return change !== null;
  }

  /** Every claim first waits for promises, and a refused one is printed with its error. */
  #printEvent(name: string, { kind, ...details }: Readonly<Record<string, unknown>>): void {
    if (kind !== "wait_for_promises" && kind !== "refused") {
      this.#options.print([name, kind ?? [], describeFields(details)].flat().join(" "));
    }
  }

  #changeRole(change: RoleChange): void {
    const { disk, membership } = this;
    this.role = change.kind === "begin" ? "leader" : "learner";
    if (change.kind === "begin") {
      const { epoch, voters } = change;
      const learners = membership.members.map(({ datacenter }) => datacenter).filter((id) => !voters.includes(id));
      disk.lineage = { ...disk.lineage, epoch };
      this.write({ ...membership.configuration, voters, learners });
    } else if (change.kind === "rejoin") {
      disk.lineage = { ...disk.lineage, epoch: change.lineage.at(-1)?.epoch ?? disk.lineage.epoch };
      this.setEntries(disk.entries.filter(({ epoch, index }) => epochAt(change.lineage, index) === epoch));
      this.#options.print(`joins epoch ${disk.lineage.epoch}`);
    } else {
      this.#options.print("becomes a learner");
    }
  }
}

function clusterStateOf({ entries }: ScriptDisk): ClusterState {
  const starts = entries.filter(({ epoch }, i) => epoch > (entries[i - 1]?.epoch ?? 0));
  return {
    lineage: [
      { epoch: createEpoch(0), startIndex: createLogIndex(1) },
      ...starts.map(({ epoch, index }) => ({ epoch, startIndex: index })),
    ],
    configuration: entries.findLast(({ kind }) => kind === "configuration")?.payload ?? null,
    version: 0,
    startedAtMs: null,
    origin: null,
  };
}

export function describeFields(fields: object): readonly string[] {
  return Object.entries(fields).map(([key, value]) => `${key}=${value}`);
}
