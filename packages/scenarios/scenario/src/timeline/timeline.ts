// The timeline of a scenario: decides when each step's fault goes to the FaultRunner, and records the rows of the report.
//
// Steps run concurrently. A conditional step waits for the previous step's first injection, then for its condition.

import type { DatacenterId, Prng } from "@kvorum/base";
import { KvorumError } from "@kvorum/base";
import {
  type Cluster,
  ClusterPoller,
  datacentersIn,
  type EarlierFaults,
  type FaultAction,
  type FaultEffect,
  FaultRunner,
  failureText,
  faultActionSchema,
  faultKind,
  type InjectedFault,
  labelFault,
  labelPlannedFault,
  type PlannedFault,
  type PolledStatus,
  plannedFaultSchema,
  requireControls,
  resolveFault,
} from "@kvorum/cluster";
import type { FailoverRow, FaultRow } from "@kvorum/report";
import { schemaProblems } from "@kvorum/wan";
import { placesIn } from "../schema/find-place.ts";
import { type Condition, type FaultInput, faultKindsOf, type TimelineStep } from "../schema/timeline-schema.ts";
import { createCondition, describeCondition } from "./condition.ts";
import { actionOf, drawFaults } from "./random-faults.ts";

/** Polling interval while a timeline step waits for its condition, in ms: a fifth of the shortest election. */
const CONDITION_POLL_MS = 50;
/** The same on live nodes, whose CPU time each call takes, if the step does not wait for an election. */
const LIVE_CONDITION_POLL_MS = 250;

export interface TimelineOptions {
  readonly steps: readonly TimelineStep[];
  readonly cluster: Cluster;
  /** A stream of the seed for the timeline alone. */
  readonly random: Prng;
  /** Whether the cluster uses a region lease. Default: true. */
  readonly hasRegionLease?: () => boolean;
  /** Awaited before each injection. Must not reject. */
  readonly beforeFault?: (() => Promise<void>) | undefined;
  /** Called when `active` may have changed. */
  readonly onChange?: (() => void) | undefined;
}

export class Timeline {
  readonly failovers: FailoverRow[] = [];
  readonly #options: TimelineOptions;
  readonly #runner: FaultRunner;
  readonly #statusPoller: ClusterPoller;
  readonly #rows: (Omit<FaultRow, keyof FaultState> & { readonly state: FaultState })[] = [];
  #originAtMs = 0;
  /** The times for which injections and healings wait. */
  readonly #due = new Set<{ readonly atMs: number }>();
  #changes = 0;
  #injecting = 0;
  #backlogConditions = 0;

  /** @throws KvorumError invalid_argument — the cluster cannot inject one of the kinds */
  constructor(options: TimelineOptions) {
    const { cluster, steps } = options;
    for (const kind of steps.flatMap(faultKindsOf)) {
      requireControls(kind, cluster.faultControls());
    }
    this.#options = options;
    this.#runner = new FaultRunner(cluster);
    this.#statusPoller = new ClusterPoller(cluster);
  }

