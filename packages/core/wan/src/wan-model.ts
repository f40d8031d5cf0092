// The WAN of a topology: every directed link between datacenters, and between clients and datacenters, with the active
// changes. It is pure; the transport's emulated WAN and the simulator's network both use it to compute arrival times.
import { createPrng, type DatacenterId, KvorumError, type Prng } from "@kvorum/base";
import { ActiveChanges } from "./active-changes.ts";
import { clientRegionHint, withClientRegions } from "./client-region.ts";
import { createLatencyMatrix, type LinkSettings } from "./latency-matrix.ts";
import type { LinkChange, WanChange } from "./link-change.ts";
import { type LinkEnds, linksOf, sharedQueueName } from "./link-effect.ts";
import { type LinkConditions, type LinkLoad, LinkModel } from "./link-model.ts";
import { LinkQueue } from "./link-queue.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";

/** A link without delay, used while a cluster bootstraps. */
const UNDELAYED: LinkConditions = {
  oneWayMs: 0,
  jitterMs: 0,
  serviceTimeMs: 0,
  spikeProbability: 0,
  lossPercent: 0,
  bandwidthBytesPerSecond: Number.POSITIVE_INFINITY,
  sharedQueue: null,
  partitioned: false,
};

export interface WanModelOptions {
  readonly topology: Topology;
  /** Seeds every link. A link's random stream is independent of the others' traffic. */
  readonly seed: number;
  readonly enabled: boolean;
}

export interface LinkCounters extends LinkLoad {
  readonly from: DatacenterId;
}

interface ModelledLink {
  readonly ends: LinkEnds;
  /** The baseline conditions from the topology. */
  readonly undisturbed: LinkConditions;
  readonly model: LinkModel;
}

type LinkTable = ReadonlyMap<string, ReadonlyMap<string, ModelledLink>>;

export class WanModel {
  #topology: Topology;
  /** Client regions that the topology does not list. There are over a hundred, so each gets its links on first use. */
  readonly #addedRegions: string[] = [];
  /** The links by source, then destination. Nested, to avoid building a key for every message. */
  #links: LinkTable = new Map();
  readonly #sharedQueues = new Map<string, LinkQueue>();
  /** The datacenters that share each queue; null until needed after a change. */
  #sharers: ReadonlyMap<string | null, readonly DatacenterId[]> | null = null;
  #prng: Prng;
  #changes: ActiveChanges;
  #enabled: boolean;

  constructor({ topology, seed, enabled }: WanModelOptions) {
    this.#topology = topology;
    this.#changes = ActiveChanges.none(topology);
    this.#enabled = enabled;
    this.#prng = createPrng(seed);
    this.#links = this.#linksOn(topology);
  }

  get topology(): Topology {
    return this.#topology;
  }

  /** Whether links have their baseline delays. Changes apply either way. */
  get enabled(): boolean {
    return this.#enabled;
  }

  /** The active changes. Replaying them in this order produces the same links. */
  get active(): readonly LinkChange[] {
    return this.#changes.list;
  }

  /**
   * The link between two datacenters, or between the clients of a region and a datacenter.
   * @throws KvorumError invalid_argument — the topology has no such link
   */
  link(ends: LinkEnds): LinkModel {
    let link = this.#links.get(ends.from)?.get(ends.to);
    if (link === undefined) {
      this.#addClientRegions([ends.from, ends.to]);
      link = this.#links.get(ends.from)?.get(ends.to);
    }
    if (link === undefined) {
      throw new KvorumError("invalid_argument", noLinkText(ends, this.topology));
    }
    return link.model;
  }

  /**
   * The current median round-trip time of small messages, in ms. For a client it includes the service time. Partitions
   * do not affect it.
   */
  configuredRttMs({ from, to }: LinkEnds): number {
    const delays = [this.link({ from, to }), this.link({ from: to, to: from })].map(({ conditions }) => conditions);
    return delays.reduce((sumMs, { oneWayMs, serviceTimeMs }) => sumMs + oneWayMs + serviceTimeMs, 0);
  }

