// The hosts of a sequence, the operator's cluster file, and the events that happen to hosts.
import { type DatacenterId, mustExist } from "@kvorum/base";
import type { Restore } from "@kvorum/replica";
import { SimCluster, type SimClusterOptions, type SimDatacenter } from "@kvorum/sim-cluster";
import type { DiskImage } from "@kvorum/storage";
import { datacentersOf, replicationDelayMsOf, votersOf, withReplicationDelays } from "@kvorum/wan";
import { type HostEvent, type Sequence, topologyOfNames } from "./sequence-plan.ts";

export class Hosts {
  readonly cluster: SimCluster;
  /** The cluster file: the host of each datacenter that the operator knows. */
  readonly listed = new Map<DatacenterId, SimDatacenter>();
  /** Every host that has had a node, also those that were replaced, removed or cloned. */
  readonly used: SimDatacenter[] = [];
  /** The hosts that the operator cannot reach. */
  readonly isolated = new Set<SimDatacenter>();
  /** When a link or an address last changed. */
  linksChangedAtMs = 0;
  /** When the last host event ended. */
  disturbedAtMs = 0;
  /** Whether a disk was emptied, rolled back or cloned, which Raft's guarantees do not cover. */
  hasDiskFault = false;
  readonly #voters: readonly DatacenterId[];
  readonly #images = new Map<SimDatacenter, DiskImage>();

