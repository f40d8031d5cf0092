// Follows the log and every replica's backlog at full size: from the simulated cluster during blocks, and with the fluid model across gaps.

import { KvorumError, mustExist, sumOf } from "@kvorum/base";
import type { Cluster, PolledStatus, SamplingControls, Shipment } from "@kvorum/cluster";
import type { JournalReader } from "@kvorum/scenario/internals";
import type { Demand } from "./demand.ts";
import {
  adaptToEntrySizes,
  advance,
  applyRetention,
  backlogBytesOf,
  type FluidLog,
  type Inflow,
} from "./fluid-model.ts";
import { FollowedReplica } from "./followed-replica.ts";
import type { KeyModel } from "./key-model.ts";
import { BEHIND_MS, GAP_STEPS, OVERHEAD_BYTES, REACTION_MS } from "./limits.ts";
import {
  type AbandonedLog,
  type Block,
  type Counters,
  clamp,
  divide,
  type GapPart,
  type Growth,
  type Interval,
  type LogPoint,
  lengthMsOf,
  type ReplicaBacklog,
  type Window,
} from "./sample.ts";
import type { SimulatedLog } from "./simulated-log.ts";

interface BacklogsOptions {
  readonly cluster: Pick<Cluster, "clock" | "topology">;
  readonly controls: SamplingControls;
  readonly journals: JournalReader;
  readonly simulated: SimulatedLog;
  readonly demand: Demand;
  readonly keys: KeyModel;
}

/** A gap, with the window before it and what is committed in any part of it. */
export interface PlannedGap extends Interval {
  readonly window: Window;
  readonly parts: readonly GapPart[];
  readonly growthIn: (interval: Interval) => Growth;
}

/** The conditions from one point to the next. */
interface Step {
  readonly growth: Growth;
  readonly inflows: readonly Inflow[];
  /** Set if the step is a block whose conditions no gap has had: its replicas then receive what they were seen to receive. */
  readonly observed?: Block;
  /** The replicas that were behind at the start of the skipped time. */
  readonly behind?: readonly FollowedReplica[];
}

type Capacity = Pick<ReplicaBacklog, "capacityBytes" | "errorBytes" | "limitedBy">;

/** An unlimited link counts with this rate, so that the sum of a week's capacities stays exact to a byte. */
const BYTES_PER_MS_MAX = 1e6;
const NO_GROWTH: Growth = { durationMs: 0, bytes: 0, errorBytes: 0, variance: 0, entries: 0, writes: 0 };

export class Backlogs {
  readonly points: LogPoint[] = [];
  readonly abandoned: AbandonedLog[] = [];
  readonly replicas: readonly FollowedReplica[];
  readonly #options: BacklogsOptions;
  readonly #log: FluidLog;
  /** The last gap, and its inflows at its end. */
  #lastGap: { readonly growthIn: PlannedGap["growthIn"]; readonly inflows: readonly Inflow[] } | null = null;

  #writtenBytesPerMs = 0;

