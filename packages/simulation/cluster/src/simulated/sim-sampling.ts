// The load that a sampled run adds to a simulated cluster without simulating it: reads that are not sampled, and skipped data.
import { createInstantMs, type DatacenterId } from "@kvorum/base";
import type { SamplingControls, SamplingHooks } from "@kvorum/cluster/portable";
import { isProbe, type Operation, type Outcome } from "@kvorum/kv";
import type { Clock, PeerMessage } from "@kvorum/replica";
import { QUICK_FLUSH_MS_MAX } from "@kvorum/storage";
import { messageBytes, operationBytes, outcomeBytes } from "@kvorum/transport";
import { CLIENT_MESSAGE_BYTES, CPU_BACKLOG_MS_MAX, REPEATED_READS_KEPT } from "./limits.ts";
import type { SimDatacenter } from "./sim-datacenter.ts";
import type { Path, SimNetwork } from "./sim-network.ts";

/** An operation at the node that responds to it. */
interface Exchange {
  readonly client: string;
  readonly socket: { readonly outbound: Path; readonly inbound: Path };
  readonly node: SimDatacenter;
  readonly operation: Operation;
}

/** A response that has reached its client, and when its request passed each step. */
interface Delivery extends Readonly<Record<"sentAtMs" | "arrivedAtMs" | "respondedAtMs" | "contentBytes", number>> {
  readonly outcome: Outcome;
  /** Null if the CPU rejected it. */
  readonly processedAtMs: number | null;
}

interface ServedRead extends Exchange {
  /** Another datacenter than `node` if the read was forwarded. */
  readonly servedBy: DatacenterId;
  readonly responseBytes: number;
}

export class SimSampling implements SamplingControls {
  readonly cpuBacklogMsMax: number = CPU_BACKLOG_MS_MAX;
  readonly blockingFlushMsMax: number = QUICK_FLUSH_MS_MAX;
  readonly settings: SamplingControls["settings"];
  readonly #network: SimNetwork;
  readonly #clock: Clock;
  readonly #groups = new Map<string, { readonly reads: ServedRead[]; added: number; repeated: number }>();
  readonly #peerPaths = new Map<string, Path>();
  #hooks: SamplingHooks | null = null;

  constructor(network: SimNetwork, clock: Clock, settings: SamplingControls["settings"]) {
    this.settings = settings;
    this.#network = network;
    this.#clock = clock;
  }

  attach(hooks: SamplingHooks | null): void {
    this.#hooks = hooks;
    this.#network.sizeOf =
      hooks === null ? messageBytes : (message, from, to) => weighedBytes(hooks, message, { from, to });
  }

  linkSpeed(from: DatacenterId, to: DatacenterId): ReturnType<SamplingControls["linkSpeed"]> {
    const { bytesPerSecond, conditions } = this.#network.link({ from, to });
    return { bytesPerMs: bytesPerSecond / 1e3, oneWayMs: conditions.oneWayMs };
  }