  constructor({ topology, steps, ...options }: SimClusterOptions & Pick<Sequence, "steps">) {
    const names = datacentersOf(topology);
    const spares = steps.flatMap(({ kind, datacenters }, i) =>
      ["add", "promote", "rebuild", "clone"].includes(kind) ? datacenters.map((name) => `${name}-host${i + 1}`) : [],
    );
    const places = withReplicationDelays(topologyOfNames([...names, ...spares]), (region) =>
      replicationDelayMsOf(topology, region),
    );
    this.cluster = new SimCluster({ ...options, topology: places });
    this.#voters = votersOf(topology);
    for (const name of names) {
      this.listed.set(name, this.#provision(name));
    }
    this.updateSettings();
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs();
  }

  get running(): readonly SimDatacenter[] {
    return this.used.filter(({ replica }) => replica !== null);
  }

  /** According to the cluster file. */
  get configuration(): Restore["configuration"] {
    return this.#configurationOf(this.listed);
  }

  /** Starts the cluster, and then forbids another bootstrap, as the runbook says. */
  async bootstrap(): Promise<void> {
    for (const host of this.used) {
      host.configure({ mayBootstrap: true });
    }
    await this.cluster.start(this.used);
    this.updateSettings();
  }

  /** Starts datacenters that the operator is about to add. @param isRebuilt each gets an empty host at a new address */
  async install(names: readonly DatacenterId[], isRebuilt: boolean): Promise<void> {
    const installed = names.filter((name) => isRebuilt || !this.listed.has(name));
    for (const name of installed) {
      const former = this.listed.get(name) ?? this.used.find((host) => host.name === name);
      await former?.kill();
      this.hasDiskFault ||= isRebuilt;
      this.disturbedAtMs = former === undefined ? this.disturbedAtMs : this.nowMs;
      this.listed.set(name, isRebuilt || former === undefined ? this.#provision(name) : former);
    }
    this.updateSettings();
    await Promise.all(installed.map((name) => this.listed.get(name)?.start()));
  }

  /** What the operator does after `datacenter remove`. The host keeps its disk and its settings. */
  async retire(name: DatacenterId): Promise<void> {
    const host = this.listed.get(name);
    this.listed.delete(name);
    this.updateSettings();
    await host?.stop();
  }

  /** Writes the cluster file's datacenters into the settings of its hosts, for their next start. */
  updateSettings(): void {
    for (const host of this.listed.values()) {
      this.#configure(host, this.listed);
    }
  }

  async inject(event: HostEvent, names: readonly DatacenterId[]): Promise<void> {
    const hosts = names.flatMap((name) => this.listed.get(name) ?? []);
    const each = (act: (host: SimDatacenter) => unknown): Promise<unknown> => Promise.all(hosts.map(act));
    const actions: Record<HostEvent, () => unknown> = {
      stop: () => each((host) => host.stop()),
      kill: () => each((host) => host.kill()),
      start: () => each((host) => host.start()),
      wipe: () => this.restart(hosts, (host) => host.wipe()),
      "copy-disk": () => each((host) => this.#images.set(host, host.copyDisk())),
      "roll-back": () => this.restart(hosts, (host) => host.restoreDisk(this.#images.get(host) ?? host.copyDisk())),
      clone: () => this.#clone(hosts),
      "boot-old-host": () =>
        Promise.all(
          this.used.filter((host) => names.includes(host.name) && !hosts.includes(host)).map((host) => host.start()),
        ),
      "lease-off": () => this.restart(hosts, (host) => host.configure({ regionLeaseMs: 0 })),
      partition: () => this.#partition(hosts),
      isolate: () => each((host) => this.isolated.add(host)).then(() => this.#partition(hosts)),
      heal: () => this.#heal(),
      lose: () => each((host) => this.#lose(host)),
      replace: () => each((host) => this.#replace(host)),
    };
    this.hasDiskFault ||= ["wipe", "roll-back", "clone", "replace"].includes(event);
    await actions[event]();
    this.disturbedAtMs = event === "copy-disk" ? this.disturbedAtMs : this.nowMs;
  }

  async restart(hosts: readonly SimDatacenter[], whileStopped?: (host: SimDatacenter) => unknown): Promise<void> {
    await Promise.all(hosts.map((host) => host.stop()));
    await Promise.all(hosts.map((host) => whileStopped?.(host)));
    await Promise.all(hosts.map((host) => host.start()));
  }

  #lose(host: SimDatacenter): Promise<void> {
    host.setLost(true);
    return host.kill();
  }

  /** An empty host takes over the name and the address. */
  async #replace(host: SimDatacenter): Promise<void> {
    await host.wipe();
    host.setLost(false);
    await host.start();
  }

  /** The clones call each other, and otherwise the hosts of the cluster, which do not know them. */
  async #clone(originals: readonly SimDatacenter[]): Promise<void> {
    const clones = new Map(originals.map((original) => [original, this.#provision(original.name)]));
    const file = new Map([...this.listed].map(([name, host]) => [name, clones.get(host) ?? host]));
    for (const [original, clone] of clones) {
      this.#configure(clone, file);
      await clone.restoreDisk(original.copyDisk());
      await clone.start();
    }
  }

  #partition(hosts: readonly SimDatacenter[]): void {
    const others = this.cluster.datacenters.filter((host) => !hosts.includes(host));
    const changes = hosts.flatMap(({ id: from }) =>
      others.map(({ id: to }) => ({ from, to, bothWays: true, partitioned: true })),
    );
    this.cluster.network.change({ changes });
    this.linksChangedAtMs = this.nowMs;
  }

  #heal(): void {
    this.cluster.network.change({ healAll: true });
    this.isolated.clear();
    this.linksChangedAtMs = this.nowMs;
  }

  #provision(name: DatacenterId): SimDatacenter {
    const host = mustExist(
      this.cluster.datacenters.find((it) => it.id.startsWith(name) && !this.used.includes(it)),
      `a spare host for ${name}`,
    );
    host.configure({ datacenter: name });
    this.used.push(host);
    return host;
  }

  #configure(host: SimDatacenter, file: ReadonlyMap<DatacenterId, SimDatacenter>): void {
    const { members, ...configuration } = this.#configurationOf(file);
    const hosts = new Map([...file].map(([name, { id }]) => [name, id]));
    host.configure({ members, hosts, configuration, mayBootstrap: false });
  }

  #configurationOf(file: ReadonlyMap<DatacenterId, SimDatacenter>): Restore["configuration"] {
    const names = [...file.keys()];
    const remaining = names.filter((name) => this.#voters.includes(name));
    const voters = remaining.length > 0 ? remaining : names.slice(0, 1);
    const members = [...file].map(([datacenter, { region }]) => ({ datacenter, region }));
    return { voters, outgoing: [], learners: names.filter((name) => !voters.includes(name)), members };
  }
}
