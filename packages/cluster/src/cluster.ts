// A cluster that somebody operates: its clients, its datacenters, what can be done to them, and its clock. Processes, containers, other
// hosts and the emulated cluster of this process are all operated through this; who uses it does not know which it has.
import type { DatacenterId, Region } from "@kvorum/base";
import type { AdminConnection, BranchInfo, LinkMeasurement, NodeStatus, RpoExposure } from "@kvorum/protocol";
import type { Configuration } from "@kvorum/raft";
import type { LostWrites } from "@kvorum/replica";
import type { Kv, KvAudit, KvObserver } from "@kvorum/sdk";
import type { LinkChange, Topology } from "@kvorum/wan";
import type { FaultControls, FaultEffect } from "./faults/fault-controls.ts";
import type { FaultAction } from "./faults/faults.ts";

export interface Cluster extends AsyncDisposable {
  /** `live`: real sockets and wall time. `sim`: the same replicas in this process, on virtual time. */
  readonly mode: "live" | "sim";
  readonly topology: Topology;
  readonly clock: ClusterClock;
  readonly nodes: readonly ClusterNode[];
  /** What all datacenters say, side by side; one that is silent is down. */
  status(): Promise<ClusterStatus>;
  /** How the links are changed now. */
  links(): Promise<LinksInForce>;
  /** Which disks are slow on purpose: how much longer a flush takes there, in ms, by datacenter. */
  slowDisks(): Promise<SlowDisks>;
  /** @throws KvorumError unreachable, deadline_exceeded — no datacenter takes a client in */
  openClient(options: ClientOptions): Promise<ClusterKv>;
  /**
   * Injects one fault, without waiting for its consequences. To have faults tracked and healed, use a FaultRunner.
   * @throws KvorumError invalid_argument — no such place; expectation_failed, epoch_refused, … — it cannot be done now
   */
  inflict(action: FaultAction, run?: Partial<FaultRun>): Promise<FaultEffect>;
  /** The primitives that this cluster offers to faults. */
  faultControls(run?: Partial<FaultRun>): FaultControls;
  /** Makes another region the primary one. @throws KvorumError no_leader, expectation_failed, epoch_refused, … — it cannot be done now */
  failOver(wanted: WantedFailover, run?: Partial<Run>): Promise<Failover>;
  /** From now on every eventual read is answered from the oldest state allowed, up to `boundMs` old; null: no more. */
  setAdversary(boundMs: number | null): Promise<void>;
  /** Ends what was opened here: connections and, where it runs in this process, the cluster. */
  close(): Promise<void>;
}

/** Something that takes a while, and whoever waits for it. */
export interface Run {
  /** Ends the waiting. */
  readonly signal: AbortSignal;
  readonly onProgress: (message: string) => void;
}

export interface FaultRun extends Run {
  /** When it will be undone, in ms from now. A node on another host that pauses must know beforehand. */
  readonly forMs?: number | undefined;
}

/** Monotonic time in ms, with a fraction, on the clock that commit times and lags are measured with. */
export interface ClusterClock {
  nowMs(): number;
  /** The time of day at the cluster, in ms since 1970: what audits date with. */
  wallMs(): number;
  /** Resolves at the instant, never before it; at once when the signal is aborted. */
  sleepUntil(atMs: number, signal: AbortSignal): Promise<void>;
}

/** What a datacenter says of itself, but for what only a process has. */
export type ClusterNodeStatus = Omit<NodeStatus, "pid" | "version" | "uptimeMs" | "wanEnabled">;

type NodeCall = "takeFigures" | "readCommits" | "traceEntries" | "startAudit" | "takeAudit";

/** An operator's view of one datacenter. Every method throws KvorumError unreachable or deadline_exceeded while it is down. */
export interface ClusterNode extends Pick<AdminConnection, NodeCall> {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  status(): Promise<ClusterNodeStatus & { readonly uptimeMs?: number }>;
  measureLinks(options: { readonly samples: number; readonly timeoutMs: number }): Promise<readonly LinkMeasurement[]>;
  /** What forced failovers left behind and this datacenter keeps. */
  listBranches(): Promise<readonly BranchInfo[]>;
}

export interface DatacenterStatus {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly pid: number | null;
  readonly process: "running" | "paused" | "gone";
  /** null: the node did not answer. */
  readonly node: ClusterNodeStatus | null;
  /** Why it did not, if it is there: a token or a certificate was refused. */
  readonly refusal?: string;
  /** Committed by the leader and not applied there; null where the node is. */
  readonly lagEntries: number | null;
  /** Holds a copy of the log without a vote; known from the others, also when the node is down. */
  readonly learner: boolean;
}

export interface ClusterStatus {
  /** Of the latest term in the latest epoch that answered; null while there is none. */
  readonly leader: DatacenterId | null;
  readonly term: number;
  readonly epoch: number;
  readonly primaryRegion: Region;
  /** As the node with the newest one has it; as it was last known when none answered. */
  readonly configuration: Configuration;
  /** Of the regions that any voter has heard of. */
  readonly rpoExposure: readonly RpoExposure[];
  readonly datacenters: readonly DatacenterStatus[];
}

export type SlowDisks = Readonly<Record<string, number>>;

export interface LinksInForce {
  /** Whether links have the distances of the topology. */
  readonly enabled: boolean;
  /** Every change in force. */
  readonly active: readonly LinkChange[];
}

export interface WantedFailover {
  readonly to: Region;
  /** The primary region is lost: begin a new epoch without it. Otherwise nothing is lost. */
  readonly force?: boolean | undefined;
  /** With `force`: it is down and stays down, so its lease is not waited out. */
  readonly isPrimaryDown?: boolean | undefined;
}

export interface Failover {
  readonly fromRegion: Region;
  readonly toRegion: Region;
  readonly forced: boolean;
  /** That holds now. */
  readonly epoch: number;
  /** The longest time without an acknowledged write since the failover began, measured from outside; null: nobody measured it. */
  readonly pauseMs: number | null;
  /** Of a forced one: for how long no other region had heard of the primary one when it began; null: nobody knows. */
  readonly silenceMs: number | null;
  /** What a forced one lost; a planned one loses nothing and has none. */
  readonly lost: LostWrites | null;
  /** Of a forced one on real datacenters: what a better certificate can be made from, once those voters are back. */
  readonly ended?: { readonly epoch: number; readonly voters: readonly DatacenterId[] };
}

export interface ClientOptions {
  readonly region: Region;
  /** By which an audit knows it. */
  readonly name: string;
  /** Of one operation, with all its attempts, in ms. */
  readonly timeoutMs: number;
  /** The session continues from here: what another client's `bookmark` gave. */
  readonly bookmark?: string | undefined;
  /** Which database of the cluster. Default: the one without a name. */
  readonly database?: string | undefined;
  readonly observer?: KvObserver | undefined;
}

/** A client of the cluster. */
export type ClusterKv = Pick<
  Kv,
  | "clientId"
  | "bookmark"
  | "get"
  | "getMany"
  | "set"
  | "delete"
  | "list"
  | "atomic"
  | "enqueue"
  | "listenQueue"
  | "watch"
  | "listDatabases"
  | "dropDatabase"
  | "close"
  | typeof Symbol.dispose
>;

/** How the clients of a run are audited: by the names of their workloads. Every read stands in a driver, so where says nothing. */
export function auditOf(clientName: string): KvAudit {
  return { clientName, callSites: false };
}
