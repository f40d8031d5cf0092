// A fake cluster for tests of the remote client: several datacenters over one replica, each with its own latency, that
// can crash, hang or reject requests. Network delays use the test's timers (vitest's fake ones), so the test controls
// delivery.
import {
  type DatacenterId,
  type ErrorCode,
  KvorumError,
  mustExist,
  parseDatacenterId,
  parseRegion,
  type Region,
} from "@kvorum/base";
import { versionstampToHex } from "@kvorum/keyspace";
import { isForLeader, isProbe, type Operation, type Outcome } from "@kvorum/kv";
import type { ClusterView, KvConnection, KvConnectionOptions, SessionEvents, SessionStream } from "@kvorum/protocol";
import { MemoryReplica } from "@kvorum/storage/testing";

export interface FakeDatacenter {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly address: string;
  /** Its advertised address. */
  addressAnnounced: string;
  rttMs: number;
  /** dead: connections are refused. paused: nothing is answered. not_ready: pings say so. */
  health: "up" | "dead" | "paused" | "not_ready";
  /** Operations are refused with this code, without effect. */
  refuses: ErrorCode | null;
  /** The leader that it reports; null: the cluster's. */
  leaderBelieved: DatacenterId | null;
  /** Sessions that name another history are refused. */
  history: string;
  /** The node reports no leader. */
  isLeaderless: boolean;
  /** Operations on streams are swallowed, pings are answered. */
  streamsStuck: boolean;
  /** The next this many operations are executed, but the stream breaks before the response. */
  answersToLose: number;
  /** Operations per frame, of every frame received. */
  readonly frameSizes: number[];
  /** Without probes. */
  operationsReceived: Operation[];
  probesReceived: number;
  pingsReceived: number;
}

interface SessionOutcome {
  readonly requestId: number;
  readonly outcome: Outcome;
}

interface SessionCaller extends SessionEvents {
  readonly history: string | undefined;
}

interface FakePlace {
  readonly datacenter: string;
  readonly rttMs: number;
}

export const FAKE_HISTORY = "00000000000a";

export class FakeCluster {
  readonly store = new MemoryReplica();
  /** Of all commits; a deduplicated retry adds none. */
  readonly versionstamps = new Set<string>();
  datacenters: readonly FakeDatacenter[];
  /** The leader that every datacenter reports; null: each serves leader requests itself and reports none. */
  leader: DatacenterId | null = null;
  primaryRegion: Region;
  emulatesWan = false;
  /** Streams that were ever opened. */
  sessionsOpened = 0;
  /** The connections that have carried a ping since they were last released. */
  readonly connected = new Set<KvConnection>();
  pingsInFlight = 0;
  readonly #sessions = new Set<FakeSession>();

  constructor(primaryRegion: string, places: readonly FakePlace[]) {
    this.primaryRegion = parseRegion(primaryRegion);
    this.datacenters = places.map(createDatacenter);
  }

  /** Another datacenter becomes part of the cluster. */
  join(place: FakePlace): void {
    this.datacenters = [...this.datacenters, createDatacenter(place)];
  }

  /** Sessions that are open now. */
  get sessionsOpen(): number {
    return this.#sessions.size;
  }

  at(datacenter: string): FakeDatacenter {
    return mustExist(
      this.datacenters.find((candidate) => candidate.datacenter === datacenter),
      datacenter,
    );
  }

  /** Kills a datacenter: its streams break at once. */
  kill(datacenter: string): void {
    this.at(datacenter).health = "dead";
    for (const session of [...this.#sessions]) {
      if (session.target.datacenter === datacenter) {
        session.cut("connection reset");
      }
    }
  }

  readonly connect = ({ address }: KvConnectionOptions): KvConnection => {
    const target = this.datacenters.find((candidate) => candidate.address === address);
    const connection: KvConnection = {
      address,
      openSession: (events, history) => this.#openSession(target, { ...events, history }),
      discover: (timeoutMs) => call(target, timeoutMs, (answering) => this.#viewOf(answering)),
      ping: async (timeoutMs) => {
        const startMs = performance.now();
        this.connected.add(connection);
        this.pingsInFlight++;
        const answer = await call(target, timeoutMs, (answering) => {
          answering.pingsReceived++;
          return {
            datacenter: answering.datacenter,
            ready: answering.health === "up",
            leader: this.#leaderOf(answering),
            history: answering.history,
          };
        }).finally(() => this.pingsInFlight--);
        return { ...answer, rttMs: performance.now() - startMs };
      },
      disconnect: () => void this.connected.delete(connection),
      close: () => void this.connected.delete(connection),
    };
    return connection;
  };

  /** Executes an operation at `target`, or forwards it to the leader; calls back once. */
  submit(
    operation: Operation,
    target: FakeDatacenter,
    isConnected: () => boolean,
    onOutcome: (outcome: Outcome) => void,
  ): void {
    const server = isForLeader(operation) && this.leader !== null ? this.at(this.leader) : target;
    if (server.health !== "up") {
      onOutcome({ kind: "failed", code: "no_leader", message: `${server.datacenter} is gone`, leader: null });
      return;
    }
    const { datacenter, region } = server;
    this.store.submit(operation, { clientRegion: target.region, isConnected }, (outcome) => {
      if (outcome.kind === "committed") {
        this.versionstamps.add(versionstampToHex(outcome.versionstamp));
      }
      onOutcome(
        outcome.kind === "read" ? { ...outcome, provenance: { ...outcome.provenance, datacenter, region } } : outcome,
      );
    });
  }

  #openSession(target: FakeDatacenter | undefined, events: SessionCaller): SessionStream {
    const session = new FakeSession(mustExist(target, "the datacenter"), this, events, () =>
      this.#sessions.delete(session),
    );
    this.#sessions.add(session);
    this.sessionsOpened++;
    return session;
  }

  #leaderOf({ leaderBelieved, isLeaderless }: FakeDatacenter): DatacenterId | null {
    return isLeaderless ? null : (leaderBelieved ?? this.leader);
  }

