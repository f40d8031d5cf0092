// A node's emulated WAN: delays incoming messages until the link model's arrival time. It sits between the codec and
// the socket, so it needs neither root nor netem. The link model makes all decisions.
import { type DatacenterId, KvorumError, type Region } from "@kvorum/base";
import {
  datacentersOf,
  type LinkChange,
  type LinkCounters,
  type LinkEnds,
  type LinkModel,
  type Topology,
  type WanChange,
  WanModel,
  withDatacenter,
  withoutDatacenter,
} from "@kvorum/wan";
import { type AlarmTimers, createSystemTimers } from "./alarm.ts";
import { DelayLine } from "./delay-line.ts";
import { DelayQueue } from "./delay-queue.ts";
import { STAMP_AGE_MS_MAX } from "./limits.ts";
import { type SharedUse, SharedUseMeter } from "./shared-use.ts";

/** A frame from another datacenter, as read from the socket. */
export interface InboundFrame {
  readonly from: DatacenterId;
  /** The sender's monotonic clock when it handed the frame to its socket. */
  readonly sentAtMs: number;
  /** The frame's size on the link. */
  readonly sizeBytes: number;
  /** Called at most once, when the frame arrives; never if a partition drops it. Must not throw. */
  readonly deliver: () => void;
}

/** An incoming or outgoing client message. */
export interface ClientMessage {
  readonly sizeBytes: number;
  /**
   * For a response: the time since its request arrived, in ms. Real processing time counts toward the topology's
   * service time. Default: 0.
   */
  readonly workedMs?: number | undefined;
  /** Called at most once: hand the request to the gateway, or the response to the socket. Must not throw. */
  readonly deliver: () => void;
}

/**
 * The link between one client connection (a Session stream, or one unary call) and this datacenter. Messages keep their
 * order per direction.
 */
export interface ClientLink {
  /** Delays a request by the one-way delay from the client's region to this datacenter, starting now. */
  receive(message: ClientMessage): void;
  /** Delays a response by the one-way delay from this datacenter to the client's region, starting now. */
  send(message: ClientMessage): void;
}

export interface EmulatedWan {
  /** Initially false, so a cluster bootstraps without delays. Partitions and other changes still apply. */
  readonly enabled: boolean;
  /** The active changes. Replaying them in this order at another node produces the same links. */
  readonly active: readonly LinkChange[];
  /**
   * Delivers a frame at `sentAtMs` plus the delay of its directed link, or synchronously if that time has passed.
   * Frames of one sender are delivered in call order.
   * @throws KvorumError invalid_argument — `from` is not in the topology, or is this datacenter
   */
  receive(frame: InboundFrame): void;
  /** Whether the link from this datacenter to `to` is cut, in which case nothing should be sent on it. */
  isCut(to: DatacenterId): boolean;
  /** @throws KvorumError invalid_argument — the topology has no link settings for clients of this region */
  openClientLink(clientRegion: Region): ClientLink;
  /** @throws KvorumError invalid_argument — an unknown name or an out-of-range setting; nothing is changed */
  configure(change: WanChange): void;
  /** The current round-trip time between two datacenters, or between a client's region and a datacenter. */
  configuredRttMs(from: string, to: string): number;
  /** The round-trip time from a place to here, excluding service time; 0 for an unknown place. */
  networkRttMs(from: string): number;
  /** Sets the function that tells a peer about this node's use of a bandwidth that they share. */
  onSharedUse(tell: (peer: DatacenterId, use: SharedUse) => void): void;
  /** Counts a peer's use of a shared bandwidth. */
  addSharedUse(use: SharedUse): void;
  inboundCounters(): readonly LinkCounters[];
  /**
   * Adds the links of a joining datacenter. Idempotent.
   * @throws KvorumError invalid_argument, invalid_config — see withDatacenter of @kvorum/wan
   */
  addDatacenter(member: { readonly datacenter: DatacenterId; readonly region: Region }): void;
  /**
   * Removes a datacenter's links. Nothing may be received from it afterwards.
   * @throws KvorumError invalid_argument — unknown datacenter
   */
  removeDatacenter(datacenter: DatacenterId): void;
  /** Drops queued messages and cancels the timers. Nothing may be received or sent afterwards. */
  close(): void;
}

