// Lets the faults of a plan happen to a world, and takes all of them back when the time for them is over.
import type { DatacenterId } from "@kvorum/base";
import {
  type DatacenterFault,
  type Fault,
  isLastingLoss,
  isLinkFault,
  isOperatorAction,
  type LastingLoss,
  type LinkFault,
  placesOf,
} from "../world/fault.ts";
import type { World } from "../world/world.ts";
import { LastingLosses } from "./lasting-losses.ts";
import { Operator } from "./operator.ts";
import { PrimaryLosses } from "./primary-losses.ts";

export interface FaultRunnerOptions {
  readonly world: World;
  /** Whether the cluster can bear it that this datacenter loses its disk now. */
  readonly mayLoseDisk: (datacenter: DatacenterId) => boolean;
}

type PassingFault = Exclude<Fault, LastingLoss>;

export class FaultRunner {
  readonly #world: World;
  readonly #mayLoseDisk: (datacenter: DatacenterId) => boolean;
  /** Begun and not ended. */
  readonly #active = new Set<PassingFault>();
  readonly #operator: Operator;
  readonly primaryLosses: PrimaryLosses;
  readonly lastingLosses: LastingLosses;
  readonly #undo = new Map<LinkFault, () => void>();
  #isOver = false;
  #begun = 0;

  constructor({ world, mayLoseDisk }: FaultRunnerOptions) {
    this.#world = world;
    this.#mayLoseDisk = mayLoseDisk;
    this.#operator = new Operator(world);
    this.primaryLosses = new PrimaryLosses(world);
    const { primaryLosses } = this;
    this.lastingLosses = new LastingLosses({ world, mayLoseDisk, primaryLosses, operator: this.#operator });
  }

  /** Faults that really happened so far. */
  get begun(): number {
    return this.#begun;
  }

  schedule(faults: readonly Fault[]): void {
    for (const fault of faults) {
      this.#world.timeline.schedule(fault.atMs, () => this.#begin(fault));
    }
  }

  /** Ends every fault and lets none begin any more: links are whole, and every datacenter runs. */
  healAll(): void {
    this.#isOver = true;
    for (const fault of this.#active) {
      this.#end(fault);
    }
    this.#world.record("world", "healed");
  }

  #begin(fault: Fault): void {
    const losesDisk = fault.kind === "wipe" || fault.kind === "bit_rot";
    const isRefused = losesDisk && !this.#mayLoseDisk(fault.datacenter);
    if (this.#isOver || isRefused || (fault.kind === "lose_primary" && !this.primaryLosses.begin(fault))) {
      return;
    }
    this.#begun += 1;
    this.#world.probes.hit(`fault_${fault.kind}`);
    if (isLastingLoss(fault)) {
      this.lastingLosses.begin(fault);
      return;
    }
    this.#active.add(fault);
    if (isLinkFault(fault)) {
      this.#world.record("world", fault.kind, `${fault.from} to ${fault.to ?? "everyone"}`);
      this.#undo.set(fault, this.#injectLink(fault));
    } else if (isOperatorAction(fault)) {
      this.#world.record("operator", fault.kind, placesOf(fault).join());
      this.#operator.begin(fault);
    } else if (fault.kind === "lose_primary") {
      this.#world.record("world", fault.kind, `${fault.how}, to ${fault.region}`);
    } else {
      this.#world.record(fault.datacenter, fault.kind);
      this.#strike(fault);
    }
    this.#world.timeline.scheduleIn(fault.durationMs, () => this.#end(fault));
  }

  #end(fault: PassingFault): void {
    if (!this.#active.delete(fault)) {
      return;
    }
    if (isLinkFault(fault)) {
      this.#world.record("world", `${fault.kind}_ends`, `${fault.from} to ${fault.to ?? "everyone"}`);
      this.#undo.get(fault)?.();
    } else if (isOperatorAction(fault)) {
      this.#world.record("operator", `${fault.kind}_ends`, placesOf(fault).join());
      this.#operator.end(fault);
    } else if (fault.kind === "lose_primary") {
      this.#world.record("world", "lose_primary_ends");
      this.primaryLosses.end(fault);
    } else {
      this.#world.record(fault.datacenter, `${fault.kind}_ends`);
      this.#relieve(fault);
    }
  }

  #injectLink(fault: LinkFault): () => void {
    const { network } = this.#world.cluster;
    const { from, to } = fault;
    switch (fault.kind) {
      case "partition":
        return network.overlay([{ from, to, bothWays: fault.bothWays, partitioned: true }]);
      case "slow_link":
        return network.overlay([{ from, to, bothWays: true, rttMs: fault.rttMs }]);
      case "packet_loss":
        return network.overlay([{ from, to, bothWays: true, lossPercent: fault.lossPercent }]);
      case "lost_messages":
        return network.dropMessages(fault, fault.share);
      case "stalled_connections":
        return network.stallConnections(fault);
      case "broken_connections":
        network.breakConnections(fault);
        return () => undefined;
    }
  }

  #strike(fault: DatacenterFault): void {
    const datacenter = this.#world.cluster.datacenter(fault.datacenter);
    switch (fault.kind) {
      case "crash":
        void this.#world.cluster.datacenter(fault.datacenter).kill();
        break;
      case "stop":
        void this.#world.cluster.datacenter(fault.datacenter).stop();
        break;
      case "wipe":
        void this.#world.cluster.datacenter(fault.datacenter).wipe();
        break;
      case "pause":
        datacenter.process?.pause();
        break;
      case "slow_disk":
        datacenter.slowDisk(fault.flushMs);
        break;
      case "disk_full":
        datacenter.setDiskFull(true);
        break;
      case "bit_rot":
        datacenter.rotLog(fault.share);
        break;
      case "clock_step":
        datacenter.clock.setWall(fault.stepMs);
        break;
    }
  }

  #relieve(fault: DatacenterFault): void {
    const datacenter = this.#world.cluster.datacenter(fault.datacenter);
    switch (fault.kind) {
      case "stop":
        if (datacenter.process?.isStopping === true) {
          void this.#world.cluster.datacenter(fault.datacenter).kill();
        }
        void datacenter.start();
        break;
      case "crash":
      case "wipe":
        void datacenter.start();
        break;
      case "pause":
        datacenter.resume();
        break;
      case "slow_disk":
        datacenter.slowDisk(0);
        break;
      case "disk_full":
        datacenter.setDiskFull(false);
        void datacenter.start();
        break;
      case "bit_rot":
        if (datacenter.isRotten) {
          void this.#world.cluster.datacenter(fault.datacenter).wipe();
          void datacenter.start();
        }
        break;
      case "clock_step":
        datacenter.clock.setWall(0);
        break;
    }
  }
}
