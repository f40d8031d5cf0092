// One run of a plan: the safety phase, in which anything may fail; the liveness phase, in which everything is healed and the
// cluster must serve and agree; the checks of the history; then the operator's recovery procedures.

import {
  createEpoch,
  createLogIndex,
  createPrng,
  type DatacenterId,
  EPOCH_MAX,
  KvorumError,
  LOG_INDEX_MAX,
  mustExist,
  successorOf,
} from "@kvorum/base";
import type { HistoryEvent } from "@kvorum/checker";
import { isHealthy, toleratesDiskLoss } from "@kvorum/cluster";
import type { StateReader, StateTable } from "@kvorum/kv";
import type { StateStore } from "@kvorum/replica";
import { isAbandoned } from "@kvorum/scenario/workloads";
import type { SimDatacenter } from "@kvorum/sim-cluster";
import { longestDelayMsOf } from "@kvorum/wan";
import { checkCatchUpRate } from "../checkers/catch-up-rate.ts";
import { checkRun, type FinalLog } from "../checkers/check-run.ts";
import { CommittedLog } from "../checkers/committed-log.ts";
import { ExportedBranches } from "../checkers/exported-branches.ts";
import { DigestChecker, LeaderChecker } from "../checkers/invariants.ts";
import { lostBranch, type VoterStores } from "../checkers/lost-branches.ts";
import { replay } from "../checkers/replay.ts";
import { BacklogCheck, checkRestartInPartition } from "../checkers/replica-progress.ts";
import { RivalEpochs } from "../checkers/rival-epochs.ts";
import { FaultSchedule } from "../faults/fault-schedule.ts";
import { findForcedFailovers } from "../faults/forced-failovers.ts";
import { CATCH_UP, INSPECTION_INTERVAL_MS, LIVENESS_MS_MAX, RESTART_PAUSE_MS } from "../limits.ts";
import { runRecoveryPhase } from "../recovery/recovery-phase.ts";
import { PROGRESS_CHECKER } from "../recovery/recovery-run.ts";
import type { Sequence } from "../sequences/sequence-plan.ts";
import { REPAIR_CHECKER, SequenceRun } from "../sequences/sequence-run.ts";
import type { TraceEvent } from "../trace/trace.ts";
import type { Violation } from "../trace/violation.ts";
import { WorkloadRunner } from "../workloads/workload-runner.ts";
import { SimulatedWorld } from "../world/world.ts";
import type { RunPlan } from "./run-plan.ts";

const LIVENESS_CHECKERS = ["catch-up-rate", "replica-progress", "local-reads", PROGRESS_CHECKER];
const FIRST_KEY = new Uint8Array(0);
/** Above every key of a table: those begin with a database's number or an instant. */
const END_KEY = successorOf(new Uint8Array(8).fill(0xff));

/**
 * `wrong`: a safety violation. `stuck`: no violation, but the healed cluster made no progress, or too little. `crashed`: an assertion
 * or an exception stopped a replica or the run.
 */
export type RunOutcome = "ok" | "wrong" | "stuck" | "crashed";
export type RunPhase = "safety" | "drain" | "progress" | "agreement" | "judgement";

export interface RunResult {
  readonly plan: RunPlan;
  readonly outcome: RunOutcome;
  readonly violations: readonly Violation[];
  readonly phase: RunPhase;
  /** Sixteen hex digits; equal for equal runs. */
  readonly traceHash: string;
  readonly virtualMs: number;
  /** Callbacks that ran. */
  readonly events: number;
  /** Of clients, without retries. */
  readonly operations: number;
  readonly faults: number;
  readonly probes: Readonly<Record<string, number>>;
  readonly lastEvents: readonly TraceEvent[];
  readonly history: readonly HistoryEvent[];
}

/** Runs the plan. Equal plans give equal results. */
export async function run(plan: RunPlan): Promise<RunResult> {
  return await (plan.sequence === undefined ? new Run(plan).run() : runSequence(plan, plan.sequence));
}

