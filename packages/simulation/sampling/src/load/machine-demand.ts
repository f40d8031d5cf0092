// The work that a scenario's load gives each CPU and disk in any interval. The rates are known. Which datacenter serves a kind of request,
// and how much CPU time that takes, is measured in the simulated time, anew after each fault.
import { countBefore, sumOf } from "@kvorum/base";
import type { ServedRequest } from "@kvorum/cluster";
import { type OperationKind, READ_KIND } from "@kvorum/scenario/internals";
import type { Machine } from "@kvorum/wan";
import type { Activity, Demand } from "./demand.ts";
import { OVERHEAD_BYTES } from "./limits.ts";
import { isBusy } from "./queue-model.ts";
import { type Interval, lengthMsOf } from "./sample.ts";

export const MACHINE_RESOURCES = ["cpu", "disk"] as const;
export type MachineResource = (typeof MACHINE_RESOURCES)[number];

interface MachineDemandOptions {
  readonly demand: Demand;
  readonly machine: Machine | undefined;
  readonly cpuBacklogMsMax: number;
  /** The names of the workloads' clients, in the order of the workloads. */
  readonly clients: readonly string[];
  readonly datacenters: readonly string[];
}

/** The requests of one kind from one workload that a datacenter responded to. */
export interface Route {
  readonly datacenter: string;
  requests: number;
  failures: number;
  cpuMs: number;
}

/** A time in which requests take the same routes. */
interface Span {
  readonly fromMs: number;
  /** The cluster is not reacting to a fault. */
  readonly isSettled: boolean;
  /** By `${client} ${kind}`. */
  readonly routes: Map<string, Route[]>;
  simulatedMs: number;
  leader: string | undefined;
}

/** Times are in ms. */
export interface MachineLoad extends Interval {
  readonly work: number;
  readonly variance: number;
  readonly capacity: number;
  /** The work that each activity causes. */
  readonly byActivity: ReadonlyMap<Activity, number>;
}

/** A route on which a larger share of the requests fail has another problem than a queue. */
const FAILED_SHARE_MAX = 0.5;

export class MachineDemand {
  readonly machine: Machine | undefined;
  readonly cpuBacklogMsMax: number;
  readonly #options: MachineDemandOptions;
  #span: Span = spanFrom(0, true);
  readonly #spans = [this.#span];
  /** The keys of the routes of each activity's requests, in the order in which it makes them. */
  readonly #requests: ReadonlyMap<Activity, readonly string[]>;
  readonly #known: ReadonlySet<string>;