  #viewOf(answering: FakeDatacenter): ClusterView {
    return {
      cluster: "fake",
      primaryRegion: this.primaryRegion,
      leader: this.#leaderOf(answering),
      datacenters: this.datacenters.map((place) => ({
        datacenter: place.datacenter,
        region: place.region,
        grpc: place.addressAnnounced,
        http: `http://${place.addressAnnounced}`,
        voter: place.region === this.primaryRegion,
      })),
      answeredBy: answering.datacenter,
      emulatesWan: this.emulatesWan,
      history: answering.history,
      hearsOtherHistory: this.datacenters.some(
        ({ history, health }) => history !== answering.history && health === "up",
      ),
    };
  }
}

function createDatacenter({ datacenter, rttMs }: FakePlace): FakeDatacenter {
  return {
    datacenter: parseDatacenterId(datacenter),
    region: parseRegion(datacenter.replace(/-[a-z]$/, "")),
    address: `${datacenter}:1`,
    addressAnnounced: `${datacenter}:1`,
    rttMs,
    health: "up",
    refuses: null,
    leaderBelieved: null,
    history: FAKE_HISTORY,
    isLeaderless: false,
    streamsStuck: false,
    answersToLose: 0,
    frameSizes: [],
    operationsReceived: [],
    probesReceived: 0,
    pingsReceived: 0,
  };
}

class FakeSession implements SessionStream {
  readonly target: FakeDatacenter;
  readonly #cluster: FakeCluster;
  readonly #events: SessionCaller;
  readonly #onClosed: () => void;
  #open = true;

  constructor(target: FakeDatacenter, cluster: FakeCluster, events: SessionCaller, onClosed: () => void) {
    this.target = target;
    this.#cluster = cluster;
    this.#events = events;
    this.#onClosed = onClosed;
  }

  send(items: readonly { readonly requestId: number; readonly operation: Operation }[]): void {
    after(this.target.rttMs / 2, () => this.#receive(items));
  }

  close(): void {
    this.#end(null);
  }

  cut(reason: string): void {
    this.#end(new KvorumError("unreachable", reason));
  }

  #receive(items: readonly { readonly requestId: number; readonly operation: Operation }[]): void {
    const { target } = this;
    if (target.health === "dead") {
      this.cut("connection refused");
    }
    if (!this.#open || target.health === "paused" || target.streamsStuck) {
      return;
    }
    const isProbing = items.every(({ operation }) => isProbe(operation));
    if (isProbing) {
      target.probesReceived++;
    } else {
      target.frameSizes.push(items.length);
      target.operationsReceived.push(...items.map(({ operation }) => operation));
    }
    const isAnswerLost = !isProbing && target.answersToLose > 0;
    for (const { requestId, operation } of items) {
      this.#executeSteps(operation, (outcome) => {
        if (!isAnswerLost) {
          this.#answer([{ requestId, outcome }]);
        }
      });
    }
    if (isAnswerLost) {
      target.answersToLose -= items.length;
      after(target.rttMs / 2, () => this.cut("connection reset"));
    }
  }

  #answer(outcomes: readonly SessionOutcome[]): void {
    after(this.target.rttMs / 2, () => {
      if (this.#open && this.target.health === "up") {
        this.#events.onOutcomes(outcomes);
      }
    });
  }

  #executeSteps(operation: Operation, onOutcome: (outcome: Outcome) => void): void {
    const { history = this.target.history } = this.#events;
    const { datacenter } = this.target;
    const refuses = history === this.target.history ? this.target.refuses : "replica_diverged";
    if (refuses !== null) {
      onOutcome({ kind: "failed", code: refuses, message: `${datacenter} refuses`, leader: null });
    } else {
      this.#cluster.submit(operation, this.target, () => this.#open, onOutcome);
    }
  }

  #end(error: Error | null): void {
    if (this.#open) {
      this.#open = false;
      this.#onClosed();
      this.#events.onEnd(error);
    }
  }
}

/** A unary call to a datacenter that may not be there. */
function call<T>(
  target: FakeDatacenter | undefined,
  timeoutMs: number,
  answer: (target: FakeDatacenter) => T,
): Promise<T> {
  return new Promise((resolve, reject) => {
    if (target === undefined || target.health === "dead") {
      after(0, () => reject(new KvorumError("unreachable", "connection refused")));
    } else if (target.health === "paused" || target.rttMs > timeoutMs) {
      after(timeoutMs, () => reject(new KvorumError("deadline_exceeded", `no answer within ${timeoutMs} ms`)));
    } else {
      after(target.rttMs, () => resolve(answer(target)));
    }
  });
}

/** Like an unreferenced socket, a message in flight does not keep the process alive. */
function after(delayMs: number, callback: () => void): void {
  setTimeout(callback, delayMs).unref();
}
