// Runs the commands of a failover script (testdata/). Messages, disks and the clock move only when a command says so.
//
//   start ID… [lease=MS] [blank]   a cluster. An id is REGION-NAME; the first region has the voters, and the first id leads. All have
//                                  entry 1, and have run for longer than a lease. With `blank` they are down, and their disks are empty
//   claim ID [primary-down] [majority-down]   the operator forces a failover to its region
//   lead ID                        a voter wins an election
//   write ID [lease=MS] [remove=ID]   commits one entry there; with an option, a configuration
//   pull ID from=ID                copies the source's log, if the coordinator allows that source
//   announce ID                    a leader announces its epoch to all, as its heartbeats do
//   deliver [from=IDS] [to=IDS]    delivers and prints the messages now in flight; `drop` loses them instead
//   flush ID…                      completes a disk write, or else a role change
//   advance MS                     moves the clock; nothing is delivered or flushed
//   run MS                         delivers and flushes everything, now and every 100 ms
//   cut IDS [IDS], heal            loses all messages between the two groups; the second defaults to all other datacenters
//   crash ID…, wipe ID…, restart ID…, status [ID…]
//
// IDS is a list of ids and regions, separated by commas. An event is printed with its time in ms since the start.
import { setImmediate } from "node:timers/promises";
import {
  addMs,
  createInstantMs,
  type DatacenterId,
  type InstantMs,
  mustExist,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { ScriptCommand } from "@kvorum/raft/testing/datadriven";
import type { Placement } from "../cluster/placement.ts";
import { PROBE_EPOCH } from "../failover/epoch-claim.ts";
import type { PeerMessage } from "../ports/peer-transport.ts";
import { ScriptDisk } from "./script-disk.ts";
import { describeFields, ScriptNode } from "./script-node.ts";

const START = createInstantMs(60_000);
const LEASE_MS = 10_000;
const STEP_MS = 100;

interface InFlight {
  readonly from: DatacenterId;
  readonly to: DatacenterId;
  readonly message: PeerMessage;
}

interface Datacenter {
  readonly placement: Placement;
  disk: ScriptDisk;
  /** Null while it is down. */
  node: ScriptNode | null;
}

export class FailoverSession {
  readonly #datacenters = new Map<string, Datacenter>();
  readonly #cutLinks = new Set<string>();
  #inFlight: InFlight[] = [];
  #output: string[] = [];
  #now = START;

  async run(command: ScriptCommand): Promise<readonly string[]> {
    this.#output = [];
    await this.#execute(command);
    await this.#tick();
    return this.#output;
  }

  #execute({ line, verb, words, options }: ScriptCommand): unknown {
    const [first = "", second] = words;
    const each = (action: (datacenter: Datacenter) => void): void => {
      for (const id of words.length === 0 ? this.#datacenters.keys() : words) {
        action(this.#datacenter(id));
      }
    };
    switch (verb) {
      case "start":
        return this.#start(words, Number(options.get("lease") ?? LEASE_MS));
      case "claim":
        return this.#node(first).claim({
          isPrimaryDown: words.includes("primary-down"),
          isMajorityDown: words.includes("majority-down"),
        });
      case "lead":
        return this.#lead(this.#node(first));
      case "write":
        return write(this.#node(first), options);
      case "pull":
        return this.#pull(this.#node(first), this.#node(options.get("from") ?? ""));
      case "announce":
        return this.#announce(this.#node(first));
      case "deliver":
        return this.#deliver(this.#take(options), { isPrinted: true });
      case "drop":
        return this.#take(options);
      case "flush":
        return each(({ node }) => node?.flush());
      case "advance":
        this.#now = addMs(this.#now, Number(first));
        return;
      case "run":
        return this.#runUntil(addMs(this.#now, Number(first)));
      case "cut":
        return this.#cut(this.#select(first), this.#select(second));
      case "heal":
        return this.#cutLinks.clear();
      case "crash":
        return each(crash);
      case "wipe":
        return each((datacenter) => {
          crash(datacenter);
          datacenter.disk = new ScriptDisk();
        });
      case "restart":
        return each((datacenter) => this.#boot(datacenter, this.#now));
      case "status":
        return each(({ placement, node }) => this.#output.push(`${placement.datacenter}: ${this.#statusOf(node)}`));
      default:
        throw new Error(`unknown command: ${line}`);
    }
  }

  #start(words: readonly string[], regionLeaseMs: number): void {
    const members = words
      .filter((word) => word !== "blank")
      .map((id) => ({ datacenter: parseDatacenterId(id), region: parseRegion(id.split("-")[0] ?? "") }));
    const ids = members.map(({ datacenter }) => datacenter);
    const voters = ids.filter((_, i) => members[i]?.region === members[0]?.region);
    const learners = ids.filter((id) => !voters.includes(id));
    const configuration = { voters, outgoing: [], learners, members, regionLeaseMs };
    for (const member of members) {
      const placement = { ...member, members, configuration };
      const datacenter = { placement, disk: new ScriptDisk(), node: null };
      this.#datacenters.set(member.datacenter, datacenter);
      if (!words.includes("blank")) {
        // The first process only writes entry 1, so that the second does not start blank.
        this.#boot(datacenter, START).write(configuration);
        const node = this.#boot(datacenter, createInstantMs(0));
        node.role = member === members[0] ? "leader" : node.role;
      }
    }
  }

  #boot(datacenter: Datacenter, startedAtMs: InstantMs): ScriptNode {
    crash(datacenter);
    const { placement, disk } = datacenter;
    const from = placement.datacenter;
    const isLeader = (node: ScriptNode): boolean =>
      node.role === "leader" && node.disk.lineage.epoch === disk.lineage.epoch && this.#isLinked(node.id, from);
    datacenter.node = new ScriptNode({
      placement,
      disk,
      startedAtMs,
      now: () => this.#now,
      findLeader: () => this.#nodes.find(isLeader)?.id ?? null,
      send: (to, message) => this.#inFlight.push({ from, to, message }),
      print: (text) => this.#output.push(`[${this.#now - START}] ${from} ${text}`),
    });
    return datacenter.node;
  }

  #lead(elected: ScriptNode): void {
    for (const node of this.#nodes.filter(({ role }) => role === "leader")) {
      node.role = node.disk.lineage.epoch === elected.disk.lineage.epoch ? "voter" : "leader";
    }
    elected.role = "leader";
  }

  #pull(node: ScriptNode, source: ScriptNode): void {
    const isAllowed = node.epochs.mayTakeFrom(source.id, source.disk.lineage.epoch);
    if (isAllowed) {
      node.setEntries(source.disk.entries);
    }
    this.#output.push(
      `${node.id} ${isAllowed ? `has entries up to ${node.disk.lastIndex}` : "takes no entries"} from ${source.id}`,
    );
  }

  #announce(leader: ScriptNode): void {
    for (const { id } of this.#nodes.filter((node) => node !== leader)) {
      leader.announcements.tell(id, this.#now);
    }
  }

  #cut(group: readonly string[], others: readonly string[]): void {
    for (const a of group) {
      for (const b of others.filter((id) => !group.includes(id))) {
        this.#cutLinks.add(`${a} ${b}`).add(`${b} ${a}`);
      }
    }
  }

  #isLinked(from: DatacenterId, to: DatacenterId): boolean {
    return !this.#cutLinks.has(`${from} ${to}`);
  }

  /** Removes the matching messages from the network. */
  #take(options: ScriptCommand["options"]): readonly InFlight[] {
    const [senders, receivers] = [this.#select(options.get("from")), this.#select(options.get("to"))];
    const taken = this.#inFlight.filter(({ from, to }) => senders.includes(from) && receivers.includes(to));
    this.#inFlight = this.#inFlight.filter((sent) => !taken.includes(sent));
    return taken;
  }

  #deliver(messages: readonly InFlight[], { isPrinted }: { readonly isPrinted: boolean }): void {
    for (const { from, to, message } of messages) {
      const { node } = this.#datacenter(to);
      if (node === null || !this.#isLinked(from, to)) {
        continue;
      }
      if (isPrinted) {
        this.#output.push(`${from}->${to} ${describeMessage(message)}`);
      }
      node.epochs.receive(from, controlMessageOf(message), node.view);
      node.tick();
    }
  }

  async #runUntil(endAtMs: InstantMs): Promise<void> {
    await this.#settle();
    while (this.#now < endAtMs) {
      this.#now = createInstantMs(Math.min(endAtMs, this.#now + STEP_MS));
      await this.#settle();
    }
  }

  async #settle(): Promise<void> {
    for (let isBusy = true; isBusy;) {
      await this.#tick();
      const messages = this.#inFlight.splice(0);
      this.#deliver(messages, { isPrinted: false });
      isBusy = this.#nodes.filter((node) => node.flush()).length > 0 || messages.length > 0;
    }
  }

  /** The coordinator learns of a flush, and reports the end of a claim, through promises: those run before and after the ticks. */
  async #tick(): Promise<void> {
    await setImmediate();
    for (const node of this.#nodes) {
      node.tick();
    }
    await setImmediate();
  }

  #statusOf(node: ScriptNode | null): string {
    if (node === null) {
      return "down";
    }
    const { epochs, disk } = node;
    const { epoch, promised } = disk.lineage;
    const lease = epochs.leaseStatus(this.#now);
    return [
      `${node.role} epoch=${epoch} last=${disk.lastIndex}`,
      promised !== null && promised.epoch > epoch ? `promised=${promised.epoch}/${promised.claimant}` : [],
      epochs.isFrozen ? "frozen" : [],
      epochs.isStartingBlank ? "blank" : [],
      lease === null ? [] : `lease=${lease.held ? `${Math.ceil(lease.expiresInMs)}ms` : "none"}`,
    ]
      .flat()
      .join(" ");
  }

  get #nodes(): readonly ScriptNode[] {
    return [...this.#datacenters.values()].flatMap(({ node }) => node ?? []);
  }

  #datacenter(id: string): Datacenter {
    return mustExist(this.#datacenters.get(id), `the datacenter ${id}`);
  }

  #node(id: string): ScriptNode {
    return mustExist(this.#datacenter(id).node ?? undefined, `a process of ${id}`);
  }

  /** The datacenters in a list of ids and regions; all without a list. */
  #select(list: string | undefined): readonly string[] {
    const all = [...this.#datacenters.keys()];
    const expand = (name: string): readonly string[] => {
      const ofRegion = all.filter((id) => id.startsWith(`${name}-`));
      return ofRegion.length > 0 ? ofRegion : [this.#datacenter(name).placement.datacenter];
    };
    return list?.split(",").flatMap(expand) ?? all;
  }
}