  /** Like `configuredRttMs`, without the service time; 0 between places that have no link. */
  networkRttMs({ from, to }: LinkEnds): number {
    const links = [this.#links.get(from)?.get(to), this.#links.get(to)?.get(from)];
    return links.reduce((sumMs, link) => sumMs + (link?.model.conditions.oneWayMs ?? 0), 0);
  }

  /** The counters of the links from every other datacenter to this one. */
  inboundCounters(to: DatacenterId, nowMs: number): readonly LinkCounters[] {
    const counters: LinkCounters[] = [];
    for (const { datacenters } of this.#topology.regions) {
      for (const from of datacenters) {
        if (from !== to) {
          const { bytes, busyMs, waitingBytes, bandwidthBytesPerSecond } = this.link({ from, to }).load(nowMs);
          counters.push({ from, bytes, busyMs, waitingBytes, bandwidthBytesPerSecond });
        }
      }
    }
    return counters;
  }

  /** The queue of a shared bandwidth, by its name in LinkConditions. */
  sharedQueue(name: string): LinkQueue {
    return this.#sharedQueues.getOrInsertComputed(name, () => new LinkQueue());
  }

  /** The datacenters at an end of a link that uses this queue. */
  datacentersSharing(name: string): readonly DatacenterId[] {
    this.#sharers ??= this.#findSharers();
    return this.#sharers.get(name) ?? [];
  }

  /**
   * Switches to another topology after a datacenter was added or removed. Existing links keep their state, and active
   * changes are kept if their places still exist.
   */
  changeTopology(topology: Topology): void {
    this.#topology = withClientRegions(topology, this.#addedRegions);
    this.#changes = this.#changes.on(this.#topology);
    this.#links = this.#linksOn(this.#topology);
    this.configure({});
  }

  /**
   * Atomically changes links for all messages sent from now on.
   * @param nowMs if given, a link that improves also speeds up the messages in its queue and in flight
   * @throws KvorumError invalid_argument — an unknown name, an out-of-range setting, or too many active changes
   */
  configure({ healAll = false, enabled = this.#enabled, seed, changes = [] }: WanChange, nowMs?: number): void {
    this.#addClientRegions(changes.flatMap(({ from, to }) => (to === null ? [from] : [from, to])));
    const before = healAll ? ActiveChanges.none(this.topology) : this.#changes;
    this.#changes = before.with(changes);
    this.#enabled = enabled;
    this.#prng = seed === undefined ? this.#prng : createPrng(seed);
    this.#sharers = null;
    const links = this.#allLinks.map(({ ends, undisturbed, model }) => {
      const baseline = enabled ? undisturbed : UNDELAYED;
      const conditions = this.#changes.conditionsOf(ends, baseline);
      return { ends, model, conditions, hasFault: conditions !== baseline };
    });
    const improved = links.filter(
      ({ model: { conditions: was }, conditions: is }) =>
        is.oneWayMs < was.oneWayMs || is.lossPercent < was.lossPercent,
    );
    // Links share queues, so all are cleared before any sends again.
    const cleared = links.filter(
      ({ model, conditions }) => nowMs !== undefined && model.clearIfFaster(conditions, nowMs),
    );
    for (const { ends, conditions, hasFault, model } of links) {
      model.change(conditions);
      model.hasFault = hasFault;
      if (seed !== undefined) {
        model.reseed(streamOf(this.#prng, ends));
      }
    }
    if (nowMs !== undefined) {
      for (const sender of improved.flatMap(({ model }) => [...model.senders])) {
        sender.advanceArrivals(nowMs);
      }
      for (const sender of cleared.flatMap(({ model }) => [...model.senders])) {
        sender.requeue(nowMs);
      }
    }
  }

  #addClientRegions(places: readonly string[]): void {
    const added = withClientRegions(this.#topology, places).clientRegions.slice(this.#topology.clientRegions.length);
    if (added.length > 0) {
      this.#addedRegions.push(...added);
      this.changeTopology(this.#topology);
    }
  }

  get #allLinks(): readonly ModelledLink[] {
    return [...this.#links.values()].flatMap((links) => [...links.values()]);
  }

  #findSharers(): ReadonlyMap<string | null, readonly DatacenterId[]> {
    const byQueue = Map.groupBy(this.#allLinks, ({ model }) => model.conditions.sharedQueue);
    return new Map(
      [...byQueue].map(([name, links]) => {
        const places = new Set(links.flatMap(({ ends }) => [ends.from, ends.to]));
        return [name, datacentersOf(this.#topology).filter((datacenter) => places.has(datacenter))];
      }),
    );
  }

  /** Builds every link of a topology, reusing existing models. */
  #linksOn(topology: Topology): LinkTable {
    const matrix = createLatencyMatrix(topology);
    const clientRegions = new Set<string>(clientRegionsOf(topology));
    const linkBetween = (ends: LinkEnds): ModelledLink => {
      const settings = matrix.settings(ends.from, ends.to);
      const undisturbed = undisturbedConditions(topology, { settings, isAnswer: clientRegions.has(ends.to) });
      const conditions = this.#enabled ? undisturbed : UNDELAYED;
      const known = this.#links.get(ends.from)?.get(ends.to)?.model;
      const sharedQueueOf = (name: string): LinkQueue => this.sharedQueue(name);
      const model = known ?? new LinkModel({ conditions, prng: streamOf(this.#prng, ends), sharedQueueOf });
      return { ends, undisturbed, model };
    };
    const bySource = Map.groupBy(linksOf(topology).map(linkBetween), ({ ends }) => ends.from);
    return new Map([...bySource].map(([from, links]) => [from, new Map(links.map((link) => [link.ends.to, link]))]));
  }
}

/** `isAnswer`: the link leads from a datacenter to clients, so it includes the service time. */
function undisturbedConditions(
  { profile }: Topology,
  { settings, isAnswer }: { readonly settings: LinkSettings; readonly isAnswer: boolean },
): LinkConditions {
  return {
    oneWayMs: settings.rttMs / 2,
    jitterMs: settings.jitterMs,
    serviceTimeMs: isAnswer ? profile.serviceTimeMs : 0,
    spikeProbability: settings.withinRegion ? 0 : profile.spikeProbability,
    lossPercent: settings.lossPercent,
    lossModel: settings.lossModel,
    bandwidthBytesPerSecond: settings.bandwidthBytesPerSecond,
    sharedQueue: settings.sharedBetween && sharedQueueName(...settings.sharedBetween),
    partitioned: false,
  };
}

function streamOf(prng: Prng, { from, to }: LinkEnds): Prng {
  return prng.stream(`${from}>${to}`);
}

function noLinkText({ from, to }: LinkEnds, topology: Topology): string {
  const places: readonly string[] = [...clientRegionsOf(topology), ...datacentersOf(topology)];
  const unknown = [from, to].find((place) => !places.includes(place));
  return unknown === undefined
    ? `topology ${topology.name} has no link from ${from} to ${to}: its datacenters are ${datacentersOf(topology).join(", ")}`
    : `topology ${topology.name} has no region or datacenter ${JSON.stringify(unknown)}; ${clientRegionHint(topology, unknown)}`;
}