async function runSequence(plan: RunPlan, sequence: Sequence): Promise<RunResult> {
  const running = new SequenceRun({ ...plan, sequence });
  await running.run();
  const { violations, trace, probes, service } = running;
  const { timeline } = running.time.clock;
  const outcomes: Readonly<Record<string, RunOutcome>> = { none: "ok", crash: "crashed", [REPAIR_CHECKER]: "stuck" };
  const outcome = outcomes[violations[0]?.judge ?? "none"] ?? "wrong";
  return {
    plan,
    outcome,
    violations,
    phase: outcome === "stuck" ? "progress" : "safety",
    traceHash: trace.hash,
    virtualMs: timeline.nowMs,
    events: timeline.eventsRun,
    operations: service.operations,
    faults: sequence.steps.length,
    probes: probes.hits,
    lastEvents: trace.last,
    history: [],
  };
}

class Run {
  readonly #plan: RunPlan;
  readonly #world: SimulatedWorld;
  readonly #workloads: WorkloadRunner;
  readonly #faults: FaultSchedule;
  readonly #violations: Violation[] = [];
  readonly #crashes: Violation[] = [];
  readonly #leaders: LeaderChecker;
  readonly #log: CommittedLog;
  readonly #digests: DigestChecker;
  readonly #rivals: RivalEpochs;
  readonly #branches = new ExportedBranches();
  /** Reported after those of the history, which name the cause more precisely. */
  #workloadViolations: readonly Violation[] = [];
  #phase: RunPhase = "safety";
  /** False once a second history may start. Its terms, indexes and versionstamps repeat those that the checkers have seen. */
  #hasOneHistory = true;