  linkTotals(from: string, to: string): ReturnType<SamplingControls["linkTotals"]> {
    const link = this.#network.link({ from, to });
    const { bytes, busyMs } = link.load(this.#clock.now());
    return { bytes, busyMs, offeredBytes: link.queue.offeredBytes };
  }

  reportDelivery({ client, socket, node, operation }: Exchange, delivery: Delivery): void {
    const { outcome, sentAtMs, arrivedAtMs, processedAtMs, respondedAtMs, contentBytes } = delivery;
    if (this.#hooks === null || processedAtMs === null || isProbe(operation)) {
      return;
    }
    const outbound = this.#network.link(socket.outbound);
    const inbound = this.#network.link(socket.inbound);
    const workMs = {
      request: (1e3 * (CLIENT_MESSAGE_BYTES + operationBytes({ operation }))) / outbound.bytesPerSecond,
      cpu: node.machine?.cpuMsOf(operation, contentBytes) ?? 0,
      response: (1e3 * (CLIENT_MESSAGE_BYTES + contentBytes)) / inbound.bytesPerSecond,
    };
    const isList = operation.kind === "read" && (operation.ranges[0]?.limit ?? 0) > 1;
    const ofRead = operation.kind === "read" ? operation.consistency.level : "other";
    const nowMs = this.#clock.now();
    this.#hooks.onServed({
      client,
      clientRegion: socket.outbound.from,
      kind: operation.kind === "commit" ? "write" : isList ? "list" : ofRead,
      datacenter: node.id,
      outcome: outcome.kind !== "failed" ? "succeeded" : outcome.code === "resource_exhausted" ? "rejected" : "failed",
      durationMs: nowMs - sentAtMs,
      replicaMs: respondedAtMs - processedAtMs,
      workMs,
      waitMs: {
        request: Math.max(0, arrivedAtMs - sentAtMs - workMs.request - outbound.conditions.oneWayMs),
        cpu: Math.max(0, processedAtMs - arrivedAtMs - workMs.cpu),
        response: Math.max(0, nowMs - respondedAtMs - workMs.response - inbound.conditions.oneWayMs),
      },
    });
  }

  /** Skipped time does not age a replica, so the bound of a bounded read is lowered by the age that is missing. */
  withSkippedAge(operation: Operation, datacenter: DatacenterId): Operation {
    if (this.#hooks === null || operation.kind !== "read" || operation.consistency.level !== "bounded") {
      return operation;
    }
    const boundMs = operation.consistency.maxStalenessMs;
    const maxStalenessMs = Math.max(Math.min(1, boundMs), Math.ceil(boundMs - this.#hooks.skippedAgeMsOf(datacenter)));
    return { ...operation, consistency: { ...operation.consistency, maxStalenessMs } };
  }

  /** The size of a response's keys and values. */
  responseBytesOf(exchange: Exchange, outcome: Outcome): number {
    const { client, node, operation } = exchange;
    const bytes = outcomeBytes({ outcome });
    if (
      this.#hooks === null ||
      operation.kind !== "read" ||
      outcome.kind !== "read" ||
      operation.ranges[0] === undefined
    ) {
      return bytes;
    }
    const read = {
      client,
      level: operation.consistency.level,
      range: operation.ranges[0],
      entries: outcome.ranges[0]?.length ?? 0,
    };
    const { group: name, extraBytes } = this.#hooks.describeRead(read);
    const group = this.#groups.get(name) ?? { reads: [], added: 0, repeated: 0 };
    const servedBy = outcome.provenance.datacenter;
    this.#groups.set(name, group);
    group.reads[group.added++ % REPEATED_READS_KEPT] = { ...exchange, servedBy, responseBytes: bytes + extraBytes };
    this.#occupyBetween(servedBy, node.id, extraBytes);
    return bytes + extraBytes;
  }

  repeatReadAt(atMs: number, name: string): void {
    this.#clock.callAt(createInstantMs(atMs), () => {
      const group = this.#groups.get(name);
      const read = group?.reads[group.repeated++ % group.reads.length];
      if (
        read !== undefined &&
        read.node.replica !== null &&
        !this.#network.link(read.socket.outbound).conditions.partitioned
      ) {
        this.#repeat(read);
      }
    });
  }

  #repeat({ socket, node, operation, servedBy, responseBytes }: ServedRead): void {
    const requestBytes = CLIENT_MESSAGE_BYTES + operationBytes({ operation });
    const respond = (): void => {
      node.machine?.respond(responseBytes);
      this.#occupy(socket.inbound, CLIENT_MESSAGE_BYTES + responseBytes);
      this.#occupyBetween(node.id, servedBy, requestBytes);
      this.#occupyBetween(servedBy, node.id, CLIENT_MESSAGE_BYTES + responseBytes);
    };
    this.#occupy(socket.outbound, requestBytes);
    if (node.machine === undefined) {
      respond();
    } else {
      node.machine.accept(operation, respond);
    }
  }

  #occupyBetween(from: DatacenterId, to: DatacenterId, sizeBytes: number): void {
    if (from !== to && sizeBytes > 0) {
      const path = this.#peerPaths.getOrInsertComputed(`${from} ${to}`, () =>
        this.#network.openPath({ from, to }, () => this.#hooks === null),
      );
      this.#occupy(path, sizeBytes);
    }
  }

  #occupy({ buffer }: Path, sizeBytes: number): void {
    buffer.send({ sentAtMs: this.#clock.now(), sizeBytes }, () => {});
  }
}

function weighedBytes(hooks: SamplingHooks, message: PeerMessage, ends: Record<"from" | "to", DatacenterId>): number {
  const wireBytes = messageBytes(message);
  const inner = message.kind === "raft" ? message.message : message;
  const entries = inner.kind === "ship_entries" || inner.kind === "append" ? inner.entries : [];
  if (entries[0] === undefined) {
    return wireBytes;
  }
  const firstIndex = entries[0].index;
  const frameBytes = entries.reduce((sum, { frame }) => sum + frame.length, 0);
  const { from, to } = ends;
  return Math.ceil(
    wireBytes *
      hooks.weigh({ from, to, firstIndex, lastIndex: firstIndex + entries.length - 1, frameBytes, wireBytes }),
  );
}