  constructor(options: MachineDemandOptions) {
    const { demand, clients, machine } = options;
    this.machine = machine;
    this.cpuBacklogMsMax = options.cpuBacklogMsMax;
    this.#options = options;
    this.#requests = new Map(
      demand.activities.map((activity) => {
        const kinds: readonly OperationKind[] =
          activity.kind === "transaction" ? ["strongRead", "write"] : [activity.kind];
        return [activity, kinds.map((kind) => `${clients[demand.workloads.indexOf(activity.workload)]} ${kind}`)];
      }),
    );
    this.#known = new Set([...this.#requests.values()].flat());
  }

  count({ client, kind, datacenter, cpuMs, isFailed }: ServedRequest): void {
    const key = `${client} ${kind === "write" || kind === "list" || kind === "other" ? kind : READ_KIND[kind]}`;
    const routes = this.#span.routes.get(key) ?? [];
    const route = routes.find((it) => it.datacenter === datacenter) ?? {
      datacenter,
      requests: 0,
      failures: 0,
      cpuMs: 0,
    };
    if (route.requests === 0) {
      this.#span.routes.set(key, [...routes, route]);
    }
    route.requests += 1;
    route.failures += Number(isFailed);
    route.cpuMs += cpuMs;
  }

  /** Call after each block. @param isSettled whether the reaction to the last fault had ended before it */
  observe(block: Interval, { isSettled, leader }: Pick<Span, "isSettled" | "leader">): void {
    if (isSettled !== this.#span.isSettled) {
      this.#span = spanFrom(isSettled ? block.toMs : block.fromMs, isSettled);
      this.#spans.push(this.#span);
    }
    this.#span.simulatedMs += lengthMsOf(block);
    this.#span.leader = leader;
  }

  isSettledAt(atMs: number): boolean {
    return this.#spanAt(atMs).isSettled;
  }

  /** For each request that one operation makes: the datacenters that respond to it. Empty if none was seen to. */
  routesOf(activity: Activity, atMs: number): readonly (readonly Route[])[] {
    return (this.#requests.get(activity) ?? []).map((key) => this.#spanAt(atMs).routes.get(key) ?? []);
  }

  /** Whether the activity's requests succeed, unless a queue is too long. If not, only the windows show what happens to them. */
  isServedAt(activity: Activity, atMs: number): boolean {
    return this.routesOf(activity, atMs).every(
      (routes) => sumOf(routes, (it) => it.failures) < FAILED_SHARE_MAX * sumOf(routes, (it) => it.requests),
    );
  }

  isAnyBusyIn(interval: Interval): boolean {
    return this.#options.datacenters.some((datacenter) =>
      MACHINE_RESOURCES.some((resource) => isBusy(this.loadOf(datacenter, resource, interval))),
    );
  }

  /** The share of the writes that the leader's CPU and disk can take in a lasting overload; 1 without one. */
  admittedShareIn(interval: Interval): number {
    const { leader = "" } = this.#spanAt(interval.fromMs);
    return 1 / Math.max(1, ...MACHINE_RESOURCES.map((it) => this.#utilizationOf(leader, it, interval, 1)));
  }

  loadOf(datacenter: string, resource: MachineResource, interval: Interval): MachineLoad {
    const { leader = "" } = this.#spanAt(interval.fromMs);
    if (datacenter !== leader) {
      return this.#loadOf(datacenter, resource, interval, this.admittedShareIn(interval));
    }
    const acceptedShare = resource === "cpu" ? 1 : 1 / Math.max(1, this.#utilizationOf(leader, "cpu", interval, 1));
    return this.#loadOf(datacenter, resource, interval, acceptedShare);
  }

  #utilizationOf(datacenter: string, resource: MachineResource, interval: Interval, loggedShare: number): number {
    return this.#loadOf(datacenter, resource, interval, loggedShare).work / lengthMsOf(interval) || 0;
  }

  /** @param loggedShare the share of the writes that reach this datacenter's log */
  #loadOf(datacenter: string, resource: MachineResource, interval: Interval, loggedShare: number): MachineLoad {
    const { demand, machine } = this.#options;
    const span = this.#spanAt(interval.fromMs);
    const byActivity = new Map<Activity, number>();
    let [work, variance] = [0, 0];
    const add = (activity: Activity, count: number, costMs: number): void => {
      work += count * costMs;
      variance += activity.workload.arrivals === "fixed" ? 0 : count * costMs ** 2;
      byActivity.set(activity, (byActivity.get(activity) ?? 0) + count * costMs);
    };
    // The leader has paid for the bytes of a write with its request. A follower's disk is as fast as the leader's, which paces it.
    const logsWrites = (resource === "disk") === (datacenter === span.leader);
    for (const activity of machine === undefined ? [] : demand.activities) {
      const count = activity.countIn(interval);
      if (activity.isWrite && logsWrites) {
        const bytesPerSecond = machine?.[`${resource}BytesPerSecond`] ?? Infinity;
        add(activity, loggedShare * count, (1e3 * (activity.valueBytes + OVERHEAD_BYTES.write)) / bytesPerSecond);
      }
      for (const routes of resource === "cpu" ? this.routesOf(activity, interval.fromMs) : []) {
        const route = routes.find((it) => it.datacenter === datacenter);
        if (route !== undefined) {
          add(activity, (count * route.requests) / sumOf(routes, (it) => it.requests), route.cpuMs / route.requests);
        }
      }
    }
    // Other requests, such as those of probes, continue at the rate that they had.
    for (const [key, routes] of resource === "cpu" ? span.routes : []) {
      const cpuMs = this.#known.has(key) ? 0 : (routes.find((it) => it.datacenter === datacenter)?.cpuMs ?? 0);
      work += cpuMs && (cpuMs * lengthMsOf(interval)) / span.simulatedMs;
    }
    return { fromMs: interval.fromMs, toMs: interval.toMs, work, variance, capacity: lengthMsOf(interval), byActivity };
  }

  #spanAt(atMs: number): Span {
    return this.#spans[countBefore(this.#spans, ({ fromMs }) => fromMs <= atMs) - 1] ?? this.#span;
  }
}

function spanFrom(fromMs: number, isSettled: boolean): Span {
  return { fromMs, isSettled, routes: new Map(), simulatedMs: 0, leader: undefined };
}