export interface EmulatedWanOptions {
  readonly topology: Topology;
  readonly localDatacenter: DatacenterId;
  /** Seeds every link. The same on all nodes. */
  readonly seed: number;
  /** Default: the system clock and timers. Tests may supply their own. */
  readonly timers?: AlarmTimers;
}

/**
 * All lanes from one datacenter share one delay line. They are streams of one HTTP/2 connection, so on a real link they
 * also share its bandwidth, and a lost packet blocks them all. Each client connection has its own line per direction,
 * so one client's lost packets do not delay other clients in its region.
 */
export function createEmulatedWan(options: EmulatedWanOptions): EmulatedWan {
  const { topology, localDatacenter: local, seed, timers = createSystemTimers() } = options;
  const model = new WanModel({ topology, seed, enabled: false });
  const queue = new DelayQueue(timers);
  const meter = new SharedUseMeter();
  let tell: Parameters<EmulatedWan["onSharedUse"]>[0] = () => undefined;
  const onTransmitted = (link: LinkModel, sizeBytes: number): void => {
    const use = meter.add(link, sizeBytes, timers.now());
    if (use !== null) {
      for (const peer of model.datacentersSharing(use.queue).filter((datacenter) => datacenter !== local)) {
        tell(peer, use);
      }
    }
  };
  const newLine = (ends: LinkEnds): DelayLine => new DelayLine({ link: model.link(ends), queue, onTransmitted });
  const inbound = new Map<DatacenterId, DelayLine>();
  const changeTopology = (next: Topology): void => {
    model.changeTopology(next);
    const others = datacentersOf(next).filter((datacenter) => datacenter !== local);
    for (const gone of [...inbound.keys()].filter((datacenter) => !others.includes(datacenter))) {
      inbound.delete(gone);
    }
    for (const from of others.filter((datacenter) => !inbound.has(datacenter))) {
      inbound.set(from, newLine({ from, to: local }));
    }
  };
  changeTopology(topology);
  return {
    get enabled() {
      return model.enabled;
    },
    get active() {
      return model.active;
    },
    receive: ({ from, sentAtMs, sizeBytes, deliver }) => {
      const line = inbound.get(from);
      if (line === undefined) {
        throw new KvorumError("invalid_argument", `no link from datacenter ${from} to ${local} in ${topology.name}`);
      }
      line.pass({ sizeBytes, deliver, sentAtMs: plausibleSentAtMs(sentAtMs, timers.now()) });
    },
    isCut: (to) => model.link({ from: local, to }).conditions.partitioned,
    openClientLink: (clientRegion) => {
      const requests = newLine({ from: clientRegion, to: local });
      const responses = newLine({ from: local, to: clientRegion });
      return {
        receive: ({ sizeBytes, deliver }) => requests.pass({ sizeBytes, deliver, sentAtMs: timers.now() }),
        send: (message) => responses.pass({ sentAtMs: timers.now(), ...message }),
      };
    },
    configure: (change) => model.configure(change, timers.now()),
    configuredRttMs: (from, to) => model.configuredRttMs({ from, to }),
    networkRttMs: (from) => model.networkRttMs({ from, to: local }),
    onSharedUse: (handler) => {
      tell = handler;
    },
    addSharedUse: ({ queue: name, busyMs, ageMs }) => {
      if (model.datacentersSharing(name).includes(local) && busyMs > 0 && Number.isFinite(busyMs + ageMs)) {
        model.sharedQueue(name).enqueue(timers.now() - ageMs, busyMs);
      }
    },
    inboundCounters: () => model.inboundCounters(local, timers.now()),
    addDatacenter: (member) => changeTopology(withDatacenter(model.topology, member)),
    removeDatacenter: (datacenter) => changeTopology(withoutDatacenter(model.topology, datacenter)),
    close: () => queue.clear(),
  };
}

/** A timestamp from this machine's clock is in the recent past. Any other is treated as now. */
function plausibleSentAtMs(sentAtMs: number, nowMs: number): number {
  const ageMs = nowMs - sentAtMs;
  return ageMs >= 0 && ageMs <= STAMP_AGE_MS_MAX ? sentAtMs : nowMs;
}
