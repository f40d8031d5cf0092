// BroadcastChannel between the copies of an application. A message takes the link's delay, and is lost in a partition.
import { AsyncLocalStorage } from "node:async_hooks";
import type { Cluster } from "@kvorum/cluster";
import { conditionsBetween, WanModel } from "@kvorum/wan";
import { outsideScript } from "./context.ts";

/** How often a broadcast in flight looks whether its link has changed, in ms: longer than any link without a fault takes. */
const LINK_LOOK_INTERVAL_MS = 250;

import type { ScriptHost } from "./script-host.ts";

class Channel extends EventTarget {
  readonly name: string;
  readonly region: string;
  onmessage: ((event: Event) => void) | null = null;
  /** In the async context of the copy that opened the channel. */
  readonly receive = AsyncLocalStorage.bind((data: unknown) =>
    this.dispatchEvent(new MessageEvent("message", { data })),
  );
  readonly #channels: BroadcastChannels;

  constructor(channels: BroadcastChannels, name: string, region: string) {
    super();
    this.name = name;
    this.region = region;
    this.#channels = channels;
    this.addEventListener("message", (event) => this.onmessage?.(event));
  }

  postMessage(message: unknown): void {
    this.#channels.send(this, structuredClone(message));
  }

  close(): void {
    this.#channels.remove(this);
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

export class BroadcastChannels {
  readonly #cluster: Cluster;
  readonly #host: ScriptHost;
  readonly #ended: AbortSignal;
  readonly #wan: WanModel;
  /** By name. Each has its latest delivery from each region, which keeps the messages of a link in order. */
  readonly #open = new Map<string, Map<Channel, Map<string, Promise<void>>>>();
  #refreshing: Promise<void> | undefined;

  constructor(cluster: Cluster, host: ScriptHost, ended: AbortSignal) {
    this.#cluster = cluster;
    this.#host = host;
    this.#ended = ended;
    this.#wan = new WanModel({ topology: cluster.topology, seed: 1, enabled: true });
  }

  open(name: string, region: string): EventTarget {
    const channel = new Channel(this, name, region);
    this.#open.getOrInsertComputed(name, () => new Map()).set(channel, new Map());
    return channel;
  }

  remove(channel: Channel): void {
    this.#open.get(channel.name)?.delete(channel);
  }

  send(sender: Channel, message: unknown): void {
    const channels = this.#open.get(sender.name);
    if (!channels?.has(sender)) {
      throw new DOMException("Already closed", "InvalidStateError");
    }
    const { clock, topology } = this.#cluster;
    const deliver = async (receiver: Channel, previous: Promise<void> | undefined): Promise<void> => {
      const sentAtMs = clock.nowMs();
      await this.#refreshFaults();
      const conditions = (): ReturnType<typeof conditionsBetween> =>
        receiver.region === sender.region
          ? { oneWayMs: 0, partitioned: false }
          : conditionsBetween(this.#wan, topology, { from: sender.region, to: receiver.region });
      const { partitioned } = conditions();
      const travel = async (): Promise<void> => {
        // A slow link may be healed meanwhile.
        while (!this.#ended.aborted && sentAtMs + conditions().oneWayMs > clock.nowMs() + LINK_LOOK_INTERVAL_MS) {
          await clock.sleepUntil(clock.nowMs() + LINK_LOOK_INTERVAL_MS, this.#ended);
          await this.#refreshFaults();
        }
        await clock.sleepUntil(sentAtMs + conditions().oneWayMs, this.#ended);
      };
      await this.#host.serve(() => Promise.all([previous, travel()]));
      if (!partitioned && !this.#ended.aborted && channels.has(receiver)) {
        receiver.receive(structuredClone(message));
      }
    };
    for (const [receiver, deliveries] of this.#ended.aborted ? [] : channels) {
      if (receiver !== sender) {
        deliveries.set(
          sender.region,
          outsideScript(() => deliver(receiver, deliveries.get(sender.region))),
        );
      }
    }
  }

  #refreshFaults(): Promise<void> {
    this.#refreshing ??= this.#cluster
      .links()
      .then(({ enabled, active }) => this.#wan.configure({ healAll: true, enabled, changes: active }))
      // The last known faults stay in force while the current ones cannot be read.
      .catch(() => {})
      .then(() => {
        this.#refreshing = undefined;
      });
    return this.#refreshing;
  }
}