function crash(datacenter: Datacenter): void {
  datacenter.node = null;
  datacenter.disk.crash();
}

function write(node: ScriptNode, options: ScriptCommand["options"]): void {
  const { configuration, members, regionLeaseMs } = node.membership;
  const removed = options.get("remove");
  const changed = {
    ...configuration,
    learners: configuration.learners.filter((id) => id !== removed),
    members: members.filter(({ datacenter }) => datacenter !== removed),
    regionLeaseMs: Number(options.get("lease") ?? regionLeaseMs),
  };
  node.write(options.size === 0 ? null : changed);
}

function controlMessageOf(message: PeerMessage): Parameters<ScriptNode["epochs"]["receive"]>[1] {
  switch (message.kind) {
    case "lease_request":
    case "lease_grant":
    case "epoch_claim":
    case "epoch_promise":
    case "epoch_refused":
    case "epoch_notice":
      return message;
    default:
      throw new Error(`the coordinator sent a ${message.kind}`);
  }
}

/** Leaves out the ids of requests and claims, which follow the clock. */
function describeMessage(message: PeerMessage): string {
  if (message.kind === "epoch_notice") {
    return `epoch_notice lineage=${message.lineage.map(({ epoch, startIndex }) => `${epoch}@${startIndex}`)} voters=${message.voters}`;
  }
  const { kind, ...rest } = message;
  const fields = describeFields(rest).filter((field) => !/^\w+Id=/.test(field));
  const isProbe = (kind === "epoch_claim" || kind === "epoch_refused") && message.epoch === PROBE_EPOCH;
  return (isProbe ? [kind === "epoch_claim" ? "probe" : "probe_response", ...fields.slice(1)] : [kind, ...fields]).join(
    " ",
  );
}