  constructor(plan: RunPlan) {
    this.#plan = plan;
    const onViolation = (violation: Violation): void => void this.#violations.push(violation);
    this.#world = new SimulatedWorld(
      plan,
      {
        sent: (from, _to, message) => {
          if (this.#hasOneHistory) {
            this.#leaders.sent(from, message);
          }
          this.#rivals.observe(from);
        },
        requested: (_client, to) => this.#rivals.observe(to),
        responded: (_client, operation, outcome) =>
          this.#hasOneHistory ? this.#rivals.responded(operation, outcome) : undefined,
        dying: (id) => this.#inspect(this.#world.cluster.datacenter(id)),
        failed: (id, error) => this.#stopped(id, error),
      },
      onViolation,
    );
    this.#leaders = new LeaderChecker(this.#world.probes, onViolation);
    this.#log = new CommittedLog(onViolation);
    this.#digests = new DigestChecker(onViolation);
    this.#rivals = new RivalEpochs(() => this.#world.cluster, onViolation);
    this.#faults = new FaultSchedule(this.#world, {
      allowDiskLoss: (id) => this.#allowDiskLoss(id),
      excuseDiskLoss: (id) => this.#excuseDiskLoss(id),
      claimed: (claimant, isPrimaryDown) => this.#rivals.claimed(claimant, isPrimaryDown),
      failedOver: (failover) => this.#rivals.failedOver(failover),
    });
    this.#workloads = new WorkloadRunner(plan, this.#world);
  }

  async run(): Promise<RunResult> {
    try {
      return this.#result(await this.#phases());
    } catch (error) {
      this.#crashes.push({ judge: "crash", message: describeError(error) });
      return this.#result("crashed");
    } finally {
      this.#workloads.clients.close();
    }
  }

  async #phases(): Promise<RunOutcome> {
    const { cluster } = this.#world;
    this.#spawn(cluster.setAdversary(this.#plan.adversaryBoundMs ?? null));
    for (const datacenter of cluster.datacenters) {
      this.#spawn(datacenter.start());
    }
    const isDrained = this.#spawn(this.#workloads.runLoad());
    const areFaultsDone = this.#spawn(this.#faults.run(this.#plan.faults));
    this.#inspectRegularly();
    await this.#world.time.runUntil(this.#plan.safetyMs, () => this.#isOver);
    if (cluster.statuses.some(({ heldEntries }) => heldEntries > 0)) {
      this.#world.probes.hit("entries_held");
    }
    this.#workloads.clients.heal();
    this.#spawn(this.#faults.healAll());
    const isLive =
      (await this.#until("drain", () => isDrained() && areFaultsDone())) &&
      (await this.#until("progress", this.#spawn(this.#workloads.proveProgress()))) &&
      (await this.#untilAgreement(() => this.#anyState?.read(hasPendingWork) === false)) &&
      (await this.#until("progress", this.#spawn(this.#finishWorkloads()))) &&
      (await this.#untilAgreement(() => true));
    if (this.#isOver) {
      return this.#crashes.length > 0 ? "crashed" : "wrong";
    }
    this.#phase = isLive ? "judgement" : this.#phase;
    if (!isLive && this.#faults.hasLostPrimary) {
      // The lost writes are known only once the old primary has quarantined them.
      return "stuck";
    }
    this.#inspectAll();
    this.#violations.push(...this.#checkHistory(isLive));
    if (this.#violations.length > 0) {
      return "wrong";
    }
    return isLive ? await this.#checkLastPhase() : "stuck";
  }

  #checkHistory(isLive: boolean): readonly Violation[] {
    const { cluster, probes } = this.#world;
    const lineage = cluster.replicas[0]?.status.lineage ?? [];
    if (isLive && this.#rivals.isBeyondGuarantees(lineage, this.#log.epochs)) {
      probes.hit("beyond_guarantees");
      const disks = cluster.datacenters.map((datacenter) => {
        const { log, branches } = mustExist(datacenter.readDisk(), `the disk of ${datacenter.id}`);
        const lostLog = datacenter.isLost ? { epoch: log.lineage.epoch, index: log.lastIndex } : null;
        return { branches: this.#branches.withExported(datacenter.id, branches), lostLog };
      });
      return this.#rivals.checkNoSilentLoss(lineage, disks);
    }
    const finished = {
      history: this.#workloads.clients.events,
      log: this.#finalLog(),
      state: isLive ? this.#anyState : undefined,
    };
    return [...checkRun(finished, probes), ...this.#rivals.checkCertificates(lineage), ...this.#workloadViolations];
  }

  /** Every seed restarts a node inside a partition, and some build a backlog behind a thin link. All end with the operator's recovery procedures. */
  async #checkLastPhase(): Promise<RunOutcome> {
    const { seed, settings } = this.#plan;
    const random = createPrng(seed, "progress");
    let slow: readonly Violation[] = await this.#drive(checkRestartInPartition(this.#world, random));
    if (slow.length === 0 && !(await this.#untilAgreement(() => true)) && !this.#isOver) {
      return "stuck";
    }
    this.#phase = "judgement";
    if (slow.length === 0 && !this.#isOver && settings.logKeptBytesMax >= CATCH_UP.logBytesMin) {
      slow =
        seed % CATCH_UP.seeds === 0
          ? await checkCatchUpRate(this.#world)
          : await this.#drive(new BacklogCheck(this.#world, random).run());
    }
    const found = slow.length > 0 || this.#isOver ? slow : await this.#recover();
    if (this.#isOver) {
      return this.#crashes.length > 0 ? "crashed" : "wrong";
    }
    this.#violations.push(...found);
    return found.length === 0 ? "ok" : LIVENESS_CHECKERS.includes(found[0]?.judge ?? "") ? "stuck" : "wrong";
  }

  async #recover(): Promise<readonly Violation[]> {
    const onFork = (): void => {
      this.#hasOneHistory = false;
    };
    this.#workloads.clients.close();
    this.#world.cluster.network.change({ healAll: true });
    return await this.#drive(runRecoveryPhase(this.#world, { ...this.#plan, faults: this.#faults, onFork }));
  }

  /** Advances the time until a check has ended. Every step of it has its own timeout. */
  async #drive(check: Promise<readonly Violation[]>): Promise<readonly Violation[]> {
    const found: Violation[] = [];
    const isDone = this.#spawn(check.then((violations) => found.push(...violations)));
    await this.#world.time.runUntil(Number.MAX_SAFE_INTEGER, () => this.#isOver || isDone());
    return found;
  }

  /** Runs a task concurrently; its failure crashes the run. @returns whether it has succeeded by now */
  #spawn(task: Promise<unknown>): () => boolean {
    let isDone = false;
    task.then(
      () => {
        isDone = true;
      },
      (error: unknown) => this.#crashes.push({ judge: "crash", message: describeError(error) }),
    );
    return () => isDone;
  }

  get #isOver(): boolean {
    return this.#violations.length > 0 || this.#crashes.length > 0;
  }

  /** Whether the condition was met in time. */
  async #until(phase: RunPhase, isDone: () => boolean): Promise<boolean> {
    if (this.#isOver) {
      return false;
    }
    this.#phase = phase;
    const endAtMs = this.#world.timeline.nowMs + LIVENESS_MS_MAX + longestDelayMsOf(this.#plan.topology);
    await this.#world.time.runUntil(endAtMs, () => this.#isOver || isDone());
    return !this.#isOver && isDone();
  }

  /** Compares the replicas at intervals: their statuses cost more than most events. */
  #untilAgreement(isAlsoDone: () => boolean): Promise<boolean> {
    let compareAtMs = 0;
    return this.#until("agreement", () => {
      const { nowMs } = this.#world.timeline;
      if (nowMs < compareAtMs) {
        return false;
      }
      const isDone = this.#agree() && isAlsoDone();
      compareAtMs = isDone ? nowMs : nowMs + INSPECTION_INTERVAL_MS;
      return isDone;
    });
  }

  /** Precondition: the replicas agree. */
  async #finishWorkloads(): Promise<void> {
    const lineage = this.#world.cluster.replicas[0]?.status.lineage ?? [];
    this.#workloadViolations = await this.#workloads.finish((versionstamp) => isAbandoned(lineage, versionstamp));
  }

  /**
   * The latest epoch has a leader and is established by its first entry, and every replica has applied all of the
   * leader's commits with the same result.
   */
  #agree(): boolean {
    const statuses = this.#world.cluster.replicas.map(({ status }) => status);
    const epoch = Math.max(...statuses.map((status) => status.epoch));
    const leader = statuses.find((status) => status.role === "leader" && status.epoch === epoch);
    const beginning = leader?.lineage.at(-1);
    return (
      leader !== undefined &&
      beginning?.epoch === epoch &&
      beginning.startIndex <= leader.commitIndex &&
      statuses.length === this.#world.cluster.datacenters.filter(({ isLost }) => !isLost).length &&
      statuses.every((status) => status.epoch === epoch && status.appliedIndex === leader.commitIndex) &&
      new Set(statuses.map(({ stateDigest }) => stateDigest)).size === 1
    );
  }

  get #anyState(): StateStore | undefined {
    return this.#world.cluster.datacenters.find(({ process }) => process?.replica != null)?.process?.stores.state;
  }

  #inspectRegularly(): void {
    this.#inspectAll();
    this.#world.timeline.scheduleIn(INSPECTION_INTERVAL_MS, () => this.#inspectRegularly());
  }

  #inspectAll(): void {
    for (const datacenter of this.#world.cluster.datacenters) {
      this.#inspect(datacenter);
    }
  }

  #inspect(datacenter: SimDatacenter): void {
    const { process, id } = datacenter;
    if (process?.replica == null) {
      return;
    }
    process.replica.assertInvariants();
    if (!this.#hasOneHistory) {
      return;
    }
    this.#rivals.observe(id);
    const { appliedIndex, epoch, lineage, stateDigest } = process.replica.appliedState;
    if (!datacenter.isRotten) {
      this.#log.inspect(id, epoch, process.stores.log, appliedIndex);
    }
    if (appliedIndex > 0) {
      // Not its role's epoch: a claimant may have fetched the state of another.
      const appliedEpoch = lineage.findLast(({ startIndex }) => startIndex <= appliedIndex)?.epoch ?? 0;
      this.#digests.stated(id, { epoch: appliedEpoch, index: appliedIndex }, stateDigest);
    }
  }

  /** The converged log and the quarantined branches; null if some entries were never inspected. */
  #finalLog(): FinalLog | null {
    const newest = this.#world.cluster.replicas
      .map(({ status }) => status)
      .toSorted((a, b) => b.epoch - a.epoch || b.appliedIndex - a.appliedIndex)[0];
    const entries = newest === undefined ? null : this.#log.entries(newest.lineage, newest.appliedIndex);
    if (newest === undefined || entries === null) {
      return null;
    }
    const storesOf = (id: DatacenterId): VoterStores | undefined => {
      const datacenter = this.#world.cluster.datacenter(id);
      const stores = datacenter.isLost ? datacenter.readDisk() : datacenter.process?.stores;
      const wasWiped = this.#branches.wasWiped(id);
      return stores && { log: stores.log, branches: this.#branches.withExported(id, stores.branches), wasWiped };
    };
    const { history } = this.#workloads.clients;
    const compacted = this.#log.between.bind(this.#log);
    const failovers = findForcedFailovers(this.#faults.primaryLosses, newest.lineage, (epoch) =>
      this.#log.ofEpoch(epoch),
    );
    const onViolation = (violation: Violation): void => void this.#violations.push(violation);
    const lost = failovers.map((failover) =>
      lostBranch(failover, { prefix: entries.slice(0, failover.forkIndex), compacted, storesOf, history, onViolation }),
    );
    return { ...replay(entries, history), lost };
  }

  #allowDiskLoss(id: DatacenterId): boolean {
    const { cluster } = this.#world;
    // Until a former voter has rejoined, its disk holds what no other region has.
    const wasVoter = this.#faults.primaryLosses.some(({ oldVoters }) => oldVoters.includes(id));
    const isUnique = wasVoter && this.#faults.hasLostPrimary && !isHealthy(cluster);
    const stores = cluster.datacenter(id).process?.stores;
    if (isUnique || stores === undefined || !toleratesDiskLoss(cluster, id)) {
      return false;
    }
    this.#branches.keep(id, stores.branches);
    this.#log.forget(id);
    return true;
  }

  #excuseDiskLoss(id: DatacenterId): void {
    const stores = this.#world.cluster.datacenter(id).process?.stores;
    if (stores !== undefined) {
      this.#branches.keep(id, stores.branches);
    }
    this.#rivals.wiping(id, {
      epoch: stores?.log.lineage.epoch ?? createEpoch(EPOCH_MAX),
      index: stores?.log.lastIndex ?? createLogIndex(LOG_INDEX_MAX),
    });
  }

  /** A process that exits on a disk failure is expected; any other stop crashes the run. */
  #stopped(id: DatacenterId, error: unknown): void {
    const datacenter = this.#world.cluster.datacenter(id);
    const { code } = KvorumError.from(error);
    if (datacenter.isDiskBroken && (code === "disk_full" || code === "data_corrupt")) {
      this.#world.probes.hit(`stopped_${code}`);
      this.#world.record(id, "stopped", code);
      if (code === "disk_full") {
        this.#world.timeline.scheduleIn(RESTART_PAUSE_MS, () => void datacenter.start());
      }
    } else {
      this.#crashes.push({ judge: "crash", message: `${id}: ${describeError(error)}` });
    }
  }

  #result(outcome: RunOutcome): RunResult {
    const { timeline, trace, probes } = this.#world;
    return {
      plan: this.#plan,
      outcome,
      violations: [...this.#violations, ...this.#crashes],
      phase: this.#phase,
      traceHash: trace.hash,
      virtualMs: timeline.nowMs,
      events: timeline.eventsRun,
      operations: this.#workloads.clients.operations,
      faults: this.#faults.injected,
      probes: { ...probes.hits },
      lastEvents: trace.last,
      history: [...this.#workloads.clients.events],
    };
  }
}

function describeError(error: unknown): string {
  return error instanceof Error ? `${error.message}\n${error.stack ?? ""}` : String(error);
}

/** Whether a state still has queued messages or keys that will expire. */
function hasPendingWork(reader: StateReader): boolean {
  return !isEmpty(reader, "queue") || !isEmpty(reader, "timers");
}

function isEmpty(reader: StateReader, table: StateTable): boolean {
  return reader.range(table, { start: FIRST_KEY, end: END_KEY, limit: 1, reverse: false }).length === 0;
}