  /** In order of time. */
  get faults(): readonly FaultRow[] {
    return this.#rows.map(({ state: { endedAtMs, failure }, ...row }) => ({
      ...row,
      endedAtMs: endedAtMs === null ? null : endedAtMs - this.#originAtMs,
      failure,
    }));
  }

  /** Active faults, by name or by kind and target. */
  get active(): readonly string[] {
    return this.faults
      .filter(({ endedAtMs, failure }) => endedAtMs === null && failure === null)
      .map(({ name, kind, target }) => name ?? `${kind} ${target}`);
  }

  /** The datacenters that the latest failover makes voters, from its start on. */
  get failoverTargets(): readonly DatacenterId[] {
    const region = this.#rows.findLast(({ kind }) => kind === "failover")?.target;
    return datacentersIn(this.#options.cluster.topology, region ?? null);
  }

  /** The next scheduled injection or healing, in ms since the start of the load. */
  get nextDueMs(): number {
    return Math.min(...[...this.#due].map(({ atMs }) => atMs - this.#originAtMs));
  }

  /** The number of completed injections and healings. */
  get changes(): number {
    return this.#changes;
  }

  /** Whether one is in progress. */
  get isInjecting(): boolean {
    return this.#injecting > 0;
  }

  /** Whether a step waits for a replica to fall behind. */
  get awaitsBacklog(): boolean {
    return this.#backlogConditions > 0;
  }

  /**
   * @param originAtMs times in rows count from this instant of the cluster's clock
   * @param earlier the faults that stay when the timeline's own are healed
   */
  begin(originAtMs: number, earlier: EarlierFaults = this.#runner.earlier): void {
    this.#runner.earlier = earlier;
    this.#originAtMs = originAtMs;
  }

  /**
   * Ends when every step has been carried out and undone, or soon after the signal: then some faults may be active.
   * Never rejects: a failure is recorded in its row, and the run continues.
   */
  async run(signal: AbortSignal): Promise<void> {
    const running: Promise<void>[] = [];
    let before: Promise<PolledStatus | null> = Promise.resolve(null);
    for (const [number, step] of this.#options.steps.entries()) {
      const injected = Promise.withResolvers<PolledStatus | null>();
      const random = this.#options.random.stream(`step/${number}`);
      const context: StepContext = { signal, random, before, onInjected: injected.resolve };
      running.push(this.#runStep(step, context).finally(() => injected.resolve(null)));
      before = injected.promise;
    }
    await Promise.all(running);
  }

  /**
   * Injects a fault outside the steps. It is reported and healed like theirs.
   * @param fault as in a step, or with its datacenters named
   * @throws KvorumError invalid_argument — it is neither; and whatever the cluster throws
   */
  async inflict(fault: FaultAction | FaultInput): Promise<FaultEffect> {
    const action = faultActionSchema.safeParse(fault).success ? (fault as FaultAction) : await this.#resolve(fault);
    return await (await this.#inject(action, { forMs: null })).effect;
  }

  /**
   * Heals all active faults and restarts every process that a fault stopped. Call it after `run` has ended. Idempotent;
   * never rejects.
   * @returns a message for each fault that could not be healed
   */
  async healAll(): Promise<readonly string[]> {
    return await this.#runner.healAll();
  }

  async #resolve(fault: unknown): Promise<FaultAction> {
    const planned = plannedFaultSchema.safeParse(fault);
    if (!planned.success) {
      const problems = schemaProblems(planned.error.issues, fault).map(({ message }) => message);
      throw new KvorumError("invalid_argument", `inflict() takes a fault as in a timeline: ${problems.join("; ")}`);
    }
    const polled = await this.#statusPoller.poll();
    const random = this.#options.random.stream(`inflict/${this.#rows.length}`);
    return this.#actionOf(planned.data, polled, random);
  }

  #actionOf(fault: PlannedFault, polled: PolledStatus, random: Prng): FaultAction {
    const { topology } = this.#options.cluster;
    const places = placesIn({ topology, polled, random, isForLearners: faultKind(fault.kind).isForLearners });
    return this.#withPrimaryDown(resolveFault(fault, places), polled);
  }

  async #runStep(step: TimelineStep, context: StepContext): Promise<void> {
    switch (step.kind) {
      case "timed":
        return await this.#runTimed(step, context);
      case "conditional":
        return await this.#runConditional(step, context);
      case "random":
        return await this.#runRandom(step, context);
    }
  }

  async #runTimed(step: TimedStep, context: StepContext): Promise<void> {
    const { signal } = context;
    const injections: Promise<PolledStatus>[] = [];
    for (let repeat = 0; step.times === null || repeat < step.times; repeat++) {
      await this.#sleepUntilDue(this.#originAtMs + step.atMs + repeat * (step.everyMs ?? 0), signal);
      if (signal.aborted) {
        break;
      }
      injections.push(this.#runFault(step, context));
    }
    await Promise.all(injections);
  }

  /** Each injection is over before the condition is waited for again. */
  async #runConditional(step: ConditionalStep, context: StepContext): Promise<void> {
    const { signal } = context;
    let before = await context.before;
    for (let repeat = 0; repeat < step.times; repeat++) {
      if (!(await this.#awaitCondition(step.when, { before, signal }))) {
        const text = `its condition was not met before the end: ${describeCondition(step.when)}`;
        this.#recordMissed(step, text);
        return;
      }
      await this.#sleepUntilDue(this.#clock.nowMs() + step.afterMs, signal);
      if (signal.aborted) {
        return;
      }
      before = await this.#runFault(step, context);
    }
  }

  /**
   * @param wait.before the status before the last injection. @returns whether the condition was met before the signal
   */
  async #awaitCondition(
    condition: Condition,
    { before, signal }: { readonly before: PolledStatus | null; readonly signal: AbortSignal },
  ): Promise<boolean> {
    if (condition.event === "fault-ended") {
      const hasEnded = (): boolean =>
        this.#rows.some(({ name, state }) => name === condition.fault && state.endedAtMs !== null);
      while (!signal.aborted && !hasEnded()) {
        await this.#clock.sleepUntil(this.#clock.nowMs() + CONDITION_POLL_MS, signal);
      }
      return !signal.aborted;
    }
    const isMet = createCondition({ condition, topology: this.#options.cluster.topology, before });
    const isAboutLeader = condition.event === "leader-elected" || condition.event === "leader-lost";
    const isAboutBacklog = condition.event === "behind";
    if (isAboutBacklog) {
      this.#backlogConditions += 1;
    }
    try {
      let needed: readonly DatacenterId[] | undefined;
      while (!signal.aborted) {
        const polled = await this.#statusPoller.poll(needed);
        if (isMet(polled)) {
          return true;
        }
        needed = isAboutLeader ? [...polled.voters, ...this.failoverTargets] : undefined;
        await this.#clock.sleepUntil(
          this.#clock.nowMs() + (isAboutLeader ? CONDITION_POLL_MS : this.#pollIntervalMs),
          signal,
        );
      }
      return false;
    } finally {
      if (isAboutBacklog) {
        this.#backlogConditions -= 1;
      }
    }
  }

  /** Sequential. A fault waits for a possible target; the rest are skipped if there is none before the step ends. */
  async #runRandom(step: RandomStep, context: StepContext): Promise<void> {
    const { signal, random } = context;
    const { topology } = this.#options.cluster;
    for (const drawn of drawFaults(step, random)) {
      await this.#sleepUntilDue(this.#originAtMs + drawn.atMs, signal);
      while (!signal.aborted && this.#elapsedMs <= step.untilMs) {
        const polled = await this.#statusPoller.poll();
        const affected = new Set(this.#runner.active.flatMap(({ datacenters }) => datacenters));
        const action = actionOf(drawn, step, { polled, affected, topology }, random);
        if (action !== null) {
          await this.#hold(action, step, polled, context);
          break;
        }
        await this.#clock.sleepUntil(this.#clock.nowMs() + this.#pollIntervalMs, signal);
      }
    }
  }

  /** @returns the cluster's state before the injection */
  async #runFault(step: TimedStep | ConditionalStep, context: StepContext): Promise<PolledStatus> {
    const polled = await this.#statusPoller.poll();
    try {
      await this.#hold(this.#actionOf(step.fault, polled, context.random), step, polled, context);
    } catch (error) {
      this.#recordMissed(step, failureText(error));
      context.onInjected(polled);
    }
    return polled;
  }

  /**
   * Without a region lease, a forced failover needs the assertion that the primary region is down. The timeline makes it only for
   * processes that it has ended itself.
   * @throws KvorumError invalid_config — a voter may still be running
   */
  #withPrimaryDown(action: FaultAction, { voters, statuses }: PolledStatus): FaultAction {
    if (
      action.kind !== "failover" ||
      !action.force ||
      action.primaryDown !== undefined ||
      (this.#options.hasRegionLease?.() ?? true)
    ) {
      return action;
    }
    const ended = this.#runner.active
      .filter((it) => ["kill", "stop"].includes(it.action.kind))
      .flatMap((it) => it.datacenters);
    const running = voters.filter((voter) => !ended.includes(voter) || statuses.has(voter));
    if (running.length > 0) {
      throw new KvorumError(
        "invalid_config",
        `the cluster has no region lease, and ${running.join(", ")} may still serve: kill the primary region first, or add primaryDown: true to this step`,
      );
    }
    return { ...action, primaryDown: true };
  }

  /** Injects a fault and heals it after its duration, unless the run stops first. */
  async #hold(
    action: FaultAction,
    step: TimelineStep,
    polled: PolledStatus,
    { signal, onInjected }: StepContext,
  ): Promise<void> {
    const fault = await this.#inject(action, step);
    onInjected(polled);
    if (step.forMs !== null && fault.failure === null) {
      await this.#sleepUntilDue(this.#clock.nowMs() + step.forMs, signal);
      if (!signal.aborted && fault.failure === null) {
        this.#injecting += 1;
        await this.#runner.heal(fault);
        this.#endChange();
      }
    }
  }

  async #inject(
    action: FaultAction,
    { name, forMs }: { name?: string | undefined; forMs: number | null },
  ): Promise<InjectedFault> {
    await this.#options.beforeFault?.();
    const atMs = this.#elapsedMs;
    const fault = this.#runner.inject(action, forMs ?? undefined);
    this.#injecting += 1;
    const label = labelFault(action, this.#options.cluster.topology);
    this.#rows.push({ atMs, kind: action.kind, name: name ?? null, ...label, state: fault });
    // A lag is in effect at once. Its promise also waits for earlier writes to arrive, which would make its end and later steps late.
    const effect = action.kind === "lag" ? null : await fault.effect.catch(() => null);
    if (action.kind === "failover" && effect?.kind === "failed-over") {
      const { epoch, certificate } = effect;
      this.failovers.push({ atMs, toRegion: action.to, forced: action.force, epoch, certificate });
    }
    this.#endChange();
    return fault;
  }

  #endChange(): void {
    this.#injecting -= 1;
    this.#changes += 1;
    this.#options.onChange?.();
  }

  #sleepUntilDue(atMs: number, signal: AbortSignal): Promise<void> {
    const due = { atMs };
    this.#due.add(due);
    const sleep = this.#clock.sleepUntil(atMs, signal);
    void sleep.then(() => this.#due.delete(due));
    return sleep;
  }

  #recordMissed({ fault, name }: TimedStep | ConditionalStep, failure: string): void {
    const state = { endedAtMs: null, failure };
    this.#rows.push({
      atMs: this.#elapsedMs,
      kind: fault.kind,
      name: name ?? null,
      ...labelPlannedFault(fault),
      state,
    });
  }

  get #pollIntervalMs(): number {
    return this.#options.cluster.mode === "live" ? LIVE_CONDITION_POLL_MS : CONDITION_POLL_MS;
  }

  get #elapsedMs(): number {
    return this.#clock.nowMs() - this.#originAtMs;
  }

  get #clock(): Cluster["clock"] {
    return this.#options.cluster.clock;
  }
}

type FaultState = Pick<InjectedFault, "endedAtMs" | "failure">;
type TimedStep = Extract<TimelineStep, { kind: "timed" }>;
type ConditionalStep = Extract<TimelineStep, { kind: "conditional" }>;
type RandomStep = Extract<TimelineStep, { kind: "random" }>;

interface StepContext {
  readonly signal: AbortSignal;
  readonly random: Prng;
  /**
   * Resolves at the previous step's first injection, with the status before it; null if there is no such step or
   * injection.
   */
  readonly before: Promise<PolledStatus | null>;
  readonly onInjected: (polled: PolledStatus) => void;
}