  constructor(options: BacklogsOptions) {
    const { cluster, controls, journals } = options;
    const { machine } = cluster.topology;
    this.#options = options;
    this.replicas = journals.replicas.map((record) => new FollowedReplica({ record, controls, machine }));
    this.#log = {
      bytes: 0,
      entries: 0,
      writes: 0,
      startBytes: 0,
      logKeptBytesMax: controls.settings.logKeptBytesMax,
      replicas: this.replicas.map(({ fluid }) => fluid),
    };
  }

  /** Whether the simulated replicas look to clients as they would at full size. */
  get isRepresentative(): boolean {
    return this.replicas.every((it) => !it.isFetchingSnapshot && it.isRepresentative(this.#writtenBytesPerMs));
  }

  /** @param isPreloadPartial only the first keys were written; the log is then given the size of all */
  begin(polled: PolledStatus, isPreloadPartial: boolean): void {
    const { simulated, keys } = this.#options;
    simulated.update();
    Object.assign(this.#log, simulated.totals);
    if (isPreloadPartial) {
      this.#log.bytes = Math.max(this.#log.bytes, keys.stateBytesAt(0));
      // A database in use may be anywhere between two compactions. The middle gives the likelier outcome of a partition.
      this.#log.startBytes = this.#log.bytes > this.#log.logKeptBytesMax / 2 ? this.#log.bytes / 2 : 0;
    }
    this.#readStatus(polled);
    this.#addPoint(0, { growth: NO_GROWTH, inflows: this.#inflowsIn([]) });
  }

  weigh(shipment: Shipment, counters: Counters): number {
    const receiver = this.#named(shipment.to);
    const factor = receiver.weigh(shipment, this.#named(shipment.from), this.#writtenBytesPerMs);
    counters.add(receiver.counterNames.frameBytes, factor * shipment.frameBytes);
    counters.add(receiver.counterNames.wireBytes, factor * shipment.wireBytes);
    counters.add(receiver.counterNames.shippedEntries, factor * (shipment.lastIndex - shipment.firstIndex + 1));
    return factor;
  }

  skippedAgeMsOf(datacenter: string): number {
    return this.#named(datacenter).skippedAgeMs(this.#writtenBytesPerMs);
  }

  /**
   * Takes the state after a block. Precondition: the journals were read.
   * @param change what has happened since the last gap
   * @throws KvorumError invalid_argument — a replica leads that would not have caught up at full size
   */
  observe(block: Block, polled: PolledStatus, change: "nothing" | "phase" | "fault"): void {
    const { simulated, demand } = this.#options;
    const before = { ...simulated.totals };
    const fork = simulated.update();
    const grownBytes = simulated.totals.bytes - before.bytes;
    const grownEntries = simulated.totals.entries - before.entries;
    if (fork !== null) {
      this.#abandon(fork, { atMs: block.fromMs, toBytes: this.#log.bytes + fork.totalBytes - before.bytes });
    }
    this.#log.bytes += grownBytes;
    this.#log.entries += grownEntries;
    this.#log.writes += simulated.totals.writes - before.writes;
    block.counters.add("entries", grownEntries);
    this.#writtenBytesPerMs =
      (demand.valueBytesIn(block) + OVERHEAD_BYTES.write * demand.writesIn(block)) / Math.max(1, lengthMsOf(block));
    this.#requireCurrentLeader(polled);
    const wereFetching = this.replicas.filter(({ isFetchingSnapshot }) => isFetchingSnapshot);
    this.#readStatus(polled);
    for (const replica of this.replicas) {
      this.#observeReplica(replica, block, { grownBytes, wasFetching: wereFetching.includes(replica) });
    }
    const inflows = this.#inflowsIn([block]);
    if (this.#isLogLarger) {
      this.#applyRetention(inflows, block.toMs);
    }
    const variance = grownBytes ** 2 / Math.max(1, grownEntries);
    const growth = { ...NO_GROWTH, durationMs: lengthMsOf(block), bytes: grownBytes, variance, entries: grownEntries };
    // Another run has other bursts, so the model gets the expected writes wherever they are known.
    const gap = change === "fault" ? null : this.#lastGap;
    const expected = gap?.growthIn(block) ?? growth;
    const isSteady = gap !== null && change === "nothing";
    const ofGap = adaptToEntrySizes(this.#log, gap?.inflows ?? inflows, expected);
    this.#addPoint(
      block.toMs,
      isSteady ? { growth: expected, inflows: ofGap } : { growth, inflows, observed: block },
      expected,
    );
    this.#readLinks();
  }

  /** Whether a backlog changes at a rate that its link does not explain, as while a transfer speeds up, or is just ending. */
  isChangingIn(window: Window): boolean {
    return this.replicas.some((replica) => {
      const agesMs = window.map((block) => mustExist(replica.ageMsAfter.get(block), "an age"));
      const isEnding = !replica.isLate && Math.max(...agesMs) > replica.delayMs + BEHIND_MS;
      return isEnding || this.#isUnexplained(replica, window);
    });
  }

  isAnyBehindIn(window: Window): boolean {
    return this.replicas.some((replica) => this.#isBehind(replica, window));
  }

  /** The first step of the gap in which a backlog begins, has tripled, or ends, so that a window is needed; null if there is none. */
  findChange(gap: PlannedGap): (Interval & { readonly isCatchUp: boolean }) | null {
    const log = structuredClone(this.#log);
    const areBehind = this.replicas.map((replica) => this.#isBehind(replica, gap.window));
    const soonMs = gap.fromMs + 2 * sumOf(gap.window, lengthMsOf);
    const areGrowing = [...areBehind];
    for (const { step, inflows } of this.#stepsOf(gap)) {
      const growth = gap.growthIn(step);
      advance(log, adaptToEntrySizes(log, inflows, growth), growth);
      applyRetention(log, inflows, this.#options.keys.stateBytesAt(step.toMs));
      for (const [i, { floorBytes, bytesPerMs }] of inflows.entries()) {
        const [first = 0, now = 0] = [this.#log, log].map(({ replicas }) => replicas[i]?.remainingBytes);
        const isBehind = now > floorBytes + 1;
        areGrowing[i] ||= isBehind && step.toMs <= soonMs;
        const hasTripled = now > 3 * first + (growth.bytes / growth.durationMs) * 4 * BEHIND_MS;
        if (bytesPerMs > 0 && (isBehind ? !areGrowing[i] || hasTripled : areBehind[i])) {
          return { ...step, isCatchUp: !isBehind };
        }
      }
    }
    return null;
  }

  skip(gap: PlannedGap): void {
    const behind = this.replicas.filter((replica) => this.#isBehind(replica, gap.window));
    for (const { step, inflows: measured } of this.#stepsOf(gap)) {
      const growth = gap.growthIn(step);
      const inflows = adaptToEntrySizes(this.#log, measured, growth);
      this.#writtenBytesPerMs = growth.bytes / growth.durationMs;
      advance(this.#log, inflows, growth);
      this.#applyRetention(inflows, step.toMs);
      this.#addPoint(step.toMs, { growth, inflows, behind });
      this.#lastGap = { growthIn: gap.growthIn, inflows };
    }
    for (const replica of this.replicas.filter((it) => !it.isConnectedIn(gap.window))) {
      replica.skippedSilenceMs += lengthMsOf(gap);
    }
  }

  /** Drains the remaining backlogs, over the links as they are once the faults are healed. */
  finish(polled: PolledStatus): void {
    this.#readStatus(polled);
    this.#readLinks();
    const behind = this.replicas.filter(({ isCalculated }) => isCalculated);
    const inflows = this.replicas.map((it) => ({ source: this.#sourceOf(it), ...it.capacityIn([]), floorBytes: 0 }));
    const drainMs = this.replicas.map((it) => it.fluid.remainingBytes / it.capacityIn([]).bytesPerMs);
    const durationMs = Math.max(1, ...drainMs) / GAP_STEPS;
    const growth = { ...NO_GROWTH, durationMs };
    this.#writtenBytesPerMs = 0;
    // The repetitions of the queue model may have a backlog even if the followed replicas have none.
    for (let step = 0; step === 0 || (step <= 2 * GAP_STEPS && this.replicas.some(hasBacklog)); step++) {
      const atMs = mustExist(this.points.at(-1), "a point").atMs + durationMs;
      advance(this.#log, inflows, growth);
      applyRetention(this.#log, inflows, this.#options.keys.stateBytesAt(atMs));
      this.#addPoint(atMs, { growth, inflows, behind });
    }
  }

  get #isLogLarger(): boolean {
    return this.#log.bytes > this.#options.simulated.totals.bytes;
  }

  #readStatus({ statuses, leader }: PolledStatus): void {
    for (const replica of this.replicas) {
      replica.status = statuses.get(replica.datacenter);
      const name = replica.status?.shipSource ?? leader?.datacenter;
      const source = this.replicas.find((other) => other !== replica && other.datacenter === name);
      if (source !== replica.source) {
        replica.reroutedAtMs = Math.min(replica.reroutedAtMs, this.points.at(-1)?.atMs ?? Infinity);
      }
      if (source !== undefined) {
        replica.sources.add(source);
      }
      replica.source = source;
      replica.hasLed ||= replica.status?.role === "leader";
    }
  }

  #readLinks(): void {
    for (const replica of this.replicas) {
      replica.readLink();
    }
  }

  #observeReplica(
    replica: FollowedReplica,
    block: Block,
    { grownBytes, wasFetching }: { readonly grownBytes: number; readonly wasFetching: boolean },
  ): void {
    const { simulated, cluster } = this.#options;
    const { record, datacenter, fluid } = replica;
    const position = record.positionBefore("flushed", Infinity);
    const dueBytes = fluid.remainingBytes + grownBytes;
    const simulatedDueBytes = replica.simulated.bytes + grownBytes;
    replica.receiveThrough(position.index);
    replica.simulated = simulated.backlogOf(position, cluster.clock.nowMs());
    replica.ageMsAfter.set(block, replica.simulated.ageMs);
    replica.idleMs = replica.simulated.bytes < simulatedDueBytes ? 0 : replica.idleMs + lengthMsOf(block);
    replica.skippedSilenceMs = replica.isConnectedIn([block]) ? 0 : replica.skippedSilenceMs;
    const stepsSince = (kind: "flushed" | "snapshot") => record.stepsBetween(kind, block.clockFromMs - 1e-3, Infinity);
    if (stepsSince("flushed").some(({ index }) => index === 0) && this.#isLogLarger) {
      fluid.snapshot = null;
      // Its log was emptied, so it lacks all of the lineage.
      replica.setRemaining(this.#log.bytes - sumOf(this.abandoned, (it) => it.toBytes - it.fromBytes));
      return;
    }
    // A simulated snapshot has the size of the simulated data, which says nothing about the real one.
    const isSnapshot = this.#isLogLarger && (wasFetching || stepsSince("snapshot").length > 0);
    let remainingBytes = isSnapshot ? dueBytes : Math.max(0, replica.simulated.bytes + replica.skippedBytes);
    const isIdle = replica.simulated.bytes === 0 && block.counters.get(`frameBytes ${datacenter}`) === 0;
    const canDrain = replica.source !== undefined && replica.isConnectedIn([block]);
    if (canDrain && (isSnapshot || isIdle || !replica.receivesSkippedBytes)) {
      const { bytesPerMs } = replica.capacityIn(isSnapshot ? [] : [block]);
      const leastBytes = (isSnapshot ? 0 : replica.simulated.bytes) + Math.max(0, replica.source?.skippedBytes ?? 0);
      const drainedBytes = clamp(
        remainingBytes - leastBytes,
        0,
        bytesPerMs * lengthMsOf(block) - (dueBytes - remainingBytes),
      );
      const link = `${replica.source?.datacenter} ${datacenter}` as const;
      const unsentBytes = isSnapshot ? 0 : drainedBytes;
      remainingBytes -= drainedBytes;
      block.counters.add(`bytes ${link}`, unsentBytes);
      block.counters.add(`busyMs ${link}`, unsentBytes / replica.otherTrafficIn([]).linkPerMs);
    }
    // The simulated source has entries that it would still lack at full size.
    const { source } = replica;
    if (source?.isCalculated && source.fluid.snapshot === null && fluid.snapshot === null) {
      remainingBytes = Math.max(remainingBytes, Math.min(dueBytes, source.skippedBytes + source.simulated.bytes));
    }
    replica.setRemaining(remainingBytes);
    block.counters.add(`flushedBytes ${datacenter}`, Math.max(0, dueBytes - remainingBytes));
    const { machine } = cluster.topology;
    if (machine !== undefined && !isSnapshot) {
      const extraBytes = dueBytes - remainingBytes - (simulatedDueBytes - replica.simulated.bytes);
      block.counters.add(`cpu ${datacenter}`, (1e3 * extraBytes) / machine.cpuBytesPerSecond);
      block.counters.add(`disk ${datacenter}`, (1e3 * extraBytes) / machine.diskBytesPerSecond);
    }
  }

  /** The new epoch continues from the most advanced replica that was reachable. What that one lacked is lost. */
  #abandon(
    { epoch, abandonedBytes }: { readonly epoch: number; readonly abandonedBytes: number },
    { atMs, toBytes }: Pick<AbandonedLog, "atMs" | "toBytes">,
  ): void {
    const lacking = ({ fluid }: FollowedReplica): number => backlogBytesOf(this.#log, fluid);
    const [best] = this.replicas
      .filter((it) => it.record.positionBefore("flushed", Infinity).epoch === epoch)
      .toSorted((a, b) => lacking(a) - lacking(b));
    const skippedBytes = best === undefined ? 0 : lacking(best) - best.simulated.bytes;
    const fromBytes = toBytes - abandonedBytes - skippedBytes;
    const keptReplica = best === undefined ? -1 : this.replicas.indexOf(best);
    this.abandoned.push({ epoch, atMs, fromBytes, toBytes, skippedBytes, keptReplica });
    for (const replica of this.replicas) {
      const remainingBytes = Math.max(0, lacking(replica) - abandonedBytes - skippedBytes);
      replica.simulated = { ...replica.simulated, bytes: Math.max(0, replica.simulated.bytes - abandonedBytes) };
      replica.fluid.snapshot = null;
      replica.setRemaining(remainingBytes);
    }
  }

  /** The simulated cluster would accept a leader that lacks skipped entries, where the real one would wait for it. */
  #requireCurrentLeader({ leader }: PolledStatus): void {
    const replica = leader?.epoch === this.#options.simulated.epoch ? this.#named(leader.datacenter) : undefined;
    if (replica !== undefined && replica.skippedBytes > REACTION_MS * this.#writtenBytesPerMs) {
      // A replica that led before has its backlog from its own machine.
      if (replica.status?.role === "leader") {
        throw fullDiskError(replica.datacenter);
      }
      throw new KvorumError(
        "invalid_argument",
        `the scenario cannot be sampled: ${replica.datacenter} became the leader while it would still be catching up at full size`,
        { remedy: "let the step wait with `when: caught-up`, or run a shorter scenario with `scale: 1`" },
      );
    }
    replica?.setRemaining(replica.simulated.bytes);
  }

  #isBehind(replica: FollowedReplica, window: Window): boolean {
    const isHeldUp = (it: FollowedReplica): boolean =>
      it.isCalculated ||
      !it.isConnectedIn(window) ||
      (it.isLate && (it.isLinkFullIn(window) || it.isLinkFullIn(window.slice(-2)))) ||
      this.#isUnexplained(it, window);
    return isHeldUp(replica) || (replica.isLate && replica.source !== undefined && isHeldUp(replica.source));
  }

  #isUnexplained(replica: FollowedReplica, window: Window): boolean {
    const [first = 0, last = 0] = [window[0], window.at(-1)].map((block) => block && replica.ageMsAfter.get(block));
    const isChanging =
      (replica.isCalculated && replica.receivesSkippedBytes) || Math.abs(last - first) > sumOf(window, lengthMsOf) / 20;
    const isFull = replica.isLinkFullIn(window) || replica.isLinkFullIn(window.slice(-2));
    const isLimited = replica.source?.isLate || isFull || !replica.isConnectedIn(window);
    return window.length > 1 && replica.isLate && isChanging && !isLimited;
  }

  /** Other traffic on a link follows the load, so each step takes it from the window with the nearest one. */
  #stepsOf(gap: PlannedGap): readonly { readonly step: Interval; readonly inflows: readonly Inflow[] }[] {
    const byWindow = new Map<Window, readonly Inflow[]>();
    return gap.parts.flatMap((part) => {
      const inflows = byWindow.getOrInsertComputed(part.window.blocks, () =>
        this.#inflowsIn(gap.window, part.window.blocks),
      );
      return divide(part, lengthMsOf(gap) / GAP_STEPS).map((step) => ({ step, inflows }));
    });
  }

  /** @param window shows the state of the replicas; `atLoad` shows the other traffic on their links */
  #inflowsIn(window: Window, atLoad: Window = window): readonly Inflow[] {
    return this.replicas.map((replica) => {
      const rate = this.#isUnexplained(replica, window) ? replica.throughputIn(window) : replica.capacityIn(atLoad);
      return {
        source: this.#sourceOf(replica),
        ...(replica.isConnectedIn(window) ? rate : { bytesPerMs: 0, errorBytesPerMs: 0, link: null }),
        floorBytes: this.#isBehind(replica, window)
          ? replica.delayMs * this.#writtenBytesPerMs
          : replica.simulated.bytes,
      };
    });
  }

  #applyRetention(inflows: readonly Inflow[], atMs: number): void {
    applyRetention(this.#log, inflows, this.#options.keys.stateBytesAt(atMs));
    for (const replica of this.replicas) {
      replica.setRemaining(replica.fluid.remainingBytes);
    }
  }

  #addPoint(atMs: number, step: Step, growth: Growth = step.growth): void {
    const { bytes, entries, writes } = this.#log;
    const { observed, behind = [] } = step;
    const replicas = this.replicas.map((replica, i) => ({
      ...this.#capacityOf(replica, step),
      bytes: backlogBytesOf(this.#log, replica.fluid),
      delayMs: replica.delayMs,
      isLate: replica.isLate || step.inflows[i]?.bytesPerMs === 0,
      isConnected: step.inflows[i]?.bytesPerMs !== 0,
      isCalculated: replica.isCalculated || behind.includes(replica),
      needsSnapshot: replica.fluid.snapshot !== null,
      role: replica.status?.role ?? null,
      freshnessAgeMs: replica.status?.freshnessAgeMs ?? null,
    }));
    const writtenBytesPerMs = this.#writtenBytesPerMs;
    const isSteady = observed === undefined;
    this.points.push({ atMs, bytes, entries, writes, writtenBytesPerMs, growth, isSteady, replicas });
  }

  /** What the queue model lets the replica receive in a step. @param followers the replicas that receive the log through it */
  #capacityOf(replica: FollowedReplica, step: Step, followers: readonly FollowedReplica[] = []): Capacity {
    const { source } = replica;
    const own = this.#ownCapacityOf(replica, step);
    if (source?.status?.role !== "learner" || followers.includes(source)) {
      return own;
    }
    // A replica that keeps up with another learner shares that one's queue, unless its own link between regions is slower.
    const excessBytes = backlogBytesOf(this.#log, replica.fluid) - backlogBytesOf(this.#log, source.fluid);
    const toleranceBytes = 2 * BEHIND_MS * this.#writtenBytesPerMs;
    // A source that was wiped has no entry that this replica lacks.
    if (excessBytes < -toleranceBytes && source.fluid.snapshot === null) {
      return { capacityBytes: 0, errorBytes: 0, limitedBy: null };
    }
    const isConnected = mustExist(step.inflows[this.replicas.indexOf(replica)], "an inflow").bytesPerMs > 0;
    const ofSource = this.#capacityOf(source, step, [...followers, replica]);
    const isSlower = source.record.region !== replica.record.region && own.capacityBytes < ofSource.capacityBytes;
    // While most of its backlog still waits at the source, that queue decides its lag.
    const keepsUp = excessBytes <= Math.max(toleranceBytes, backlogBytesOf(this.#log, source.fluid));
    return (isConnected || source.isCalculated) && !isSlower && keepsUp ? ofSource : own;
  }

  #ownCapacityOf(replica: FollowedReplica, { growth, inflows, observed }: Step): Capacity {
    const { source, datacenter: target, fluid } = replica;
    const position = this.replicas.indexOf(replica);
    const bytes = backlogBytesOf(this.#log, fluid);
    const before = this.points.at(-1)?.replicas[position];
    const { bytesPerMs, errorBytesPerMs, link } = mustExist(inflows[position], "a replica's inflow");
    const receivedBytes = (before?.bytes ?? bytes) + growth.bytes - bytes;
    const errorBytes = errorBytesPerMs * growth.durationMs;
    const isHeldUp =
      observed !== undefined && (receivedBytes < -1 || (replica.isLate && !replica.isLinkFullIn([observed])));
    // A snapshot changes the backlog only when it is complete.
    if (isHeldUp || fluid.snapshot !== null || before?.needsSnapshot) {
      return { capacityBytes: receivedBytes, errorBytes: isHeldUp ? 0 : errorBytes, limitedBy: null };
    }
    return {
      capacityBytes: Math.min(bytesPerMs, BYTES_PER_MS_MAX) * growth.durationMs,
      errorBytes: bytesPerMs > BYTES_PER_MS_MAX ? 0 : errorBytes,
      limitedBy: source && link && bytesPerMs > 0 ? { source: source.datacenter, target, ...link } : null,
    };
  }

  #sourceOf({ source }: FollowedReplica): number {
    return source === undefined ? -1 : this.replicas.indexOf(source);
  }

  #named(datacenter: string): FollowedReplica {
    return mustExist(
      this.replicas.find((replica) => replica.datacenter === datacenter),
      "a replica",
    );
  }
}

export function fullDiskError(leader: string | undefined): KvorumError {
  return new KvorumError(
    "invalid_argument",
    `the scenario cannot be sampled: a peak writes more than the disk or the CPU of ${leader} can take, and retries may keep it full afterwards`,
    { remedy: "run the peak alone with `scale: 1`, or lower the rate" },
  );
}

function hasBacklog({ fluid }: FollowedReplica): boolean {
  return fluid.remainingBytes > 0;
}
